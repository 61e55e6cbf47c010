# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ask the kernel's connection tracking whether this host has lately sent a protocol to a peer.

For a protocol without ports, Linux remembers a pair of addresses for 600 s after its last packet.
AWS documents the same time for its security groups.
"""

from __future__ import annotations

import errno
import socket
import struct

# From linux/netlink.h, netfilter/nfnetlink_conntrack.h and netfilter/nf_conntrack_common.h.
NETLINK_NETFILTER = 12
CT_GET, NLM_F_REQUEST, NLMSG_ERROR, NESTED = 0x101, 1, 2, 0x8000
TUPLE_ORIG, STATUS = 1, 3
TUPLE_IP, TUPLE_PROTO = 1, 2
IP_SOURCE, IP_DESTINATION, PROTO_NUMBER = 1, 2, 1
SEEN_REPLY = 2

_HEADER = struct.Struct("=IHHII")  # length, type, flags, sequence, port
_FAMILY = bytes([socket.AF_INET, 0, 0, 0])


def has_sent(own: str, peer: str, protocol: int) -> bool | None:
    """Return whether the kernel remembers such a packet, or None if it cannot be asked."""
    source = socket.inet_aton(own)
    ends = _attribute(IP_SOURCE, source) + _attribute(IP_DESTINATION, socket.inet_aton(peer))
    flow = _attribute(TUPLE_IP | NESTED, ends)
    flow += _attribute(TUPLE_PROTO | NESTED, _attribute(PROTO_NUMBER, bytes([protocol])))
    body = _FAMILY + _attribute(TUPLE_ORIG | NESTED, flow)
    try:
        with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER) as sock:
            sock.settimeout(2)
            sock.send(_HEADER.pack(_HEADER.size + len(body), CT_GET, NLM_F_REQUEST, 0, 0) + body)
            response = sock.recv(8192)
    except OSError:
        return None
    length, kind, *_rest = _HEADER.unpack_from(response)
    if kind == NLMSG_ERROR:
        (code,) = struct.unpack_from("=i", response, _HEADER.size)
        return False if code == -errno.ENOENT else None
    # The kernel also finds an entry that the peer began.
    entry = _attributes(response[_HEADER.size + len(_FAMILY) : length])
    first_sender = _attributes(_attributes(entry[TUPLE_ORIG])[TUPLE_IP])[IP_SOURCE]
    return first_sender == source or bool(int.from_bytes(entry[STATUS], "big") & SEEN_REPLY)


def _attribute(kind: int, value: bytes) -> bytes:
    return struct.pack("=HH", 4 + len(value), kind) + value + bytes(-len(value) % 4)


def _attributes(data: bytes) -> dict[int, bytes]:
    found = {}
    while data:
        length, kind = struct.unpack_from("=HH", data)
        found[kind & ~NESTED] = data[4:length]
        data = data[length + -length % 4 :]
    return found
