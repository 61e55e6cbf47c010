"""backup.yml and recover_quorum.yml as they are, with stand-ins for what works on hosts."""

import re
from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import age
from ansible_collections.monsterstack.swarm.plugins.module_utils.backup.archive import Keys, read
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.host import (
    summarise_services,
)
from tests.unit.backup.test_archive_plan import DATA, mounting
from tests.unit.function_stand_ins import CLUSTER_PLAN, CREDENTIALS, VALIDATE
from tests.unit.stand_ins import CONTROLLER, OURS, PROJECT, Answers, Played, Stage

BACKUP_PLAN, UNSEAL = "_controller:archive_plan.backup", "_controller:archive.unpack"
NODES, TWINS = "_swarm:update_nodes", "_swarm:remove_stale_nodes"
HOSTS = {name: {"ansible_host": f"192.0.2.{at}"} for at, name in enumerate(("m1", "m2", "w1"), 1)}
INFO: dict[str, Any] = {
    "engine": {"installed": True, "running": True},
    "swarm": {"state": "active", "node_addr": "", "node_id": "id", "nodes": []},
    "addresses": [],
    "stacks": {},
}
DECIDED: dict[str, Any] = {
    "exists": True,
    "primary": "m1",
    "primary_address": "192.0.2.1:2377",
    "leader": "m1",
    "cluster_id": "A",
    "autolock": True,
    "init": None,
    "join_managers": [],
    "join_workers": [],
    "promote": [],
    "demote": [],
    "replace": [],
    "silent": [],
    "outside": [],
}
PLANNED = {
    "copied_from": "m2",
    "through": "m1",
    "without_quorum": False,
    "manifest": {"at": "20260101T000000Z", "cluster_id": "A"},
}
VOLUME = {"name": "shop_data", "hostname": "w1", "labels": {}, "file": "w1/shop_data.tar"}
STATE = {"file": "m2/swarm.tar", "stopped_seconds": 3.2}
IDENTITY = age.make_identity()
FULL = {"failed": True, "msg": "no space left"}


class Backup:
    """A controller on which a killed run has left copies, and what became of a backup."""

    def __init__(self, folder: Path, *options: str, **answers: dict[str, Any]) -> None:
        self.folder = folder / "inventory/backups/mine"
        credentials = folder / "inventory/credentials/mine"
        credentials.mkdir(parents=True)
        (credentials / "backup_identity").write_text(f"{IDENTITY}\n")
        (credentials / "redis_password").write_text("secret")
        (credentials / "swarm_unlock_key").write_text("SWMKEY-2\n")
        (credentials / "swarm_unlock_key.earlier").write_text("SWMKEY-1\n")
        # The stand-ins copy nothing, so it is there before.
        for name in ("w1/shop_data.tar", "m2/swarm.tar", "m9/of_a_killed_run.tar"):
            path = self.folder / ".collected" / name
            path.parent.mkdir(parents=True)
            path.write_text(name)
        looked = {"volumes": [{"name": "shop_data"}], "tasks": 0}
        given: Answers = {
            f"{OURS}._host_info": [({}, INFO)],
            VALIDATE: [({}, {})],
            CLUSTER_PLAN: [({}, {**DECIDED, **answers.get("decided", {})})],
            CREDENTIALS: [({}, {"folder": str(credentials), "kept": {}})],
            f"{OURS}._stack_lock": [({}, {"others_worked": False})],
            f"{OURS}.{BACKUP_PLAN}": [({}, PLANNED)],
            f"{OURS}._node_archive": [
                ({"call": "measure"}, looked),
                ({"call": "pack", "swarm": True}, answers.get("state", {"swarm": STATE})),
                ({"call": "pack"}, answers.get("volumes", {"volumes": [VOLUME]})),
            ],
            f"{OURS}._swarm:update_settings": [
                ({"autolock": False}, {}),
                ({"autolock": True}, answers.get("locked", {})),
            ],
            "community.docker.docker_swarm_info": [({}, {"swarm_unlock_key": "SWMKEY-new"})],
        }
        wishes = {"swarm_autolock": True} if "autolock" in answers else {}
        self.done: Played = Stage(folder, given).play("backup.yml", *options, hosts=HOSTS, **wishes)
        self.credentials = credentials

    @property
    def files(self) -> list[str]:
        return sorted(path.name for path in self.folder.iterdir() if path.name != ".gitignore")

    @property
    def order(self) -> list[str]:
        """What was done on hosts once the plan was made."""
        found: list[str] = []
        for call in self.done.calls:
            args, name = call["args"], call["module"].removeprefix(f"{OURS}.")
            if name == BACKUP_PLAN:
                found = []
            elif name == "_stack_lock":
                found.append(args["state"])
            elif name == "_swarm:update_settings":
                found.append(f"autolock {args['autolock']}")
            elif name == "_node_archive":
                found.append("state" if args.get("swarm") else "volumes")
        return list(dict.fromkeys(found))


