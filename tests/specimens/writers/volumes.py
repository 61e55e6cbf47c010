"""Format 8: a node's volumes after two loads, after `volume keep`, and in a major upgrade."""

import importlib
import json
import subprocess
import sys
import tempfile
from pathlib import Path

TARGET, VOLUMES = Path(sys.argv[1]), Path(tempfile.mkdtemp())
DATA = "/var/lib/postgresql"
NODE = {
    "ID": "id-m1",
    "Spec": {"Role": "manager", "Availability": "active", "Labels": {}},
    "Description": {"Hostname": "m1"},
    "Status": {"State": "ready"},
}


def old(name):
    return importlib.import_module(f"ansible_collections.monsterstack.swarm.plugins.{name}")


restores, module = old("module_utils.backup.restores"), old("modules._volume_restore")
module.node_program.STATE = Path(tempfile.mkdtemp())


def volume(name, files=None):
    data = VOLUMES / name / "_data"
    data.mkdir(parents=True, exist_ok=True)
    for path, text in (files or {}).items():
        (data / path).parent.mkdir(parents=True, exist_ok=True)
        (data / path).write_text(text)
    return {"Name": name, "Mountpoint": str(data), "CreatedAt": "2026-01-01T00:00:00Z"}


class Engine:
    """Docker's API for the volumes in a folder."""

    def get(self, path, **_query):
        if path == "/volumes":
            return {"Volumes": [volume(folder.name) for folder in VOLUMES.iterdir()]}
        return [] if path == "/containers/json" else volume(path.removeprefix("/volumes/"))

    def post(self, _path, spec):
        return volume(spec["Name"])


def service(stack, name, image, source, target):
    mounts = [{"Type": "volume", "Source": f"{stack}_{source}", "Target": target}]
    spec = {
        "Name": f"{stack}_{name}",
        "Labels": {restores.STACK: stack},
        "TaskTemplate": {"ContainerSpec": {"Image": image, "Mounts": mounts}},
        "Mode": {"Replicated": {"Replicas": 1}},
    }
    return {"ID": spec["Name"], "Spec": spec}


def replace(wanted, files):
    scratch = module.scratch_of(wanted["name"])
    volume(scratch, {f"root/{path}": text for path, text in files.items()})
    module.replace(Engine(), wanted)
    for folder in (VOLUMES / scratch / "_data", VOLUMES / scratch):
        folder.rmdir()


def loaded():
    stacks = ("shop", "shop-staging")
    services = [service(stack, "web", "web:1", "uploads", "/uploads") for stack in stacks]
    volume("shop-staging_uploads", {"1.txt": "staging's own\n"})
    instance_data = old("module_utils.backup.instance_data")
    for day in (2, 3):
        at = 1767225600 + (day - 1) * 86400
        source = restores.Source(f"{day}" * 8, "shop_uploads", "m1", at, at, stack="shop")
        node = restores.Node("m1", "m1", "id-m1", module.found(Engine())["volumes"])
        request = restores.Request("shop-staging", f"2026010{day}T000000Z")
        mounted = restores.mounted(services, [], [NODE])
        plan = instance_data.plan(instance_data.Origin("shop"), request, mounted, [node], [source])
        replace(*plan.hosts["m1"], {"1.txt": f"production's of day {day}\n"})
    return services


def upgraded():
    """The run is interrupted after the switch, so the service is still stopped."""
    upgrade = old("module_utils.volumes.database_upgrade")
    database = service("shop", "db", "postgres:17", "data", f"{DATA}/data")
    volume("shop_data", {"PG_VERSION": "17\n"})
    wanted = upgrade.Wanted("db", "postgres:18", {DATA: "shop_data"})
    new = upgrade.target_of(
        wanted, {"PGDATA": f"{DATA}/18/docker", "PG_MAJOR": "18"}, ["shop_data"]
    )
    aside = "shop_data.before.20260104T000000Z"
    entry = {"name": new.volume, "source": str(new.version), "aside": aside}
    replace(entry, {"18/docker/PG_VERSION": "18\n"})
    paused = restores.paused(database["Spec"], ["id-m1"])
    return {**database, "Spec": upgrade.switched(paused, wanted.image, new.volume, new.target, "")}


def kept():
    part = old("module_utils.volumes.keep_model").Part("t1", "m1", "c1", "", "/app/media")
    media = volume("shop_media", {"1.txt": "kept\n"})
    old("module_utils.volumes.keep_merge")._write_mark(media, [part])


lists = {"nodes": [NODE], "services": [*loaded(), upgraded()]}
kept()
(TARGET / "services.json").write_text(json.dumps(lists, indent=1) + "\n")
subprocess.run(["tar", "-czf", TARGET / "volumes.tar.gz", "-C", VOLUMES, "."], check=True)
