#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _ports
short_description: "[PRIVATE] Close Swarm's ports to strangers, or the edge's ports to clients"
description: The rules close nothing else.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.calls import Calls, Changed
from ..module_utils.engine.signatures import CallError
from ..module_utils.hosts import client_ports, closed_ports, ports_service
from ..module_utils.hosts.closed_ports import LoadError, Rules
from ..module_utils.hosts.system import read
from ..module_utils.model.addresses import usable

CLIENT_ERRORS = (LoadError, OSError, ValueError)

calls = Calls()


@dataclass(frozen=True)
class Installed:
    changed: bool
    diff: Mapping[str, object]


@calls.add(supports_check_mode=True)
def close_swarm(
    module: AnsibleModule,
    *,
    sources: Sequence[str],
    data_port: int,
    ports: Sequence[int] = (),
    required: bool = False,
) -> Installed:
    """Admit only the addresses and networks `sources`, by rules that load before Docker starts.

    `data_port` is the UDP port of the overlay networks, and `ports` are further TCP ports. Unless
    they are `required`, rules that do not load are only a warning.
    """
    before = closed_ports.installed()
    return _install(module, before, Rules.of(sources, data_port, ports), required)


@calls.add(supports_check_mode=True)
def admit_nodes(module: AnsibleModule, *, sources: Sequence[str]) -> Installed | None:
    """Add sources to the rules for Swarm's ports, if the host has any."""
    if not (before := closed_ports.installed()):
        return None
    return _install(module, before, before.admitting(filter(None, map(usable, sources))), False)


def _install(
    module: AnsibleModule, before: Rules | None, rules: Rules, required: bool
) -> Installed:
    is_written = all(read(path) == text for path, text in rules.files().items())
    changed = not (is_written and ports_service.are_closed())
    if changed and not module.check_mode:
        try:
            closed_ports.install(rules)
        except (LoadError, OSError) as error:
            problem = (
                f"Swarm's ports cannot be closed: {error}. That needs iptables and ip6tables, and "
                "the kernel's modules for them. After a kernel update, reboot the host."
            )
            if required:
                remedy = "To leave the ports open, add -e skip_checks=swarm-ports"
                raise CallError(f"{problem} {remedy}") from error
            module.warn(problem)
    diff = {"before": vars(before) if before else {}, "after": vars(rules)}
    return Installed(changed, diff)


@calls.add(supports_check_mode=True)
def refuse_clients(module: AnsibleModule, *, nodes: Sequence[str]) -> Changed:
    """Close the ports 80 and 443 to all but the addresses `nodes`.

    Rules that do not load are only a warning, because the node has to join anyway.
    """
    changed = not client_ports.MARK.exists()
    if not module.check_mode:
        try:
            client_ports.close(nodes)
        except CLIENT_ERRORS as error:
            module.warn(f"Clients may reach the node before its proxy can serve them: {error}")
    return Changed(changed)


@calls.add(
    supports_check_mode=True,
    errors=CLIENT_ERRORS,
    failure="the ports 80 and 443 stay closed until a reboot: {error}",
)
def admit_clients(check_mode: bool) -> Changed:
    changed = client_ports.MARK.exists()
    if not check_mode:
        client_ports.reopen()
    return Changed(changed)


main = calls.serve

if __name__ == "__main__":
    main()
