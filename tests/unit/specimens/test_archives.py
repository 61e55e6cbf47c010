"""Sealed archives and the first age archives open whole, and a restore places their content."""

import shutil
import subprocess
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import (
    archive,
    archive_restore,
    restores,
    tar_files,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.nodes.plan_types import Host
from tests.specimens.files import content, path, unpacked

NAME = "shop-20260101T000000Z"
both_formats = pytest.mark.parametrize("number", [1, 2], ids=["sealed", "age"])


def opened(number, suffix, folder):
    files = {"key_file": path(1, "backup_key"), "identity_file": path(2, "backup_identity")}
    keys = archive.Keys({"recipients": [], "identity": None, "key": None, **files})
    return archive.unseal(path(number, NAME + suffix), keys.open, folder)["manifest"]


@both_formats
def test_a_restore_brings_the_state_and_the_volume_to_their_hosts(number, tmp_path):
    manifest = opened(number, ".cluster", tmp_path / "0")
    fresh = {"engine": {"running": True}, "swarm": {"state": "inactive"}}
    hosts = [
        Host("m1", "managers", "192.0.2.1", {**fresh, "hostname": "m1"}),
        Host("w1", "workers", "192.0.2.2", {**fresh, "hostname": "w1"}),
    ]
    given = archive_restore.Archive(NAME, "0", manifest, NAME)
    plan = archive_restore.plan_restore(hosts, [given], {"m1": [], "w1": []})
    assert (plan.errors, plan.target) == ([], "m1")
    tar_files.unpack(tmp_path / plan.state_file, tmp_path / "swarm")
    assert content(tmp_path / "swarm") == {"raft/wal": "the manager's state\n"}

    (volume,) = plan.volumes["w1"]
    data = tmp_path / volume["name"]
    tar_files.unpack(tmp_path / volume["file"], data)
    assert content(data) == {"uploads/café.txt": "archived\n", "latest": Path("uploads/café.txt")}
    assert (data / "uploads/café.txt").stat().st_mode & 0o777 == 0o640
    assert (data / "empty").is_dir()
    (source,) = restores.archived([{"path": NAME, "manifest": manifest}])
    assert (source.volume, source.host, source.file) == ("shop_data", "w1", volume["file"])


@both_formats
def test_the_archived_credentials_are_whole(number, tmp_path):
    opened(number, ".credentials", tmp_path / "restored")
    original = unpacked(1, "credentials.tar.gz", tmp_path / "original")
    assert content(tmp_path / "restored") == content(original)


@pytest.mark.skipif(not shutil.which("age"), reason="age is missing; `bin/test unit` installs it")
def test_age_and_tar_alone_open_an_age_archive():
    command = ["age", "-d", "-i", path(2, "backup_identity"), path(2, f"{NAME}.cluster")]
    listed = subprocess.check_output(["tar", "-tz"], input=subprocess.check_output(command))
    assert listed.split() == [b"manifest.json", b"swarm.tar", b"shop_data.tar"]
