"""Formats 1 and 2: pack a volume and a manager's state, and encrypt them and the credentials."""

import importlib
import json
import sys
import tarfile
import tempfile
from pathlib import Path
from types import SimpleNamespace

TARGET, WORK = Path(sys.argv[1]), Path(tempfile.mkdtemp())
IS_SEALED = TARGET.name == "format-1"
AT = "20260101T000000Z"


def old(name):
    return importlib.import_module(f"ansible_collections.monsterstack.swarm.plugins.{name}")


def manifest():
    """Plan the backup of the recorded cluster, whose worker has the volume."""
    prefix = "module_utils." if IS_SEALED else "module_utils.cluster."
    host = old(f"{prefix}{'cluster' if IS_SEALED else 'plan'}").Host
    summarise = old("module_utils.host" if IS_SEALED else "module_utils.engine.host").summarise_node
    nodes = json.loads((TARGET.parent / "format-1/cluster.json").read_text())["nodes"]
    nodes[0]["ManagerStatus"] = {"Leader": True, "Reachability": "reachable"}
    nodes = [summarise({**node, "Status": {"State": "ready"}}) for node in nodes]
    hosts = []
    for node in nodes:
        swarm = {"state": "active", "node_id": node["id"], "cluster_id": "old", "nodes": nodes}
        info = {"hostname": node["hostname"], "engine": {"running": True}, "swarm": swarm}
        hosts.append(host(node["hostname"], f"{node['role']}s", node["addr"], info))
    looked = {"w1": {"volumes": [{"name": "shop_data", "bytes": 1}], "free_bytes": 2**30}}
    volumes = [{"name": "shop_data", "service": "shop_db"}]
    plan = old(f"{prefix}backup").plan_backup(hosts, looked, volumes, *[[]] * IS_SEALED, AT)
    assert not plan.errors, plan.errors
    return plan.manifest


def main():
    for name in ("volume/uploads", "volume/empty", "swarm/raft", "packed"):
        (WORK / name).mkdir(parents=True)
    (WORK / "volume/uploads/café.txt").write_text("archived\n")
    (WORK / "volume/uploads/café.txt").chmod(0o640)
    (WORK / "volume/latest").symlink_to("uploads/café.txt")
    (WORK / "swarm/raft/wal").write_text("the manager's state\n")
    with tarfile.open(TARGET.parent / "format-1/credentials.tar.gz") as tar:
        tar.extractall(WORK / "credentials", filter="data")
    pack, packed = old("modules.node_archive").pack, WORK / "packed"
    volume = {"name": "shop_data", "labels": {"com.docker.stack.namespace": "shop"}}
    volume |= {"hostname": "w1", **pack(WORK / "volume", packed / "shop_data.tar")}
    state = pack(WORK / "swarm", packed / "swarm.tar")
    content = manifest() | {"stack": "shop", "state_file": state["file"], "volumes": [volume]}
    path = TARGET / f"shop-{AT}.cluster"
    if IS_SEALED:
        sealing = {"state": "sealed", "key_file": TARGET / "backup_key", "keep": 0, "leave_out": []}
        for params in (
            {"path": path, "folder": packed, "manifest": content},
            {
                "path": path.with_suffix(".credentials"),
                "folder": WORK / "credentials",
                "manifest": {},
            },
        ):
            module = SimpleNamespace(params=sealing | params, check_mode=False)
            old("modules.sealed_archive").run(module)
    else:
        archive = old("module_utils.cluster.archive")
        files = {"identity_file": TARGET / "backup_identity", "key_file": TARGET / "backup_key"}
        keys = archive.Keys({"recipients": [], "identity": None, "key": None, **files})
        names = [state["file"], volume["file"]]
        archive.keep_pair(path, packed, names, content, WORK / "credentials", keys, 0)


main()
