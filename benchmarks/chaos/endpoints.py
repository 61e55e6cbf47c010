"""Makes Docker lose a task's endpoint, and reads the managers' repairs.

A new leader rewrites the networks in every task. That update cancels an agent's wait for the first
successful health check, and the task then counts as running without ever getting its endpoint.
"""

import contextlib
import json
from collections.abc import Iterator

from tests.machines.cluster import Node, cluster, until

RECORD = "monsterstack.swarm.repairs"


def lose(service: str, node: Node) -> str:
    """Replaces a service's task on a node with a healthy one without an endpoint; returns its ID.

    This needs three managers. The service must stay on the node, take some seconds to turn healthy,
    and have a start_period of two minutes. PostgreSQL's member returns as a replica.
    """
    find = f"docker ps -qf label=com.docker.swarm.service.name={service}"
    # The new task is frozen, so that it is still starting when the leader changes.
    container, pid, task = node.run(
        f"set -e; docker stop $({find} | head -1) >/dev/null;"
        f' for _ in $(seq 300); do new=$({find} -f health=starting); [ -z "$new" ]'
        " || break; sleep 0.2; done;"
        " set -- $(docker inspect -f '{{.State.Pid}} {{.Name}}' $new);"
        " kill -STOP $1; echo $new $1 ${2##*.}",
        300,
    ).split()
    try:
        change_leader()
        until(lambda: _state(task) == "running", 90, "a task that counts as running")
    finally:
        node.run(f"kill -CONT {pid}")
    until(lambda: container in node.run(f"{find} -f health=healthy"), 300, "a healthy task")
    assert task not in listed(service, node)
    return task


def _state(task: str) -> str:
    return str(cluster().managers[0].docker(f"inspect --type task {task}")[0]["Status"]["State"])


def _leads(node: Node) -> bool:
    return "true" in node.run(
        "timeout 3 docker node inspect -f '{{.ManagerStatus.Leader}}' self || :"
    )


def change_leader() -> None:
    """Freezes the leader's engine until another manager leads. Its containers keep running."""
    managers = cluster().managers
    until(lambda: any(map(_leads, managers)), 60, "a leader")
    leader = next(filter(_leads, managers))
    pid = "$(systemctl show --value -p MainPID docker)"
    leader.run(f"kill -STOP {pid}")
    try:
        until(lambda: any(_leads(one) for one in managers if one != leader), 90, "a new leader")
    finally:
        leader.run(f"kill -CONT {pid}")


def listed(service: str, node: Node) -> set[str]:
    """The IDs of a service's tasks that have an endpoint in a node's networks."""
    networks = node.docker("network inspect -v $(docker network ls -qf driver=overlay)")
    return {
        task["Name"].rpartition(".")[2]
        for network in networks
        for task in (network.get("Services") or {}).get(service, {}).get("Tasks", ())
    }


def outcomes() -> dict[str, str]:
    """The outcome of each recorded repair, by the ID of the lost task."""
    (config,) = cluster().managers[0].docker(f"config inspect {RECORD}")
    record = json.loads(config["Spec"]["Labels"][RECORD])
    return {one["task"]: one["outcome"] for one in record["repairs"] + record["postponed"]}


def wait_for_repairs() -> None:
    """Wait until the leader's latest check has found nothing to repair."""

    def is_done() -> bool:
        leaders = filter(_leads, cluster().managers)
        return any(node.run("sleep 5; ls /run/swarm-endpoints.checked") for node in leaders)

    until(is_done, 600, "the end of the repairs")


@contextlib.contextmanager
def unrepaired() -> Iterator[None]:
    """Stops the managers' timers meanwhile."""
    try:
        for node in cluster().managers:
            node.run("systemctl stop swarm-jobs.timer swarm-jobs swarm-endpoints")
        yield
    finally:
        for node in cluster().managers:
            node.run("systemctl start swarm-jobs.timer")
