# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The host names that a running edge has certificates for, and those that the cluster routes.

Nobody can read a secret's content, so the edge's secrets list their names in a label. Secrets of
earlier versions lack it.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field

from ..engine.host import STACK_LABEL
from ..model.api import Api
from ..stackfile import objects, route_labels
from ..stackfile.route_values import ANY, is_route
from ..stackfile.routes import EDGE
from ..stackfile.schema import pairs

# The edge's secrets with its own certificates, and with the names that it orders by ACME.
CERTIFICATES, NAMES = "certificates", "names"
HOST_NAMES = f"{objects.LABEL_PREFIX}host-names"
GIVEN = f"{objects.LABEL_PREFIX}given"  # "true": from edge_certificates, not from the private CA
# The variables of the service `acme` that decide which names it can order.
ACME_SWITCHES = ("ACME_EMAIL", "ACME_ROOT")


@dataclass(frozen=True)
class EdgeState:
    """The fact `edge` of host_info."""

    signed: list[str] = field(default_factory=list)  # the names of the secret CERTIFICATES
    ordered: list[str] = field(default_factory=list)  # those of NAMES, if ACME is on
    is_complete: bool = False  # each of these secrets has its label
    is_given: bool = False
    acme: list[str] = field(default_factory=list)  # the ACME_SWITCHES that are set
    routed: dict[str, list[str]] = field(default_factory=dict)  # by stack
    former: list[str] = field(default_factory=list)  # routed before a service's last update

    @classmethod
    def read(cls, services: Sequence[Api], secrets: Iterable[Api]) -> EdgeState | None:
        """Read the engine's lists. Return None if no edge with a secret CERTIFICATES runs."""
        labels = {one["Spec"]["Name"]: one["Spec"].get("Labels") or {} for one in secrets}
        containers = [
            one["Spec"]["TaskTemplate"].get("ContainerSpec") or {}
            for one in services
            if _stack(one) == EDGE
        ]
        names = (one["SecretName"] for body in containers for one in body.get("Secrets") or ())
        mounted = {objects.short_name(EDGE, name): labels.get(name, {}) for name in names}
        if CERTIFICATES not in mounted:
            return None
        routed: dict[str, list[str]] = {}
        for service in services:
            if hosts := _hosts(service["Spec"]):
                routed[_stack(service)] = sorted({*routed.get(_stack(service), ()), *hosts})
        ordering = [
            pairs(body.get("Env"))
            for body in containers
            if NAMES
            in (objects.short_name(EDGE, s["SecretName"]) for s in body.get("Secrets") or ())
        ]
        return cls(
            signed=mounted[CERTIFICATES].get(HOST_NAMES, "").split(),
            ordered=mounted.get(NAMES, {}).get(HOST_NAMES, "").split(),
            is_complete=all(
                HOST_NAMES in mounted[k] for k in mounted.keys() & {CERTIFICATES, NAMES}
            ),
            is_given=GIVEN in mounted[CERTIFICATES],
            acme=[name for name in ACME_SWITCHES if any(env.get(name) for env in ordering)],
            routed=routed,
            former=sorted({h for one in services for h in _hosts(one.get("PreviousSpec") or {})}),
        )

    @property
    def labelled(self) -> list[str]:
        return [*self.ordered, *self.signed]

    def routed_outside(self, stacks: Collection[str] = ()) -> list[str]:
        """Return the hosts of the routes of all stacks but these."""
        return sorted(
            {h for name, hosts in self.routed.items() if name not in stacks for h in hosts}
        )


def covering(names: Iterable[str], host: str) -> str:
    """Return the host itself or its wildcard if it is among a certificate's names, or else ""."""
    lower = {name.lower() for name in names}
    wildcard = "" if ":" in host else ANY + host.lower().partition(".")[2]
    return next((one for one in (host.lower(), wildcard) if one in lower), "")


def kept_names(
    state: EdgeState, held: Sequence[str], own: Sequence[str], wildcards: bool
) -> list[str]:
    """Return the names among `held` that routes still need, and that `own` does not cover.

    A former route counts, because a rollback brings it back. Without `wildcards`, the hosts take
    the place of their wildcard.
    """
    kept = set()
    for host in {*state.routed_outside(), *state.former}:
        if not covering(own, host) and (name := covering(held, host)):
            kept.add(name if wildcards else host)
    return sorted(name for name in kept if wildcards or not name.startswith(ANY))


def downgraded(
    state: EdgeState, stacks: Collection[str], given: Sequence[str], orderable: Collection[str]
) -> dict[str, list[str]]:
    """Return by stack the hosts outside `stacks` that would lose a trusted certificate, or any.

    `given` are the names of the new edge_certificates. ACME would order the hosts in `orderable`.
    """

    def is_lost(host: str) -> bool:
        if host in orderable or covering(given, host):
            return False
        if covering(state.signed, host):
            return state.is_given or bool(given)
        return bool(covering(state.ordered, host))

    others = {name: hosts for name, hosts in state.routed.items() if name not in stacks}
    return {name: lost for name, hosts in others.items() if (lost := list(filter(is_lost, hosts)))}


def _stack(service: Api) -> str:
    return str((service["Spec"].get("Labels") or {}).get(STACK_LABEL, ""))


def _hosts(spec: Mapping[str, Api]) -> list[str]:
    rules = list(route_labels.rules_of(spec.get("Labels") or {}).values())
    return list(filter(is_route, route_labels.hosts_of(rules) + route_labels.wildcards_of(rules)))
