# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The servers that `init` is given, and their inventory."""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Self

import yaml

from ...module_utils.model.addresses import is_ip
from ...module_utils.stackfile.route_values import is_host

SERVER = re.compile(r"(?:(\w[\w.-]*)@)?(?:\[(.+)\]|([^:]+|.*:.*:.*))(?::(\d{1,5}))?", re.ASCII)


@dataclass(frozen=True)
class Server:
    address: str
    user: str = ""
    port: int = 0

    @classmethod
    def parse(cls, text: str) -> Self:
        """Read [USER@]ADDRESS[:PORT]. Raises ValueError."""
        found = SERVER.fullmatch(text.strip())
        if not (found and is_address(found[2] or found[3]) and 0 < int(found[4] or 22) < 2**16):
            # The message leaves the text out, because it may be USER:PASSWORD@ADDRESS.
            raise ValueError("host: write each server as [USER@]ADDRESS[:PORT].")
        return cls(found[2] or found[3], found[1] or "", int(found[4] or 0))


def is_address(text: str) -> bool:
    return is_host(text) and (is_ip(text) or not re.fullmatch(r"[\d.]+|.*\.\..*", text))


def hosts_text(servers: Sequence[Server]) -> str:
    # Two managers survive no more failures than one.
    count = 3 if len(servers) >= 3 else 1
    groups = {}
    for group, members in (("managers", servers[:count]), ("workers", servers[count:])):
        hosts = {}
        for number, server in enumerate(members, 1):
            login = {"host": server.address, "user": server.user, "port": server.port}
            hosts[f"{group[0]}{number}"] = {f"ansible_{k}": v for k, v in login.items() if v}
        groups[group] = {"hosts": hosts}
    return yaml.safe_dump(groups, explicit_start=True, sort_keys=False)
