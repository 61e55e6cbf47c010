# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the kernel's tables of sockets."""

from __future__ import annotations

import socket
import struct


def parse_sockets(table: str, protocol: str) -> list[tuple[int, str, str]]:
    """Return (port, address, inode) of each listening socket in /proc/net/{tcp,udp}{,6}.

    `protocol` is tcp (state LISTEN) or udp (unconnected).
    """
    wanted = "0A" if protocol == "tcp" else "07"
    found: list[tuple[int, str, str]] = []
    for line in table.splitlines()[1:]:
        fields = line.split()
        if len(fields) < 10 or fields[3] != wanted:
            continue
        address, _colon, port = fields[1].partition(":")
        found.append((int(port, 16), _address(address), fields[9]))
    return found


def _address(text: str) -> str:
    # The kernel prints each 32-bit word in the machine's own byte order.
    words = [int(text[i : i + 8], 16) for i in range(0, len(text), 8)]
    packed = struct.pack(f"={len(words)}I", *words)
    return socket.inet_ntop(socket.AF_INET if len(words) == 1 else socket.AF_INET6, packed)
