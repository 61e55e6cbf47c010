"""A release asks a database about its new password, and changes it only with consent."""

import base64
import json
from types import SimpleNamespace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.records.stored import RELEASE_LABEL
from ansible_collections.monsterstack.swarm.plugins.module_utils.recovery import mounted
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.comparison import (
    Comparison,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release import (
    database_passwords as passwords,
)
from tests.unit.function_stand_ins import DEPLOY
from tests.unit.release import test_role
from tests.unit.stand_ins import OURS, Stage

SECRET = "new-9f3a7c"


def stack(password, url=None, volume="db"):
    data = {"type": "volume", "source": volume, "target": "/var/lib/postgresql/data"}
    db = {"image": "own:1", "environment": {"POSTGRES_PASSWORD": password}, "volumes": [data]}
    web = {"image": "web:2", "environment": {"URL": f"pg://postgres:{url or password}@db/a"}}
    return {"services": {"db": db, "web": web}, "volumes": {volume: {}}}


def cluster(running, *records):
    specs = mounted.specs_of("shop", running, {}) if running else []
    configs = [
        {"Spec": {"Labels": {RELEASE_LABEL: "1"}, "Data": base64.b64encode(text.encode()).decode()}}
        for number, one in enumerate(records, 1)
        for text in [json.dumps({"number": number, "verdict": "converged", "compose": one})]
    ]
    return {
        "/services": [{"ID": spec["Name"], "Spec": spec} for spec in specs],
        "/configs": configs,
        "/tasks": [{"ServiceID": "shop_db", "NodeID": "1", "Status": {"State": "running"}}],
        "/nodes": [{"ID": "1", "Description": {"Hostname": "one"}}],
    }


OLD, NEW = stack("old"), stack(SECRET)
# The cluster, the new file, the release that it returns to, and the password for a rollback.
DUE = {
    "a new password": (cluster(OLD, OLD), NEW, 0, "old"),
    "the same password": (cluster(NEW, OLD, NEW), NEW, 0, None),
    "a first release": (cluster(None), NEW, 0, None),
    "a new volume": (cluster(OLD, OLD), stack(SECRET, volume="other"), 0, None),
    "after an interruption": (cluster(NEW, OLD), NEW, 0, "old"),
    "a rollback across a change": (cluster(NEW, OLD, NEW), NEW, 1, SECRET),
    "an outdated variable": (cluster(*[stack("old", SECRET)] * 2), NEW, 0, SECRET),
}


@pytest.mark.parametrize(("answers", "document", "recorded", "old"), DUE.values(), ids=DUE)
def test_only_a_password_that_differs_is_checked(answers, document, recorded, old):
    manager = SimpleNamespace(get=lambda path, **_query: answers[path])
    config = SimpleNamespace(name="shop", recorded=recorded, nodes={"one": "m1"})
    found = passwords.due(manager, SimpleNamespace(config=config, secret_names={}), document, {})
    expected = [("db", "m1", {"postgres": old})] if old else []
    assert [(one.service, one.host, one.old) for one in found] == expected


@pytest.mark.parametrize(("document", "volumes"), [(NEW, ["shop_db"]), (stack("a", "b"), [])])
def test_a_restore_sets_only_a_password_that_the_clients_have(document, volumes):
    specs = mounted.specs_of("shop", document, {})
    requests = passwords.for_restore("shop", specs, passwords.document_of("shop", specs), {})
    assert list(requests) == volumes
    assert all(one["change"]["logins"][0]["password"] == SECRET for one in requests.values())


def test_a_release_of_values_restarts_the_database_first():
    entry = {"action": "changed", "reasons": ["config"], "changes": ["environment A"]}
    compared = Comparison(True, ["db", "web"], 60, compose=NEW, plan={"db": entry, "web": entry})
    (step,) = passwords.with_databases_first(compared).steps
    assert (step["services"], "web:2" in step["text"]) == (["db"], False)


NODE = """
import json, os
from ansible.module_utils.basic import AnsibleModule

module = AnsibleModule(dict(call=dict(), arguments=dict(type="dict")), supports_check_mode=True)
request = json.loads(module.params["arguments"]["request"])
with open(os.environ["STAND_INS"] + "/calls", "a") as file:
    print(json.dumps(dict(module="node " + request["step"], args=request, row="")), file=file)
is_set = request["step"] == "changed" and request["may_change"] and VERDICT == "rejected"
module.exit_json(verdict="changed" if is_set else VERDICT, failed=not VERDICT, msg="it is down.")
"""
STEPS = ("node checked", "node changed", "node undone", "node ended", "docker_stack", DEPLOY)


def released(tmp_path, monkeypatch, verdict, document=None, answers=None, consents=False):
    def staged(folder, rows):
        stage = Stage(folder, rows, {"_database_password": NODE.replace("VERDICT", repr(verdict))})
        with (stage.swarm / "plugins/action/_release_plan.py").open("a") as file:
            state = cluster(OLD, OLD)
            file.write(f"\nRemoteManager.get = lambda _self, path, **_q: {state!r}.get(path, [])")
        return stage

    monkeypatch.setattr(test_role, "Stage", staged)
    plan = {"compose": document or NEW}
    variables = {"stack_nodes": {"one": "m1"}, "stack_may_change_passwords": consents}
    done = test_role.released(tmp_path, answers, plan=plan, **variables)
    assert SECRET not in done.output
    return done, [name.removeprefix("node ") for name in done.order(*STEPS)]


def test_a_password_that_the_server_rejects_is_not_released(tmp_path, monkeypatch):
    done, steps = released(tmp_path, monkeypatch, "rejected")
    assert (done.code, steps) == (2, ["checked", "ended"]), done.output
    assert "-e stack=shop -e change_password=true" in done.output


@pytest.mark.extended
@pytest.mark.parametrize(
    ("verdict", "document", "message"),
    [("", NEW, "has not confirmed: it is down"), ("rejected", stack(SECRET, "old"), "URL of web")],
)
def test_consent_does_not_lock_a_client_out(tmp_path, monkeypatch, verdict, document, message):
    done, steps = released(tmp_path, monkeypatch, verdict, document, consents=True)
    assert (done.code, steps) == (2, ["checked", "ended"]), done.output
    assert message in done.output


@pytest.mark.extended
@pytest.mark.parametrize(("verdict", "consents"), [("accepted", False), ("rejected", True)])
def test_a_password_that_works_is_released(tmp_path, monkeypatch, verdict, consents):
    done, steps = released(tmp_path, monkeypatch, verdict, consents=consents)
    assert (done.code, steps) == (0, ["checked", "changed", "docker_stack", "ended"]), done.output
    request = done.of("node changed")[0]["args"]
    (login,) = request["change"]["logins"]
    assert (request["may_change"], login["password"], login["old"]) == (consents, SECRET, "old")


@pytest.mark.extended
def test_a_failed_release_sets_the_old_password_before_its_rollback(tmp_path, monkeypatch):
    bad = {**test_role.GOOD, "verdict": "rolled_back", "services": {}}
    answers = {f"{OURS}.stack_verdict": [({}, bad), ({}, test_role.GOOD)]}
    answers[f"{OURS}._container_save"] = [({}, {})]
    done, steps = released(tmp_path, monkeypatch, "rejected", NEW, answers, consents=True)
    expected = ["checked", "changed", "docker_stack", "undone", "docker_stack", "ended"]
    assert (done.code, steps) == (2, expected), done.output
