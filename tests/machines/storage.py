"""Plain stacks whose services do nothing but have volumes, and what their containers see."""

import json
import shutil
from pathlib import Path
from typing import Any

from tests.machines.cluster import SHARED_STACKS, Node, Run, cluster, until

# What a copy gets wrong most easily.
FILL = """
import os
os.chdir("/data")
os.makedirs("deep/er")
open("deep/er/big", "wb").write(os.urandom(8 * 2**20))
open("secret", "w").write("mine")
os.chown("secret", 1234, 5678)
os.chmod("secret", 0o2640)
os.setxattr("secret", "user.origin", b"here")
os.link("secret", "twin")
os.symlink("/nowhere", "link")
os.chown(".", 999, 999)
os.chmod(".", 0o750)
"""
LISTING = """
import hashlib, os, pathlib
for path in sorted([pathlib.Path("/data"), *pathlib.Path("/data").rglob("*")]):
    stat = path.lstat()
    print(path, oct(stat.st_mode), stat.st_uid, stat.st_gid)
    if path.is_file():
        names = [name for name in os.listxattr(path) if name.startswith("user.")]
        print(stat.st_nlink, [(name, os.getxattr(path, name)) for name in names])
        print(hashlib.sha256(path.read_bytes()).hexdigest())
"""
WRITE_SYNCED = """
import os
for number in range(40):
    with open(f"/data/synced-{number}", "w") as file:
        file.write(str(number) * 1000)
        file.flush()
        os.fsync(file.fileno())
    os.fsync(os.open("/data", os.O_RDONLY))
"""


def image() -> str:
    return f"{cluster().managers[0].address.rpartition('.')[0]}.1:5000/debian-python:3.13"


def service(*mounts: str, on: str = "", **more: Any) -> dict[str, Any]:
    """A service with these mounts; `on` is a placement constraint."""
    deploy = {"placement": {"constraints": [on]}} if on else {}
    deploy |= {"update_config": {"monitor": "1s"}, "restart_policy": {"delay": "1s"}}
    body = {"image": image(), "command": ["sleep", "infinity"], "init": True}
    return {**body, "volumes": list(mounts), "deploy": deploy, **more}


class Stack:
    """A stack's folder on the controller."""

    def __init__(self, folder: Path, name: str) -> None:
        self.name, self.folder = name, folder / "stacks" / name
        # The inventory may name one of these too.
        shutil.copytree(SHARED_STACKS, self.folder.parent, dirs_exist_ok=True)
        self.folder.mkdir()
        self.variables: dict[str, Any] = {}

    def write(self, services: Any, volumes: Any, /, **definition: Any) -> None:
        document = {"services": services, "volumes": volumes}
        (self.folder / "docker-stack.yml").write_text(json.dumps(document))
        (self.folder / "definition.yml").write_text(json.dumps({"stack_definition": definition}))

    def words(self, playbook: str, *flags: str, **variables: Any) -> list[str]:
        given = {"stack": self.name, "stacks_dir": str(self.folder.parent)}
        return [playbook, *flags, "-e", json.dumps(given | self.variables | variables)]

    def run(self, playbook: str, *flags: str, **variables: Any) -> Run:
        return cluster().playbook(*self.words(playbook, *flags, **variables))

    def succeed(self, playbook: str = "site.yml", *flags: str, **variables: Any) -> Run:
        run = self.run(playbook, *flags, **variables)
        assert run.code == 0, run.output
        return run

    def errors(self) -> set[tuple[str, str]]:
        """(service, rule) of what the lint rejects."""
        report = self.folder.parent / "lint.json"
        self.run("playbooks/lint.yml", report=str(report))
        found = json.loads(report.read_text())["findings"]
        return {(one["service"], one["rule"]) for one in found if one["severity"] == "error"}

    def node(self, name: str = "web") -> Node:
        """The node on which a service's one task runs."""
        tasks = cluster().tasks(f"{self.name}_{name}")
        assert [task["CurrentState"].split()[0] for task in tasks] == ["Running"], tasks
        return cluster().node(tasks[0]["Node"])

    def inside(self, *command: str, name: str = "web", flags: str = "") -> str:
        """What a command prints in the service's container."""
        mine = f"$(docker ps -q --filter label=com.docker.swarm.service.name={self.name}_{name})"
        words = " ".join("'" + word.replace("'", "'\\''") + "'" for word in command)
        return self.node(name).run(f"docker exec {flags} {mine} {words}")

    def remove(self) -> None:
        """The stack with its volumes, pins and shared folders."""
        manager, mine = cluster().managers[0], f"label=com.docker.stack.namespace={self.name}"
        manager.run(
            f"docker stack rm {self.name}; docker config ls -qf {mine} | xargs -r docker config rm"
        )
        for node in cluster().nodes:
            until(lambda node=node: not node.run(f"docker ps -aqf {mine}"), 90, "no container")
            node.run(f"docker volume ls -qf name=^{self.name}_ | xargs -r docker volume rm")
        for name, labels in pins().items():
            for label in (one for one in labels if one.startswith(f"{self.name}_")):
                manager.run(f"docker node update --label-rm monsterstack.volume.{label} {name}")
        manager.run(f"rm -rf /mnt/shared/{self.name}")


def pins() -> dict[str, set[str]]:
    """The pinned volumes by node."""
    prefix = "monsterstack.volume."
    return {
        node["Description"]["Hostname"]: {
            label.removeprefix(prefix) for label in node["Spec"]["Labels"] if prefix in label
        }
        for node in cluster().managers[0].docker("node inspect $(docker node ls -q)")
    }
