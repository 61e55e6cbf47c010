"""A release neither abandons data after a rename, nor a part of it on a node."""

import re
from dataclasses import replace

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import runner as lint
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import obstacles
from tests.unit.volumes.test_data import EMPTY, FOLDER, FULL, W1, checked, cluster, one

RULE = "data-abandoned"
WEB = {"image": "web:1"}


def stack(**services):
    """Each service is its image and its mounts."""
    bodies = {name: {"image": image, "volumes": own} for name, (image, *own) in services.items()}
    keys = [mount.partition(":")[0] for body in bodies.values() for mount in body["volumes"]]
    return {"services": {"web": WEB, **bodies}, "volumes": {k: {} for k in keys if k[0] != "/"}}


def on_w1(**entries):
    return {"w1": {f"s_{key}": entry for key, entry in entries.items()}}


def stopped(there):
    running = {name: replace(service, is_stopped=True) for name, service in there.running.items()}
    return replace(there, running=running)


OLD = stack(db=("redis:8", "files:/data"))
RENAMED = stack(redis=("redis:8", "new:/data"))
STORED = on_w1(files=FULL)
IN_ONE_RELEASE = {
    "the service and its volume": (RENAMED, cluster(OLD), STORED, [RULE]),
    "another image at the path": (
        stack(kv=("valkey:8", "new:/data")),
        cluster(OLD),
        STORED,
        [RULE],
    ),
    "the image at another path": (stack(kv=("redis:7", "new:/kv")), cluster(OLD), STORED, [RULE]),
    "the image without a volume": (stack(kv=("redis:8",)), cluster(OLD), STORED, [RULE]),
    "a successor without a restart policy": (
        {
            **RENAMED,
            "services": {"kv": {"image": "kv:1", "volumes": ["new:/data"], "restart": "no"}},
        },
        cluster(OLD),
        STORED,
        [RULE],
    ),
    "empty, but running": (RENAMED, cluster(OLD), on_w1(files=EMPTY), [RULE]),
    "empty and stopped": (RENAMED, stopped(cluster(OLD)), on_w1(files=EMPTY), []),
    "only the volume, which is empty": (
        stack(db=("redis:8", "new:/data")),
        cluster(OLD),
        on_w1(files=EMPTY),
        [RULE],
    ),
    "only the volume of a stopped service": (
        stack(db=("redis:8", "new:/data")),
        stopped(cluster(OLD)),
        on_w1(files=EMPTY),
        [],
    ),
    "a host folder": (
        RENAMED,
        cluster(stack(db=("redis:8", "/srv/db:/data"))),
        {"w1": {"/srv/db": FOLDER}},
        [RULE],
    ),
    "only the service": (stack(redis=("redis:8", "files:/data")), cluster(OLD), STORED, []),
    "a removal": (stack(), cluster(OLD), STORED, []),
    "an unrelated service": (stack(mail=("mail:1", "new:/mail")), cluster(OLD), STORED, []),
    "a second server": (
        stack(db=("redis:8", "files:/data"), redis=("redis:8", "new:/data")),
        cluster(OLD),
        STORED,
        [],
    ),
    "a second server beside one that gets another volume": (
        stack(db=("redis:9", "other:/data"), redis=("redis:8", "new:/data")),
        cluster(OLD),
        STORED,
        ["data-left-behind"],
    ),
    "a second server beside one that gets another volume for its empty one": (
        stack(db=("redis:8", "other:/data"), redis=("redis:8", "new:/data")),
        cluster(OLD),
        on_w1(files=EMPTY),
        [RULE],
    ),
    "the name goes to another image": (
        stack(db=("minio:1", "other:/data"), redis=("redis:8", "new:/data")),
        cluster(OLD),
        STORED,
        ["data-left-behind", RULE],
    ),
    "a new service takes over the path": (
        stack(db=("redis:8",), redis=("redis:8", "new:/data")),
        cluster(OLD),
        STORED,
        ["data-left-behind", RULE],
    ),
    "one of two goes, and the other keeps its volume": (
        stack(redis=("redis:8", "new:/data")),
        cluster(stack(db=("redis:8", "files:/data"), other=("redis:8", "new:/data"))),
        on_w1(files=FULL, new=FULL),
        [],
    ),
}


@pytest.mark.parametrize(
    ("document", "there", "held", "rules"), IN_ONE_RELEASE.values(), ids=IN_ONE_RELEASE
)
def test_a_rename_that_would_start_empty_is_rejected(document, there, held, rules):
    assert [finding.rule for finding in checked(document, there, held).findings] == rules


