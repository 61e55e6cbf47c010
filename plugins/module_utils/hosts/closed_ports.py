# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Close Swarm's ports and the registry's to everybody but the nodes.

The rules are for iptables, which Swarm itself needs, so they also load on a kernel without
nf_tables. They are in the table mangle: it sees a packet before Docker forwards it, neither ufw nor
firewalld keeps rules there, and no rule of another table can undo a drop.
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from pathlib import Path

from ..engine import commands, private_files
from ..model.api import Api
from ..model.findings import Finding, error
from ..model.ports import SWARM_TCP_PORTS, swarm_udp_ports
from ..model.text import sha256
from . import firewall
from .ports_service import ENABLED, LOADED, NAME, SCRIPT, UNIT
from .system import read

CHAIN = "MONSTERSTACK-SWARM"
# Docker's other bridges are left out, because br-* may also be the host's uplink.
OWN_INTERFACES = ("lo", "docker0", "docker_gwbridge")
WATCH_SECONDS = 10

_UNIT_TEXT = f"""\
# Written by monsterstack.swarm: edits are lost with its next run.
[Unit]
Description=Close Swarm's ports to all but the nodes
# These may remove or replace all rules when they start.
After=firewalld.service ufw.service nftables.service netfilter-persistent.service
After=iptables.service ip6tables.service
Before=docker.service
StartLimitIntervalSec=0

[Service]
ExecStartPre=/bin/sh {SCRIPT} load
ExecStartPre=/bin/touch {LOADED}
# This ends when a firewall's reload has removed the rules, and the restart loads them again.
ExecStart=/bin/sh {SCRIPT} watch
Restart=always
RestartSec=2
RuntimeDirectory={NAME}

[Install]
WantedBy=docker.service
"""
_SCRIPT_TEXT = """\
# Written by monsterstack.swarm: edits are lost with its next run.
set -eu
PATH=$PATH:/usr/sbin:/sbin
jump="PREROUTING -m addrtype --dst-type LOCAL -j {chain}"

# The kernel may load IPv6 at any time.
programs() {{
  echo iptables
  [ ! -e /proc/net/if_inet6 ] || echo ip6tables
}}

rules_of_iptables() {{
  echo '{rules4}'
}}

rules_of_ip6tables() {{
  echo '{rules6}'
}}

if [ "$1" = load ]; then
  for program in $(programs); do
    "rules_of_$program" | "$program-restore" --wait --noflush
    $program --wait -t mangle -C $jump 2>/dev/null || $program --wait -t mangle -I $jump
  done
else
  while sleep {seconds}; do
    for program in $(programs); do
      $program --wait -t mangle -C $jump
    done
  done
fi
"""


class LoadError(Exception):
    """The host did not accept the rules."""


@dataclass(frozen=True)
class Rules:
    """Only the addresses and networks `sources` may reach the ports `tcp` and `udp`."""

    sources: tuple[str, ...]
    tcp: tuple[int, ...]
    udp: tuple[int, ...]

    @classmethod
    def of(cls, sources: Iterable[str], data_port: int, ports: Iterable[int] = ()) -> Rules:
        """Return a node's rules; `ports` are further TCP ports. Raises ValueError for a name."""
        tcp = sorted({*SWARM_TCP_PORTS, *map(int, ports)})
        udp = sorted(swarm_udp_ports(int(data_port)))
        return cls((), tuple(tcp), tuple(udp)).admitting(sources)

    @classmethod
    def parse(cls, script: str) -> Rules:
        def ports(protocol: str) -> tuple[int, ...]:
            numbers = re.findall(rf"-p {protocol} --dport (\d+)", script)
            return tuple(sorted(set(map(int, numbers))))

        sources = re.findall(r"-s (\S+) -j RETURN", script)
        return cls(tuple(sources), ports("tcp"), ports("udp"))

    def admitting(self, sources: Iterable[str]) -> Rules:
        merged = firewall.networks([*self.sources, *sources], "docker_engine_swarm_ports_from")
        return replace(self, sources=(*merged[4], *merged[6]))

    def files(self) -> dict[str, str]:
        """Return the script and its unit, by path."""
        rules4, rules6 = ("\n".join(self._table(is_ipv6)) for is_ipv6 in (False, True))
        script = _SCRIPT_TEXT.format(
            chain=CHAIN, rules4=rules4, rules6=rules6, seconds=WATCH_SECONDS
        )
        return {SCRIPT: script, UNIT: _UNIT_TEXT}

    def _table(self, is_ipv6: bool) -> Iterator[str]:
        yield "*mangle"
        yield f":{CHAIN} - [0:0]"  # This empties the chain, in the same transaction.
        # Responses pass, because the host may use one of the ports for a connection of its own.
        yield f"-A {CHAIN} -p tcp ! --tcp-flags SYN,ACK SYN -j RETURN"
        for interface in OWN_INTERFACES:
            yield f"-A {CHAIN} -i {interface} -j RETURN"
        for source in self.sources:
            if (":" in source) == is_ipv6:
                yield f"-A {CHAIN} -s {source} -j RETURN"
        for protocol, ports in (("tcp", self.tcp), ("udp", self.udp)):
            for port in ports:
                yield f"-A {CHAIN} -p {protocol} --dport {port} -j DROP"
        yield "COMMIT"


def has_work(seen: Api, rules: Rules) -> bool:
    """Return whether a host lacks these rules. `seen` is the result of host_info."""
    if seen.get("ports_closed") is None:
        return False
    is_written = all(
        seen["files"].get(path) == sha256(text) for path, text in rules.files().items()
    )
    return not (is_written and seen["ports_closed"])


def installed() -> Rules | None:
    """Return the rules that this host has."""
    script = read(SCRIPT)
    return Rules.parse(script) if script else None


def install(rules: Rules) -> None:
    """Put the rules into force on this host, without a gap. Raises LoadError and OSError."""
    # If the run is interrupted from here on, the next one sees that the rules are not loaded.
    Path(LOADED).unlink(missing_ok=True)
    is_enabled = os.path.exists(ENABLED) and read(UNIT) == _UNIT_TEXT
    for path, text in rules.files().items():
        private_files.write(Path(path), text, private_files.PUBLIC)
    steps = ["restart"] if is_enabled else ["enable", "restart"]
    for step in steps:
        code, _output, errors = commands.run(["systemctl", step, f"{NAME}.service"])
        if code:
            cause = commands.run(["sh", SCRIPT, "load"])[2]
            raise LoadError((cause or errors).strip())


def findings(facts: Mapping[str, Api]) -> list[Finding]:
    """Return the doctor's error for the nodes with open ports; `facts` are by host."""
    names = [
        name
        for name, seen in facts.items()
        if seen.get("ports_closed") is False and seen["swarm"]["state"] == "active"
    ]
    problem = "Swarm's ports and the registry are not limited to the nodes"
    remedy = "To close them, run: ansible-playbook site.yml"
    return [error(", ".join(names), problem, remedy)] if names else []
