# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Presents the cluster's status as plain data, as a table for the terminal, and as an HTML page.

Everything here is a pure function of what swarm_info returned, of a template and of the time.
"""

from __future__ import annotations

import time
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ..edge import route_status, served_certificates
from ..engine.client import epoch
from ..engine.lock import held_by
from ..jobs import endpoint_report
from ..jobs import report as scheduled_jobs
from ..model.findings import Level
from ..model.nodes import MAINTENANCE
from ..model.references import parse_reference
from ..model.text import table_lines
from ..model.units import duration_text, size_text
from ..postgres import report as postgres
from . import disks, missing_stacks
from .status import EXITED, NO_PLACE, has_no_place, nodes_by_zone
from .status_names import states_by_hostname

Data = dict[str, Any]

EVENTS = 30
VERDICT_LEVELS = {"converged": "good", "rolled_back": "warn", "pending": "warn"}
# Levels of swarmkit's task states (docs, "Swarm task states"); the others are transitional.
TASK_LEVELS = {
    "running": "good",
    "failed": "bad",
    "rejected": "bad",
    "orphaned": "bad",
    "lost": "bad",
}
UPDATE_LEVELS = {"paused": "bad", "rollback_paused": "bad", "rollback_completed": "warn"}
QUIET_UPDATES = ("", "completed")
HUES = (212, 152, 28, 282, 190, 338, 92, 250, 52, 312)  # far apart, for chips beside each other


def age(text: str, now: float) -> str:
    """Return how long ago a time was, or "" for none."""
    then = epoch(text)
    return duration_text(now - int(then)) if then else ""


def make_view(
    status: Mapping[str, Any],
    seen_by: str,
    now: float,
    newest: Iterable[Mapping[str, Any]] = (),
    backups: Sequence[Mapping[str, str]] = (),
    postgres_results: Iterable[Mapping[str, Any]] = (),
    listed: Iterable[str] = (),
) -> Data:
    """Return the data that the table and the page show.

    `newest` is image_info's result for the deployed tags, if it was requested. `backups` are the
    rows of `backups.ages`, and `postgres_results` the reports of PostgreSQL's members. `listed`
    names the inventory's stacks.
    """
    nodes, tasks = status["nodes"], status["tasks"]
    wanted = [task for task in tasks if task["desired"] in ("running", "ready")]
    hues = {
        service["full_name"]: HUES[number % len(HUES)]
        for number, service in enumerate(status["services"])
    }
    names = {node["id"]: node["hostname"] for node in nodes}
    answers = {(one["name"], one["tag"]): one["digest"] for one in newest}
    services = [
        _service(service, wanted, names, hues, now) | {"newer": _newer(service, answers)}
        for service in status["services"]
    ]
    zones = [
        {"name": zone, "nodes": [_node(node, wanted, hues) for node in members]}
        for zone, members in nodes_by_zone(nodes).items()
    ]
    stacks: dict[str, list[Data]] = {}
    for service in services:
        stacks.setdefault(service["stack"], []).append(service)
    certificates = [
        _certificate(one) for one in served_certificates.judge(status["certificates"], now)
    ]
    problems = _problems(nodes, services, status["locks"])
    drift = status.get("drift")
    problems += [
        {"level": "warn", "text": "{stack}_{service}: {problem}. {remedy}".format(**entry)}
        for entry in drift or ()
    ]
    problems += [
        {"level": cert["level"], "text": f"https://{cert['host']}: {cert['text']}"}
        for cert in certificates
        if cert["text"]
    ]
    problems += [
        {"level": one["level"], "text": one["problem"]} for one in backups if one["problem"]
    ]
    jobs = status.get("jobs") or []
    database = postgres.best_report(postgres_results)
    problems += [
        {"level": "bad" if finding.level is Level.ERROR else "warn", "text": str(finding)}
        for finding in (
            *(one for one in route_status.findings(status) if one.level is not Level.NOTICE),
            *disks.findings(status, now),
            *missing_stacks.findings(listed, status),
            *scheduled_jobs.findings_of(jobs),
            *endpoint_report.postponed(status),
            *postgres.findings(database, services, states_by_hostname(status)),
        )
    ]
    return {
        "seen_by": seen_by,
        "when": time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime(now)),
        "level": _worst(problem["level"] for problem in problems),
        "problems": problems,
        "tiles": _tiles(nodes, services),
        "zones": zones,
        "stacks": [{"name": name, "services": found} for name, found in stacks.items()],
        "routes": route_status.rows(status),
        "certificates": certificates,
        "backups": list(backups),
        "jobs": jobs,
        "postgres": database.get("lines", []),
        "drift": drift,
        "updates": [],  # the nodes report these, so the caller adds them
        "events": _events(status, names, now),
    }


def _worst(levels: Iterable[str]) -> str:
    found = set(levels)
    return next((level for level in ("bad", "warn") if level in found), "good")


def _node(
    node: Mapping[str, Any], tasks: Sequence[Mapping[str, Any]], hues: Mapping[str, int]
) -> Data:
    ready, active = node["status"] == "ready", node["availability"] == "active"
    reachable = node["reachability"] in (None, "reachable")
    return {
        "name": node["hostname"],
        "address": node["addr"],
        "role": "leader" if node["leader"] else node["role"],
        "status": node["status"] if reachable else f"{node['status']}, unreachable",
        "availability": node["availability"],
        "level": "bad" if not ready or not reachable else "good" if active else "warn",
        "engine": node["engine_version"],
        "cpus": f"{node['cpus']:g}",
        "memory": size_text(node["memory_bytes"]),
        "labels": sorted(key for key in node["labels"] if key != "zone"),
        "tasks": [
            {
                "label": _task_label(task, hues),
                "service": task["service"],
                "state": task["state"],
                "level": TASK_LEVELS.get(task["state"], "warn"),
                "hue": hues.get(task["service"], 0),
            }
            for task in tasks
            if task["node"] == node["id"]
        ],
    }


def _task_label(task: Mapping[str, Any], services: Iterable[str]) -> str:
    """Return `web.1`, or `shop_web.1` if several services have that short name."""
    short = str(task["service"]).rpartition("_")[2]
    is_ambiguous = sum(name.rpartition("_")[2] == short for name in services) > 1
    name = str(task["service"]) if is_ambiguous else short
    return f"{name}.{task['slot']}" if task["slot"] else name


def _service(
    service: Mapping[str, Any],
    tasks: Sequence[Mapping[str, Any]],
    names: Mapping[str, str],
    hues: Mapping[str, int],
    now: float,
) -> Data:
    mine = [task for task in tasks if task["service"] == service["full_name"]]
    update = service["update"]
    level = "good" if service["running"] >= service["desired"] else "warn"
    level = "bad" if service["desired"] and not service["running"] else level
    level = "bad" if has_no_place(service) else level
    return {
        "name": service["name"],
        "full_name": service["full_name"],
        "stack": service["stack"],
        "image": service["image"].rpartition("/")[2],
        "full_image": service["image"],
        "tag": service["tag"],
        "digest": service["digest"],
        "short_digest": service["digest"].partition(":")[2][:12],
        "release": service["release"] or service["tag"],
        "mode": service["mode"],
        "stopped": service["stopped"],
        "running": service["running"],
        "desired": service["desired"],
        "completed": service.get("completed", 0),
        "ended": service.get("ended", 0),
        "level": _worst((level, UPDATE_LEVELS.get(update["state"], "good"))),
        "ports": [f"{port['published']}/{port['protocol']}" for port in service["ports"]],
        "updating": "" if update["state"] in QUIET_UPDATES else update["state"].replace("_", " "),
        "message": "" if update["state"] in QUIET_UPDATES else update["message"],
        "hue": hues[service["full_name"]],
        "tasks": [
            {
                "slot": task["slot"] or "",
                "node": names.get(task["node"], "no node yet"),
                "state": task["state"],
                "level": TASK_LEVELS.get(task["state"], "warn"),
                "age": age(task["since"], now),
                "tag": task["tag"],
                "old": bool(task["digest"]) and task["digest"] != service["digest"],
                "error": task["error"],
            }
            for task in mine
        ],
    }


def _replicas(service: Mapping[str, Any]) -> str:
    if service["completed"] and not service["desired"]:
        return "completed"
    return "stopped" if service["stopped"] else f"{service['running']}/{service['desired']}"


def _newer(service: Mapping[str, Any], answers: Mapping[tuple[str, str], str | None]) -> str:
    """Return a note if the registry has another image for the deployed tag, or gave no digest."""
    digest = answers.get((service["image"], service["tag"]), service["digest"])
    if digest is None:
        return "registry check failed"
    return "newer available" if digest != service["digest"] else ""


def _certificate(certificate: Mapping[str, Any]) -> Data:
    text = served_certificates.in_words(certificate)
    return {
        "host": certificate["host"],
        "nodes": certificate["nodes"],
        "until": (certificate["until"] or "")[:16].replace("T", " "),
        "days": int(certificate["left"] // 86400),
        "level": "warn" if certificate["late"] else "bad" if text else "good",
        "text": text,
    }


def _problems(
    nodes: Sequence[Mapping[str, Any]],
    services: Sequence[Data],
    locks: Sequence[Mapping[str, Any]],
) -> list[Data]:
    found: list[Data] = []
    lock_holders = "; ".join(held_by(one) for one in locks if one["scope"] == "cluster")
    for node in nodes:
        if node["status"] != "ready":
            found.append({"level": "bad", "text": f"{node['hostname']} is {node['status']}"})
        elif node["reachability"] not in (None, "reachable"):
            text = f"the other managers do not reach {node['hostname']}"
            found.append({"level": "bad", "text": text})
        elif node["availability"] != "active":
            text = f"{node['hostname']} takes no new tasks ({node['availability']})"
            if MAINTENANCE in node["labels"]:
                text += ": it is in maintenance, " + (
                    lock_holders
                    or "and that run was interrupted: ansible-playbook playbooks/maintenance.yml "
                    f"-e node={node['hostname']} -e do=nothing reactivates it"
                )
            found.append({"level": "warn", "text": text})
    for service in services:
        if service["running"] < service["desired"]:
            text = f"{service['full_name']}: {service['running']} of {service['desired']} tasks run"
            text += f": {EXITED}" if service["ended"] else ""
            found.append({"level": service["level"], "text": text})
        if has_no_place(service):
            found.append({"level": "bad", "text": f"{service['full_name']}: {NO_PLACE}"})
        if service["updating"]:
            state = "in progress" if service["updating"] == "updating" else service["updating"]
            text = f"{service['full_name']}: update {state}"
            found.append({"level": _worst((service["level"], "warn")), "text": text})
    return found


def _tiles(nodes: Sequence[Mapping[str, Any]], services: Sequence[Data]) -> list[Data]:
    managers = [node for node in nodes if node["role"] == "manager"]
    up = [node for node in managers if node["reachability"] == "reachable"]
    ready = sum(node["status"] == "ready" for node in nodes)
    healthy = sum(
        service["running"] >= service["desired"] and not has_no_place(service)
        for service in services
    )
    running = sum(service["running"] for service in services)
    desired = sum(service["desired"] for service in services)
    spare = max(0, len(up) - (len(managers) // 2 + 1))
    return [
        _tile("nodes ready", ready, len(nodes), ""),
        _tile("managers reachable", len(up), len(managers), f"fault tolerance {spare}"),
        _tile("services healthy", healthy, len(services), ""),
        _tile("tasks running", running, desired, ""),
    ]


def _tile(label: str, value: int, of: int, note: str) -> Data:
    level = "good" if value >= of else "bad" if value == 0 else "warn"
    return {"label": label, "value": value, "of": of, "note": note, "level": level}


def _release_state(
    stack: str, record: Mapping[str, Any], services: Sequence[Mapping[str, Any]]
) -> str:
    """Describe whether the newest good release is still running."""
    there = {one["name"]: one for one in services if one["stack"] == stack}
    if not there:
        return "its services are gone"
    for name, image in record["images"].items():
        wanted = parse_reference(image)
        live = there.get(name)
        if not live or (live["image"], live["digest"]) != (wanted.name, wanted.digest):
            return "not what runs now"
    return "the stack is stopped" if any(one["stopped"] for one in there.values()) else "runs now"


def _events(status: Mapping[str, Any], names: Mapping[str, str], now: float) -> list[Data]:
    """Return releases, repairs, failed tasks and unfinished updates, newest first."""
    found: list[Data] = [*endpoint_report.events(status)]
    for stack, releases in status["releases"].items():
        current = next((one for one in releases if one["verdict"] == "converged"), None)
        for record in releases:
            newest = current is not None and record is current
            mark = f" · {_release_state(stack, record, status['services'])}" if newest else ""
            found.append(
                {
                    "when": record["when"],
                    "level": VERDICT_LEVELS.get(record["verdict"], "bad"),
                    "title": f"{stack} {record['tag']}",
                    "verdict": record["verdict"].replace("_", " ") + mark,
                    "text": f"release {record['number']}"
                    + (f" by {record['who']}" if record["who"] else "")
                    + ("" if record.get("watched", True) else ", not watched"),
                }
            )
    for task in status["tasks"]:
        if task["desired"] not in ("running", "ready") or task["error"]:
            code = f", exit code {task['exit_code']}" if task["exit_code"] else ""
            found.append(
                {
                    "when": task["since"],
                    "level": "bad",
                    "title": f"{task['service']}{'.' + str(task['slot']) if task['slot'] else ''}",
                    "verdict": task["state"],
                    "text": f"{task['error'] or 'no message'}{code} on "
                    f"{names.get(task['node'], 'no node')}",
                }
            )
    for service in status["services"]:
        update = service["update"]
        if update["state"] not in QUIET_UPDATES:
            found.append(
                {
                    "when": update["completed"]
                    if epoch(update["completed"])
                    else update["started"],
                    "level": UPDATE_LEVELS.get(update["state"], "warn"),
                    "title": service["full_name"],
                    "verdict": update["state"].replace("_", " "),
                    "text": update["message"],
                }
            )
    found.sort(key=lambda event: epoch(event["when"]), reverse=True)
    for event in found:
        event["age"] = age(event["when"], now)
        event["clock"] = str(event["when"])[:16].replace("T", " ")
    return [event for number, event in enumerate(found) if number < EVENTS or "repair" in event]


# For the terminal


def table(view: Data) -> str:
    """Return the view as aligned text."""
    nodes = [
        [
            node["name"],
            zone["name"] or "-",
            node["role"],
            node["status"],
            node["availability"],
            node["engine"],
            " ".join(_mark(task["label"], task) for task in node["tasks"]) or "-",
        ]
        for zone in view["zones"]
        for node in zone["nodes"]
    ]
    services = [
        [
            service["full_name"],
            _replicas(service),
            service["release"] or "-",
            f"{service['image']}@{service['short_digest']}"
            if service["digest"]
            else service["image"],
            " ".join(service["ports"]) or "-",
            service["updating"] or service["newer"] or "-",
        ]
        for stack in view["stacks"]
        for service in stack["services"]
    ]
    events = [
        [f"{event['age']} ago", event["title"], event["verdict"], event["text"]]
        for number, event in enumerate(view["events"])
        if number < 10 or "repair" in event
    ]
    certificates = [
        [
            f"https://{cert['host']}",
            f"{cert['until']} ({cert['days']} d)" if cert["until"] else "-",
            ", ".join(cert["nodes"]),
        ]
        for cert in view["certificates"]
    ]
    routes = [[one["url"], one["service"], one["response"]] for one in view["routes"]]
    backups = [[one["volume"], one["age"]] for one in view["backups"]]
    updates = [[row["node"], row["summary"]] for row in view["updates"]]
    problems = [f"! {problem['text']}" for problem in view["problems"]]
    parts = [
        [f"{view['when']}, as {view['seen_by']} sees it: "
         f"{'healthy' if view['level'] == 'good' else 'unhealthy'}",
         *problems],
        _section(["NODE", "ZONE", "ROLE", "STATE", "AVAILABILITY", "ENGINE", "TASKS"], nodes),
        _section(["SERVICE", "TASKS", "TAG", "IMAGE", "PORTS", "UPDATE"], services),
        _section(["HOST", "PACKAGES"], updates),
        _section(["ROUTE", "SERVICE", "RESPONSE"], routes),
        _section(["HTTPS", "EXPIRES", "SERVED BY"], certificates),
        scheduled_jobs.table(view["jobs"]),
        _section(["POSTGRESQL"], [[line] for line in view["postgres"]]),
        _section(["VOLUME", "LAST BACKUP"], backups),
        _section(["WHEN", "SUBJECT", "RESULT", "DETAILS"], events),
    ]  # fmt: skip
    return "\n\n".join("\n".join(lines) for lines in parts if lines)


def _mark(text: str, task: Mapping[str, Any]) -> str:
    return text if task["state"] == "running" else f"{text}({task['state']})"


def _section(head: Sequence[str], rows: Sequence[Sequence[str]]) -> list[str]:
    """Return a table's lines, or no lines if it has no rows."""
    return table_lines([head, *rows]) if rows else []


# For a browser


def render(view: Data, template: str) -> str:
    """Return the HTML page. Values are escaped, and an undefined name raises an error."""
    import jinja2  # on the controller only, where Ansible brings it along

    environment = jinja2.Environment(
        autoescape=True, undefined=jinja2.StrictUndefined, trim_blocks=True, lstrip_blocks=True
    )
    return environment.from_string(template).render(view=view)
