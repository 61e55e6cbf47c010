"""The ways out of a snapshot, through the code that the commands run on a node and a controller."""

import shlex
import shutil
import sys
from dataclasses import replace
from importlib import import_module
from pathlib import Path
from types import SimpleNamespace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import node_program
from ansible_collections.monsterstack.swarm.plugins.module_utils.volumes import file_restore
from monsterstack.live.snapshots import Backups
from plugins.plugin_utils.backup.zipped_program import zipped_program
from tests.volume_backup.node import PROGRAM, STACK

VOLUME = "shop_db"

# These tests' environment has no Ansible, which only the modules' dispatcher uses.
with pytest.MonkeyPatch.context() as _patch:
    for _name, _stub in {
        "basic": SimpleNamespace(AnsibleModule=object),
        "common.parameters": SimpleNamespace(DEFAULT_TYPE_VALIDATORS=None),
        "secrets": SimpleNamespace(register_secrets=None),
    }.items():
        _patch.setitem(sys.modules, f"ansible.module_utils.{_name}", _stub)
    _volume_file, _volume_restore = (
        import_module(f"ansible_collections.monsterstack.swarm.plugins.modules.{name}")
        for name in ("_volume_file", "_volume_restore")
    )


class Engine:
    """A swarm whose service shop_db mounts its volume at `target`. Other volumes are `folder`'s."""

    def __init__(self, folder, target):
        self.folder, self.volumes = folder, {}
        mounts = [{"Type": "volume", "Source": VOLUME, "Target": target}]
        spec = {
            "Name": "shop_db",
            "Labels": {STACK: "shop"},
            "Mode": {"Replicated": {"Replicas": 1}},
            "TaskTemplate": {"ContainerSpec": {"Mounts": mounts}},
        }
        running = {"DesiredState": "running", "Status": {"State": "running"}}
        ready = {
            "Spec": {"Role": "manager", "Availability": "active"},
            "Status": {"State": "ready"},
        }
        self.lists = {
            "/services": [{"ID": "db", "Spec": spec}],
            "/tasks": [{"ServiceID": "db", "NodeID": "m1", **running}],
            "/nodes": [{"ID": "m1", "Description": {"Hostname": "m1"}, **ready}],
            "/swarm": {"CreatedAt": "2020-01-01T00:00:00Z"},
            "/containers/json": [],
            "/volumes": {"Volumes": []},
        }

    def get(self, path, **_query):
        return self.lists.get(path, self.volumes.get(path.rpartition("/")[2]))

    find = get

    def post(self, _path, body):
        data = self.folder / body["Name"] / "_data"
        data.mkdir(parents=True, exist_ok=True)
        return self.volumes.setdefault(body["Name"], {"Mountpoint": str(data)})

    def delete(self, path):
        shutil.rmtree(Path(self.volumes.pop(path.rpartition("/")[2])["Mountpoint"]).parent)


class Ways:
    """Each method gives the folder with what the user gets of a snapshot of the volume shop_db.

    The restored volume begins empty, and is not the one that the node backs up.
    """

    def __init__(self, node, target, snapshot, folder, monkeypatch):
        self.target, self.engine = target, Engine(folder / "volumes", target)
        self.choice = {"snapshot": snapshot, "from_cluster": ""}
        self.data = Path(self.engine.post("", {"Name": VOLUME})["Mountpoint"])
        self.wanted = _volume_restore.Wanted(name=VOLUME, source=snapshot, aside="aside")
        program = folder / "swarm-backup"
        program.write_text(f'#!/bin/sh\nexec {shlex.join([sys.executable, str(PROGRAM)])} "$@"')
        program.chmod(0o755)
        for name, value in (("PROGRAM", str(program)), ("STATE", folder), ("LOCK", folder / "l")):
            monkeypatch.setattr(node_program, name, value)
        monkeypatch.setattr(file_restore, "SCRATCH", folder)
        monkeypatch.setattr(Backups, "_program", staticmethod(_volume_file.pieces))
        monkeypatch.setenv("SWARM_BACKUP_ROOT", str(node.root))
        monkeypatch.chdir(folder)

    def restore(self):
        _volume_restore.stage_volume(self.engine, self.wanted, program="", passwords=None)
        _volume_restore.replace_volume(self.engine, self.wanted)
        return self.data

    def fill(self):
        """`recover` and `node replace` restore a volume in this way."""
        _volume_restore.fill_volume(self.engine, self.wanted, program="", passwords=None)
        return self.data

    def load(self):
        wanted = replace(self.wanted, is_copy=True)
        _volume_restore.stage_volume(self.engine, wanted, zipped_program(), passwords=None)
        _volume_restore.replace_volume(self.engine, wanted)
        return self.data

    def download(self, name):
        cluster = SimpleNamespace(
            stack="shop",
            manager=lambda: (self.engine, self.engine.get("/services")),
            select=lambda *_arguments: ["db"],
        )
        return Backups(cluster, self.choice, "").download(name)

    def restore_file(self, path):
        file = _volume_file.find(self.engine, "shop", path, service="", choice=self.choice).file
        _volume_file.restore(self.engine, check_mode=False, stack="shop", path=path, file=file)
        return self.data / Path(path).relative_to(self.target)
