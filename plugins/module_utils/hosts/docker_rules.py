# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether the iptables rules that a running engine has made are still there.

A firewall reload can remove them, and the engine makes them again only when it starts.
"""

from __future__ import annotations

import re
import shutil
import socket
from collections.abc import Collection, Mapping
from typing import Any

from ..engine import commands

BRIDGES = {"docker0", "docker_gwbridge"}
# An engine with a bridge has both jumps. It re-adds DOCKER-USER and DOCKER-INGRESS while it runs,
# so those chains prove nothing. DOCKER-FORWARD came with Docker 28.
JUMPS = (r"^-A PREROUTING .*-j DOCKER$", r"^-A FORWARD .*-j DOCKER(-FORWARD)?$")
# The host's default backend comes first, but may have changed since the engine started. Unlike
# `iptables -S`, these programs create no table.
PROGRAMS = ("iptables-save", "iptables-nft-save", "iptables-legacy-save")


def expected(engine: Mapping[str, Any], interfaces: Collection[str]) -> bool:
    """Whether it is certain that an engine (of host.summarise_engine) has made iptables rules."""
    return bool(
        engine["running"]
        and BRIDGES.intersection(interfaces)
        and (engine["daemon_json"] or {}).get("iptables") is not False
        and not (engine["settings_unread"] or engine["daemon_json_error"])
        and not {"iptables", "config-file"}.intersection(engine["flags"])
        and not str(engine["firewall_backend"]).startswith("nftables")
    )


def are_lost(engine: Mapping[str, Any]) -> bool:
    """Whether this host's engine has lost its rules; false where they cannot be read."""
    if not expected(engine, [name for _index, name in socket.if_nameindex()]):
        return False
    found = (shutil.which(one) or shutil.which(one, path="/usr/sbin:/sbin") for one in PROGRAMS)
    programs = [one for one in found if one]
    return bool(programs) and all(lacks_rules(*commands.run([one])) for one in programs)


def lacks_rules(code: int, saved: str, errors: str) -> bool:
    """Whether a run of iptables-save shows that its backend does not have Docker's rules."""
    # iptables-nft leaves out a table with rules that only nft can express, and still succeeds.
    if code or "incompatible" in saved + errors:
        return False
    return not all(re.search(jump, saved, re.MULTILINE) for jump in JUMPS)
