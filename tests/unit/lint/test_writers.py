"""Two tasks on one writable local volume or folder."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import runner as lint
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint.writers import LABEL
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.placement import Node
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import compose

SWARM = lint.Swarm(free=[Node(name, "worker", 2, 2**30) for name in ("w1", "w2")])
UPDATE = {"update_config": {"order": "start-first"}}
ROLLBACK = {"rollback_config": {"order": "start-first"}}
VOLUMES = {
    "data": None,
    "nfs": {"driver_opts": {"type": "nfs", "o": "addr=192.0.2.9", "device": ":/data"}},
    "folder": {"driver_opts": {"type": "none", "o": "bind", "device": "/srv/data"}},
    "memory": {"driver_opts": {"type": "tmpfs", "device": "tmpfs"}},
    "each": {"name": "data-{{.Task.ID}}"},
}
DATA, POSTGRES = ["data:/app/data"], ["data:/var/lib/postgresql/data"]
# Each row: the mounts, `deploy`, and the keys that the remedies name.
CASES = {
    "an update": (DATA, UPDATE, ["update_config"]),
    "a rollback": (DATA, ROLLBACK, ["rollback_config"]),
    "replicas": (DATA, {"replicas": 2}, ["replicas"]),
    "all": (
        DATA,
        {**UPDATE, **ROLLBACK, "replicas": 3},
        ["replicas"],
    ),
    "a global service": (DATA, {**UPDATE, "mode": "global"}, ["update_config"]),
    "a job with several tasks": (DATA, {"mode": "replicated-job", "replicas": 2}, ["replicas"]),
    "a host folder": (["/srv/app:/data"], UPDATE, ["update_config"]),
    "a volume that is a host folder": (["folder:/data"], UPDATE, ["update_config"]),
    "the rollback of a database": (POSTGRES, ROLLBACK, ["rollback_config"]),
    "the update of a database has its own rule": (POSTGRES, UPDATE, []),
    "stop-first": (DATA, {}, []),
    "no task": (DATA, {**UPDATE, "replicas": 0}, []),
    "one task for each node": (
        DATA,
        {"replicas": 2, "placement": {"max_replicas_per_node": 1}},
        [],
    ),
    "read-only": (["data:/data:ro", "/srv/app:/app:ro"], UPDATE, []),
    "no local data": (["nfs:/a", "memory:/b", "each:/c", "/d", "/mnt/shared/e:/e"], UPDATE, []),
    "the engine's socket": (["/var/run/docker.sock:/var/run/docker.sock"], UPDATE, []),
    "made for it": (DATA, {**UPDATE, "replicas": 2, "labels": {LABEL: "true"}}, []),
    "made for it in this volume": (DATA, {**UPDATE, "labels": {LABEL: "other, data"}}, []),
    "made for it in another": (DATA, {**UPDATE, "labels": {LABEL: "other"}}, ["update_config"]),
    "not made for it": (DATA, {**UPDATE, "labels": {LABEL: "false"}}, ["update_config"]),
}


def found(mounts, deploy):
    service = {"image": "app:1", "volumes": mounts, "deploy": deploy}
    document = compose.parse({"services": {"app": service}, "volumes": VOLUMES})
    return [one for one in lint.lint(document, "shop", SWARM) if one.rule == "volume-writers"]


@pytest.mark.parametrize(("mounts", "deploy", "keys"), CASES.values(), ids=CASES)
def test_an_overlap_on_one_local_volume_is_an_error_and_replicas_a_warning(mounts, deploy, keys):
    findings = found(mounts, deploy)
    levels = ["warning" if key == "replicas" else "error" for key in keys]
    assert [(one.level, one.where) for one in findings] == [(one, "service app") for one in levels]
    for finding, key in zip(findings, keys, strict=True):
        assert key in finding.remedy
        assert LABEL in finding.remedy


def test_replicas_on_one_volume_stay_a_warning_under_strict():
    findings = lint.judge(found(DATA, {"replicas": 2}), {"strict": True})
    assert [one.level for one in findings] == ["warning"]
