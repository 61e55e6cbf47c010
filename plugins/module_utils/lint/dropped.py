# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lint rules for protections that a service loses in a swarm, and whether the loss is new."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

from ..dialect.networks import TRUSTING_PORTS
from ..engine.client import Engine, short_name, stack_filter
from ..model.api import Api
from ..model.findings import Finding, Level, error
from ..model.ignored import NEEDED
from ..model.lint_rules import ignored_rule
from ..records.stored import current_record, read_records
from ..stackfile.compose import Service
from ..stackfile.schema import as_mapping, pairs
from . import readings

MESH = "port-mesh"
_OPTIONS = {ignored_rule(option): option for option in NEEDED}


def check_mesh(service: Service) -> Iterator[Finding]:
    """Reject mail and DNS behind the routing mesh, where the server may relay for everybody."""
    for port in service.ports:
        if port.mode == "ingress" and port.target in TRUSTING_PORTS:
            text = f"all clients of its port {port.target} get a private address, which mail and "
            text += "DNS servers trust"
            entry = f"target: {port.target}, published: {port.published or port.target}"
            remedy = (
                f"Under `ports`, write it as {{{entry}, protocol: {port.protocol}, mode: host}}."
            )
            yield error(f"service {service.name}", text, remedy, MESH)


def against_running(
    engine: Engine, stack: str, document: Api, findings: list[Finding]
) -> list[Finding]:
    """Return a release's findings, with warnings for the errors that the running stack has too."""
    services = engine.get("/services", filters=stack_filter(stack))
    specs = {short_name(stack, service["Spec"]["Name"]): service["Spec"] for service in services}
    records = read_records(engine.get("/configs", filters=stack_filter(stack)))
    recorded = (current_record(records) or {}).get("compose") or {}
    return compared(findings, document, specs, recorded)


def compared(
    findings: list[Finding], document: Api, specs: Mapping[str, Api], recorded: Api
) -> list[Finding]:
    """The same for the running services' `specs`, and the file of the last good release."""
    running = {
        name: pairs(spec["TaskTemplate"].get("ContainerSpec", {}).get("Env"))
        for name, spec in specs.items()
    }
    new = readings.environments_of(document)
    return [
        *readings.check_numbers(document, running),
        *(
            replace(finding, level=Level.WARNING)
            if finding.level is Level.ERROR and _is_standing(finding, document, specs, recorded)
            else readings.unless_running(finding, new, running)
            for finding in findings
        ),
    ]


def _is_standing(finding: Finding, document: Api, specs: Mapping[str, Api], recorded: Api) -> bool:
    name = finding.where.removeprefix("service ")
    before = _body(recorded, name)
    if finding.rule == MESH:
        ports = specs.get(name, {}).get("EndpointSpec", {}).get("Ports") or ()
        meshed = [port["TargetPort"] for port in ports if port.get("PublishMode") != "host"]
        return any(f"port {target} " in finding.problem for target in meshed)
    if not (option := _OPTIONS.get(finding.rule)):
        return False
    # An adopted service has no record, and Docker's client has dropped the option there too.
    return before.get(option) == _body(document, name).get(option) if before else name in specs


def _body(document: Api, service: str) -> Mapping[str, Any]:
    return as_mapping(as_mapping(document.get("services")).get(service))
