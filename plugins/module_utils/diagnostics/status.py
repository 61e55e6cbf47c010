# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Summarise a manager's view of the cluster for display, without environments or secrets."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any

from ..engine.client import short_name
from ..engine.host import STACK_LABEL
from ..model.api import Api
from ..model.modes import RUNS_ONCE
from ..model.networks import MTU_OPTION
from ..model.placement import eligible, node_from_api, read_constraints
from ..model.references import parse_reference
from ..model.stopped import constraints, is_stopped
from ..records import history, listing
from ..records.stored import RELEASE_LABEL, current_record, read_records
from ..rollout import exits
from ..rollout.snapshot import restart_condition
from ..stackfile import route_labels

# The variable in which the playbooks register each manager's swarm_info.
REGISTERED = "__swarm_status"
# The variable in which status.yml registers the registries' images for the running tags.
NEWEST = "__newest_images"
BAD_STATES = ("failed", "rejected", "orphaned")
WANTED = ("running", "ready")
FAILURES = 20  # the number of recent failed tasks to report
# The state shown for a task on a down node, which Swarm still calls running (moby#45922).
LOST = {"state": "lost", "error": "its node is down"}
SCHEDULE = 60 * 10**9  # nanoseconds; a restart delay of at least this counts as a schedule
NO_MANAGER = "this host is not a manager of a Swarm"
NO_PLACE = "no node that takes tasks may have it"
EXITED = "a task has exited with 0, and Swarm does not replace it"


def start_advice(service: Mapping[str, Any]) -> str:
    """Return how to start an ended worker, from an entry of `summarise_services`."""
    command = f"ansible-playbook playbooks/restart.yml -e stack={service['stack']}"
    return f"Give it restart: always. To start it now, run: {command} -e service={service['name']}"


def has_no_place(service: Mapping[str, Any]) -> bool:
    """Whether an entry of `summarise_service` is a global service that fits no node."""
    is_idle = service["stopped"] or service.get("completed")
    return bool(service["mode"] == "global" and not (service["desired"] or is_idle))


def live_nodes(nodes: Iterable[Api]) -> set[str]:
    """Return the IDs of the entries of /nodes that are not down.

    After each election all nodes are `unknown` for some seconds, while their tasks run on.
    """
    return {node["ID"] for node in nodes if (node.get("Status") or {}).get("State") != "down"}


def _says_running(task: Api) -> bool:
    return (task.get("Status") or {}).get("State") == "running"


def summarise_services(
    services: Iterable[Api],
    tasks: Iterable[Api],
    live: Collection[str],
    configs: Iterable[Api] = (),
    nodes: Sequence[Api] = (),
) -> list[dict[str, Any]]:
    """Summarise `/services?status=true`, sorted by stack and name. Tasks count as running only if
    they are on `live` nodes. `configs` have the records of the releases, and `nodes` is /nodes."""
    records = read_records(configs)
    tasks = sorted(tasks, key=lambda task: str(task.get("CreatedAt")))
    last: dict[str, dict[Any, Api]] = {}
    for task in tasks:
        if task.get("DesiredState") not in ("ready", "remove"):  # "ready" waits for its delay
            places = last.setdefault(task.get("ServiceID", ""), {})
            places[task.get("Slot") or task.get("NodeID")] = task
    alive = Counter(
        task.get("ServiceID")
        for task in tasks
        if _says_running(task) and task.get("NodeID") in live
    )
    found = []
    for service in services:
        status = service.get("ServiceStatus") or {}
        running = min(status.get("RunningTasks", 0), alive[service["ID"]])
        own = [task for task in tasks if task.get("ServiceID") == service["ID"]]
        newest = last.get(service["ID"], {}).values()
        desired = status.get("DesiredTasks", 0) + len(_failing_nodes(service, own, newest, nodes))
        counts = {**status, "RunningTasks": running, "DesiredTasks": desired}
        summary = summarise_service({**service, "ServiceStatus": counts})
        good = current_record([record for record in records if record["stack"] == summary["stack"]])
        ended = exits.ended_workers(service, own, exits.recorded_at(good))
        done = [task for task in newest if _has_finished(task, service) and task not in ended]
        found.append(_with_exits(summary, len(done), len(ended)))
    return sorted(found, key=lambda service: (service["stack"], service["name"]))


