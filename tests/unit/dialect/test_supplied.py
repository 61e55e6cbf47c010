"""Values from outside of a stack file: a release does not lose them, and a rendering masks them."""

import json

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.dialect.supplied import Supplied
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint.lost_variables import lost
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import rendering
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import compose
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import plain_stacks
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.documents import (
    complete_stack,
)


def read(folder, body, dotenv, dialect="compose"):
    """Return the stack file as a release renders it, and its supplied values."""
    services = {"web": {"image": "app:1", **body}}
    if "extends" in body:
        services["base"] = {"image": "app:1", "environment": {"KEY": "${KEY:-dev}"}}
    (folder / "compose.yml").write_text(json.dumps({"services": services}))
    (folder / ".env").unlink(missing_ok=True)
    if dotenv is not None:
        (folder / ".env").write_text(dotenv.replace(" ; ", "\n"))
    plain = plain_stacks.read(folder, Definition.of({"dialect": dialect}), {})
    assert plain.read.findings == []
    variables, supplied = plain.trace()
    return complete_stack(variables.noted_in(plain.read.document)), supplied


def env(value):
    return {"environment": {"KEY": value}}


OPTIONAL = {"env_file": [{"path": ".env", "required": False}]}
URL = env("postgres://app:${PW}@db")
# The service and .env of the running release, those of the next one, and the lost variables.
RELEASES = {
    "no-dotenv": (env("${KEY}"), "KEY=a", None, None, ["KEY"]),
    "explicitly-empty": (env("${KEY}"), "KEY=a", None, "KEY=", []),
    "another-value": (env("${KEY}"), "KEY=a", None, "KEY=b", []),
    "was-empty": (env("${KEY}"), "KEY=", None, None, []),
    "never-set": (env("x${KEY}"), None, env("y${KEY}"), None, []),
    "bare-name": ({"environment": ["KEY"]}, "KEY=a", None, None, ["KEY"]),
    "part-of-a-value": (URL, "PW=a", None, None, ["PW"]),
    "inside-dotenv": (env("${URL}"), "PW=a ; URL=x:${PW}", None, "URL=x:${PW}", ["PW"]),
    "falls-to-its-default": (env("${KEY:-dev}"), "KEY=a", None, None, ["KEY"]),
    "equalled-its-default": (env("${KEY:-dev}"), "KEY=dev", None, None, []),
    "edited-default": (env("${KEY:-a}"), None, env("${KEY:-b}"), None, []),
    "unread-default": (env("${A:-${B}}"), "B=b", None, "A=a", []),
    "in-a-command": ({"command": "run --pass ${PW}"}, "PW=a", None, None, ["PW"]),
    "extended": ({"extends": "base"}, "KEY=a", None, None, ["KEY"]),
    "moved-out-of-the-file": (env("a"), None, env("${KEY}"), None, ["KEY"]),
    "removed-from-the-file": (env("${KEY}"), "KEY=a", {}, None, []),
    "optional-env-file": (OPTIONAL, "KEY=a", None, None, ["KEY"]),
    "stale-env-file": ({"env_file": ".env"}, "A=a ; KEY=a", None, "A=a", ["KEY"]),
    "emptied-in-env-file": ({"env_file": ".env"}, "KEY=a", None, "KEY=", []),
    "removed-beside-env-file": (OPTIONAL | env("a"), "A=a", OPTIONAL, "A=a", []),
    "removed-env-file": (OPTIONAL, "KEY=a", {}, None, []),
    "the-tag": (env("${TAG:-1}"), "TAG=2", None, None, []),
}


def lost_by(folder, case, dialect="compose", recorded=True):
    body, dotenv, next_body, next_dotenv, _expected = RELEASES[case]
    first = read(folder, body, dotenv, dialect)[0]
    running = {name: one.get("environment", {}) for name, one in first["services"].items()}
    second = read(folder, body if next_body is None else next_body, next_dotenv, dialect)[0]
    assert lost(second, {}, {}) == []  # a first release loses nothing
    return lost(second, first if recorded else {}, running)


