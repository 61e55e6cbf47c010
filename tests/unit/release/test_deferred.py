"""A deferred change waits for the service's next restart, and no other change does."""

import base64
import copy
import json
import shutil
from types import SimpleNamespace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import stack_client
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import comparison
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import history
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.stored import RELEASE_LABEL
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import deferred
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import deferrals

PIDS, CPUS = "deploy.resources.limits.pids", "deploy.resources.limits.cpus"
PATHS = [PIDS, CPUS, "healthcheck", "configs.main", "configs.extra"]
LABELS = {deferred.LABEL: f"{PIDS} {CPUS}=1.0 healthcheck configs.main configs.extra"}
OLD = {
    "services": {"web": {"image": "web:1", "configs": [{"source": "main"}]}},
    "configs": {"main": {"name": "main_1"}},
}
NEW = {
    "services": {
        "web": {
            "image": "web:1",
            "configs": [{"source": "extra"}, {"source": "main"}],
            "healthcheck": {"test": ["CMD", "check"]},
            "deploy": {"labels": LABELS, "resources": {"limits": {"pids": 9, "cpus": "1.0"}}},
        }
    },
    "configs": {"main": {"name": "main_2"}, "extra": {"name": "extra_1"}},
}
RUNNING = {"web": {"image": "web:1"}}


def changed(path, value):
    document = place = copy.deepcopy(NEW)
    *keys, last = path.split("/")
    for key in keys:
        place = place[key]
    place[last] = value
    return document


def test_deferred_changes_leave_the_service_unchanged_and_are_listed():
    given = copy.deepcopy(NEW)
    found = deferred.defer(given, {"compose": OLD}, RUNNING)
    assert found.document["services"] == OLD["services"]
    assert found.document["configs"]["main"] == OLD["configs"]["main"]
    assert found.waiting == {"web": PATHS}
    assert all(path in found.lines("shop")[0] for path in PATHS)
    assert given == NEW
    again = deferred.defer(NEW, {"compose": found.document}, RUNNING)
    assert again == found


@pytest.mark.parametrize(
    ("key", "value"),
    [("replicas", 3), ("update_config", {"monitor": "9s"}), ("labels", {**LABELS, "a": "b"})],
)
def test_a_change_that_restarts_nothing_is_released_alone(key, value):
    found = deferred.defer(changed(f"services/web/deploy/{key}", value), {"compose": OLD}, RUNNING)
    assert found.waiting == {"web": PATHS}
    expected = {"a": "b"} if key == "labels" else value
    assert found.document["services"]["web"]["deploy"] == {key: expected}


AT_ONCE = {
    "a first release": (NEW, None, {}),
    "a removed service": (NEW, OLD, {}),
    "another image": (changed("services/web/image", "web:2"), OLD, RUNNING),
    "another environment": (changed("services/web/environment", {"A": "b"}), OLD, RUNNING),
    "the user's own limit": (
        changed("services/web/deploy/resources/limits/cpus", "2"),
        OLD,
        RUNNING,
    ),
    "a config that another service mounts": (
        changed("services/job", {"image": "job:1", "configs": [{"source": "main"}]}),
        OLD,
        RUNNING,
    ),
    "no label": (changed("services/web/deploy/labels", {}), OLD, RUNNING),
    "the label runs already": (
        changed("services/web/deploy/resources/limits/pids", 5),
        NEW,
        RUNNING,
    ),
}


@pytest.mark.parametrize(("document", "recorded", "running"), AT_ONCE.values(), ids=AT_ONCE)
def test_nothing_is_deferred_for_a_new_restarting_or_unlabelled_service(
    document, recorded, running
):
    found = deferred.defer(document, recorded and {"compose": recorded}, running)
    assert (found.document, found.lines("shop")) == (document, [])


@pytest.mark.skipif(not shutil.which("docker"), reason="Docker's client is not installed.")
@pytest.mark.parametrize(("defer", "action"), [(True, "unchanged"), (False, "changed")])
def test_the_comparison_defers_unless_the_run_updates(defer, action):
    docker = shutil.which("docker")
    web = {"image": "web:1", "deploy": {"replicas": 1}}
    old = stack_client.normalised(docker, json.dumps({"services": {"web": web}}))[0]
    spec = {"Name": "shop_web", "TaskTemplate": {"ContainerSpec": {"Image": "web:1"}}}
    services = [{"ID": "a", "Version": {"Index": 1}, "Spec": spec}]
    about = {"tag": "1", "verdict": "converged", "who": "", "when": "", "secrets": []}
    running = history.running_state(services, "shop")
    record = json.dumps(history.make_record(1, "shop", running, old, None, **about))
    stored = {"Labels": {RELEASE_LABEL: "1"}, "Data": base64.b64encode(record.encode())}
    answers = {"/services": services, "/configs": [{"Spec": stored}]}
    engine = SimpleNamespace(get=lambda path, **_query: answers.get(path, []))

    web["deploy"] |= {"labels": LABELS, "resources": {"limits": {"pids": 9}}}
    text = json.dumps({"services": {"web": web}})
    found = comparison.read(engine, {"stack": "shop", "compose_text": text, "defer": defer}, docker)
    assert found["plan"]["web"]["action"] == action
    assert ("pids" in found["text"]) is not defer
    assert any(PIDS in line for line in found["plan_lines"]) is defer


def waits(old, new, configs=None):
    before, after = ({**OLD, "services": {"web": {"image": "web:1", **one}}} for one in (old, new))
    found = deferred.defer(after, {"compose": before}, RUNNING, configs)
    assert found.document == (before if found.waiting else after)
    return bool(found.waiting)


@pytest.mark.parametrize(
    ("entries", "expected"), [(["user@2"], True), (["user"], False), (["user", "init"], False)]
)
def test_a_path_is_deferred_again_only_with_a_new_revision(entries, expected):
    old = deferrals.marked({"user": "a"}, ["user"])
    assert waits(old, deferrals.marked({"user": "b"}, entries)) is expected


@pytest.mark.parametrize(("level", "expected"), [("info", True), ("debug", False)])
def test_only_the_named_command_arguments_are_deferred(level, expected):
    new = deferrals.marked({"command": [f"--log={level}", "--new.a=1"]}, ["command.--new"])
    assert waits({"command": ["--log=info"]}, new) is expected


def test_changes_of_a_generated_service_are_deferred_until_a_new_image():
    first, second = {"user": "a"}, {"init": True, "deploy": {"mode": "global"}}
    assert waits(first, deferrals.generated(second))
    assert waits(deferrals.generated(first), deferrals.generated(second))
    assert not waits(first, deferrals.generated({**second, "image": "web:2"}))


@pytest.mark.parametrize(
    ("own", "expected"), [(["a.c=1"], True), (["a.c=2"], False), (["a.c=1", "a.b=5"], False)]
)
def test_our_sysctls_are_deferred_and_those_of_the_user_are_not(own, expected):
    new = deferrals.with_sysctls({"sysctls": own}, {"a.b": "5"})
    assert waits({"sysctls": {"a.c": "1"}}, new) is expected


@pytest.mark.parametrize(
    ("lines", "expected"),
    [("limit 10\nglobal\n", True), ("limit 1", False), ("limit 10\nlocal", False)],
)
def test_a_change_is_deferred_while_the_running_config_has_the_given_lines(lines, expected):
    old = {"configs": [{"source": "main"}]}
    labels = {deferred.LABEL: "user", deferrals.WHILE: lines}
    new = {**old, "user": "a", "deploy": {"labels": labels}}
    assert waits(old, new, {"main_1": "global\n  limit 10\n"}) is expected
