# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Give a Compose service the start, restart and update settings that Swarm needs."""

from __future__ import annotations

import re
from collections.abc import Callable

from ..model import workers
from ..model.api import Api
from ..model.postgres_images import is_postgres
from ..model.references import image_name
from ..stackfile import compose, compose_values, pauses
from ..stackfile.compose import Service
from ..stackfile.schema import as_mapping, pairs
from .service import Draft, is_on, section

# Compose never stops an unhealthy container. Swarm does, so a slow first start gets this long.
START_SECONDS = 300
# Docker's client prints it so, and a rollback compares its output with the record.
START_PERIOD = f"{START_SECONDS // 60}m0s"
# Every update waits this long for its new tasks to fail.
MONITOR = "15s"
START_FIRST = "a new task starts before the old one stops"
STOP_FIRST = "the old task stops before a new one starts"
MAY_END = "may end with exit code 0"
RUNS_AGAIN = "is started again after exit code 0"
ROLLS_BACK = "a failed update rolls back"
_SERVERS = (*compose.SERVERS, "caddy", "httpd", "traefik", "valkey")
_SERVES = re.compile(r"$|-|(?:\w+-server|mariadbd|memcached|mongod|mysqld|nginx|postgres)(?: |$)")


def allow_slow_start(draft: Draft) -> None:
    """Lengthen the start period, unless the file is written for Swarm. Raises ComposeError."""
    if not draft.body.get("healthcheck"):
        return
    check = section(draft.body, "healthcheck")
    if is_on(check.pop("disable", None)) or check.get("test") == ["NONE"]:
        draft.body["healthcheck"] = {"disable": True}
        return
    given = compose_values.seconds(check.get("start_period") or 0, "healthcheck.start_period")
    is_meant = given and as_mapping(draft.body.get("deploy")).get("update_config")
    if not check:
        del draft.body["healthcheck"]
    elif given < START_SECONDS and not is_meant:
        check["start_period"] = START_PERIOD
        draft.changed(f"may take {START_SECONDS} s to become healthy")


def translate_restart(draft: Draft, is_server: bool) -> None:
    """Let Swarm always replace a server's or worker's task, and let other services end."""
    body, service = draft.body, draft.parsed()
    is_declared = body.get("restart") is not None
    restart = str(body.pop("restart", None) or "no")
    policy = as_mapping(as_mapping(body.get("deploy")).get("restart_policy"))
    if policy or restart in ("always", "unless-stopped"):
        return
    if is_server:
        draft.changed("is a server, and is always restarted")
    elif not is_declared and workers.looks_like_worker(draft.name, service.command):
        draft.changed("is a worker, and is always restarted")
    else:
        body["restart"] = restart
        draft.changed(MAY_END)
        if not is_declared:
            deploy = section(body, "deploy")
            deploy["labels"] = {**dict(pairs(deploy.get("labels"))), workers.UNDECLARED: "true"}


def serves(service: Service, body: Api) -> bool:
    """Return whether a service's own entry shows that it is a server."""
    is_known = image_name(service.image) in _SERVERS or is_postgres(service.image)
    is_stock = is_known and _SERVES.match(service.command)
    return bool(is_stock or body.get("expose")) or compose.is_server(service, {})


def choose_updates(
    draft: Draft, port: int, is_file: Callable[[str], bool], is_server: bool = True
) -> None:
    """Fill in the update settings that the file lacks. `port` is that of a route, or 0."""
    service, update = draft.parsed(), section(draft.body, "deploy", "update_config")
    if "failure_action" not in update:
        # Swarm takes any end of a task for a failed update.
        ends = service.may_end or service.restart.condition != "any"
        update["failure_action"] = "rollback" if is_server and not ends else "continue"
        if not ends:
            update.setdefault("monitor", MONITOR)
            draft.changed(ROLLS_BACK if is_server else RUNS_AGAIN)
        if not (ends or is_server):
            deploy = section(draft.body, "deploy")
            deploy["labels"] = {**pairs(deploy.get("labels")), workers.FAILS_ON_CRASH: "true"}
    draft.notes.ready_port = port
    if not port or "order" in update or pauses.is_alone_on_node(service):
        return
    if pauses.exclusive_mounts(service, is_file):
        draft.changed(STOP_FIRST)
    else:
        update["order"] = "start-first"
        section(draft.body, "deploy", "rollback_config").setdefault("order", "start-first")
        draft.changed(START_FIRST)


def revise_worker(draft: Draft) -> None:
    """Let a failed update roll back after all, because the worker has proved to be a server."""
    changes = draft.notes.changes
    if RUNS_AGAIN in changes:
        section(draft.body, "deploy", "update_config")["failure_action"] = "rollback"
        deploy = section(draft.body, "deploy")
        section(deploy, "labels").pop(workers.FAILS_ON_CRASH, None)
        if not deploy["labels"]:
            del deploy["labels"]
        changes[changes.index(RUNS_AGAIN)] = ROLLS_BACK


def revise_order(draft: Draft) -> None:
    """Take back the choice of start-first if the image has added a volume."""
    changes = draft.notes.changes
    if START_FIRST in changes and pauses.exclusive_mounts(draft.parsed()):
        for key in ("update_config", "rollback_config"):
            section(draft.body, "deploy", key)["order"] = "stop-first"
        changes[changes.index(START_FIRST)] = STOP_FIRST
