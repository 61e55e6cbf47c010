"""What a plan names, what Swarm cannot update in place, and where a rollback leads."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.model.redaction import redacted
from ansible_collections.monsterstack.swarm.plugins.module_utils.probe import (
    samples as probe_samples,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import history
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.rollback import is_beyond
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import (
    adoption,
    changes,
    jobs,
    obstacles,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout import ports
from tests.unit.records.test_history import COMPOSE, changed, record, service
from tests.unit.rollout.test_verdict import node

WEB = ("services", "web")
CHANGES = {
    "a value": ((*WEB, "environment", "X"), "s3cret", ["environment X"]),
    "another variable": (
        (*WEB, "environment"),
        {"Y": "s3cret"},
        ["environment X", "environment Y"],
    ),
    "a variable without a value": ((*WEB, "environment", "Y"), None, ["environment Y"]),
    "command": ((*WEB, "command"), ["--password", "s3cret"], ["command"]),
    "a label": ((*WEB, "labels"), {"x": "s3cret"}, ["labels x"]),
    "a service label": ((*WEB, "deploy", "labels"), {"x": "s3cret"}, ["deploy.labels x"]),
    "limits": ((*WEB, "deploy", "resources"), {"limits": {"cpus": "1"}}, ["deploy.resources"]),
    "a mount": ((*WEB, "volumes"), [{"type": "tmpfs", "target": "/t"}], ["volumes /t"]),
    "a rotated secret": (("secrets", "db", "name"), "shop_db_2", ["secrets db"]),
    "a network's definition": (("networks", "net", "internal"), True, ["networks net"]),
    "replicas": ((*WEB, "deploy", "replicas"), 9, []),
    "what Swarm ignores": ((*WEB, "container_name"), "web", []),
}


@pytest.mark.parametrize(("path", "value", "names"), CHANGES.values(), ids=CHANGES)
def test_the_plan_names_the_changed_keys_without_their_values(path, value, names):
    running = history.running_state([service()], "shop")
    entries = changes.entries_of(changed(*path, value=value), running, record())
    assert entries["web"]["changes"] == names
    text = "\n".join(changes.lines(entries))
    assert all(name in text for name in names)
    assert "s3cret" not in text


def test_a_record_without_a_compose_file_yields_no_changed_keys():
    running = history.running_state([service()], "shop")
    other = changed(*WEB, "command", value=["x"])
    assert (
        changes.entries_of(COMPOSE, running, record(compose=None))["web"]["action"] == "unchanged"
    )
    entry = changes.entries_of(other, running, record(compose=None))["web"]
    assert (entry["reasons"], entry["changes"]) == (["config"], [])


def running(name, mode="Replicated", port=0, how="ingress", network="", stack="shop"):
    spec = {
        "Name": f"{stack}_{name}",
        "Labels": {"com.docker.stack.namespace": stack},
        "Mode": {mode: {}},
        "TaskTemplate": {"Networks": [{"Target": network}]},
        "EndpointSpec": {"Ports": [{"PublishedPort": port, "Protocol": "tcp", "PublishMode": how}]},
    }
    return {"ID": name, "Spec": spec}


def task(name, state="running", on="n1"):
    return {"ServiceID": name, "NodeID": on, "DesiredState": "running", "Status": {"State": state}}


def file(back=None, **services):
    bodies = {name: {"image": "web", "networks": ["back"], **b} for name, b in services.items()}
    return {"services": bodies, "networks": {"back": back}}


GLOBAL = {"deploy": {"mode": "global"}}
AT_80, AT_81 = {"ports": ["80:80"]}, {"ports": ["81:80"]}
HOST_80 = {"ports": [{"published": 80, "target": 80, "mode": "host"}]}
BACK = {"Name": "shop_back", "Id": "b", "Driver": "overlay", "Options": {"vxlanid_list": "4097"}}
ON_BACK = running("web", network="b")
# Each row: the file, what runs, other arguments, what must go.
OBSTACLES = {
    "an ordinary release": (file(web=AT_80), [running("web", port=80, network="b")], {}, {}),
    "a permission that is not needed": (file(web={}), [ON_BACK], {"recreate": ["web"]}, {}),
    "another mode": (file(web=GLOBAL), [ON_BACK], {}, {"services": ["web"], "rejected": True}),
    "another mode, asked": (
        file(web=GLOBAL),
        [ON_BACK],
        {"recreate": ["shop_web"]},
        {"services": ["web"]},
    ),
    "another mode, asked for another service": (
        file(web=GLOBAL, db={}),
        [ON_BACK],
        {"recreate": ["db"]},
        {"services": ["web"], "rejected": True},
    ),
    "a finished job becomes a service": (
        file(web={}),
        [running("web", "ReplicatedJob")],
        {"state": "complete"},
        {"services": ["web"], "harmless": True},
    ),
    "a job stays one": (
        file(web={"deploy": {"mode": "global-job"}}),
        [running("web", "GlobalJob")],
        {},
        {},
    ),
    "renamed": (file(front=AT_80), [running("web", port=80)], {}, {"services": ["web"]}),
    "renamed, mode host": (
        file(front=HOST_80),
        [running("web", port=80, how="host")],
        {},
        {"services": ["web"]},
    ),
    "renamed, another port": (file(front=AT_81), [running("web", port=80)], {}, {}),
    "renamed, UDP": (file(front={"ports": ["80:80/udp"]}), [running("web", port=80)], {}, {}),
    "a port of another stack": (file(a=AT_80), [running("b", port=80, stack="shop_eu")], {}, {}),
    "swapped ports": (
        file(a=AT_81, b=AT_80),
        [running("a", port=80), running("b", port=81)],
        {},
        {"ports": {"a": ["80/tcp"], "b": ["81/tcp"]}},
    ),
    "two in mode host": (file(a=HOST_80, b=HOST_80), [running("a", port=80, how="host")], {}, {}),
    "a bridge that a failed release left": (
        file({"driver": "overlay"}, web={}),
        [],
        {"network": {**BACK, "Driver": "bridge"}},
        {"networks": ["shop_back"], "harmless": True},
    ),
    "a network whose services never started": (
        file({"ipam": {"config": [{"subnet": "10.9.0.0/24"}]}}, web={}),
        [ON_BACK],
        {"state": "new"},
        {"services": ["web"], "networks": ["shop_back"], "harmless": True},
    ),
    "a network in use is the lint's": (file({"internal": True}, web={}), [ON_BACK], {}, {}),
    "a network in use, asked": (
        file({"internal": True}, web={}),
        [ON_BACK],
        {"recreate": ["web"]},
        {"services": ["web"], "networks": ["shop_back"]},
    ),
    "a network that another stack uses": (
        file({"internal": True}, web={}),
        [ON_BACK, running("x", network="b", stack="blog")],
        {"recreate": ["web", "x"]},
        {},
    ),
    "an external network": (file({"external": True, "name": "shop_back"}, web={}), [], {}, {}),
}


@pytest.mark.parametrize(("document", "services", "given", "go"), OBSTACLES.values(), ids=OBSTACLES)
def test_objects_that_block_an_update_are_planned_for_removal_or_rejected(
    document, services, given, go
):
    tasks = [task(one["ID"], given.get("state", "running")) for one in services]
    networks, recreate = [given.get("network", BACK)], given.get("recreate", ())
    found = obstacles.find("shop", document, services, tasks, networks, recreate)
    work = {**found.work(), "rejected": bool(found.rejections)}
    assert {key: value for key, value in work.items() if value} == go
    assert bool(found.lines) == bool(go)


def test_a_new_service_waits_for_the_port_that_it_takes_over():
    entries = {"front": {"action": "new"}, "agent": {"action": "changed"}}
    document = file(front=AT_80, agent=GLOBAL)
    assert [step["services"] for step in jobs.new_first("shop", document, entries)] == [["front"]]
    assert jobs.new_first("shop", document, entries, blocked=True) == []


def test_only_jobs_outside_the_file_and_the_record_count_as_unrecorded():
    there = {name: {"mode": "replicatedjob"} for name in ("migrate", "kept", "dropped")}
    there["web"] = {"mode": "replicated"}
    assert jobs.unrecorded(there, file(kept={}), {"images": {"dropped": "web"}}) == ["migrate"]


def state(image="2", spec="b", drift=()):
    return {"image": image, "spec_hash": spec, "drift": list(drift)}


BEYOND = {
    "as released": ({"web": state()}, False),
    "scaled": ({"web": state(drift=["replicas"])}, False),
    "an interrupted update": ({"web": state("3", drift=["image"])}, True),
    "only configuration": ({"web": state(spec="c", drift=["spec"])}, True),
    "only a new service or job": ({"web": state(), "migrate": state()}, True),
    "a service was removed first": ({"old": state()}, True),
    "not cleaned up yet": ({"web": state(), "old": state()}, False),
    "an interrupted rollback": ({"web": state("1", "c", ["image", "spec"])}, False),
    "an interrupted rollback of configs": ({"web": state(spec="a", drift=["spec"])}, False),
}


@pytest.mark.parametrize(("there", "beyond"), BEYOND.values(), ids=BEYOND)
def test_a_rollback_detects_changes_made_after_the_current_record(there, beyond):
    current = {"images": {"web": "2"}, "spec_hashes": {"web": "b"}}
    previous = {"images": {"web": "1", "old": "1"}, "spec_hashes": {"web": "a"}}
    assert is_beyond({"current": current, "previous": previous, "running": there}) is beyond


ERRORS = {
    "a template": (
        'expanding env failed: expanding env "SALT=s3cret{{s3c+y"'
        ': template: expansion:1: function "s3c" not defined',
        [],
    ),
    "a dollar": (
        'invalid interpolation format for services.web.environment.SALT: "s3c"\ns3c${"; you may',
        [],
    ),
    "a short value": ("invalid environment variable: SALT=s3c", ["SALT=s3c"]),
    "quoted by Go": (r'bad "SALT=a\"s3c\n"', ['SALT=a"s3c\n']),
    "alone": ("SALT: cannot use s3cret-s3cret-2", ["A=s3cret-s3cret", "SALT=s3cret-s3cret-2"]),
}


@pytest.mark.parametrize(("text", "variables"), ERRORS.values(), ids=ERRORS)
def test_errors_name_the_variable_without_its_value(text, variables):
    shown = redacted(text, variables)
    assert "SALT" in shown
    assert "s3c" not in shown


def test_short_values_do_not_garble_an_error():
    text = "port '8080' is already in use by service 'shop_web'"
    assert redacted(text, ["PORT=8080", "ROLE=web", "EMPTY="]) == text


PACES = {
    "Docker's defaults": ({"Parallelism": 1, "Monitor": 5 * 10**9, "Order": "stop-first"}, []),
    "all at once": ({"Parallelism": 0}, ["deploy.update_config.parallelism"]),
    "a delay": ({"Parallelism": 1, "Delay": 10**9}, ["deploy.update_config.delay"]),
}


@pytest.mark.parametrize(("pace", "keys"), PACES.values(), ids=PACES)
def test_dockers_defaults_are_no_manual_change(pace, keys):
    spec = service()["Spec"]
    lines = adoption.differences(spec, {**spec, "UpdateConfig": pace}, {})
    assert [line.partition(":")[0] for line in lines] == keys


SERVING = {
    "the routing mesh": ("ingress", [task("web")], ["a", "b"]),
    "mode host": ("host", [task("web", on="n2"), task("web", "failed"), task("db")], ["b"]),
    "no task runs": ("host", [task("web", "pending")], ["a", "b"]),
}


@pytest.mark.parametrize(("how", "tasks", "addresses"), SERVING.values(), ids=SERVING)
def test_only_nodes_with_the_port_are_checked(how, tasks, addresses):
    nodes = [node("n1"), node("n2")]
    hosts = {one["Description"]["Hostname"]: name for one, name in zip(nodes, "xy", strict=True)}
    there = ports.published([running("web", port=80, how=how)], tasks, nodes)
    options = {"port": 80, "addresses": ["a", "b"], "inside": ["a", "b"]}
    found = ports.on_serving_nodes(options, ["x", "y"], hosts, there)
    assert found == {"port": 80, "addresses": addresses, "inside": addresses}


def test_a_new_port_counts_from_its_first_response():
    counts = probe_samples.from_first_response(["a", "b", "https://a"])
    rows = [
        (0, "a", "refused", False),
        (0, "https://a", "refused", True),
        (2, "a", "status 500", True),
        (1, "a", "timeout", False),
        (3, "b", "refused", False),
        (4, "a", "refused", True),
    ]
    found = [
        counts(probe_samples.Sample(at, to, False, 0.0, kind)) for at, to, kind, _counted in rows
    ]
    assert found == [row[-1] for row in rows]