NAME = "monsterstack-20260101T000000Z"


def test_a_backup_seals_volumes_swarm_state_and_credentials_under_the_lock(tmp_path: Path) -> None:
    backup = Backup(tmp_path)
    assert backup.done.code == 0, backup.done.output
    assert backup.order == [
        "taken", "volumes", "autolock False", "state", "autolock True", "released",
    ]  # fmt: skip
    assert backup.files == [f"{NAME}.cluster", f"{NAME}.credentials"]
    assert f"both open only with {backup.credentials}/backup_identity" in backup.done.output
    keys = {"recipients": [], "identity": str(IDENTITY), "key": "", "key_file": "/nowhere"}
    opener = Keys({**keys, "identity_file": "/nowhere"}).open
    found = read(backup.folder / f"{NAME}.cluster", opener, None)
    assert sorted(found["files"]) == ["m2/swarm.tar", "w1/shop_data.tar"]
    assert found["manifest"]["state_file"] == "m2/swarm.tar"
    assert found["manifest"]["volumes"][0]["file"] == "w1/shop_data.tar"
    assert found["manifest"]["stack"] == "monsterstack"
    # With the key of the lock that was put on again.
    read(backup.folder / f"{NAME}.credentials", opener, tmp_path / "out")
    assert (tmp_path / "out/swarm_unlock_key").read_text() == "SWMKEY-new\n"
    # A manager that is off now wants the one before when it comes back.
    earlier = (tmp_path / "out/swarm_unlock_key.earlier").read_text()
    assert earlier == "SWMKEY-2\nSWMKEY-1\n"
    assert not (tmp_path / "out/backup_identity").exists()
    assert "the engine of m2 was stopped for 3.2 s" in backup.done.output
    assert "SWMKEY" not in backup.done.output
    (state,) = [call for call in backup.done.of("_node_archive") if call["args"].get("swarm")]
    assert state["host"] == "m2"


@pytest.mark.parametrize("what", ["volumes", "state", "locked"])
def test_a_failed_backup_relocks_the_managers_and_leaves_no_partial_copy(
    what: str, tmp_path: Path
) -> None:
    """The managers are locked again, and the cluster's lock is given back."""
    backup = Backup(tmp_path, **{what: FULL})
    assert backup.done.code == 2, backup.done.output
    assert backup.order[-2:] == ["autolock True", "released"]
    assert ("state" in backup.order) == (what != "volumes")
    # What was copied as a whole is kept, also where the managers cannot be locked again.
    whole = [f"{NAME}.cluster", f"{NAME}.credentials"] if what == "locked" else []
    assert backup.files == whole


