# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Findings and plan lines for the ports that a release keeps private."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Sequence
from itertools import groupby

from ..model.api import Api
from ..model.findings import Finding, error, notice
from ..stackfile import private_ports
from ..stackfile.exposure import Reason
from ..stackfile.private_ports import PUBLIC, StackPort
from ..stackfile.schema import as_list, as_mapping

WITHHELD, UNDECLARED = "port-withheld", "port-undeclared"
EXPOSED = "port-exposed"  # listed in model/check_names.py
_CLOSES = "no longer"
_PLACE = "under stack_definition in definition.yml"


def check(document: Api, ports: Sequence[StackPort], recorded: Api) -> list[Finding]:
    """Return a release's findings. `recorded` is the file of the running release."""
    return [
        *check_exposed(document, ports, UNDECLARED),
        *_check_reopened(document, ports, recorded),
        *check_withheld(document, ports),
    ]


def check_exposed(document: Api, ports: Sequence[StackPort], rule: str) -> Iterator[Finding]:
    """Report the private ports that running services publish."""
    exposed = [item for item in ports if item.is_exposed]
    keep = _line(document, _with_public(exposed, ports))
    public = {item.service for item in ports if not item.reason}
    closable = [item.service for item in exposed if item.service not in public]
    closing = _line(document, [], closable)
    for service, reason, group in _grouped(exposed):
        text = f"port {_numbers(group)} is open to everybody, and should not be: {reason}"
        close = f"write {closing}" if service in closable else "take it out of `ports`"
        remedy = f"To keep it open, write {keep} {_PLACE}. To close it, {close}."
        yield error(f"service {service}", text, remedy, rule)


def _check_reopened(document: Api, ports: Sequence[StackPort], recorded: Api) -> Iterator[Finding]:
    reopened = private_ports.reopened(ports, recorded)
    publish = _line(document, _with_public(reopened, ports))
    for service, _reason, group in _grouped(reopened):
        text = f"port {_numbers(group)} is closed now, and this release would open it to everybody"
        remedy = (
            f"To open it, write {publish} {_PLACE}. To keep it closed, bind it to "
            "127.0.0.1 under `ports`, or take it out."
        )
        yield error(f"service {service}", text, remedy, UNDECLARED)


def check_withheld(document: Api, ports: Sequence[StackPort]) -> Iterator[Finding]:
    """Report the withheld ports. One that its route serves is reported only as it closes."""
    withheld = [
        item
        for item in ports
        if item.is_withheld and (item.is_open or not (item.is_listed_empty or item.is_chosen))
        if item.is_open or item.reason is not Reason.ROUTED
    ]
    for service, reason, group in _grouped(withheld):
        state = _CLOSES if any(item.is_open for item in group) else "not"
        text = f"port {_numbers(group)} is {state} published, because {reason}"
        first = group[0].port
        publish = _line(document, _with_public(group, ports))
        remedy = f"To publish it, write {publish} {_PLACE}."
        if first.protocol == "tcp":
            remedy = f"Reach it with 'monsterstack forward {service} {first.target}'. {remedy}"
        yield notice(f"service {service}", f"{text}. {remedy}", WITHHELD)


def plan_lines(findings: Iterable[Finding]) -> list[str]:
    """Name the ports that this release closes. The lint's notice is enough for the others."""
    return [
        f"{finding.where.removeprefix('service ')}: {finding.problem}"
        for finding in findings
        if finding.rule == WITHHELD and _CLOSES in finding.problem
    ]


def rollback_lines(ports: Sequence[StackPort], recorded: Api) -> list[str]:
    """Name the ports that an earlier release publishes, and the `recorded` one keeps closed."""
    as_released = [StackPort(item.service, item.port, is_open=item.is_open) for item in ports]
    return [
        f"{service}: port {_numbers(group)} is open to everybody again, as in that release"
        for service, _reason, group in _grouped(private_ports.reopened(as_released, recorded))
    ]


def _grouped(ports: Sequence[StackPort]) -> Iterator[tuple[str, str, list[StackPort]]]:
    """Yield the ports by service and reason."""

    def key(item: StackPort) -> tuple[str, str]:
        return item.service, item.reason.value if item.reason else ""

    for (service, reason), group in groupby(sorted(ports, key=key), key):
        yield service, reason, list(group)


def _numbers(ports: Sequence[StackPort]) -> str:
    entries = [item.port.entry.removesuffix("/tcp") for item in ports]
    return ", ".join(entries if len(entries) < 5 else [entries[0], "…", entries[-1]])


def _with_public(opened: Sequence[StackPort], ports: Sequence[StackPort]) -> list[StackPort]:
    """Add the public ports of the same services, because a listed service publishes no others."""
    services = {item.service for item in opened}
    return [*opened, *(item for item in ports if item.service in services and not item.reason)]


def _line(document: Api, opened: Sequence[StackPort], closed: Iterable[str] = ()) -> str:
    """Return the whole key `public_ports`, with the `opened` ports and the `closed` services."""
    declared = as_mapping(document.get(PUBLIC))
    entries = {name: [str(port) for port in as_list(ports)] for name, ports in declared.items()}
    for service in dict.fromkeys(item.service for item in opened):
        targets = {item.port.target for item in opened if item.service == service}
        targets -= private_ports.declared_ports(declared, service) or set()
        entries.setdefault(service, []).extend(_ranges(targets))
    entries |= {service: [] for service in closed}
    parts = (f"{_key(service)}: [{', '.join(ports)}]" for service, ports in entries.items())
    return f"`public_ports: {{{', '.join(parts)}}}`"


def _key(service: str) -> str:
    return service if service[0].isalpha() else json.dumps(service)


def _ranges(numbers: Iterable[int]) -> Iterator[str]:
    """Yield the numbers in order, with FIRST-LAST for more than two in a row."""
    for _offset, pairs in groupby(enumerate(sorted(numbers)), lambda pair: pair[1] - pair[0]):
        row = [number for _position, number in pairs]
        yield from [f"{row[0]}-{row[-1]}"] if len(row) > 2 else map(str, row)
