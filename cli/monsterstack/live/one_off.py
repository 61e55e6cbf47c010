"""`run`: a job that copies a service's task, and exists only while the command runs."""

import os
import time
from collections.abc import Sequence

import click

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import containers
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import modes, references

from .cluster import Api, Cluster, first_result
from .execute import print_output
from .ssh import NodeError, Session
from .terminal import has_input, note, printable

LABEL = "monsterstack.swarm.run"
# Swarm cannot set StdinOnce, so the input of a task would never end.
NO_INPUT = "run cannot pass input to its command. Use exec, or discard the input with </dev/null."
# A CI job's input may be an empty pipe that never closes, so the wait for input is short.
INPUT_SECONDS = 1.0


def run(cluster: Cluster, service: str, command: Sequence[str], release: int | None = None) -> int:
    """Return the command's exit code."""
    manager, services = cluster.manager()
    running = cluster.select(services)
    recorded = None
    if release or service not in running:
        recorded = _recorded_spec(manager, cluster.stack, running, service, release)
    original = recorded or cluster.select(services, service)[service]["Spec"]
    node = None
    if service in running:
        tasks = manager.get("/tasks", filters={"service": [running[service]["ID"]]})
        node = choose_node(tasks, manager.get("/nodes"))
    spec = job_spec(original, command, node)
    image = spec["TaskTemplate"]["ContainerSpec"]["Image"]
    headers = {} if node and not recorded else _login_header(cluster, image)
    if has_input(INPUT_SECONDS):
        raise click.UsageError(NO_INPUT)
    container = _await_start(manager, manager.call("create_service", spec=spec, headers=headers))
    path = f"/containers/{container}/json"
    if not (found := first_result(cluster.hosts(), lambda session: session.get(path), 0)):
        raise NodeError("The task has started on a node that does not respond, and is stopped.")
    found[0].request("output", container=container)
    code = print_output(found[0])
    try:
        manager.call("clean_up")
    except NodeError as problem:
        note(f"The service {spec['Name']} may be left. {problem}")
    # Late input does not stop the command, which may be a migration.
    if has_input():
        note(f"Error: the command has run without its input. {NO_INPUT}")
        return code or click.UsageError.exit_code
    return code


def _recorded_spec(
    manager: Session, stack: str, running: dict[str, Api], service: str, release: int | None
) -> Api | None:
    """Return a service's Spec in a release, or without one that of a job. Else return None."""
    from ansible_collections.monsterstack.swarm.plugins.module_utils.records import stored

    from .recorded import History

    configs = manager.get("/configs")
    own = containers.by_stack(configs).get(stack, {}).values()
    history = History(stack, stored.read_records(own), running)
    if not (release or history.has_job(service)):
        return None
    objects = {"configs": configs, "secrets": manager.get("/secrets")}
    return {"Name": f"{stack}_{service}", "TaskTemplate": history.task(service, release, objects)}


def choose_node(tasks: Sequence[Api], nodes: Sequence[Api]) -> str | None:
    """Return the ID of a node that has the service's image and volumes.

    Swarm does not reveal a service's registry login, so another node may be unable to pull.
    """
    usable = {
        node["ID"]
        for node in nodes
        if (node["Status"]["State"], node["Spec"]["Availability"]) == ("ready", "active")
    }
    ranked = [
        (task["Status"]["State"] == "running", task["CreatedAt"], task["NodeID"])
        for task in tasks
        if task.get("NodeID") in usable
    ]
    return max(ranked)[2] if ranked else None


def job_spec(service: Api, command: Sequence[str], node: str | None) -> Api:
    """Return a job without the service's ports, aliases and labels.

    So no client reaches the job, and no release removes it as part of the stack.
    """
    template, labels = service["TaskTemplate"], {LABEL: service["Name"]}
    constraints = (template.get("Placement") or {}).get("Constraints") or []
    return {
        "Name": f"{service['Name'][:50]}-run-{os.urandom(4).hex()}",
        "Labels": {**labels, modes.RUNS_ONCE: "true"},
        "Mode": {"Replicated": {"Replicas": 1}},
        "TaskTemplate": {
            "ContainerSpec": {
                **template["ContainerSpec"],
                "Args": list(command),
                "Labels": labels,
                "Healthcheck": {"Test": ["NONE"]},
                "TTY": False,
                "OpenStdin": False,
            },
            "Networks": [{"Target": item["Target"]} for item in template.get("Networks") or ()],
            "Placement": {"Constraints": constraints + ([f"node.id=={node}"] if node else [])},
            "Resources": {"Limits": (template.get("Resources") or {}).get("Limits")},
            "RestartPolicy": {"Condition": "none"},
            "LogDriver": {"Name": "json-file"},
        },
    }


def _login_header(cluster: Cluster, image: str) -> dict[str, str]:
    """Return the header with the login that a release has stored on one of the managers."""

    def read_login(session: Session) -> dict[str, str] | None:
        config = {"auths": session.call("stored_logins")}
        return references.login_for(references.registry_of(image), config, lambda *_helper: None)

    managers = [host for host in cluster.hosts() if host.is_manager]
    if not (found := first_result(managers, read_login)):
        return {}
    found[0].close()
    return references.login_header(found[1])


def _await_start(manager: Session, job: str) -> str:
    """Return the ID of the job's container, once that has started."""
    while True:
        for task in manager.get("/tasks", filters={"service": [job]}):
            status, error = task["Status"], task["Status"].get("Err", "")
            if status["State"] in ("running", "complete") or "non-zero exit" in error:
                return str(status["ContainerStatus"]["ContainerID"])
            if error or task["DesiredState"] in ("shutdown", "remove"):
                reason = printable(error or "Swarm has stopped it")
                raise click.ClickException(f"The task cannot start: {reason}")
        time.sleep(0.3)