@pytest.mark.parametrize("wished", [True, False])
@pytest.mark.extended
def test_managers_that_a_killed_backup_left_unlocked_are_locked_again(
    wished: bool, tmp_path: Path
) -> None:
    wishes: dict[str, Any] = {"autolock": {}} if wished else {}
    backup = Backup(tmp_path, decided={"autolock": False}, **wishes)
    assert backup.done.code == 0, backup.done.output
    locked = ["autolock True"] if wished else []
    assert backup.order == ["taken", "volumes", "state", *locked, "released"]


@pytest.mark.extended
def test_a_dry_run_of_a_backup_reports_a_change_and_copies_nothing(tmp_path: Path) -> None:
    backup = Backup(tmp_path, "--check")
    assert backup.done.code == 0, backup.done.output
    assert re.findall(r"changed=([1-9]\d*)", backup.done.output) == ["1"]
    assert f"{backup.folder} would get a new backup" in backup.done.output
    assert backup.order == ["taken", "released"]
    assert backup.files == [".collected"]


def recovered(folder: Path, *options: str) -> Played:
    """Of three managers m1 came back, and m2 is a cluster of one already."""
    recovery = {
        "survivor": "m2",
        "force": False,
        "rejoin": ["m1"],
        "answering": ["m1", "m2"],
        "notices": ["m3 does not respond."],
    }
    alone = [{"id": "id", "leader": True, "reachability": "reachable"}]
    answers: Answers = {
        f"{OURS}._host_info": [({}, {**INFO, "swarm": {**INFO["swarm"], "nodes": alone}})],
        f"{CONTROLLER}:cluster_plan.recover": [({"survivor": "m2"}, recovery)],
        CLUSTER_PLAN: [({}, {**DECIDED, "autolock": False})],
        f"{OURS}._stack_lock": [({}, {"others_worked": False})],
        f"{OURS}.{NODES}": [({}, {})],
        f"{OURS}.{TWINS}": [({}, {"removed": [{"id": "old-m1"}]})],
        "community.docker.docker_swarm": [({}, {})],
    }
    hosts = {name: {"ansible_host": "192.0.2.1"} for name in ("m1", "m2", "m3")}
    words = ("-e", "survivor=m2", *options)
    return Stage(folder, answers).play("recover_quorum.yml", *words, hosts=hosts)


@pytest.mark.extended
def test_quorum_recovery_makes_a_returned_manager_leave_and_rejoin(tmp_path: Path) -> None:
    done = recovered(tmp_path)
    assert done.code == 0, done.output
    (left,) = done.of("docker_swarm")
    assert (left["host"], left["args"]["state"]) == ("m1", "absent")
    looks = [call["host"] for call in done.of("_host_info")]
    assert looks[3] == "m2", "after m1 has left"
    assert sorted(looks[4:]) == ["m1", "m2"], "who does not respond is left out"
    working = done.order("docker_swarm", "_stack_lock", NODES, TWINS)
    assert working == ["docker_swarm", "_stack_lock", NODES, TWINS, "_stack_lock"]
    assert "The swarm A has a quorum again: m1, m2." in done.output
    assert "removed the dead entry old-m1" in done.output


@pytest.mark.extended
def test_a_dry_run_of_a_quorum_recovery_changes_nothing(tmp_path: Path) -> None:
    done = recovered(tmp_path, "--check")
    assert done.code == 0, done.output
    assert done.order("docker_swarm", "_stack_lock", TWINS) == []


JOINING: Answers = {
    f"{OURS}._host_info": [({}, INFO)],
    CLUSTER_PLAN: [({}, {**DECIDED, "autolock": False})],
    f"{OURS}._stack_lock": [({}, {"others_worked": False})],
    f"{OURS}.{NODES}": [({}, {})],
    f"{OURS}.{TWINS}": [({}, {"removed": []})],
}


