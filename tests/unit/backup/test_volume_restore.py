"""Restoring into a running cluster: the plan, the services' specs, and the files on a node."""

import shutil
import tarfile
from dataclasses import replace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import (
    node_program,
    restores,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import report as watch
from ansible_collections.monsterstack.swarm.plugins.module_utils.backup.restores import (
    Node,
    Request,
    Source,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import stopped
from ansible_collections.monsterstack.swarm.plugins.modules import _volume_restore as volume_restore

DAY = 86400
NAMES = ("m1", "w1", "w2")
SHARED = {"DriverConfig": {"Options": {"o": "bind", "device": "/mnt/shared/shop/data"}}}


def service(volume="shop_data", options=None, constraints=(), replicas=1):
    mount = {"Type": "volume", "Source": volume, "VolumeOptions": options or {}}
    placement = {"Constraints": list(constraints)} if constraints else {}
    return {
        "ID": "db",
        "Spec": {
            "Name": "shop_db",
            "Labels": {restores.STACK: "shop"},
            "Mode": {"Replicated": {"Replicas": replicas}},
            "TaskTemplate": {"ContainerSpec": {"Mounts": [mount]}, "Placement": placement},
        },
    }


def copy(used=1, restored=None, containers=()):
    return {"shop_data": {"used": used, "restored": restored, "containers": list(containers)}}


def planned(sources, on=("w1",), db=None, has=None, down=(), **request):
    tasks = [
        {
            "ServiceID": "db",
            "NodeID": name,
            "DesiredState": "running",
            "Status": {"State": "running"},
        }
        for name in on
    ]
    listed = [
        {
            "ID": name,
            "Spec": {"Role": "worker", "Availability": "active"},
            "Description": {"Hostname": name},
            "Status": {"State": "down" if name in down else "ready"},
        }
        for name in NAMES
    ]
    volumes = restores.mounted([db or service()], tasks, listed)
    nodes = [Node(n, n, n, (has or {}).get(n, {})) for n in NAMES if n not in down]
    return restores.plan(Request("shop", "NOW", **request), volumes, nodes, sources)


OLD = Source("aaaaaaaa01", "shop_data", "w1", DAY, DAY)
NEW = Source("bbbbbbbb01", "shop_data", "w1", 2 * DAY, 2 * DAY)
MOVED = Source("cccccccc01", "shop_data", "w2", 3 * DAY, 3 * DAY)
LEFT_BEHIND = Source("dddddddd01", "shop_data", "w1", 4 * DAY, 2 * DAY)
RESTORED = {"w1": copy(restored={"source": NEW.id, "time": 5})}
BEFORE = replace(OLD, stack="shop", cluster="c1", before=7)
BEFORE_7 = {"before_release": 7, "cluster": "c1"}
FOREIGN = replace(NEW, stack="shop", cluster="c0", before=7)

# The sources, what else is so, and the source that each host gets.
PLANS = {
    "the newest": ([OLD, NEW], {}, {"w1": NEW}),
    "by its short name": ([NEW], {"volume": "data"}, {"w1": NEW}),
    "by its ID": ([OLD, NEW], {"snapshot": "aaaaaaaa"}, {"w1": OLD}),
    "the last of a day": ([OLD, NEW], {"snapshot": "1970-01-02"}, {"w1": OLD}),
    "before a release": ([BEFORE, replace(NEW, cluster="c1")], BEFORE_7, {"w1": OLD}),
    "before this cluster's release": ([BEFORE, FOREIGN], BEFORE_7, {"w1": OLD}),
    "before a lost cluster's": ([BEFORE, FOREIGN], BEFORE_7 | {"from_cluster": "c0"}, {"w1": NEW}),
    "before its last attempt": ([BEFORE, replace(FOREIGN, cluster="c1")], BEFORE_7, {"w1": NEW}),
    "where the service runs now": ([NEW], {"on": ["w2"]}, {"w2": NEW}),
    "not an old copy's later snapshot": ([MOVED, LEFT_BEHIND], {"on": ["w2"]}, {"w2": MOVED}),
    "each node its own": ([NEW, MOVED], {"on": ["m1", "w1", "w2"]}, {"w1": NEW, "w2": MOVED}),
    "stopped and pinned": (
        [NEW],
        {"on": [], "db": service(constraints=["node.id == m1"])},
        {"m1": NEW},
    ),
    "stopped: where it ran last": (
        [NEW],
        {"on": [], "has": {"w1": copy(1), "m1": copy(2)}},
        {"m1": NEW},
    ),
    "shared since, so once": (
        [NEW],
        {"on": ["m1", "w1"], "db": service("shop_data-shared", SHARED)},
        {"w1": NEW},
    ),
    "a second run": ([NEW], {"has": RESTORED}, {}),
    "once more": ([NEW], {"has": RESTORED, "again": True}, {"w1": NEW}),
}


@pytest.mark.parametrize(("sources", "given", "expected"), PLANS.values(), ids=PLANS)
def test_each_node_restores_the_expected_snapshot(sources, given, expected):
    plan = planned(sources, **given)
    assert plan.errors == []
    got = {host: one["source"] for host, (one,) in plan.hosts.items()}
    assert got == {host: source.id for host, source in expected.items()}
    assert plan.stop == plan.start == (["shop_db"] if expected else [])


def test_a_release_without_a_backup_restores_nothing():
    plan = planned([BEFORE, NEW], before_release=8, cluster="c1")
    assert (plan.hosts, "Releases with one: 7." in plan.errors[0]) == ({}, True)


REFUSED = {
    "a misspelt volume": ({"volume": "date"}, "They mount shop_data"),
    "an unknown snapshot": ({"snapshot": "eeeeeeee"}, "no backup of shop_data"),
    "before the first": ({"snapshot": "1970-01-01T12:00"}, "no backup of shop_data"),
    "its node is down": ({"down": ["w1"]}, "is down"),
    "a container by hand": ({"has": {"w1": copy(containers=["shell"])}}, "in use by shell"),
    "a plugin": ({"db": service(options={"DriverConfig": {"Name": "x"}})}, "the driver x"),
}


@pytest.mark.parametrize(("given", "reason"), REFUSED.values(), ids=REFUSED)
def test_an_impossible_restore_is_rejected_with_the_reason(given, reason):
    (error,) = planned([NEW], **given).errors
    assert reason in error


def test_an_interrupted_restore_resumes_on_the_node_where_the_service_ran():
    db = {**service(), "Spec": restores.paused(service()["Spec"], ["w2"])}
    assert list(planned([NEW], on=[], db=db).hosts) == ["w2"]
    done = planned([NEW], on=[], db=db, has={"w2": RESTORED["w1"]})
    assert (done.hosts, done.stop, done.start) == ({}, [], ["shop_db"])


@pytest.mark.parametrize(
    ("db", "added"),
    [
        (service(), ["node.id != m1", "node.id != w2"]),
        (
            service(constraints=["node.role == worker"], replicas=3),
            ["node.id != m1", "node.id != w2"],
        ),
        (service(constraints=["node.labels.monsterstack.volume.shop_data == true"]), []),
        (service("shop_data-shared", SHARED), []),
    ],
    ids=["free", "several", "pinned", "shared"],
)
def test_a_service_starts_where_it_ran_and_gets_its_own_spec_back(db, added):
    spec = db["Spec"]
    paused = restores.paused(spec, ["w1"])
    assert paused["Mode"] == {"Replicated": {"Replicas": 0}}
    resumed = restores.resumed(paused, NAMES)
    rules = [one["TaskTemplate"]["Placement"].get("Constraints", []) for one in (spec, resumed)]
    assert rules[1] == rules[0] + added
    assert restores.released(resumed) == spec
    assert restores.released(restores.resumed(restores.paused(resumed, ["w1"]), NAMES)) == spec


def test_a_stopped_stack_stays_stopped_after_a_restore():
    spec = stopped.stopped(service()["Spec"])
    assert restores.resumed(restores.paused(spec, []), NAMES) == spec


class Engine:
    """Volumes as real folders."""

    def __init__(self, folder):
        self.folder, self.volumes, self.users = folder, {}, []

    def find(self, path):
        return self.volumes.get(path.rpartition("/")[2])

    def get(self, path, **_query):
        return self.users if path == "/containers/json" else self.find(path)

    def post(self, _path, body):
        data = self.folder / body["Name"] / "_data"
        data.mkdir(parents=True, exist_ok=True)
        made = {"Mountpoint": str(data), "Options": body.get("DriverOpts")}
        return self.volumes.setdefault(body["Name"], made)

    def delete(self, path):
        shutil.rmtree(self.folder / path.rpartition("/")[2])
        del self.volumes[path.rpartition("/")[2]]


WANTED = volume_restore.Wanted(name="data", source="a.cluster", file="x", aside="aside")


@pytest.fixture(params=["local", "bound"])
def staged(request, tmp_path, monkeypatch):
    """An engine, and the folder of a volume that has the file `now`; `then` is staged for it."""
    monkeypatch.setattr(node_program, "STATE", tmp_path / "state")
    monkeypatch.setattr(volume_restore, "TAR_FOLDER", tmp_path)
    engine, then = Engine(tmp_path / "volumes"), tmp_path / "then"
    data = tmp_path / "volumes/data/_data" if request.param == "local" else tmp_path / "share"
    options = {"o": "bind", "device": str(data)} if request.param == "bound" else None
    engine.post("", {"Name": "data", "DriverOpts": options})
    data.mkdir(exist_ok=True)
    (data / "now").write_text("now")
    then.mkdir(mode=0o750)
    (then / "then").write_text("then")
    with tarfile.open(tmp_path / "data.tar", "w") as tar:
        tar.add(then, ".")
    volume_restore.stage_volume(engine, WANTED, program="", passwords=None)
    assert names(data) == ["now"]
    return engine, data


def names(folder):
    return sorted(one.name for one in folder.iterdir())


def test_a_restore_keeps_the_current_data_in_a_separate_volume(staged, tmp_path):
    engine, data = staged
    volume_restore.replace_volume(engine, WANTED)
    assert (names(data), names(tmp_path / "volumes/aside/_data")) == (["then"], ["now"])
    assert data.stat().st_mode & 0o777 == 0o750
    assert names(tmp_path / "state/restoring") == []


def test_a_volume_in_use_is_not_touched(staged):
    engine, data = staged
    engine.users = [{"Names": ["/shop_job.1"]}]
    with pytest.raises(node_program.BackupError, match=r"shop_job\.1 still uses it"):
        volume_restore.replace_volume(engine, WANTED)
    assert names(data) == ["now"]


def test_a_failure_half_way_loses_nothing_and_a_second_run_finishes(staged, tmp_path):
    engine, data = staged
    shutil.rmtree(tmp_path / "volumes/data.restoring/_data/root")
    with pytest.raises((node_program.BackupError, OSError)):
        volume_restore.replace_volume(engine, WANTED)
    assert names(tmp_path / "state/restoring") == ["data"]
    volume_restore.stage_volume(engine, WANTED, program="", passwords=None)
    volume_restore.replace_volume(engine, replace(WANTED, aside="later"))
    assert (names(data), names(tmp_path / "volumes/aside/_data")) == (["then"], ["now"])


def test_a_restore_never_fills_the_disk(staged, tmp_path, monkeypatch):
    monkeypatch.setattr(volume_restore.folders, "SPARE_BYTES", shutil.disk_usage(tmp_path).total)
    with pytest.raises(node_program.BackupError, match="free space there"):
        volume_restore.stage_volume(staged[0], WANTED, program="", passwords=None)


def facts(timers=("backup",), drill=None, **backup):
    jobs = {"backup": {"configured": 0, "max_age": DAY, **backup}, "drill": drill or {}}
    return {"time_epoch": 10 * DAY, "backups": {"jobs": jobs, "timers": timers}}


FINDINGS = {
    "without backups": ({"backups": None}, []),
    "fresh": (facts(succeeded=9.5 * DAY), [("notice", "12 h old")]),
    "too old": (facts(succeeded=7 * DAY), [("error", "3 days old")]),
    "just set up": (facts(configured=9.5 * DAY), [("notice", "no backup yet")]),
    "never": (facts(), [("error", "no good backup in 10 days")]),
    "a failed drill": (
        facts(succeeded=10 * DAY, drill={"errors": ["damage"]}),
        [("error", "drill failed: damage"), ("notice", "0 s")],
    ),
    "no timer": (facts((), succeeded=10 * DAY), [("warning", "timer"), ("notice", "0 s")]),
}


@pytest.mark.parametrize(("info", "expected"), FINDINGS.values(), ids=FINDINGS)
def test_the_doctor_reports_backup_age_failed_drills_and_a_missing_timer(info, expected):
    found = watch.check_nodes({"w1": info})
    assert [one.level for one in found] == [level for level, _text in expected]
    assert not any(one.rule for one in found)
    assert all(text in one.problem for one, (_level, text) in zip(found, expected, strict=True))


FIRST_BACKUPS = {
    "newer than the last backup": ([3.5], 0, 3.7, False),
    "passed over by the last backup": ([3.5], 0, 3.2, True),
    "the backups are overdue": ([2], 0, 3.7, True),
    "a recovered swarm": ([], 3.5, 3.7, False),
    "a swarm that never made one": ([], 0, 3.7, True),
}


@pytest.mark.parametrize(
    ("backups", "founded", "updated", "is_problem"), FIRST_BACKUPS.values(), ids=FIRST_BACKUPS
)
def test_a_new_volume_is_no_problem_until_a_backup_is_due(backups, founded, updated, is_problem):
    repository = {
        "snapshots": [{"volume": "shop_data", "time": day * DAY} for day in backups],
        "volumes": {"shop_new": {"stacks": ["shop"], "services": ["shop_web"]}},
        "updated": {"shop_web": updated * DAY},
    }
    repository |= {"founded": founded * DAY, "exclude": [], "max_age": DAY}
    (row,) = watch.ages(repository, 4 * DAY)
    assert bool(row["problem"]) is is_problem


def test_the_list_says_that_the_named_stack_has_no_snapshot():
    snapshot = {"id": "a" * 8, "time": DAY, "stack": "shop", "volume": "shop_data", "host": "m1"}
    listed = watch.snapshot_lines({"snapshots": [snapshot]}, "shop")
    *table, remark = watch.snapshot_lines({"snapshots": [snapshot]}, "staging")
    assert table == listed
    assert remark.startswith("The stack staging has no snapshot.")


def test_the_status_has_the_age_of_each_volume():
    taken = [{"volume": "shop_data", "time": DAY}, {"volume": "shop_files", "time": 3.5 * DAY}]
    repository = {"snapshots": taken, "exclude": ["*_cache"], "max_age": DAY}
    names = ("shop_data", "shop_files-shared", "shop_cache", "shop_new")
    volumes = {name: {"stacks": ["shop"]} for name in names} | {
        "registry_data": {"stacks": ["registry"]}
    }
    rows = watch.ages({**repository, "volumes": volumes}, 4 * DAY)
    assert [(one["volume"], one["age"], one["level"]) for one in rows] == [
        ("shop_data", "3 days ago", "bad"),
        ("shop_files-shared", "12 h ago", "good"),
        ("shop_new", "never", "warn"),
    ]
    assert [one["level"] for one in watch.ages({"error": "down"}, 0)] == ["bad"]
