"""A value arrives as it was typed, or the release is rejected."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import stack_client
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import dropped, readings
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.findings import Level
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import compose, dotenv
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import (
    env_text,
    plain_stacks,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.documents import (
    complete_stack,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.env_files import Stored
from tests.unit.playing import needs_client
from tests.unit.stackfile.test_stack_folders import MAIN, read, services, web

both_dialects = pytest.mark.parametrize("dialect", ["swarm", "compose"])
# Each text with the value that Docker's client makes of it.
TYPED = {
    "1.10": "1.1",
    "01234": "668",
    "+33612345678": "33612345678",
    "0027": "23",
    "1234567890.1234567890123": "1.2345678901234567e+09",
    "12345678901234567890123": "1.2345678901234568e+22",
    "1e3": "1000",
    "0x1F": "31",
    "1_000": "1000",
    "True": "true",
}


def with_variable(text, name="A"):
    return f"services:\n  web:\n    image: nginx\n    environment:\n      {name}: {text}\n"


def errors(plain):
    return [one for one in plain.read.findings + plain.read.remarks if one.level is Level.ERROR]


def against(plain, **running):
    """Return the findings of a release onto services with these variables."""
    specs = {
        name: {"TaskTemplate": {"ContainerSpec": {"Env": variables}}}
        for name, variables in running.items()
    }
    return dropped.compared(errors(plain), plain.read.document, specs, {})


@both_dialects
@pytest.mark.parametrize("text", [*TYPED, "80", "false", "2024-01-02", "12:30", "NO", "-0", ".5"])
def test_an_unquoted_value_keeps_its_text(tmp_path, dialect, text):
    stack_file = f"""
x-shared: &shared {{A: {text}}}
services:
  web:
    environment: {{<<: *shared}}
    labels: *shared
    deploy: {{labels: *shared}}
    build: {{context: ., args: *shared}}
