"""A database's variables in a stack file, and the way of its password to Swarm."""

import json

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import stack_client
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import passwords
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import (
    changes,
    deployable,
    spec_diff,
    task_spec,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
    compose,
    databases,
    objects,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.compose_values import (
    ComposeError,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import plain_stacks
from tests.unit.function_stand_ins import DEPLOY
from tests.unit.playing import needs_client
from tests.unit.release import test_role as role

HELD = passwords.placeholder("main")
PASSWORD = databases.password("shop_main", "k")
URL = "${DATABASE_MAIN_URL}"


def read(folder, *, web=(), other=(), top=(), files=(), given=(), name="shop", **database):
    services = {"web": {"image": "web:1", **dict(web)}, "other": {"image": "o:1", **dict(other)}}
    texts = {"stack.yml": json.dumps({"services": services, **dict(top)}), "Dockerfile": ""}
    for file, text in (texts | dict(files)).items():
        (folder / file).write_text(text)
    definition = {"databases": {"main": {"services": ["web"], **database}}}
    return plain_stacks.read(folder, Definition.of(definition), dict(given), name).read


FULL = f"postgresql://shop_main:{HELD}@postgres-proxy:5432/shop_main"
VALUES = {
    "url": (URL, {}, FULL),
    "jdbc": (
        "//${DATABASE_MAIN_HOST}:$DATABASE_MAIN_PORT/${DATABASE_MAIN_NAME}"
        "?user=${DATABASE_MAIN_USER}&password=${DATABASE_MAIN_PASSWORD:?}",
        {},
        f"//postgres-proxy:5432/shop_main?user=shop_main&password={HELD}",
    ),
    "preview": ("${DATABASE_MAIN_NAME}", {"name": "pr-7"}, "pr-7_main"),
    "through .env": ("${DSN}", {"files": {".env": f"DSN={URL}?a=b"}}, f"{FULL}?a=b"),
    "as a default": ("${DSN:-${DATABASE_MAIN_URL}}", {}, FULL),
    "own in .env": (URL, {"files": {".env": "DATABASE_MAIN_URL=mine"}}, "mine"),
    "own in the inventory": (URL, {"given": {"DATABASE_MAIN_URL": ""}}, ""),
    "own default": ("${DATABASE_MAIN_HOST:-db}", {}, "db"),
}


@pytest.mark.parametrize(("written", "options", "expected"), VALUES.values(), ids=VALUES)
def test_database_variables_are_substituted_unless_the_user_sets_them(
    tmp_path, written, options, expected
):
    stack = read(tmp_path, web={"environment": [f"A={written}"]}, **options)
    assert stack.findings == []
    assert stack.document["services"]["web"]["environment"] == {"A": expected}


def test_an_included_file_keeps_its_own_variable(tmp_path):
    more = {"services": {"more": {"image": "m:1", "environment": {"A": URL}}}}
    files = {"more.yml": json.dumps(more), "more.env": "DATABASE_MAIN_URL=mine"}
    top = {"include": [{"path": "more.yml", "env_file": "more.env"}]}
    stack = read(tmp_path, top=top, files=files)
    assert stack.findings == []
    assert stack.document["services"]["more"]["environment"] == {"A": "mine"}


SECRET = {"secrets": {"dsn": {"environment": "DATABASE_MAIN_URL"}}}
ERRORS = {
    "unlisted": ({"other": {"command": "ping ${DATABASE_MAIN_HOST}"}}, "main.services"),
    "unlisted, bare": ({"other": {"environment": ["DATABASE_MAIN_URL"]}}, "main.services"),
    "unlisted, secret": ({"other": {"secrets": ["dsn"]}, "top": SECRET}, "main.services"),
    "command": ({"web": {"command": ["psql", URL]}}, "web.command"),
    "label": ({"web": {"deploy": {"labels": {"a": URL}}}}, "web.deploy.labels.a"),
    "a variable's name": ({"web": {"environment": [URL]}}, "web.environment"),
    "build": ({"web": {"build": {"context": ".", "args": {"A": URL}}}}, "web.build.args.A"),
    "build secret": ({"web": {"build": {"secrets": ["dsn"]}}, "top": SECRET}, "secrets.dsn"),
    "config": ({"top": {"configs": {"ini": {"content": URL}}}}, "configs.ini"),
}


@pytest.mark.parametrize(("options", "place"), ERRORS.values(), ids=ERRORS)
def test_a_variable_in_a_wrong_place_is_rejected(tmp_path, options, place):
    (finding,) = read(tmp_path, **options).findings
    assert finding.where.endswith(place)


def test_a_text_secret_gets_the_password_and_a_binary_one_is_unchanged(tmp_path):
    stack = read(tmp_path, web={"secrets": ["dsn"]}, top=SECRET)
    assert stack.findings == []
    filled = databases.secret_with_passwords(stack.secrets["dsn"], "shop", "k")
    assert filled == databases.secret_values("shop", ["main"], "k")["main_url"]
    binary = objects.content_of(bytes(range(256)), "golang")
    assert databases.secret_with_passwords(binary, "shop", "k") == binary


@pytest.mark.parametrize("own", [["net.ipv4.tcp_retries2=15"], {"net.ipv4.tcp_retries2": "15"}])
def test_the_files_own_sysctl_wins(tmp_path, own):
    services = read(tmp_path, web={"sysctls": own}).document["services"]
    assert services["web"]["sysctls"] == {**databases.SYSCTLS, "net.ipv4.tcp_retries2": "15"}
    assert "sysctls" not in services["other"]


@pytest.mark.parametrize("setting", [{"extensions": ["vector"]}, {"connections": 5}])
def test_changing_only_a_database_setting_restarts_no_task(tmp_path, setting):
    before, after = read(tmp_path).document, read(tmp_path, **setting).document
    assert changes.changed_settings(before, after)[databases.PROXY]
    assert all(task_spec.keeps_tasks(before, after, name) for name in after["services"])


@pytest.mark.parametrize(
    ("running", "count"), [(f"a:{PASSWORD}@b", 0), (f"a:{PASSWORD}@c", 1), ("a:guess@b", 1)]
)
def test_the_substituted_password_is_not_reported_as_drift(running, count):
    specs = [
        {"TaskTemplate": {"ContainerSpec": {"Image": "web:1", "Env": [f"A={value}"]}}}
        for value in (f"a:{HELD}@b", running)
    ]
    lines = spec_diff.differences(*specs, {})
    assert len(lines) == count
    assert PASSWORD not in str(lines)


@needs_client
def test_dockers_client_needs_the_password_for_the_stored_file(tmp_path, monkeypatch):
    document = read(tmp_path, web={"environment": {"A": f"$${URL}"}}).document
    recorded = stack_client.normalised("docker", deployable.handed_over(document))[0]
    text = deployable.handed_over(recorded)
    with pytest.raises(ComposeError, match=r"environment\.A"):
        stack_client.normalised("docker", passwords.as_variables(text))
    monkeypatch.setenv("DATABASE_MAIN_PASSWORD", PASSWORD)
    for file in (passwords.as_variables(text), databases.with_passwords(text, "shop", "k")):
        web = stack_client.normalised("docker", file)[0]["services"]["web"]
        assert web["environment"] == {"A": "$" + FULL.replace(HELD, PASSWORD)}


def test_a_different_secret_key_is_detected():
    names = objects.full_names("shop", databases.secret_values("shop", ["main"], "k"), "k")
    assert [databases.is_key_of(f"{HELD} {names}", "shop", key) for key in "kx"] == [True, False]


@pytest.mark.parametrize("fails", [False, True], ids=["released", "rolled back"])
def test_only_dockers_client_gets_the_password(tmp_path, monkeypatch, fails):
    document = {"services": {"web": {"image": "web:2", "environment": {"A": FULL}}}}
    text = compose.dump(document)
    monkeypatch.setattr(role, "LAST", {**role.LAST, "handed_over": text, "redeployable_text": text})
    play = role.Stage.play
    monkeypatch.setattr(role.Stage, "play", lambda *a, **k: play(*a, "-vvv", "--diff", **k))
    job = {"services": ["migrate"], "job": True, "seconds": 9, "text": text, "made": []}
    good = {"changed": True, "stack_spec_diff": PASSWORD}
    bad = {"failed": True, "rc": 1, "stderr": f"code = InvalidArgument desc = a:{PASSWORD}@b"}
    done = role.released(
        tmp_path,
        {DEPLOY: [({}, good)], "community.docker.docker_stack": [({}, bad if fails else good)]},
        plan={"compose": document, "text": text, "steps": [job]},
    )
    assert done.code == 2 * fails, done.output
    deployed = [call["seen"]["compose"] for call in done.deployments]
    modes = ["pipe", *["0o600"] * (1 + fails)]
    assert deployed == [[mode, text.replace(HELD, PASSWORD)] for mode in modes]
    assert [line for line in done.output.splitlines() if PASSWORD in line] == []
    assert PASSWORD not in str([call["args"] for call in done.calls])
    assert PASSWORD not in str(role.written(tmp_path))
    left = [file.read_text() for file in (tmp_path / "stacks/shop").iterdir()]
    assert [content.endswith(passwords.as_variables(text)) for content in left] == [True]
