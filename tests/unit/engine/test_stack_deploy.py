"""`docker stack deploy` inside a module, with a scripted client and a mock engine."""

import json
import sys

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import transient
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.stack_deploy import (
    Deployment,
)
from tests.unit.mock_engine import engine

__all__ = ["engine"]

ELECTION = "rpc error: code = Unknown desc = The swarm does not have a leader."
CLIENT = """#!{python}
import json, pathlib, sys
log = pathlib.Path("calls.json")
calls = json.loads(log.read_text()) if log.exists() else []
error = {errors!r}[len(calls)]
log.write_text(json.dumps([*calls, [sys.argv[1:], sys.stdin.read()]]))
sys.exit(error or 0)
"""


@pytest.fixture
def deploy(tmp_path, engine, monkeypatch):
    """Deploys with a client that fails with each of `errors`; returns (result, its calls)."""
    monkeypatch.setattr(transient, "PAUSE", 0)
    client, log = tmp_path / "docker", tmp_path / "calls.json"

    def run(errors, changes=True, **options):
        client.write_text(CLIENT.format(python=sys.executable, errors=errors))
        client.chmod(0o700)
        engine.routes.setdefault(
            "GET /services", lambda _: [{"ID": "web", "Spec": {"new": changes and log.exists()}}]
        )
        options = {"registry_auth": False, "variables": ["TOKEN=hunter2-long"], **options}
        deployment = Deployment("shop", str(tmp_path / "compose.yml"), **options)
        result = deployment.run(f"unix://{engine.server_address}", str(client))
        return result, json.loads(log.read_text()) if log.exists() else []

    return run


@pytest.mark.parametrize("changes", [True, False])
def test_a_deployment_is_changed_only_if_a_spec_differs(deploy, changes):
    assert deploy([""], changes)[0] == {"changed": changes, "attempts": 1}


def test_the_client_gets_the_file_and_resolves_no_image(deploy, engine, tmp_path):
    ((words, piped),) = deploy([""], registry_auth=True)[1]
    assert " ".join(words) == (
        f"--host unix://{engine.server_address} stack deploy --resolve-image never "
        f"--with-registry-auth --compose-file {tmp_path}/compose.yml shop"
    )
    assert not piped


def test_a_text_reaches_the_client_only_through_a_pipe(deploy, tmp_path):
    ((words, piped),) = deploy([""], text="services: {}")[1]
    assert (words[-3:], piped) == (["--compose-file", "-", "shop"], "services: {}")
    assert not (tmp_path / "compose.yml").exists()


def test_an_election_and_its_late_write_are_retried(deploy):
    result, _calls = deploy([ELECTION, "service shop_web already exists", ""])
    assert result == {"changed": True, "attempts": 3}


def test_a_lasting_election_fails_after_the_last_retry(deploy):
    result, calls = deploy([ELECTION] * 20)
    assert result["failed"]
    assert len(calls) == transient.RETRIES + 1


def test_a_rejection_fails_at_once_without_the_quoted_value(deploy):
    result, calls = deploy(['invalid variable "TOKEN=hunter2-long"'], changes=False)
    assert (len(calls), result["changed"], transient.is_rejection(result)) == (1, False, True)
    assert result["stderr"].strip() == 'invalid variable "TOKEN=********"'


def test_nothing_is_deployed_while_the_services_cannot_be_read(deploy, engine):
    engine.routes["GET /services"] = (503, {"message": ELECTION})
    result, calls = deploy([""])
    assert (result["failed"], result["msg"], calls) == (True, ELECTION, [])
