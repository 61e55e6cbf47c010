"""A trial load or a drill gives up before the node runs out of disk space or memory."""

import shutil
import time
from types import SimpleNamespace

import pytest

from roles.volume_backup.files.swarm_backup import capacity
from roles.volume_backup.files.swarm_backup.capacity import CapacityError
from roles.volume_backup.files.swarm_backup.system import run

MIB = 2**20


def test_a_disk_that_fills_ends_the_running_program(tmp_path, monkeypatch):
    def usage(_folder):
        free = 900 if (tmp_path / "begun").exists() else 1100
        return SimpleNamespace(total=10_000 * MIB, free=free * MIB)

    monkeypatch.setattr(shutil, "disk_usage", usage)
    with capacity.watched(tmp_path):
        time.sleep(0.15)
    script = f"import pathlib, time; pathlib.Path('{tmp_path}/begun').touch(); time.sleep(30)"
    with pytest.raises(CapacityError), capacity.watched(tmp_path):
        run(["python3", "-c", script], None)


def test_a_trial_server_gets_only_memory_that_is_free(tmp_path, monkeypatch):
    monkeypatch.setattr(capacity, "MEMINFO", tmp_path / "meminfo")
    capacity.MEMINFO.write_text("MemTotal: 2048000 kB\nMemAvailable:   409600 kB\n")
    assert capacity.container_limits(300 * MIB)["Memory"] == 300 * MIB
    with pytest.raises(CapacityError):
        capacity.container_limits(301 * MIB)
