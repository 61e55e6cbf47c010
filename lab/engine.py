"""Which Docker Engine the lab's nodes run, if not the one of their image, and its image store."""

import json
import os
from dataclasses import dataclass, replace
from pathlib import Path

from lab import recipes
from lab.plan import Lab, LabError, Node

VARIABLE = "MONSTERSTACK_LAB_ENGINE"
DOCKER_CE = "docker-ce"
ON_NODE = "/opt/lab-engine"
REQUIRED = ("docker", "docker-proxy", "dockerd")
# The folder in which a node's engine or client looks for each program first.
LINKED_IN = {
    **dict.fromkeys(
        ("containerd", "containerd-shim-runc-v2", "ctr", "docker", "dockerd", "runc"),
        "/usr/local/bin",
    ),
    **dict.fromkeys(("docker-init", "docker-proxy"), "/usr/local/libexec/docker"),
    "docker-buildx": "/usr/local/lib/docker/cli-plugins",
}


@dataclass(frozen=True)
class Binaries:
    """A folder with Docker's static binaries, and the names of those that nodes use."""

    folder: Path
    names: tuple[str, ...]

    def digest(self) -> str:
        """Return 12 hex digits that change when a binary is replaced."""
        stats = {name: (self.folder / name).stat() for name in self.names}
        return recipes.digest({name: (s.st_size, s.st_mtime_ns) for name, s in stats.items()})

    def units(self) -> dict[str, str]:
        """Return the systemd drop-ins that start these binaries, by path on the node.

        The links appear when the engine first starts, so a bare node has no `docker` before
        site.yml has installed the packages.
        """
        links = "".join(
            f"ExecStartPre=/bin/mkdir -p {LINKED_IN[name]}\n"
            f"ExecStartPre=/bin/ln -sf {ON_NODE}/{name} {LINKED_IN[name]}/{name}\n"
            for name in self.names
        )
        commands = {"docker": "dockerd -H fd:// --containerd=/run/containerd/containerd.sock"}
        commands |= {"containerd": "containerd"} if "containerd" in self.names else {}
        return {
            f"etc/systemd/system/{unit}.service.d/lab-engine.conf": (
                f"[Service]\n{links}ExecStart=\nExecStart={ON_NODE}/{command}\n"
            )
            for unit, command in commands.items()
        }


def binaries() -> Binaries | None:
    """Return the binaries that VARIABLE names. Raises LabError if the folder lacks one."""
    value = os.environ.get(VARIABLE, "")
    if value in ("", DOCKER_CE):
        return None
    folder = Path(value)
    # Molecule runs the lab from another directory than the user's.
    if not folder.is_absolute() or not folder.is_dir():
        raise LabError(
            f"{VARIABLE} is '{value}': set it to {DOCKER_CE}, or to the absolute path of a folder "
            "with Docker's static binaries."
        )
    names = tuple(
        name
        for name in sorted(LINKED_IN)
        if (folder / name).is_file() and os.access(folder / name, os.X_OK)
    )
    if missing := [name for name in REQUIRED if name not in names]:
        raise LabError(
            f"{VARIABLE} is {folder}, which has no executable {', '.join(missing)}: name the "
            "folder 'docker' of Docker's static archive."
        )
    return Binaries(folder, names)


def settings(node: Node) -> dict[str, str]:
    """Return the daemon.json that selects a node's image store, by its path on the node.

    The packaged engines use overlay2 by themselves, so such a node starts without the file.
    """
    is_containerd = node.image_store == "containerd"
    if not is_containerd and not binaries():
        return {}
    features = {"containerd-snapshotter": is_containerd}
    return {"etc/docker/daemon.json": json.dumps({"features": features}) + "\n"}


def applied(lab: Lab) -> Lab:
    """Return the lab with bare nodes if site.yml is to install Docker's packages on them."""
    if os.environ.get(VARIABLE) != DOCKER_CE:
        return lab
    nodes = (replace(node, image="bare") if node.image == "engine" else node for node in lab.nodes)
    return replace(lab, nodes=tuple(nodes))
