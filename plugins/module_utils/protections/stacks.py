# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the protections of the bundled stacks from a manager's lists, for settings.py."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping

from ..edge.state import CERTIFICATES, GIVEN
from ..engine.client import epoch
from ..model.api import Api
from ..stackfile import objects
from ..stackfile.schema import pairs
from .node import ALERTMANAGER, InForce, fingerprint

# The edge's service `files` repeats its settings in a label.
_EDGE_LIMITS = {"RATE_LIMIT": r"\{average: ([\d.]+),", "HSTS_SECONDS": r"stsSeconds: (\d+)"}


def read_protections(services: Iterable[Api], secrets: Iterable[Api]) -> dict[str, InForce]:
    """Return the protections by setting. Only a node knows the values of the alert receivers."""
    by_name = {one["Spec"]["Name"]: one for one in services}
    stored = {one["Spec"]["Name"]: one for one in secrets}
    found: dict[str, InForce] = {}

    def add(setting: str, value: object, time: str | None) -> None:
        found[setting] = InForce(value=value, since=epoch(time) if time else 0.0)

    if (acme := by_name.get("edge_acme")) and _environment(acme).get("ACME_EMAIL"):
        add("edge_env.ACME_EMAIL", True, acme.get("CreatedAt"))
    if files := by_name.get("edge_files"):
        secret = _secret(files, "edge", CERTIFICATES, stored)
        if secret and GIVEN in (secret["Spec"].get("Labels") or {}):
            add("edge_certificates", True, secret.get("CreatedAt"))
        labels = " ".join((files["Spec"].get("Labels") or {}).values())
        for name, pattern in _EDGE_LIMITS.items():
            if (match := re.search(pattern, labels)) and match[1] != "0":
                add(f"edge_env.{name}", True, files.get("UpdatedAt"))
    if watchdog := by_name.get("monitoring_watchdog"):
        add("monitoring_env.WATCHDOG", True, watchdog.get("CreatedAt"))
    if secret := _secret(by_name.get(ALERTMANAGER), "monitoring", "alertmanager", stored):
        add("monitoring_receivers", None, secret.get("CreatedAt"))
        add("monitoring_heartbeat", None, secret.get("CreatedAt"))
    if (member := by_name.get("postgres_member")) and (
        repository := _environment(member).get("REPOSITORY")
    ):
        add("postgres_env.REPOSITORY", fingerprint(repository), member.get("UpdatedAt"))
        for name in ("KEEP_DAYS", "DRILL_DAYS"):
            add(f"postgres_env.{name}", _environment(member).get(name), member.get("UpdatedAt"))
    return found


def _container(service: Api) -> Api:
    return service["Spec"]["TaskTemplate"].get("ContainerSpec") or {}


def _environment(service: Api) -> Mapping[str, str | None]:
    return pairs(_container(service).get("Env"))


def _secret(service: Api | None, stack: str, name: str, stored: Mapping[str, Api]) -> Api | None:
    """Return the secret with this short name that a service mounts."""
    mounted = (_container(service).get("Secrets") or ()) if service else ()
    names = (one["SecretName"] for one in mounted)
    return next((stored.get(n) for n in names if objects.short_name(stack, n) == name), None)
