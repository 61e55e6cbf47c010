"""Restoring host folders: the plan, the files on a node, and what doctor and archives name."""

import os
import shutil
import stat
from dataclasses import replace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import (
    node_program,
    restores,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import report as watch
from ansible_collections.monsterstack.swarm.plugins.module_utils.backup.archive_plan import (
    plan_backup,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import mounts
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes import (
    users as volume_users,
)
from ansible_collections.monsterstack.swarm.plugins.modules import _volume_restore as volume_restore
from roles.volume_backup.files.swarm_backup.volumes import SYSTEM
from tests.unit.backup import test_archive_plan
from tests.unit.backup.test_volume_restore import DAY, NAMES, Engine, facts, names

UP = "/srv/app/uploads"
OWN = restores.Source("aaaaaaaa", UP, "w1", 1, 1, stack="shop", path=UP)
THEIRS = restores.Source("bbbbbbbb", UP, "w2", 2, 2, stack="blog", path=UP)
LATER = replace(THEIRS, stack="shop")


@pytest.mark.parametrize(
    "path",
    ["/", "/etc", "/etc/shadow", "/etc/ssh/x", "/dev/sda", "/var/run/x", "/usr/local/bin",
     "/var/log", "/var/lib/docker/volumes", "/home/ann/.ssh", "/srv/php.sock"],
)  # fmt: skip
def test_system_paths_are_recognised(path):
    assert mounts.SYSTEM.fullmatch(path)


@pytest.mark.parametrize(
    "path",
    ["/srv", "/data", "/etc/letsencrypt", "/var/lib/mysql", "/var/log/shop", "/library", "/devices",
     "/home/ann/site", "/var/lib/docker/volumes/shop_data/_data/part", "", "shop_data"],
)  # fmt: skip
def test_data_paths_are_not_treated_as_system_paths(path):
    assert not mounts.SYSTEM.fullmatch(path)


def test_backup_and_restore_agree_on_system_paths():
    assert SYSTEM.pattern == mounts.SYSTEM.pattern


def user(name="shop_web", on=("w1",), source=UP, **more):
    mount = {"Type": "bind" if source.startswith("/") else "volume", "Source": source, **more}
    spec = {
        "Name": name,
        "Labels": {restores.STACK: name.partition("_")[0]},
        "Mode": {"Replicated": {"Replicas": 1}},
        "TaskTemplate": {"ContainerSpec": {"Mounts": [mount]}, "Placement": {}},
    }
    return {"ID": name, "Spec": spec, "on": on}


def bound(device):
    options = {"DriverConfig": {"Options": {"o": "bind", "device": device}}}
    return user("shop_db", source="shop_data", VolumeOptions=options)


def planned(services, sources, node=None, **request):
    running = {"DesiredState": "running", "Status": {"State": "running"}}
    tasks = [{"ServiceID": s["ID"], "NodeID": n, **running} for s in services for n in s["on"]]
    ready = {"Spec": {"Role": "worker", "Availability": "active"}, "Status": {"State": "ready"}}
    listed = [{"ID": name, "Description": {"Hostname": name}, **ready} for name in NAMES]
    nodes = [restores.Node(n, n, n, **{"volumes": {}, **(node or {})}) for n in NAMES]
    volumes = restores.mounted(services, tasks, listed)
    return restores.plan(restores.Request("shop", "NOW", **request), volumes, nodes, sources)


DONE = {"volumes": {UP: {"containers": [], "restored": {"source": OWN.id, "time": 3}}}}
WEB, BOTH = ["shop_web"], user(on=("w1", "w2"))
# The services, the snapshots, what else is so, each host's snapshot, and the services that stop.
PLANS = {
    "with its stack": ([user(source=f"{UP}/")], [OWN], {}, {"w1": OWN}, WEB),
    "by its path": ([user()], [OWN], {"volume": f"{UP}/"}, {"w1": OWN}, WEB),
    "on a new node": ([user(on=["m1"])], [OWN, THEIRS], {}, {"m1": OWN}, WEB),
    "stopped": ([user(on=[])], [OWN, THEIRS], {}, {"w1": OWN}, WEB),
    "another stack has the path on another node": (
        [user(), user("blog_web", ["w2"])], [OWN, THEIRS], {}, {"w1": OWN}, WEB,
    ),
    "only another stack's snapshot": ([user()], [THEIRS], {}, {}, []),
    "each node its own": ([BOTH], [OWN, LATER], {}, {"w1": OWN, "w2": LATER}, WEB),
    "an export that all nodes mount": (
        [BOTH, user("blog_web", ["m1"])],
        [OWN, LATER],
        {"node": {"network": {"/srv": "nas:/export"}}},
        {"w2": LATER},
        ["blog_web", *WEB],
    ),
    "a part of a mount": ([user(source="/srv/app")], [OWN], {"volume": UP}, {"w1": OWN}, WEB),
    "others reach it": (
        [
            user(),
            user("cdn_web", source=f"{UP}/public", ReadOnly=True),
            user("files_web", source="/srv"),
            user("sync_web", source="/srv", ReadOnly=True),
            user("monitoring_node", source="/"),
            user("near_web", source=f"{UP}2"),
        ],
        [OWN],
        {},
        {"w1": OWN},
        ["cdn_web", "files_web", *WEB],
    ),
    "a bound volume has it too": (
        [user(), bound(UP)], [replace(OWN, volume="shop_data")], {}, {"w1": OWN}, ["shop_db", *WEB],
    ),
    "a volume that is bound to a system path": (
        [bound("/etc")], [replace(OWN, volume="shop_data", path="/etc")], {}, {}, [],
    ),
    "a second run": ([user()], [OWN], {"node": DONE}, {}, []),
}  # fmt: skip


@pytest.mark.parametrize(("services", "sources", "given", "got", "stop"), PLANS.values(), ids=PLANS)
def test_the_plan_picks_the_snapshot_per_node_and_the_services_to_stop(
    services, sources, given, got, stop
):
    plan = planned(services, sources, **given)
    assert plan.errors == []
    found = {host: one["source"] for host, (one,) in plan.hosts.items()}
    assert (found, plan.stop) == ({host: one.id for host, one in got.items()}, stop)


SHELL = {"binds": [{"container": "shell", "path": "/srv", "read_only": False}]}
REJECTED = {
    "a system path": ([user(source="/etc")], {"volume": "/etc"}, "system path"),
    "bound to one": ([bound("/etc")], {"volume": "data"}, "system path"),
    "not of this stack": ([user(source="/data"), user("blog_web")], {"volume": UP}, "mount /data"),
    "only read, and not named": ([user(ReadOnly=True)], {}, "No service"),
    "a container by hand": ([user()], {"node": SHELL}, "in use by shell"),
}


@pytest.mark.parametrize(("services", "given", "reason"), REJECTED.values(), ids=REJECTED)
def test_a_restore_of_a_system_foreign_or_busy_path_is_rejected(services, given, reason):
    sources = [OWN, replace(OWN, volume="/etc"), replace(OWN, volume="shop_data")]
    (error,) = planned(services, sources, **given).errors
    assert reason in error


@pytest.mark.parametrize(("source", "steered"), [(UP, 2), ("/var/run/docker.sock", 0)])
def test_a_service_starts_again_where_its_folder_is(source, steered):
    resumed = restores.resumed(restores.paused(user(source=source)["Spec"], ["w1"]), NAMES)
    assert len(resumed["TaskTemplate"]["Placement"].get("Constraints", [])) == steered


class Host:
    """A node on which `saved` is the snapshot of `path`."""

    def __init__(self, folder, monkeypatch):
        self.engine, self.aside = (
            Engine(folder / "docker/volumes"),
            folder / "docker/volumes/aside/_data",
        )
        self.path, self.saved = folder / "srv/uploads", folder / "saved"
        for one, name in ((self.path, "now"), (self.saved, "then")):
            one.mkdir(parents=True)
            (one / name).write_text(name)
        monkeypatch.setattr(node_program, "STATE", folder / "state")
        monkeypatch.setattr(node_program, "program", self.fetch)

    def fetch(self, _command, _snapshot, folder):
        volume_restore.command("cp", "-a", str(self.saved), f"{folder}/data")
        return f"{folder}/data\n"

    @property
    def wanted(self):
        return volume_restore.Wanted(name=str(self.path), source="a", aside="aside")

    def stage(self):
        volume_restore.stage_volume(self.engine, self.wanted, program="", passwords=None)

    def restore(self):
        self.stage()
        volume_restore.replace_volume(self.engine, self.wanted)


@pytest.fixture
def host(tmp_path, monkeypatch):
    return Host(tmp_path, monkeypatch)


def test_a_folder_is_replaced_and_keeps_its_sockets(host):
    (host.path / "run").mkdir()
    os.mknod(host.path / "run/php", stat.S_IFSOCK | 0o600)
    os.mkfifo(host.path / "pipe")
    (host.saved / "pipe").write_text("a file then")
    host.saved.chmod(0o750)
    inodes = [(host.path / name).stat().st_ino for name in (".", "run/php", "pipe")]
    host.restore()
    assert (names(host.path), names(host.aside)) == (
        ["pipe", "run", "then"],
        ["now", "pipe", "run"],
    )
    assert [(host.path / name).stat().st_ino for name in (".", "run/php", "pipe")] == inodes
    assert (host.path / "pipe").is_fifo()
    assert host.path.stat().st_mode & 0o777 == 0o750
    assert node_program.state_file("restored", str(host.path)).exists()


def test_a_deleted_folder_is_restored(host):
    shutil.rmtree(host.path.parent)
    host.restore()
    assert names(host.path) == ["then"]


def test_a_single_file_is_restored_and_the_current_one_set_aside(host):
    host.path, host.saved = host.path / "now", host.saved / "then"
    host.restore()
    assert (host.path.read_text(), (host.aside / "now").read_text()) == ("then", "now")


@pytest.mark.parametrize(
    ("database", "wal"),
    [(b"SQLite format 3\0", b"newer pages"), (b"encrypted", b"\x37\x7f\x06\x82")],
    ids=["plain", "encrypted"],
)
def test_the_wal_of_a_single_sqlite_file_is_set_aside_with_it(host, database, wal):
    (host.path / "now-wal").write_bytes(wal)
    (host.saved / "then").write_bytes(database)
    host.path, host.saved = host.path / "now", host.saved / "then"
    host.restore()
    assert "now-wal" not in names(host.path.parent)
    assert (host.aside / "now-wal").read_bytes() == wal


def test_a_link_in_the_backup_removes_nothing_elsewhere(host, tmp_path):
    (host.path / "run").mkdir()
    os.mkfifo(host.path / "run/pipe")
    (tmp_path / "pipe").write_text("unrelated")
    (host.saved / "run").symlink_to(tmp_path)
    with pytest.raises(node_program.BackupError):
        host.restore()
    assert (names(host.path), (tmp_path / "pipe").read_text()) == (["now", "run"], "unrelated")


@pytest.mark.parametrize(
    ("target", "reason"),
    [
        (".ssh", "system path"),
        ("docker", "Docker's own"),
        ("pipe", "socket or device"),
        ("saved/then", "is a file"),
        ("disks", "mounted inside"),
        ("offsite", "repository"),
        ("offsite/restic/data", "repository"),
    ],
)
def test_a_path_that_must_not_be_replaced_is_rejected_before_services_stop(
    host, tmp_path, monkeypatch, target, reason
):
    os.mkfifo(tmp_path / "pipe")
    (tmp_path / "mounts").write_text(f"/dev/sdb {tmp_path}/disks/b ext4 rw 0 0\n")
    monkeypatch.setattr(volume_restore, "MOUNTS", tmp_path / "mounts")
    (tmp_path / "config").write_text(f'{{"repository": "{tmp_path}/offsite/restic"}}')
    monkeypatch.setattr(node_program, "CONFIG", tmp_path / "config")
    host.path = tmp_path / "link"
    host.path.symlink_to(target)
    with pytest.raises(node_program.BackupError, match=reason):
        host.stage()


def test_a_folder_in_use_is_not_touched(host):
    mount = {"Type": "bind", "Source": str(host.path.parent), "RW": True}
    host.engine.users = [{"Names": ["/job"], "State": "running", "Mounts": [mount]}]
    with pytest.raises(node_program.BackupError, match="job still uses it"):
        host.restore()
    assert names(host.path) == ["now"]


def test_the_doctor_reports_each_backup_gap_once_and_unchecked_nodes():
    gap = {"name": UP, "problem": "it is in no backup", "remedy": "Include it."}
    hosts = {name: facts(succeeded=10 * DAY) for name in NAMES}
    for name, gaps in zip(NAMES, (None, [gap], [gap]), strict=True):
        hosts[name]["backups"]["left_out"] = gaps
    found = [one for one in watch.check_nodes(hosts) if one.level == "warning"]
    assert [(one.where, UP in one.problem) for one in found] == [("w1, w2", True), ("m1", False)]


@pytest.mark.parametrize(("changed", "level"), [(True, "warning"), (False, "notice")])
def test_the_doctor_reports_a_database_that_got_no_dump(changed, level):
    host = facts(succeeded=10 * DAY)
    host["backups"]["unproven"] = [{"name": UP, "problem": "", "remedy": "", "changed": changed}]
    assert [one.level for one in watch.check_nodes({"m1": host}) if UP in one.problem] == [level]


def test_the_status_lists_a_folder_once_it_has_a_snapshot():
    volumes = {name: {"stacks": ["shop"]} for name in (UP, "/srv/other", "/data/cache")}
    taken = [{"volume": name, "time": 0} for name in (UP, "/data/cache")]
    repository = {"snapshots": taken, "exclude": ["/data/"], "max_age": DAY, "volumes": volumes}
    assert [one["volume"] for one in watch.ages(repository, 1)] == [UP]


def test_a_backup_lists_the_writable_mounts_that_it_does_not_cover():
    listed = [
        {"Source": UP, "RW": True},
        {"Name": "a" * 64, "Destination": "/var/lib/mysql", "RW": True},
        {"Name": "shop_nfs", "RW": True},
        {"Source": "/srv/read", "RW": False},
        {"Source": "/var/run/docker.sock", "RW": True},
    ]
    labels = {restores.STACK: "shop", volume_users.SERVICE_LABEL: "shop_web"}
    written = volume_users.written_mounts([{"Labels": labels, "Mounts": listed}])
    lacking = [UP, "shop_nfs", "shop_web:/var/lib/mysql"]
    assert [one["name"] for one in written] == lacking
    for stack, expected in (("shop", lacking), ("blog", [])):
        plan = plan_backup(
            test_archive_plan.ALL, {"m1": {"written": written}}, [], "now", stack=stack
        )
        assert [name for name in lacking if name in " ".join(plan.notices)] == expected