IN_TWO_RELEASES = {
    "the same image": (RENAMED, stack(), STORED, [RULE]),
    "the same name": (stack(db=("valkey:8", "new:/data")), stack(), STORED, [RULE]),
    "the old volume was deleted": (RENAMED, stack(), {}, []),
    "the new volume was filled": (RENAMED, stack(), on_w1(files=FULL, new=FULL), []),
    "another image at /data": (stack(s3=("minio:1", "new:/data")), stack(), STORED, []),
    "a successor runs": (
        stack(next=("redis:9", "next:/data"), redis=("redis:9", "new:/data")),
        stack(next=("redis:9", "next:/data")),
        STORED,
        [],
    ),
}


@pytest.mark.parametrize(
    ("document", "running", "held", "rules"), IN_TWO_RELEASES.values(), ids=IN_TWO_RELEASES
)
def test_a_removed_service_that_returns_without_its_data_is_rejected(
    document, running, held, rules
):
    outcome = checked(document, cluster(running), held, earlier=[running, {}, OLD])
    assert [finding.rule for finding in outcome.findings] == rules


@pytest.mark.parametrize("document", [RENAMED, stack(db=("redis:8", "new:/data"))])
def test_the_printed_line_keeps_the_data(document):
    (finding,) = checked(document, cluster(OLD), STORED).findings
    line = re.search("write `(.*?)`", finding.remedy)[1]
    outcome = checked({**document, "volumes": yaml.safe_load(line)}, cluster(OLD), STORED)
    assert (outcome.findings, outcome.labels) == ([], {"monsterstack.volume.s_files": "w1"})


def test_a_rollback_may_undo_a_rename():
    findings = checked(RENAMED, cluster(OLD), STORED).findings
    assert [finding.level for finding in lint.judge(findings, {}, force=True)] == ["error"]
    assert [finding.level for finding in lint.judge(findings, {}, returns=True)] == ["warning"]


def test_the_plan_names_a_volume_that_becomes_unused():
    lines = checked(stack(), cluster(OLD), STORED).lines
    assert lines == ["volume s_files: no longer used by db; its data stays on w1"]


def replicas(count, *rules, **deploy):
    return {"services": {"web": one(*rules, replicas=count, **deploy)}, "volumes": {"data": {}}}


SPLIT = cluster(replicas(2), {"web": ["w1", "w2"]})
BOTH = {"w1": {"s_data": FULL}, "w2": {"s_data": FULL}}
PARTS = {
    "they stay apart": (replicas(2), SPLIT, BOTH, ["warning"]),
    "one replica is left": (replicas(1), SPLIT, BOTH, ["error"]),
    "they are sent to one node": (replicas(2, W1), SPLIT, BOTH, ["error"]),
    "the other part is empty": (replicas(2, W1), SPLIT, {**BOTH, "w2": {"s_data": EMPTY}}, []),
    "one for each node on purpose": (
        replicas(2, placement={"max_replicas_per_node": 1}),
        SPLIT,
        BOTH,
        [],
    ),
    "a node that they have left has files": (replicas(2), cluster(replicas(2)), BOTH, ["warning"]),
}


@pytest.mark.parametrize(("document", "there", "held", "levels"), PARTS.values(), ids=PARTS)
def test_replicas_with_split_data_lose_no_part_silently(document, there, held, levels):
    findings = checked(document, there, held).findings
    assert [(one.rule, one.level) for one in findings] == [(RULE, level) for level in levels]


def running(name, target):
    mount = {"Type": "volume", "Source": "s_files", "Target": target}
    spec = {"Name": f"s_{name}", "Labels": {"com.docker.stack.namespace": "s"}}
    spec |= {"Mode": {"Replicated": {}}, "TaskTemplate": {"ContainerSpec": {"Mounts": [mount]}}}
    return {"ID": name, "Spec": spec}


def removed_first(document, *services):
    tasks = [{"ServiceID": one["ID"], "Status": {"State": "running"}} for one in services]
    return obstacles.find("s", document, services, tasks, []).work()


def test_a_renamed_service_stops_before_its_successor_starts():
    work = removed_first(stack(redis=("redis:8", "files:/data")), running("db", "/data"))
    assert work["services"] == ["db"]
    step = {"services": ["migrate"], "made": ["service s_redis"], "changed": []}
    assert obstacles.before_steps("s", work, [step])["services"] == ["db"]
    assert obstacles.before_steps("s", work, [{**step, "made": []}]) == {}


def test_a_service_that_shares_its_files_with_a_remaining_one_is_removed_last():
    document = stack(app=("app:1", "files:/files"), cron=("app:1", "files:/files"))
    assert removed_first(document, running("app", "/files"), running("worker", "/files")) == {}