"""
    plain = read(tmp_path, {MAIN: stack_file, "Dockerfile": ""}, dialect=dialect)
    body, build = services(plain)["web"], plain.read.builds["web"]
    places = (body["environment"], body["labels"], body["deploy"]["labels"], build["args"])
    assert [place["A"] for place in places] == [text] * 4
    assert against(plain) == against(plain, web=[f"A={text}"]) == []


@needs_client
@pytest.mark.parametrize("kind", ["stack file", "template"])
def test_the_docker_client_passes_the_texts_on_and_keeps_the_note(tmp_path, kind):
    lines = "".join(f"      V{number}: {text}\n" for number, text in enumerate(TYPED))
    text = with_variable("$$x") + lines
    if kind == "template":
        text = readings.with_numbers_quoted(text)
    else:
        text = complete_stack(read(tmp_path, {MAIN: text}).read.document, as_text=True)
    document, _warnings = stack_client.normalised("docker", text)
    variables = {f"V{number}": text for number, text in enumerate(TYPED)}
    assert document["services"]["web"]["environment"] == {"A": "$x", **variables}
    assert document[compose.TYPED] == {"web": list(variables)}


@both_dialects
@pytest.mark.parametrize(("text", "running"), TYPED.items())
def test_a_service_that_runs_with_the_number_needs_a_choice(tmp_path, dialect, text, running):
    def released(written):
        plain = read(tmp_path, {MAIN: with_variable(written)}, dialect=dialect)
        return against(plain, web=[f"A={running}"])

    (finding,) = released(text)
    assert (finding.rule, finding.level, finding.where) == ("env-number", Level.ERROR, "web/A")
    for choice in (f'"{running}"', f'"{text}"'):
        assert choice in finding.remedy
        assert released(choice) == []


def test_a_new_service_is_compared_with_the_others_and_a_password_is_not_shown(tmp_path):
    plain = read(tmp_path, {MAIN: with_variable("01234", "DB_PASSWORD")})
    (finding,) = against(plain, db=["DB_PASSWORD=668"])
    assert "1234" not in str(finding)
    assert "668" not in str(finding)
    assert against(plain, web=["DB_PASSWORD=5"], db=["DB_PASSWORD=668"]) == []


PASSED = web(env_file="app.env")
CUT = {
    "in .env": {".env": "PW=k7$Rt9", MAIN: web(environment={"A": "${PW}"})},
    "in double quotes": {".env": 'PW="k7$Rt9"', MAIN: web(environment=["PW"])},
    "at the start": {".env": "PW=$Rt9", MAIN: web(env_file=".env")},
    "through another value": {".env": "PW=k7$Rt9\nU=a:${PW}", MAIN: web(command="a ${U}")},
    "before a brace": {".env": "PW=k7${Rt9", MAIN: web(environment=["PW"])},
    "under environment": {MAIN: web(environment={"PW": "k7$Rt9"})},
    "before a dash": {MAIN: web(environment=["PW=k7$Rt9-x"])},
    "in capitals": {MAIN: web(environment=["PW=k7$RT9"])},
    "in a command": {MAIN: web(command="redis-server --requirepass k7$Rt9")},
    "in an env_file": {"app.env": "PW=k7$Rt9", MAIN: PASSED},
}


@both_dialects
@pytest.mark.parametrize("files", CUT.values(), ids=CUT)
def test_a_dollar_in_a_password_is_rejected_and_not_shown(tmp_path, dialect, files):
    plain = read(tmp_path, files, dialect=dialect)
    assert errors(plain)
    said = " ".join(
        f"{one.problem} {one.remedy}" for one in plain.read.findings + plain.read.remarks
    )
    assert "rt9" not in said.lower()


WHOLE = {
    "single quotes": {"app.env": "PW='k7$Rt9'", MAIN: PASSED},
    "an escape": {"app.env": 'PW="k7\\$Rt9"', MAIN: PASSED},
    "two dollars": {MAIN: web(environment={"PW": "k7$$Rt9"})},
    "a variable with a value": {"app.env": "b=1\nA=a$b", MAIN: PASSED},
    "a variable under environment": {
        "app.env": "A=a$b",
        MAIN: web(env_file="app.env", environment={"b": "1"}),
    },
    "an unused value": {".env": "PW=k7$Rt9", MAIN: web()},
    "optional variables": {MAIN: web(environment={"proxy": "$proxy", "B": "-x $MORE ${c}"})},
    "a variable of the container": {MAIN: web(command="mysqladmin -p$MYSQL_PASSWORD")},
    "a service that does not run": {
        MAIN: {"services": {"web": {"image": "a"}, "dev": {"profiles": ["d"], "command": "$i"}}}
    },
}


@pytest.mark.parametrize("files", WHOLE.values(), ids=WHOLE)
def test_other_dollars_pass(tmp_path, files):
    assert errors(read(tmp_path, files, dialect="compose")) == []


def test_a_cut_value_in_dotenv_has_one_finding(tmp_path):
    plain = read(tmp_path, CUT["in .env"], dialect="compose")
    assert [remark.rule for remark in plain.read.remarks] == ["env-dollar"]


def test_cut_values_in_the_vault_name_that_copy_and_one_command(tmp_path):
    read(tmp_path, {".env": "A='k7$Rt9'\nB='k7$Rt9'", MAIN: web(env_file=".env")})
    key = Stored.of(tmp_path, {}).key(tmp_path / ".env")
    stored = Stored.of(tmp_path, {key: "A=k7$Rt9\nB=k7$Rt9"})
    plain = plain_stacks.read(tmp_path, Definition(dialect="compose"), {}, "shop", stored)
    (found,) = errors(plain)
    assert found.where == f"the vault's copy of {key}"
    assert "`monsterstack env set --stack shop A B`" in found.remedy
    assert "Rt9" not in str(plain.read.remarks)


def test_a_cut_value_that_the_inventory_overrides_passes(tmp_path):
    files = {".env": "PW=k7$Rt9", MAIN: web(env_file=".env")}
    assert errors(read(tmp_path, files, {"PW": "other"}, dialect="compose")) == []


def test_an_env_file_with_two_readings_needs_a_choice_unless_its_values_run(tmp_path):
    lines = ['DEBUG="False"', "REGISTRATION=closed # for now"]
    plain = read(tmp_path, {MAIN: PASSED, "app.env": "\n".join(lines)})
    assert [(one.where, one.rule, one.level) for one in against(plain)] == [
        ("web/DEBUG", "env-quotes", Level.ERROR),
        ("web/REGISTRATION", "compose-meaning", Level.ERROR),
    ]
    assert [one.level for one in against(plain, web=lines)] == [Level.WARNING] * 2
    assert [one.level for one in against(plain, web=lines[:1])] == [Level.WARNING, Level.ERROR]
    assert errors(read(tmp_path, {}, dialect="compose")) == []
    marked = read(tmp_path, {"app.env": "".join(f"{dotenv.LITERAL}\n{line}\n" for line in lines)})
    assert (services(marked), marked.read.remarks) == (services(plain), [])


@both_dialects
@pytest.mark.parametrize(
    "body",
    [{"environment": {"A": "${A}"}}, {"env_file": ".env"}, {"env_file": "app.env"}],
    ids=["a variable", ".env", "app.env"],
)
@pytest.mark.parametrize(
    "value", ["k7$Rt9", "$$", "${A", "a #b", '"a"', "'a'", 'it\'s "$B"', " a ", "007", "C:\\new\\"]
)
def test_a_value_of_env_set_arrives_without_a_finding(tmp_path, dialect, body, value):
    files = {".env": "", "app.env": "", MAIN: web(**body)}
    files[body.get("env_file", ".env")] = "A=old\n"
    file = read(tmp_path, files, dialect=dialect).env_files[-1]
    kinds = [file.format, env_text.Format.RAW] if file.is_also_raw else [file.format]
    plain = read(
        tmp_path, {file.path: env_text.with_value("A=old\n", "A", value, kinds)}, dialect=dialect
    )
    assert (services(plain)["web"]["environment"], plain.read.remarks) == ({"A": value}, [])


@both_dialects
@pytest.mark.parametrize("name", [".env", "app.env"])
def test_an_env_file_may_have_a_byte_order_mark_and_any_line_ends(tmp_path, dialect, name):
    files = {name: "\ufeffA=é\nB=2\rC=3\r\n", MAIN: web(env_file=name)}
    plain = read(tmp_path, files, dialect=dialect)
    assert services(plain)["web"]["environment"] == {"A": "é", "B": "2", "C": "3"}
    for encoding in ("cp1252", "utf-16"):
        (finding,) = read(tmp_path, {name: "A=é".encode(encoding)}, dialect=dialect).read.findings
        assert name in str(finding)
        assert "UTF-8" in str(finding)


@pytest.mark.parametrize(
    ("text", "cause"),
    [
        ("```yaml\nservices:\n  web: {image: a}\n```\n", "line 1: ``` is a fence"),
        ("services:\n  web:\n    image:\xa0a\n    user: b\n", "line 3: there is a no-break space"),
        ("services:\xa0\n  web:\n    image: a\n", "line 1: there is a no-break space"),
        ("services:\n  web:\n    user: b\n    image:\xa0a\n", "line 4: there is a no-break space"),
    ],
    ids=["a fence", "after a key", "after a section", "in the last line"],
)
def test_yaml_from_a_web_page_is_rejected_with_its_cause(tmp_path, text, cause):
    (finding,) = read(tmp_path, {MAIN: text}).read.findings
    assert cause in finding.problem