@pytest.mark.parametrize("case", RELEASES)
def test_only_a_variable_that_had_a_value_is_reported_as_lost(tmp_path, case):
    assert lost_by(tmp_path, case) == RELEASES[case][-1]


@pytest.mark.parametrize("case", ["bare-name", "falls-to-its-default", "stale-env-file"])
def test_lost_variables_are_detected_in_a_swarm_stack_file_too(tmp_path, case):
    assert lost_by(tmp_path, case, "swarm") == ["KEY"]


@pytest.mark.parametrize(
    "case", ["no-dotenv", "explicitly-empty", "bare-name", "part-of-a-value", "optional-env-file"]
)
def test_lost_variables_are_detected_against_a_release_of_an_earlier_version(tmp_path, case):
    assert lost_by(tmp_path, case, recorded=False) == RELEASES[case][-1]


SECRETS = {
    "environment": (env("${PW}"), "PW=zq1"),
    "bare-name": ({"environment": ["PW"]}, "PW=zq1"),
    "env-file": ({"env_file": ".env"}, "PW=zq1"),
    "url": (URL, "PW=zq1"),
    "braces": (env("${PW}"), "PW='zq{{1'"),
    "command": ({"command": "redis-server --requirepass ${PW}"}, "PW=zq1"),
    "split-command": ({"command": "run ${PW}"}, "PW='zq1 zq2'"),
    "dollar": ({"command": ["run", "${PW}"]}, "PW='zq$1'"),
    "after-a-letter": ({"healthcheck": {"test": "mysqladmin -p${PW} ping"}}, "PW=zq1"),
    "before-a-dot": ({"labels": {"note": "it is ${PW}."}}, "PW=zq1"),
    "long-anywhere": ({"hostname": "${PW}"}, "PW=zq-long-enough"),
    "extended": ({"extends": "base"}, "KEY=zq1"),
}


@pytest.mark.parametrize(("body", "dotenv"), SECRETS.values(), ids=SECRETS)
def test_a_rendered_stack_file_masks_every_supplied_value(tmp_path, body, dotenv):
    document, supplied = read(tmp_path, body, dotenv)
    text = rendering.OFFLINE + compose.dump(compose.escaped(document))
    masked = rendering.masked_text(text, supplied, ())
    assert ("zq" in text, "zq" in masked) == (True, False), masked
    assert masked.startswith(rendering.HEAD)


def test_images_and_literal_values_stay_readable(tmp_path):
    body = {"image": "${IMAGE}", "environment": {"MODE": "1", "DEBUG": "${DEBUG}"}}
    document, supplied = read(tmp_path, body, "IMAGE=example/app:1 ; DEBUG=1")
    web = compose.load(rendering.masked_text(compose.dump(document), supplied, ()))["services"]
    assert web["web"]["image"] == "example/app:1"
    assert web["web"]["environment"] == {"MODE": "1", "DEBUG": "********"}


def test_a_rendered_template_shows_only_literal_environment_values():
    source = "services: {web: {command: [run, '{{ pw }}'], environment: {A: plain, B: '{{ b }}'}}}"
    text = source.replace("{{ pw }}", "zq1").replace("{{ b }}", "looked-up")
    masked = compose.load(rendering.masked_text(text, Supplied(), {"zq1"}, source))
    assert masked["services"]["web"] == {
        "command": ["run", "********"],
        "environment": {"A": "plain", "B": "********"},
    }


@pytest.mark.parametrize(
    "dotenv",
    ["KEY='a$SecretTail'", 'KEY="a\\$SecretTail"', "# monsterstack: literal ; KEY=a$SecretTail"],
)
def test_a_secret_with_a_dollar_leaves_no_piece_among_the_variables(tmp_path, dotenv):
    document = read(tmp_path, env("${KEY}"), dotenv)[0]
    del document["services"]
    assert "KEY" in str(document)
    assert "SecretTail" not in str(document)
