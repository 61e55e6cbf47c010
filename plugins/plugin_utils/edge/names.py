# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The edge's host names in one run: those of the inventory, and those that other routes need."""

import datetime
from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import cached_property
from typing import Any

from ...module_utils.edge import certificates
from ...module_utils.edge import state as edge_state
from ...module_utils.edge.certificates import RouteNames
from ...module_utils.edge.state import CERTIFICATES, NAMES, EdgeState, covering
from ...module_utils.model.codec import decode
from ...module_utils.model.findings import Finding, error
from ...module_utils.model.text import listed_in
from ...module_utils.stackfile import objects
from ...module_utils.stackfile.routes import EDGE
from ..preflight.context import Context
from ..release import site_urls


class EdgeNames:
    """Its members raise AnsibleError and CertificateError."""

    def __init__(self, context: Context) -> None:
        self._context, self._values = context, context.values
        # Preflight's result of `missing`.
        self._added: list[str] = list(self._values.get("preflight_new_hosts", ()))
        self._now = datetime.datetime.now(datetime.UTC)

    @cached_property
    def _facts(self) -> Mapping[str, Any]:
        hosts = self._context.hosts
        return hosts.facts(hosts.plan.get("primary") or hosts.primary)

    @cached_property
    def _state(self) -> EdgeState | None:
        return decode(EdgeState, self._facts[EDGE]) if self._facts.get(EDGE) else None

    def _split(self, hosts: Sequence[str], env: Mapping[str, Any]) -> RouteNames:
        more, given = self._values.get("edge_names"), self._values.get("edge_certificates")
        return certificates.route_names(hosts, more, given, env, self._now)

    def route_names(self) -> RouteNames:
        """Return the names for a release of the edge."""
        env, hosts = self._context.edge_env, self._context.route_hosts()
        own = self._split(hosts, env)
        others = [name for name in self._added if not covering(own.all, name)]
        # Certificates that the user gives cannot get further names.
        if self._state and (env.get("ACME_EMAIL") or not self._values.get("edge_certificates")):
            by_dns = env.get("ACME_DNS_PROVIDER") or env.get("ACME_DNS_HOOK")
            wildcards = bool(by_dns or not env.get("ACME_EMAIL"))
            held = self._held(self._state, own)
            others += edge_state.kept_names(self._state, held, own.all, wildcards)
            if "guest_project" in self._values.get("groups", ()):
                # The owner's edge_names may have no route yet.
                known = {*own.all, *others, certificates.NO_NAME}
                others += [name for name in self._state.labelled if name not in known]
        if not others:
            return own
        # Every project gets the same lists, so none replaces the secrets of another.
        names = self._split([*hosts, *others], env)
        return RouteNames(*(sorted(one) for one in (names.all, names.ordered, names.signed)))

    def _held(self, state: EdgeState, own: RouteNames) -> list[str]:
        """Return the edge's names. Without their labels, any route may have a certificate."""
        # The hash covers no name of the private CA while ACME is on.
        is_hashed = not state.acme or own.signed == [certificates.NO_NAME]
        if state.is_complete or (is_hashed and self._has_secret(own)):
            return state.labelled
        return [*state.labelled, *state.routed_outside()]

    def _has_secret(self, names: RouteNames) -> bool:
        """Return whether the edge was released with these names, by the hash of its secret."""
        key = str(self._values.strictly("__secret_key"))
        text = f"{' '.join(names.ordered)} "
        return objects.full_name(EDGE, NAMES, key, text) in self._facts["secrets"]

    def downgrades(self, env: Mapping[str, Any] | None = None) -> list[Finding]:
        """Return an error for each unlisted stack whose certificate a release of the edge ends."""
        state, env = self._state, self._context.edge_env if env is None else env
        stacks = [*self._context.listed, self._context.run.stack]
        if not (state and (hosts := state.routed_outside(stacks))):
            return []
        if state.acme and not state.is_complete:
            state = replace(
                state, ordered=certificates.acme_names(hosts, "ACME_ROOT" in state.acme)
            )
        entries = self._values.get("edge_certificates")
        given = certificates.read_given(entries, self._now)[1] if entries else []
        orderable = certificates.acme_names(hosts, bool(env.get("ACME_ROOT")))
        lost = edge_state.downgraded(
            state, stacks, given, orderable if env.get("ACME_EMAIL") else ()
        )
        remedy = (
            "Copy edge_env and edge_certificates from the project that set up the edge. To "
            "change them on purpose, see Certificates in docs/edge.md."
        )
        return [
            error(f"stack {name}", f"{', '.join(names)} would lose the certificate", remedy)
            for name, names in lost.items()
        ]

    @cached_property
    def running_env(self) -> dict[str, Any]:
        """The inventory's edge_env, with ACME switched as in the running edge."""
        switches = self._state.acme if self._state else ()
        acme = {name: "set" if name in switches else "" for name in edge_state.ACME_SWITCHES}
        return {**self._context.edge_env, **acme}

    @cached_property
    def missing(self) -> list[str]:
        """The hosts of the run's stack that the running edge lacks, and that it can get."""
        context, state = self._context, self._state
        hosts = context.stack.hosts if context.stack.routes else []
        if not state or EDGE in (context.run.stack, *context.cluster.stopped):
            return []
        if not (lacking := [host for host in hosts if not covering(state.labelled, host)]):
            return []
        names = self._split(hosts, self.running_env)
        # Without labels, assume that running routes are covered, unless the hash disproves it.
        is_alone = {*context.listed, *state.routed} == {context.run.stack, EDGE}
        held = [*state.routed_outside(), *listed_in(self._values.get("edge_names"))]
        if state.is_complete or (is_alone and not self._has_secret(names)):
            held = []
        possible = [*names.ordered, *names.signed]
        return [host for host in lacking if covering(possible, host) and not covering(held, host)]

    def check_given(self) -> None:
        """Raise CertificateError if edge_certificates should cover a missing host, and do not."""
        if entries := self._values.get("edge_certificates"):
            signed = self._split(self.missing, self.running_env).signed
            certificates.check_covered(certificates.read_given(entries, self._now)[1], signed)

    @property
    def secrets(self) -> dict[str, Any]:
        """The secrets that change when the edge gets the new hosts.

        Names for ACME alone need no certificate, and so no key of the private CA.
        """
        names = self._split(self._added, self.running_env)
        signs = any(host in names.signed for host in self._added)
        return self._of_edge.defined("derived_secrets", [NAMES, CERTIFICATES] if signs else [NAMES])

    @property
    def kept_secrets(self) -> dict[str, str]:
        """The full names of the edge's other secrets, under its lock."""
        recorded = self._values["guard_running"]["current"]["secrets"]
        changing = self.secrets
        names = {objects.short_name(EDGE, full) or full: full for full in recorded}
        return {short: full for short, full in names.items() if short not in changing}

    @property
    def lint_rules(self) -> dict[str, Any]:
        return self._of_edge.defined("lint")

    @property
    def _of_edge(self) -> Context:
        return self._context.beside(stack=EDGE, edge_env=self.running_env)

    @property
    def ordered(self) -> list[str]:
        """The new hosts that the running edge orders by ACME."""
        names = self._split(self._added, self.running_env)
        uses_acme = self.running_env["ACME_EMAIL"]
        return [host for host in self._added if uses_acme and host in names.ordered]

    @property
    def first_orders(self) -> list[str]:
        """The inventory's names for ACME, if this run has started the service that orders them."""
        groups = self._values["groups"]
        for name in groups.get("several_stacks") or groups["swarm_primary"]:
            host = self._values.of_host(name)
            plan, outcome = host.get("stack_plan", {}), host.get("stack_record", {}).get("outcome")
            action = plan.get("plan", {}).get("acme", {}).get("action")
            is_released = outcome and (outcome["stack"], outcome["verdict"]) == (EDGE, "converged")
            if is_released and action in ("new", "changed"):
                return self._split(self._context.route_hosts(), self._context.edge_env).ordered
        return []

    @property
    def urls(self) -> list[str]:
        """The lines about the new hosts. Reading them queries DNS."""
        context = self._context
        return site_urls.lines(self._added, context.hosts, context.run.virtual_addresses)