def _failing_nodes(
    service: Api, tasks: Iterable[Api], newest: Iterable[Api], nodes: Sequence[Api]
) -> set[str]:
    """Return the IDs of the nodes that Swarm leaves out of a global service's desired tasks.

    It counts only tasks that it wants to run now, so none while a failed one awaits its restart.
    """
    if "Global" not in (service["Spec"].get("Mode") or {}):
        return set()
    failed = {task.get("NodeID") for task in newest if task["Status"]["State"] in BAD_STATES}
    counted = {task.get("NodeID") for task in tasks if task.get("DesiredState") == "running"}
    rules = read_constraints(constraints(service["Spec"]))[0]
    places = {node.node_id for node in eligible(map(node_from_api, nodes), rules)}
    return (places & failed) - counted


def _has_finished(task: Api, service: Api) -> bool:
    """Return whether a task has exited with 0, and Swarm does not replace it at once."""
    if (task.get("Status") or {}).get("State") != "complete":
        return False
    if RUNS_ONCE in (service["Spec"].get("Labels") or {}):
        return True
    policy = service["Spec"]["TaskTemplate"].get("RestartPolicy") or {}
    return restart_condition(service) != "any" or policy.get("Delay", 0) >= SCHEDULE


def _with_exits(service: dict[str, Any], done: int, ended: int) -> dict[str, Any]:
    """Return a service's summary in which `done` tasks are not desired, and `ended` ones are."""
    if not (done or ended) or service["stopped"] or service["mode"] not in ("replicated", "global"):
        return service
    running, desired = service["running"], service["desired"]
    # For a global service, Swarm counts only the tasks that it wants to run.
    desired = desired + ended if service["mode"] == "global" else max(running, desired - done)
    update = service["update"]
    # Swarm takes a task that finishes during an update for a failure.
    if update["state"] == "paused" and running >= desired:
        update = {**update, "state": "completed", "message": ""}
    return {**service, "desired": desired, "update": update, "completed": done, "ended": ended}


def _tasks(mode: Api, status: Api) -> tuple[int, int]:
    """Return a service's (running, desired) tasks; a job's completed tasks count as both.

    For a job the engine reports only how many tasks may run at once, also when nothing is left to
    do (swarmkit, manager/controlapi/service.go, ListServiceStatuses).
    """
    done, desired = status.get("CompletedTasks", 0), status.get("DesiredTasks", 0)
    if job := mode.get("ReplicatedJob"):
        desired = min(desired, max(0, job.get("TotalCompletions", desired) - done))
    return status.get("RunningTasks", 0) + done, desired + done


def summarise_service(service: Api) -> dict[str, Any]:
    """Summarise one entry of `/services?status=true`."""
    spec = service["Spec"]
    template = spec.get("TaskTemplate") or {}
    labels = spec.get("Labels") or {}
    stack = labels.get(STACK_LABEL, "")
    reference = parse_reference((template.get("ContainerSpec") or {}).get("Image", ""))
    mode, status = spec.get("Mode") or {"Replicated": {}}, service.get("ServiceStatus") or {}
    update = service.get("UpdateStatus") or {}
    running, desired = _tasks(mode, status)
    if RUNS_ONCE in labels and not stack:
        desired = running  # `monsterstack run` reports its job's result itself
    rules = route_labels.rules_of(labels).values()
    return {
        "id": service["ID"],
        "stack": stack,
        "name": short_name(stack, spec["Name"]) if stack else spec["Name"],
        "full_name": spec["Name"],
        "image": reference.name,
        "tag": reference.tag,
        "digest": reference.digest,
        "release": labels.get(RELEASE_LABEL, ""),
        "hosts": route_labels.hosts_of(rules) + route_labels.wildcards_of(rules),
        "mode": next(iter(mode)).lower(),
        "stopped": is_stopped(spec),
        "running": running,
        "desired": desired,
        "ports": [
            {
                "published": port.get("PublishedPort", 0),
                "target": port.get("TargetPort", 0),
                "protocol": port.get("Protocol", "tcp"),
                "mode": port.get("PublishMode", "ingress"),
            }
            for port in (service.get("Endpoint") or {}).get("Ports") or []
        ],
        "update": {
            "state": update.get("State", ""),
            "message": update.get("Message", ""),
            "started": update.get("StartedAt", ""),
            "completed": update.get("CompletedAt", ""),
        },
    }


