"""Copies of volumes: what comes back is what went, and nothing that is there is overwritten."""

import itertools
import os
import struct
import tarfile
from collections.abc import Callable, Sequence
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import (
    downtime,
    tar_files,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.backup.tar_files import (
    ArchiveError,
    pack,
    size_of,
    unpack,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import waiting
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import (
    Engine,
    EngineError,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes import packing
from ansible_collections.monsterstack.swarm.plugins.modules import _node_archive
from ansible_collections.monsterstack.swarm.plugins.modules._node_archive import (
    RESTORED,
    UNFINISHED,
    Volume,
    unpack_volume,
)


class Volumes:
    """An engine with one volume that exists already, with these labels, and its containers."""

    def __init__(
        self,
        mountpoint: Path,
        labels: dict[str, str] | None,
        containers: Sequence[dict[str, Any]] = (),
    ) -> None:
        self._answer: dict[str, Any] = {"Mountpoint": str(mountpoint), "Labels": labels}
        self._containers = containers

    def get(self, path: str, **query: Any) -> Any:
        if path == "/containers/json":
            assert query == {"all": "true", "filters": {"volume": ["shop_data"]}}
            return self._containers
        if path == "/info":
            return {"DockerRootDir": str(Path(self._answer["Mountpoint"]).parent)}
        if path == "/volumes/shop_data" and self._answer["Labels"] is not None:
            return self._answer
        raise EngineError(404, "no such volume")

    find = Engine.find

    def delete(self, path: str) -> None:
        if path.startswith("/containers/"):
            (one,) = (one for one in self._containers if path.endswith(one["Id"]))
            if one["State"] == "running":
                raise EngineError(409, "stop the container before attempting removal")
            self._containers = [other for other in self._containers if other is not one]
            return
        assert path == "/volumes/shop_data"
        assert not self._containers, "the engine removes no volume that is held"
        folder = Path(self._answer["Mountpoint"])
        assert not any(folder.iterdir()), "only an empty volume is made again"
        self._answer["Labels"] = None

    def post(self, path: str, body: dict[str, Any]) -> dict[str, Any]:
        assert path == "/volumes/create"
        if body["Name"] != "shop_data":
            assert "Labels" not in body  # so that no teardown takes it for the stack's
            place = Path(self._answer["Mountpoint"]).with_name(body["Name"])
            place.mkdir(exist_ok=True)
            return {"Mountpoint": str(place), "Labels": None}
        if self._answer["Labels"] is not None:
            return {**self._answer, "Labels": None}  # as an engine does after a restart
        self._answer["Labels"] = body["Labels"]
        return dict(self._answer)


def node(
    mountpoint: Path,
    labels: dict[str, str] | None = None,
    containers: Sequence[dict[str, Any]] = (),
) -> Any:
    return Volumes(mountpoint, labels, containers)


@pytest.fixture
def tar(tmp_path: Path) -> Path:
    """A copy of a volume with a folder, a link and modes."""
    source = tmp_path / "source"
    (source / "deep" / "er").mkdir(parents=True)
    (source / "deep" / "er" / "file").write_text("data")
    (source / "run").write_text("#!/bin/sh\n")
    (source / "run").chmod(0o750)
    (source / "link").symlink_to("deep/er/file")
    source.chmod(0o711)
    packed = pack(source, tmp_path / "volume.tar")
    assert packed["bytes"] == (tmp_path / "volume.tar").stat().st_size
    return tmp_path / "volume.tar"


def look(folder: Path) -> dict[str, tuple[int, str]]:
    """Mode and content (or target) by path."""
    found = {}
    for path in sorted(folder.rglob("*")):
        text = os.readlink(path) if path.is_symlink() else ""
        text = text or (path.read_text() if path.is_file() else "")
        found[str(path.relative_to(folder))] = (path.lstat().st_mode, text)
    return found


def test_pack_and_unpack_preserve_files_modes_and_symlinks(tar: Path, tmp_path: Path) -> None:
    target = tmp_path / "target"
    target.mkdir()
    unpack(tar, target)
    assert look(target) == look(tmp_path / "source")
    assert size_of(target) == len("data") + len("#!/bin/sh\n")


def test_a_restored_volume_has_its_extended_attributes_and_acls(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Without its ACL, a file would give its group the rights of the ACL's mask."""
    source, target = tmp_path / "source", tmp_path / "_data"
    source.mkdir()
    target.mkdir()
    (source / "café").write_text("private")
    (source / "link").symlink_to("/nowhere")
    # The owner, the user 1234, the group, the mask and the others.
    entries = [(1, 6, -1), (2, 6, 1234), (4, 0, -1), (16, 6, -1), (32, 0, -1)]
    acl = struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *entry) for entry in entries)
    attributes = {
        "café": {"user.a=b%3D": b"\xff\0\n", "user.empty": b"", "system.posix_acl_access": acl},
        ".": {"system.posix_acl_default": acl},
    }
    for file, values in attributes.items():
        for name, value in values.items():
            os.setxattr(source / file, name, value)
    monkeypatch.setenv("SUDO_UID", str(os.getuid()))
    pack(source, tmp_path / "volume.tar")
    assert unpack_volume(node(target, {}), ASIDE, tmp_path / "volume.tar", program="")
    for file, values in attributes.items():
        assert {name: os.getxattr(target / file, name) for name in values} == values


def test_a_file_that_shrinks_during_the_copy_is_padded_to_its_old_size(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A file that is truncated during the copy, such as a log, does not fail the backup."""
    source, target = tmp_path / "volume", tmp_path / "copied"
    source.mkdir()
    target.mkdir()
    (source / "app.log").write_text("x" * 100_000)
    look_at = tarfile.TarFile.gettarinfo

    def shrink(tar: tarfile.TarFile, name: Path, arcname: str) -> tarfile.TarInfo:
        info = look_at(tar, name, arcname)
        if info.isreg():
            name.write_text("new")
        return info

    monkeypatch.setattr(tarfile.TarFile, "gettarinfo", shrink)
    monkeypatch.setenv("SUDO_UID", str(os.getuid()))
    pack(source, tmp_path / "a.tar")
    unpack(tmp_path / "a.tar", target)
    assert (target / "app.log").read_bytes() == b"new".ljust(100_000, b"\0")


LABELS = {"x": "y", RESTORED: "a.cluster"}
VOLUME = Volume("shop_data", labels=LABELS)

# Each row: what the volume holds, its labels when it is there already, whether it is written.
TARGETS: dict[str, tuple[list[str], dict[str, str] | None, bool]] = {
    "new": ([], None, True),
    "there and empty": ([], {}, True),
    "half written by an interrupted run": (["deep", f"{UNFINISHED}/run"], LABELS, True),
    "half written from another archive": (["deep", f"{UNFINISHED}/run"], {RESTORED: "b"}, True),
    "written by an earlier run": (["data"], LABELS, False),
}


@pytest.mark.parametrize(("held", "labels", "written"), TARGETS.values(), ids=TARGETS)
def test_a_new_empty_or_half_written_volume_is_filled_and_labelled(
    held: list[str], labels: dict[str, str] | None, written: bool, tar: Path, tmp_path: Path
) -> None:
    target = tmp_path / "_data"
    target.mkdir()
    for name in held:
        (target / name).parent.mkdir(exist_ok=True)
        (target / name).write_text("old")
    before = look(target)
    made = node(target, labels)
    assert unpack_volume(made, VOLUME, tar, program="") is written
    assert look(target) == (look(tmp_path / "source") if written else before)
    # A later run knows by it whose the data are.
    assert made.get("/volumes/shop_data")["Labels"] == LABELS
    if written:
        assert target.stat().st_mode & 0o777 == 0o711


@pytest.mark.parametrize("labels", [{}, {RESTORED: "b.cluster"}], ids=["foreign", "another backup"])
def test_data_are_not_overwritten(labels: dict[str, str], tar: Path, tmp_path: Path) -> None:
    target = tmp_path / "_data"
    target.mkdir()
    (target / "data").write_text("precious")
    with pytest.raises(ArchiveError, match="With -e aside=true the data are moved"):
        unpack_volume(node(target, labels), VOLUME, tar, program="")
    assert look(target)["data"][1] == "precious"


# As the engine lists them: a task's, and one that somebody started.
TASK = {
    "Id": "5d0",
    "Names": ["/shop_db.1.k2zqx0"],
    "State": "running",
    "Labels": {"com.docker.swarm.service.name": "shop_db", "com.docker.swarm.node.id": "x"},
}
ALONE = {"Names": ["/psql"], "State": "running", "Labels": {}}


def test_a_volume_in_use_is_not_filled(tar: Path, tmp_path: Path) -> None:
    """In a running cluster a task may have come since the plan was made."""
    target = tmp_path / "_data"
    target.mkdir()
    with pytest.raises(ArchiveError, match="belongs to psql, shop_db"):
        unpack_volume(node(target, {}, [TASK, ALONE]), VOLUME, tar, program="")
    assert look(target) == {}


def test_a_volume_that_was_restored_empty_is_left_to_its_service(tar, tmp_path):
    target = tmp_path / "_data"
    target.mkdir()
    assert not unpack_volume(node(target, LABELS, [TASK]), VOLUME, tar, program="")
    (target / UNFINISHED).mkdir()
    with pytest.raises(ArchiveError, match="belongs to shop_db"):
        unpack_volume(node(target, LABELS, [TASK]), VOLUME, tar, program="")


# Each row: what the volume holds, its labels, what is found.
FOUND: dict[str, tuple[list[str], dict[str, str], bool, str]] = {
    "empty": ([], {}, False, ""),
    "half written": (["deep", f"{UNFINISHED}/run"], LABELS, False, "a.cluster"),
    "restored": (["data"], LABELS, True, "a.cluster"),
    "somebody's": (["data"], {}, True, ""),
}


@pytest.mark.parametrize(("held", "labels", "data", "archive"), FOUND.values(), ids=FOUND)
def test_find_reports_the_data_archive_and_users_of_a_volume(
    held: list[str], labels: dict[str, str], data: bool, archive: str, tmp_path: Path
) -> None:
    target = tmp_path / "_data"
    target.mkdir()
    for name in held:
        (target / name).parent.mkdir(exist_ok=True)
        (target / name).write_text("old")
    looking = node(target, labels, [TASK, ALONE])
    found: Any = _node_archive.find(looking, volumes=[Volume("shop_data"), Volume("not_here")])
    (volume,) = found["volumes"]
    who = {"users": ["shop_db"], "containers": ["psql"], "unfinished": f"{UNFINISHED}/run" in held}
    assert volume == {"name": "shop_data", "data": data, "archive": archive, **who}


ASIDE = replace(VOLUME, aside="shop_data.before.a")


def test_data_are_moved_aside_and_nothing_is_removed(tar: Path, tmp_path: Path) -> None:
    target = tmp_path / "_data"
    (target / "deep").mkdir(parents=True)
    (target / "data").write_text("precious")
    target.chmod(0o700)
    before = look(target)
    made, used = (node(target, {RESTORED: "b.cluster"}, users) for users in ([], [TASK]))
    with pytest.raises(ArchiveError, match="belongs to shop_db"):
        unpack_volume(used, ASIDE, tar, program="")
    assert look(target) == before
    assert unpack_volume(made, ASIDE, tar, program="")
    kept = tmp_path / "shop_data.before.a"
    assert look(kept) == before
    assert kept.stat().st_mode & 0o777 == 0o700
    assert look(target) == look(tmp_path / "source")
    # Typed again: it is known by its label.
    assert not unpack_volume(made, ASIDE, tar, program="")
    assert look(kept) == before


@pytest.mark.parametrize("state", ["exited", "created", "dead"])
def test_a_stopped_container_blocks_a_restore_unless_it_is_a_swarm_task(
    state: str, tar: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The engine would refuse to make it anew after the data are beside it."""
    monkeypatch.setattr("time.sleep", lambda _seconds: None)
    target = tmp_path / "_data"
    target.mkdir()
    (target / "data").write_text("precious")
    before = look(target)
    with pytest.raises(ArchiveError, match="belongs to psql: run this again"):
        unpack_volume(node(target, {}, [{**ALONE, "State": state}]), ASIDE, tar, program="")
    assert look(target) == before
    # Seen before anything is decided, so that ending it takes one refusal.
    looking = node(target, {}, [{**ALONE, "State": state}, {**TASK, "State": state}])
    found: Any = _node_archive.find(looking, volumes=[Volume("shop_data")])
    (volume,) = found["volumes"]
    assert (volume["users"], volume["containers"]) == ([], ["psql"])
    assert not (tmp_path / "shop_data.before.a").exists()
    # Obeyed. What is left of a task that has ended goes: Swarm keeps it also of a service at 0.
    assert unpack_volume(node(target, {}, [{**TASK, "State": state}]), ASIDE, tar, program="")
    assert look(tmp_path / "shop_data.before.a") == before


def test_data_that_was_moved_aside_is_not_overwritten(tar: Path, tmp_path: Path) -> None:
    target, kept = tmp_path / "_data", tmp_path / "shop_data.before.a"
    for folder, text in ((target, "newer"), (kept, "precious")):
        folder.mkdir()
        (folder / "data").write_text(text)
    made = node(target, {})
    with pytest.raises(ArchiveError, match="nothing is overwritten"):
        unpack_volume(made, ASIDE, tar, program="")
    assert (look(target)["data"][1], look(kept)["data"][1]) == ("newer", "precious")


# What the engine says when a restore comes to it, whether the state may be put in its place.
WAKES: dict[str, tuple[dict[str, Any], bool]] = {
    "in no swarm": ({"LocalNodeState": "inactive", "NodeID": ""}, True),
    "a manager that is locked": ({"LocalNodeState": "locked", "NodeID": ""}, False),
    "one that cannot start its part": ({"LocalNodeState": "error", "NodeID": ""}, False),
    "one that is on its way": ({"LocalNodeState": "pending", "NodeID": ""}, False),
    "a node": ({"LocalNodeState": "active", "NodeID": "m2"}, False),
}


@pytest.mark.parametrize(("swarm", "put"), WAKES.values(), ids=WAKES)
def test_the_state_of_a_swarm_is_not_overwritten(
    swarm: dict[str, Any], put: bool, tar: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """An engine that the restore itself has started may be a manager's, whose state is newer."""
    monkeypatch.setattr(downtime, "systemctl", lambda *_: None)
    monkeypatch.setattr(downtime, "wait_for_engine", lambda _engine: None)
    monkeypatch.setattr("signal.signal", lambda *_: None)
    (tmp_path / "swarm").mkdir()
    (tmp_path / "swarm/raft").write_text("newer")
    files = {"swarm.tar": str(tar)}
    info = {"DockerRootDir": str(tmp_path), "Swarm": swarm}
    engine: Any = SimpleNamespace(get=lambda _path: info)
    if put:
        _node_archive.unpack(engine, False, local_dir="", swarm=True, files=files)
    else:
        with pytest.raises(ArchiveError, match="its state is not overwritten"):
            _node_archive.unpack(engine, False, local_dir="", swarm=True, files=files)
    assert (tmp_path / "swarm/raft").exists() is not put
    found = _node_archive.find(engine, volumes=[])
    assert found["swarm"] == ({"unfinished": True} if put else None)


def test_the_engine_is_started_again_after_a_failed_copy(monkeypatch: pytest.MonkeyPatch) -> None:
    said: list[str] = []
    monkeypatch.setattr(downtime, "systemctl", lambda *words: said.append(words[0]))
    monkeypatch.setattr(downtime, "wait_for_engine", lambda _engine: said.append("answers"))
    monkeypatch.setattr("signal.signal", lambda *_: None)
    with pytest.raises(OSError, match="full"), downtime.engine_stopped(None):  # type: ignore[arg-type]
        raise OSError("full")
    assert said == ["stop", "start", "answers"]


def manager(name: str, reached: bool) -> dict[str, Any]:
    """An entry of /nodes."""
    reachability = "reachable" if reached else "unreachable"
    return {
        "ID": name,
        "Description": {"Hostname": name},
        "Spec": {"Role": "manager", "Availability": "active"},
        "Status": {"State": "ready" if reached else "down"},
        "ManagerStatus": {"Reachability": reachability, "Leader": name == "m1"},
    }


class Managers:
    """An engine of m2, which knows these managers."""

    def __init__(self, folder: Path, reached: dict[str, bool]) -> None:
        self.folder, self.reached = folder, reached

    def get(self, path: str) -> Any:
        if path == "/info":
            swarm = {"NodeID": "m2", "LocalNodeState": "active"}
            return {"DockerRootDir": str(self.folder), "Swarm": swarm}
        if path == "/nodes/m2":
            return manager("m2", self.reached["m2"])
        assert path == "/nodes"
        return [manager(name, there) for name, there in self.reached.items()]


def pack_state(engine: Any, without_quorum: bool, warn: Callable[[str], None] = pytest.fail) -> Any:
    """Call `pack` for the swarm state. The copies go to `copies` in the engine's folder."""
    module: Any = SimpleNamespace(warn=warn)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(_node_archive, "TRANSIT_FOLDER", engine.folder / "copies")
        return _node_archive.pack(
            engine, module, False, local_dir="", swarm=True, without_quorum=without_quorum
        )


# Each row: which managers answer when the engine is to be stopped, whether the plan took into
# account that there is no quorum meanwhile, whether it is stopped.
ASKED: dict[str, tuple[dict[str, bool], bool, bool]] = {
    "all of three": ({"m1": True, "m2": True, "m3": True}, False, True),
    "one has gone since the plan": ({"m1": True, "m2": True, "m3": False}, False, False),
    "the plan knew it": ({"m1": True, "m2": True, "m3": False}, True, True),
    "two are all": ({"m1": True, "m2": True}, True, True),
}


@pytest.mark.parametrize(("reached", "planned", "stopped"), ASKED.values(), ids=ASKED)
def test_the_quorum_is_checked_again_before_the_engine_is_stopped(
    reached: dict[str, bool],
    planned: bool,
    stopped: bool,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    said: list[str] = []
    monkeypatch.setattr(downtime, "systemctl", lambda *words: said.append(words[0]))
    monkeypatch.setattr(downtime, "wait_for_engine", lambda _engine: None)
    monkeypatch.setattr("signal.signal", lambda *_: None)
    (tmp_path / "swarm").mkdir()
    engine = Managers(tmp_path, reached)
    if stopped:
        assert pack_state(engine, without_quorum=planned)["swarm"]["file"] == "swarm.tar"
    else:
        with pytest.raises(ArchiveError, match="the engine is not stopped for the copy: m2 must"):
            pack_state(engine, without_quorum=planned)
    assert said == (["stop", "start"] if stopped else [])


# Each row: after how many starts of its engine m2 is ready, whether m3 goes during the copy, how
# often the engine is started, whether the user is warned.
READY = {
    "at once": (1, False, 1, False),
    "after another start": (2, False, 2, False),
    "never": (9, False, 2, True),
    "the quorum needs it by now": (2, True, 1, True),
}


@pytest.mark.parametrize(("needs", "lost", "starts", "warned"), READY.values(), ids=READY)
def test_a_manager_that_stays_down_after_the_copy_is_restarted_or_reported(
    needs: int,
    lost: bool,
    starts: int,
    warned: bool,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """After a restart, Swarm can list a manager as Down and Reachable while its engine reports
    active. The engine is restarted once if the quorum allows; if that fails, the user is warned."""
    said: list[str] = []
    warnings: list[str] = []

    class Stuck(Managers):
        def get(self, path: str) -> Any:
            self.reached["m3"] = not (lost and said)
            if path == "/nodes/m2" and said.count("start") < needs:
                return {**super().get(path), "Status": {"State": "down"}}
            return super().get(path)

    clock = SimpleNamespace(monotonic=itertools.count().__next__, sleep=lambda _seconds: None)
    monkeypatch.setattr(downtime, "time", clock)
    monkeypatch.setattr(waiting, "time", clock)
    monkeypatch.setattr(downtime, "systemctl", lambda *words: said.append(words[0]))
    monkeypatch.setattr("signal.signal", lambda *_: None)
    (tmp_path / "swarm").mkdir()
    engine = Stuck(tmp_path, {"m1": True, "m2": True, "m3": True})
    assert (
        pack_state(engine, without_quorum=False, warn=warnings.append)["swarm"]["file"]
        == "swarm.tar"
    )
    assert said == ["stop", "start"] * starts
    assert ["does not list it as ready again" in text for text in warnings] == [True] * warned


def test_the_copies_are_deleted_when_the_backup_fails(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The state holds the cluster's secrets."""
    monkeypatch.setattr(downtime, "systemctl", lambda *_words: None)
    monkeypatch.setattr(downtime, "wait_for_engine", lambda _engine: None)
    monkeypatch.setattr("signal.signal", lambda *_: None)

    def gone(_engine: Any) -> None:
        assert (tmp_path / "copies/swarm.tar").exists()
        raise ArchiveError("it is not one of the managers again")

    monkeypatch.setattr(_node_archive, "wait_for_quorum", gone)
    (tmp_path / "swarm").mkdir()
    with pytest.raises(ArchiveError, match="not one of the managers again"):
        pack_state(Managers(tmp_path, {"m1": True, "m2": True}), without_quorum=True)
    assert list((tmp_path / "copies").iterdir()) == []


# Each row: whom the engine of m2 lists as reached, whether it is one of the managers again.
BACK: dict[str, tuple[dict[str, bool], bool]] = {
    "all of three": ({"m1": True, "m2": True, "m3": True}, True),
    "one is lost": ({"m1": True, "m2": True, "m3": False}, True),
    "the others do not reach it yet": ({"m1": True, "m2": False, "m3": True}, False),
    "there is no leader": ({"m2": True, "m3": True}, False),
}


@pytest.mark.parametrize(("reached", "back"), BACK.values(), ids=BACK)
def test_the_backup_waits_until_the_copied_manager_rejoins_the_quorum(
    reached: dict[str, bool], back: bool, tmp_path: Path
) -> None:
    engine: Any = Managers(tmp_path, reached)
    if back:
        downtime.wait_for_quorum(engine, 0)
    else:
        with pytest.raises(ArchiveError, match="not one of the managers again after 0 s"):
            downtime.wait_for_quorum(engine, 0)


# Each row: how the manager's key begins, whether its state can be restored.
KEY_FILES = {
    "locked": ("ENCRYPTED PRIVATE KEY", False),
    "not locked": ("PRIVATE KEY", True),
    "of an earlier engine": ("EC PRIVATE KEY", True),
}


@pytest.mark.parametrize(("kind", "plain"), KEY_FILES.values(), ids=KEY_FILES)
def test_a_locked_state_is_not_copied(
    kind: str, plain: bool, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("time.sleep", lambda _seconds: None)
    (tmp_path / "certificates").mkdir()
    (tmp_path / "certificates/swarm-node.key").write_text(f"-----BEGIN {kind}-----\nMHcCAQ\n")
    if plain:
        downtime.wait_for_plain_key(tmp_path)
    else:
        with pytest.raises(ArchiveError, match="the key of a locked manager after 0 s"):
            downtime.wait_for_plain_key(tmp_path, 0)


@pytest.mark.parametrize(("writes", "size", "warns"), [(0, 0, 0), (2, 2, 0), (3, 2, 1)])
def test_a_changing_volume_is_copied_again_or_gets_a_warning(
    tmp_path, monkeypatch, writes, size, warns
):
    file = tmp_path / "volume/log"
    file.parent.mkdir()
    file.touch()

    def pack_and_write(*arguments):
        packed = pack(*arguments)
        if file.stat().st_size < writes:
            file.write_text(file.read_text() + "x")
        return packed

    monkeypatch.setattr(tar_files, "pack", pack_and_write)
    monkeypatch.setattr(packing, "as_mounted", lambda _engine, volume: volume)
    packer = packing.Packer(Volumes(file.parent, {}), tmp_path, "")
    packer.pack({"name": "shop_data", "before": [], "after": []}, tar_files.AS_IT_IS)
    with tarfile.open(tmp_path / "shop_data.tar") as tar:
        assert (tar.getmember("log").size, len(packer.warnings)) == (size, warns)
