"""What a manager says of nodes and services, and whether a machine has rebooted."""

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


def has_leader(manager: Node) -> bool:
    """Whether a manager belongs to a quorum."""
    return "Leader" in manager.run("timeout 10 docker node ls 2>&1 || :")


def boot_id(node: Node) -> str:
    return node.run("cat /proc/sys/kernel/random/boot_id").strip()