def summarise_task(task: Api, names: Mapping[str, str]) -> dict[str, Any]:
    """Summarise one entry of /tasks; `names` has the services' names by id."""
    status = task.get("Status") or {}
    reference = parse_reference(
        ((task.get("Spec") or {}).get("ContainerSpec") or {}).get("Image", "")
    )
    return {
        "id": task["ID"],
        "service": names.get(task.get("ServiceID", ""), ""),
        "slot": task.get("Slot"),
        "node": task.get("NodeID", ""),
        "state": status.get("State", ""),
        "desired": task.get("DesiredState", ""),
        "since": status.get("Timestamp", ""),
        "error": status.get("Err", ""),
        "exit_code": (status.get("ContainerStatus") or {}).get("ExitCode"),
        "tag": reference.tag,
        "digest": reference.digest,
        "networks": [
            one["Network"]["Spec"]["Name"] for one in task.get("NetworksAttachments") or []
        ],
    }


def summarise_tasks(
    tasks: Iterable[Api], names: Mapping[str, str], live: Collection[str]
) -> list[dict[str, Any]]:
    """Summarise the desired tasks, by service and slot, and then the newest failures."""
    every = [
        summarise_task(task, names)
        | (LOST if _says_running(task) and task.get("NodeID") not in live else {})
        for task in tasks
    ]
    wanted = [task for task in every if task["desired"] in WANTED and task["service"]]
    wanted.sort(key=lambda task: (task["service"], task["slot"] or 0, task["node"]))
    failures = [
        task
        for task in every
        if task["desired"] not in WANTED and task["state"] in BAD_STATES and task["service"]
    ]
    failures.sort(key=lambda task: str(task["since"]), reverse=True)
    return wanted + failures[:FAILURES]


def summarise_network(network: Api) -> dict[str, Any]:
    """Summarise one overlay network of /networks."""
    options = network.get("Options") or {}
    return {
        "name": network["Name"],
        "stack": (network.get("Labels") or {}).get(STACK_LABEL, ""),
        "encrypted": "encrypted" in options,
        "mtu": int(options.get(MTU_OPTION) or 0),
    }


def summarise_releases(configs: Iterable[Api]) -> dict[str, list[dict[str, Any]]]:
    """Return the recorded releases of each stack, newest first."""
    stacks: dict[str, list[dict[str, Any]]] = {}
    for record in read_records(configs):
        summary = {key: record[key] for key in history.SUMMARY if key in record}
        stacks.setdefault(record["stack"], []).append(summary)
    return dict(sorted(stacks.items()))


def first_answer(
    statuses: Mapping[str, Mapping[str, Any] | None],
) -> tuple[str, Mapping[str, Any]] | None:
    """Return (name, status) of the leader, else of the first responding manager, or None."""
    answers = {name: one for name, one in statuses.items() if one and one.get("answers")}
    if not answers:
        return None
    for name, status in answers.items():
        if any(node["leader"] and node["id"] == status["node_id"] for node in status["nodes"]):
            return name, status
    return next(iter(answers.items()))


def releases_lines(answer: Mapping[str, Any], stack: str) -> list[str]:
    """Format a stack's releases from a manager's status, newest first."""
    records = answer["releases"].get(stack)
    if not records:
        return [f"The stack {stack} was never released."]
    runs = any(service["stack"] == stack for service in answer["services"])
    gone = [] if runs else [f"None of them runs: the stack {stack} has no services now."]
    return [*listing.lines(records), *gone]


def nodes_by_zone(nodes: Sequence[Api]) -> dict[str, list[Api]]:
    """Group nodes by zone, "" for none, with managers first and then by name."""
    zones: dict[str, list[Api]] = {}
    ordered = sorted(nodes, key=lambda node: (node["role"] != "manager", node["hostname"]))
    for node in ordered:
        zones.setdefault(str(node["labels"].get("zone", "")), []).append(node)
    return dict(sorted(zones.items()))
