# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Swarm's ports between the nodes, in a firewall that the host already has: ufw or firewalld.

A rule is the text `ADDRESS PORT/PROTOCOL` or `ADDRESS PROTOCOL`. A comment (ufw) or a priority
(firewalld) marks the collection's rules, so a removed node's can be deleted while others stay.
"""

from __future__ import annotations

import glob
import os
import re
from collections.abc import Collection, Iterable
from typing import Any

from ..model.ports import SWARM_TCP_PORTS, swarm_udp_ports
from .system import read

COMMENT = "monsterstack.swarm"
PRIORITY = "-2377"
# ufw knows VRRP from 0.36.2 on. Before that a virtual IP needs a rule in before.rules.
_UFW_VRRP = "'vrrp'"


def wanted(
    nodes: Iterable[str], data_port: int, vrrp: bool = False, more: Iterable[int] = ()
) -> list[str]:
    """The rules that let these addresses in; `more` are further TCP ports."""
    ports = [f"{port}/tcp" for port in SWARM_TCP_PORTS]
    ports += [f"{port}/udp" for port in swarm_udp_ports(data_port)]
    channels = [*ports, *(f"{port}/tcp" for port in more), "esp", *(["vrrp"] if vrrp else [])]
    return [f"{address} {channel}" for address in nodes for channel in channels]


def parse_ufw(text: str) -> list[str]:
    """Our rules in ufw's user.rules or user6.rules."""
    mark = f"comment={COMMENT.encode().hex()}"
    rules = []
    for line in text.splitlines():
        if line.startswith("### tuple ### allow") and line.endswith(mark):
            protocol, port, _to, _source_port, address = line.split()[4:9]
            rules.append(f"{address} {protocol if port == 'any' else f'{port}/{protocol}'}")
    return rules


def parse_firewalld(text: str) -> list[str]:
    """Our rules in a zone's file, as firewalld writes it."""
    rules = []
    for body in re.findall(rf'<rule [^>]*priority="{PRIORITY}"[^>]*>(.*?)</rule>', text, re.DOTALL):
        fields = dict(re.findall(r'(\w+)="([^"]*)"', body))
        channel = fields.get("value") or f"{fields.get('port')}/{fields.get('protocol')}"
        rules.append(f"{fields.get('address')} {channel}")
    return rules


def look() -> dict[str, Any]:
    """Return {name, rules, vrrp, ipv6} of the active firewall; name is None without one."""
    if re.search(r"^ENABLED=yes", read("/etc/ufw/ufw.conf") or "", re.MULTILINE) and os.path.exists(
        "/usr/sbin/ufw"
    ):
        text = "\n".join(read(f"/etc/ufw/user{six}.rules") or "" for six in ("", "6"))
        vrrp = _UFW_VRRP in (read("/usr/lib/python3/dist-packages/ufw/util.py") or "")
        ipv6 = "\nIPV6=yes" in (read("/etc/default/ufw") or "")
        return {"name": "ufw", "rules": parse_ufw(text), "vrrp": vrrp, "ipv6": ipv6}
    if os.path.lexists("/run/systemd/units/invocation:firewalld.service"):
        text = "\n".join(read(path) or "" for path in glob.glob("/etc/firewalld/zones/*.xml"))
        return {"name": "firewalld", "rules": parse_firewalld(text), "vrrp": True, "ipv6": True}
    return {"name": None, "rules": [], "vrrp": False, "ipv6": False}


def changes(name: str | None, there: Collection[str], rules: Collection[str]) -> list[list[str]]:
    """Return the commands that turn the existing rules (`there`) into `rules`."""
    add = [rule for rule in rules if rule not in there]
    remove = [rule for rule in there if rule not in rules]
    if name == "ufw":
        return [
            *(["ufw", *_ufw(rule), "comment", COMMENT] for rule in add),
            *(["ufw", "delete", *_ufw(rule)] for rule in remove),
        ]
    if name != "firewalld":
        return []
    # Never --reload: it breaks Docker's published ports (moby/moby#50443). The stored rules come
    # last, because they tell the next run that nothing is left to do.
    return [
        ["firewall-cmd", *scope, *(f"--{verb}-rich-rule={_rich(rule)}" for rule in some)]
        for verb, some in (("add", add), ("remove", remove))
        for scope in ([], ["--permanent"])
        if some
    ]


def _ufw(rule: str) -> list[str]:
    address, channel = rule.split()
    port, _slash, protocol = channel.rpartition("/")
    words = ["allow", "proto", protocol, "from", address, "to", "any"]
    return [*words, "port", port] if port else words


def _rich(rule: str) -> str:
    address, channel = rule.split()
    port, _slash, protocol = channel.rpartition("/")
    what = f'port port="{port}" protocol="{protocol}"' if port else f'protocol value="{protocol}"'
    family = "ipv6" if ":" in address else "ipv4"
    return f'rule priority="{PRIORITY}" family="{family}" source address="{address}" {what} accept'
