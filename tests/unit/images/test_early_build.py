"""The controller's process that builds while preflight goes on."""

import json
import os
import subprocess
import time

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import lock
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.waiting import wait_until
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.images.early_build import (
    BUILDS,
    FAILURE,
    EarlyBuild,
    changed_plans,
)
from tests.unit.release import test_recordings

STEP = ["m1: the build failed", 'process "/bin/sh -c make" did not complete successfully']


@pytest.fixture
def early(tmp_path):
    return EarlyBuild(tmp_path / "messages")


def await_message(early, kind):
    def messages():
        lines = early.file.read_text().splitlines() if early.file.exists() else []
        return dict(map(json.loads, lines))

    assert wait_until(lambda: kind in messages(), 30, 0.02)
    return messages()


def start_endless_build(early, controller):
    """Return a function that tells whether the process or its child, such as ssh, still runs."""

    def work():
        child = subprocess.Popen(["sleep", "600"])
        early.write(BUILDS, ["web"])
        early.write("status", str(child.pid))
        child.wait()

    early.start(work, controller)
    messages = await_message(early, "status")
    pids = (messages["process"][0], int(messages["status"]))
    return lambda: any(lock.runs(pid, "") for pid in pids)


@pytest.mark.parametrize(
    ("failure", "reported"),
    [(STEP, STEP), (["m1: the build failed", "pull access denied"], []), ([], [])],
    ids=["a step", "a login", "none"],
)
def test_the_release_gets_the_progress_and_only_a_steps_failure(early, failure, reported):
    def work():
        early.write(BUILDS, ["web"])
        time.sleep(0.2)
        early.write("event", "building web")
        early.write(FAILURE, failure)

    early.start(work, os.getpid())
    await_message(early, BUILDS)
    received = []
    assert early.finish(["web", "job"], lambda *one: received.append(one)) == reported
    assert received == [("event", "building web")]
    assert early.finish(["web"], pytest.fail) == []


def test_a_build_that_the_release_does_not_need_is_cancelled(early):
    is_running = start_endless_build(early, os.getpid())
    assert early.finish(["other sources"], pytest.fail) == []
    assert wait_until(lambda: not is_running(), 30, 0.02)


def test_no_process_outlives_a_killed_run(early):
    with subprocess.Popen(["sleep", "600"]) as controller:
        is_running = start_endless_build(early, controller.pid)
        assert is_running()
        controller.kill()
    assert wait_until(lambda: not is_running(), 30, 0.02)


def test_only_sources_that_no_node_has_an_image_of_are_built_early():
    plans = [{"key": "web", "seed": "new"}, {"key": "worker", "seed": "old"}]
    assert changed_plans(plans, [{}, {"sources": {"worker@sha256:1": "old"}}]) == plans[:1]


# Stands in for the module: it notes each order, and reports that the registry has the images.
MODULE = """
import json
from dataclasses import asdict

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import envelope
from ..module_utils.images.supply_order import Outcome

options = {name: {} for name in ("order", "key", "changes")}
module = AnsibleModule(options, supports_check_mode=True)
order, key = envelope.unseal(module.params["order"], module.params["key"]), module.params["key"]
with open(ORDERS, "a") as file:
    print(json.dumps(order), file=file)
found = [{**one, "exists": True, "ref": f"web@sha256:{'1' * 64}"} for one in order["images"]]
module.exit_json(sealed=envelope.seal(asdict(Outcome(images=found)), key[::-1]))
"""
FILES = {
    "stack.yml": "services: {web: {build: {context: ., args: {A: '1'}}}}",
    "Dockerfile": "FROM scratch\nARG A\nARG VERSION\n",
    "definition.yml": "stack_definition: {auto_tag: true}",
}


@pytest.fixture
def orders(tmp_path, monkeypatch):
    """Return a function that runs a playbook, and returns the orders of the module's calls."""
    file, stage = tmp_path / "orders", test_recordings.Stage
    modules = {"_images_supply": MODULE.replace("ORDERS", repr(str(file)))}
    monkeypatch.setattr(test_recordings, "Stage", lambda *args: stage(*args, modules))
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))

    def run(*command, **inventory):
        done = test_recordings.release(tmp_path, *command, files=FILES, **inventory)
        assert done.code == 0, done.output
        return [json.loads(line) for line in file.read_text().splitlines()]

    return run


@pytest.mark.extended
def test_a_deploy_orders_early_the_build_that_its_release_needs(orders):
    early, release = orders("deploy.yml", images_build_dir="/srv/builds")
    assert (early["is_early"], release["is_early"]) == (True, False)
    assert early["plans"]
    for key in ("plans", "bases", "attachments", "folder", "stack", "cache_limit", "context_limit"):
        assert early[key] == release[key], key


@pytest.mark.extended
@pytest.mark.parametrize(
    "options", [["--check"], ["-e", "build=false"], ["-e", "images_mode=pull"]], ids=" ".join
)
def test_a_deploy_that_may_not_build_starts_no_early_build(orders, options):
    assert {order["is_early"] for order in orders("deploy.yml", *options)} == {False}
