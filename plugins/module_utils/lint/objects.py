# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lint rules for the secrets, configs, volumes and networks that services refer to."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ..model.findings import Finding, Level
from ..release import obstacles
from ..stackfile.compose import Compose
from ..stackfile.routes import EDGE
from .facts import Swarm, service_finding

# Networks that every node has.
BUILTIN_NETWORKS = ("bridge", "host", "none")


def check_objects(compose: Compose, swarm: Swarm) -> Iterator[Finding]:
    for kind, named, existing in (
        ("secret", compose.secrets, swarm.secrets),
        ("config", compose.configs, swarm.configs),
    ):
        used = {
            name: service
            for service in compose.services.values()
            for name in (service.secrets if kind == "secret" else service.configs)
        }
        for name, service in used.items():
            full = named.get(name)
            if name not in named:
                text = f"uses the {kind} {name}, which the file does not define"
                remedy = f"Define it under {kind}s."
                yield service_finding("object-undefined", service, text, remedy)
            elif existing is not None and full is not None and full not in existing:
                text = f"uses the {kind} {full}, which the swarm does not have"
                remedy = (
                    "Create it before the deployment. On a manager: "
                    f"docker {kind} create {full} FILE"
                )
                yield service_finding("object-missing", service, text, remedy)
    for service in compose.services.values():
        volumes = {
            mount.source for mount in service.volumes if mount.kind == "volume" and mount.source
        }
        networks = set(service.networks) - {"default"}
        for kind, names, defined in (
            ("volume", volumes, compose.volumes),
            ("network", networks, compose.networks),
        ):
            for name in sorted(names - set(defined)):
                text = f"uses the {kind} {name}, which the file does not define"
                remedy = f"Define it under {kind}s."
                yield service_finding("object-undefined", service, text, remedy)


def check_networks(compose: Compose, stack: str, swarm: Swarm) -> Iterator[Finding]:
    if swarm.networks is None:
        return
    used = {name for service in compose.services.values() for name in service.networks}
    for name, body in compose.networks.items():
        external = body.get("external")
        inner = external.get("name") if isinstance(external, Mapping) else None
        full = str(inner or body.get("name") or (name if external else f"{stack}_{name}"))
        existing = swarm.networks.get(full)
        if external and existing is None and name in used and full not in BUILTIN_NETWORKS:
            text = "is external, and the swarm does not have it"
            encrypted = " --opt encrypted=true" if full == EDGE else ""
            remedy = (
                "Create it before the deployment. On a manager: docker network create --driver "
                f"overlay --attachable{encrypted} {full}"
            )
            yield Finding(Level.ERROR, f"network {full}", text, remedy, "network-missing")
        if existing is None or external:
            continue
        users = sorted(
            user.name
            for user in compose.services.values()
            if name in (user.networks or ("default",))
        )
        for key in obstacles.differences(body, existing) if users else ():
            text = f"exists with another value of {key}, and Swarm never changes a network"
            remedy = (
                "Give it another name, or recreate it with its services, which are down "
                f"meanwhile: -e recreate={','.join(users)}"
            )
            yield Finding(Level.ERROR, f"network {full}", text, remedy, "network-changed")
