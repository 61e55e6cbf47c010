# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse a Linux host's files in /etc and /proc, and the output of `ip`."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from typing import Any

from ..stackfile.mounts import NETWORK_TYPES


def parse_os_release(text: str) -> dict[str, Any]:
    """Parse os-release(5) into {id, version_id, codename, pretty_name}."""
    values: dict[str, str] = {}
    for line in text.splitlines():
        key, separator, value = line.strip().partition("=")
        if separator and not key.startswith("#"):
            values[key] = value.strip("\"'")
    os_id, version = values.get("ID", ""), values.get("VERSION_ID", "")
    return {
        "id": os_id,
        "version_id": version,
        "codename": values.get("VERSION_CODENAME", ""),
        "pretty_name": values.get("PRETTY_NAME", os_id),
    }


def parse_hosts(text: str) -> dict[str, str]:
    """Parse hosts(5) into {name: address}. A name's first line wins, as in the resolver."""
    hosts: dict[str, str] = {}
    for line in text.splitlines():
        address, *names = line.partition("#")[0].split() or [""]
        for name in names:
            hosts.setdefault(name, address)
    return hosts


def parse_memory(meminfo: str) -> int:
    """Return MemTotal of /proc/meminfo in bytes, or 0 if it is missing."""
    for line in meminfo.splitlines():
        if line.startswith("MemTotal:"):
            return int(line.split()[1]) * 1024
    return 0


def parse_addresses(ip_json: str) -> list[dict[str, Any]]:
    """Return the global addresses of `ip -j addr`: [{address, family, interface, prefix, mtu}]."""
    found: list[dict[str, Any]] = []
    for link in json.loads(ip_json or "[]"):
        for info in link.get("addr_info", []):
            # Temporary IPv6 addresses change daily (RFC 8981).
            if info.get("temporary") or info.get("deprecated"):
                continue
            if info.get("scope") == "global" and info.get("family") in ("inet", "inet6"):
                found.append(
                    {
                        "address": info["local"],
                        "family": "ipv4" if info["family"] == "inet" else "ipv6",
                        "interface": link["ifname"],
                        "prefix": info["prefixlen"],
                        "mtu": link.get("mtu"),
                    }
                )
    return found


def parse_routes(ip_json: str) -> list[dict[str, str]]:
    """Parse `ip -j route` into [{network, interface}], without the default route."""
    return [
        {"network": route["dst"], "interface": str(route.get("dev") or "")}
        for route in json.loads(ip_json or "[]")
        if route.get("dst") not in (None, "default", "0.0.0.0/0", "::/0")
    ]


def parse_ssh_connection(environ: str) -> dict[str, Any] | None:
    """Return SSH_CONNECTION of a process's environment as {client, address, port}, or None.

    `address` and `port` are the server's side; see sshd(8).
    """
    for entry in environ.split("\0"):
        name, _equals, value = entry.partition("=")
        fields = value.split()
        if name == "SSH_CONNECTION" and len(fields) == 4 and fields[3].isdigit():
            return {"client": fields[0], "address": fields[2], "port": int(fields[3])}
    return None


def ssh_ports(
    listening: Iterable[Mapping[str, Any]], connection: Mapping[str, Any] | None
) -> list[int]:
    """Return the TCP ports that sshd listens on, and the port of the current connection.

    With socket activation, systemd holds the latter instead of sshd.
    """
    found = {
        int(entry["port"])
        for entry in listening
        if str(entry["process"] or "").startswith("sshd")
        and not str(entry["address"]).startswith(("127.", "::1"))
    }
    return sorted(found | ({int(connection["port"])} if connection else set()))


def network_mounts(mounts: str) -> list[str]:
    """Return the mount points of network file systems in the text of /proc/self/mounts."""
    entries = (line.split() for line in mounts.splitlines())
    points = (entry[1] for entry in entries if entry[2:] and entry[2].startswith(NETWORK_TYPES))
    return sorted({point.replace("\\040", " ") for point in points})


def missing_mounts(fstab: str, mounts: str, folder: str) -> list[str]:
    """Return the unmounted mount points of fstab(5) at, above or below a folder.

    A disk that did not come back after a boot leaves an empty folder in its place.
    """
    mounted = {line.split()[1] for line in mounts.splitlines() if len(line.split()) > 1}
    found: list[str] = []
    for line in fstab.splitlines():
        fields = line.partition("#")[0].split()
        if len(fields) < 3 or fields[2] == "swap":
            continue
        point = fields[1].rstrip("/") or "/"
        if point in mounted:
            continue
        above = folder == point or folder.startswith(f"{point.rstrip('/')}/")
        if above or point.startswith(f"{folder.rstrip('/')}/"):
            found.append(point)
    return found