def test_a_resumed_restore_restores_volumes_and_keeps_the_swarm_state(tmp_path: Path) -> None:
    """Engines are left alone, missing volumes come back, nobody makes a cluster of one."""
    plays = yaml.safe_load((PROJECT / "playbooks/restore.yml").read_text())
    names = ("Install the engines", "Rebuild the cluster")
    plays = [play for play in plays if play["name"].startswith(names)]
    assert len(plays) == 2
    volume = {"name": "shop_data", "labels": {}, "file": "0/w1/shop_data.tar"}
    plan = {
        "target": "m1",
        "resumed": True,
        "force": False,
        "state_file": "",
        "pins": {"shop.data": ["w1"]},
        "volumes": {"w1": [volume]},
    }
    opened = {"archives": [{"path": "/srv/shop.cluster"}]}
    known = {"preflight_host": INFO, "archive_plan": plan, "archive_opened": opened}
    hosts = {name: {**one, **known} for name, one in HOSTS.items()}
    unpacked = tmp_path / "inventory/backups/mine/.restored"
    unpacked.mkdir(parents=True)
    copies: Any = {f"{OURS}.{name}": [({}, {})] for name in (UNSEAL, "_node_archive")}
    done = Stage(tmp_path, {**JOINING, **copies}).play(plays, hosts=hosts)
    assert done.code == 0, done.output
    (unsealed,) = done.of(UNSEAL)
    assert unsealed["args"]["archives"] == ["/srv/shop.cluster"]
    put = {call["host"]: call["args"] for call in done.of("_node_archive")}
    assert {name: args["volumes"] for name, args in put.items()} == {
        "m1": [], "m2": [], "w1": [volume],
    }  # fmt: skip
    assert {args["call"] for args in put.values()} == {"unpack"}
    assert not any(args["swarm"] for args in put.values())
    assert not unpacked.exists()
    working = done.order("_stack_lock", "_node_archive", NODES, TWINS)
    assert list(dict.fromkeys(working)) == ["_stack_lock", "_node_archive", NODES, TWINS]
    # Once for all hosts, before the first volume comes back.
    assert working[:2] == ["_stack_lock", "_node_archive"]
    lock = done.of("_stack_lock")[0]
    assert (lock["host"], lock["args"]["scope"], lock["args"]["state"]) == (
        "m1",
        "cluster",
        "taken",
    )
    (nodes,) = done.of(NODES)
    assert "shop.data" in str(nodes["args"]["nodes"])


@pytest.mark.extended
def test_only_the_chosen_manager_becomes_a_single_node_cluster(tmp_path: Path) -> None:
    """Dry, because the role restarts an engine."""
    role = {
        "role": f"{OURS}.recover_quorum",
        "recover_quorum_manager": "m2",
        "recover_quorum_force": True,
        "recover_quorum_managers": ["m1", "m2"],
        "recover_quorum_workers": ["w1"],
        "recover_quorum_credentials_dir": str(tmp_path),
    }
    play = {"hosts": "managers:workers", "gather_facts": False, "roles": [role]}
    hosts = {name: {**one, "preflight_host": INFO} for name, one in HOSTS.items()}
    done = Stage(tmp_path, JOINING).play([play], "--check", hosts=hosts)
    assert done.code == 0, done.output
    # In the order in which the hosts answered.
    included = re.findall(rf"included: {OURS}[.]swarm for (.+)\n", done.output)
    assert [sorted(one.split(", ")) for one in included] == [["m2"], ["m1", "m2", "w1"]]


@pytest.mark.extended
def test_backup_all_copies_a_volume_that_only_the_cluster_knows(tmp_path, monkeypatch):
    folder = tmp_path / "stacks/shop"
    folder.mkdir(parents=True)
    (folder / "compose.yml").write_text("services: {db: {image: 'db:1'}}")
    (folder / "definition.yml").write_text("stack_definition: {dialect: compose, backup_all: true}")
    monkeypatch.setitem(INFO, "stacks", summarise_services([mounting("db")]))
    done = Backup(tmp_path, "-e", f"stack=shop stacks_dir={folder.parent} only=volumes").done
    assert done.code == 0, done.output
    assert done.of(BACKUP_PLAN)[0]["args"]["volumes"] == [DATA]
