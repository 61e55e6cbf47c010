"""What a manager says of nodes and services, and whether a machine has rebooted."""

from __future__ import annotations

from tests.machines.cluster import Node, cluster


def listed(through: Node | None = None) -> dict[str, str]:
    """Host name and state of each node, as a manager lists them; the later of two of one name."""
    manager = through or cluster().managers[0]
    lines = manager.run("docker node ls --format '{{.Hostname}} {{.Status}}'").splitlines()
    return dict(line.split(maxsplit=1) for line in lines)


def leader() -> Node:
    """The manager that leads."""
    lines = cluster().managers[0].run("docker node ls --format '{{.Hostname}} {{.ManagerStatus}}'")
    return cluster().node(next(x.split()[0] for x in lines.splitlines() if "Leader" in x))


def node_of(service: str) -> Node:
    """The node of a service's only task."""
    return cluster().node(cluster().tasks(service)[0]["Node"])


def managers_seen_by(node: Node, *without: str) -> str:
    """`docker node ls`, as far as a manager can say, without some of the nodes."""
    command = "docker node ls --format '{{.Hostname}} {{.ManagerStatus}}' 2>&1 || :"
    lines = node.run(command).splitlines()
    return "\n".join(line for line in lines if line.split()[0] not in without)


def boot_id(node: Node) -> str:
    return node.run("cat /proc/sys/kernel/random/boot_id").strip()
