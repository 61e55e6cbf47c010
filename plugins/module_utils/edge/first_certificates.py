# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Wait until the edge serves the certificates that it orders by ACME, or the CA has refused."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress

from ..engine.client import Engine, EngineError
from ..engine.waiting import attempts
from ..model.api import Api
from ..rollout.task_logs import read_log
from . import served_certificates

PAUSE = 2.0  # seconds
LOG_LINES = 200
RETRY = "ansible-playbook playbooks/restart.yml -e stack=edge -e service=acme"


def wait(engine: Engine, names: Sequence[str], seconds: float, port: int = 443) -> dict[str, str]:
    """Return the names that a proxy still has no certificate for, with the CA's reason or ""."""
    pending = dict.fromkeys(names, "")
    for _last in attempts(seconds, PAUSE):
        with suppress(EngineError):  # the managers may be electing a leader
            nodes = {node["ID"]: _address(node) for node in engine.get("/nodes")}
            proxies = [
                nodes[task["NodeID"]] for task in _running(engine, served_certificates.PROXY)
            ]
            proxies = (
                list(map(served_certificates.own_address, proxies)) if len(nodes) == 1 else proxies
            )
            served = [
                name
                for name in pending
                if proxies
                and not any(served_certificates.shown(one, name, port)["error"] for one in proxies)
            ]
            pending = {name: why for name, why in pending.items() if name not in served}
            # Only running tasks count: an earlier one may have failed for a cause that is fixed.
            for task in _running(engine, served_certificates.ACME) if pending else ():
                refused = served_certificates.refusals(
                    read_log(engine, task["ID"], LOG_LINES).lines
                )
                pending |= {name: why for name, why in refused.items() if name in pending}
        if all(pending.values()):
            break
    return pending


def _running(engine: Engine, service: str) -> list[Api]:
    tasks = engine.get("/tasks", filters={"service": [service], "desired-state": ["running"]})
    return [task for task in tasks if task["Status"]["State"] == "running"]


def _address(node: Api) -> str:
    # The leader may report 0.0.0.0 for itself.
    own = str(node["Status"].get("Addr") or "")
    managing = str((node.get("ManagerStatus") or {}).get("Addr") or "").rpartition(":")[0]
    return own if own not in ("", "0.0.0.0") else managing.strip("[]")


def lines(pending: Mapping[str, str], seconds: int) -> list[str]:
    """Return the warnings for the result of `wait`."""
    found = [
        f"Warning: {name} has no trusted certificate yet. "
        + (
            f"The CA responded: {reason}"
            if reason
            else f"The order has not ended after {seconds} s."
        )
        for name, reason in pending.items()
    ]
    advice = (
        "Until it has one, clients that reach the edge get a certificate warning. Check that DNS "
        "points here and port 80 is open. The edge tries again after 1, 4 and 16 minutes, and then "
        f"less often. To try at once: {RETRY}"
    )
    return [*found, advice] if found else []
