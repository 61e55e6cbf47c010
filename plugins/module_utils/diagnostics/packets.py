# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Exchange VXLAN and ESP test packets between all nodes, and listen for the engines' gossip.

A raw IPv4 socket gets its copy of a packet after the host's input filter has let it pass, and
before the port's owner sees it. So the ports that the engine and the kernel hold can be probed, and
a firewall on either side counts. Every real receiver discards the test packets: VXLAN without its I
flag (RFC 7348, 5: "MUST be ignored"), ESP with an SPI that no association has.

ESP has no ports, so a stateful firewall lets in a peer's ESP once its own node has sent some to
that peer. Therefore only one node of a pair starts, and the other sends ESP only after it has
received some. A blocked path then stays blocked, also for the next test.
"""

from __future__ import annotations

import contextlib
import ctypes
import errno
import selectors
import socket
import struct
import time
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ..model.ports import GOSSIP_PORT
from . import conntrack

MAGIC = 0x6D737731
SOURCE_PORT = 47891
ESP = 50
LONG_EVERY = 4  # Only every fourth burst has long packets, to keep the traffic low.
IP_HEADER, UDP_HEADER, VXLAN_HEADER, ESP_HEADER = 20, 8, 8, 8
# Common MTUs: PPPoE 1492, GRE 1476, cloud networks 1450 and 1460, WireGuard 1420 …
USUAL_MTUS = (
    8900,
    1500,
    1492,
    1476,
    1460,
    1450,
    1440,
    1420,
    1400,
    1380,
    1350,
    1300,
    1280,
    1200,
    576,
)

_BODY = struct.Struct("!I4sH???")  # magic, sender, burst, done, acknowledged, opened


@dataclass(frozen=True)
class Probe:
    """The content of a test packet.

    `done` means that the sender has heard everything from all nodes. `acknowledged` means that it
    has every kind of test packet from the receiver, including one of full size. `opened` means
    that it had sent ESP to the receiver before this test.
    """

    sender: str
    burst: int
    done: bool
    acknowledged: bool = False
    opened: bool = False

    def body(self) -> bytes:
        sender = socket.inet_aton(self.sender)
        flags = (self.done, self.acknowledged, self.opened)
        return _BODY.pack(MAGIC, sender, self.burst % 65536, *flags)


def read_body(data: bytes) -> Probe | None:
    """Return the probe in a packet's body, or None when it is something else."""
    if len(data) < _BODY.size:
        return None
    magic, sender, burst, *flags = _BODY.unpack_from(data)
    return Probe(socket.inet_ntoa(sender), burst, *flags) if magic == MAGIC else None


def vxlan_packet(probe: Probe, port: int, size: int = 0) -> bytes:
    """Return UDP header, VXLAN header and body, padded to `size` bytes with the IP header."""
    payload = struct.pack("!II", 0, 0) + probe.body()
    payload += bytes(max(0, size - IP_HEADER - UDP_HEADER - len(payload)))
    # Checksum 0 means none, as VXLAN itself has it.
    return struct.pack("!HHHH", SOURCE_PORT, port, UDP_HEADER + len(payload), 0) + payload


def esp_packet(probe: Probe) -> bytes:
    """Return an ESP header whose SPI is the magic number, and the body."""
    return struct.pack("!II", MAGIC, probe.burst) + probe.body()


@dataclass(frozen=True)
class Seen:
    """A packet that came in: `kind` is vxlan, esp or gossip."""

    kind: str
    source: str
    length: int
    probe: Probe | None = None


def read_packet(packet: bytes, data_port: int) -> Seen | None:
    """Parse an IP packet. Return None unless it is gossip or a test packet."""
    if len(packet) < IP_HEADER:
        return None
    start = (packet[0] & 15) * 4
    source, protocol = socket.inet_ntoa(packet[12:16]), packet[9]
    if protocol == ESP:
        probe = read_body(packet[start + ESP_HEADER :])
        return Seen("esp", source, len(packet), probe) if probe else None
    if protocol != socket.IPPROTO_UDP or len(packet) < start + UDP_HEADER:
        return None
    (port,) = struct.unpack_from("!H", packet, start + 2)
    if port == GOSSIP_PORT:
        return Seen("gossip", source, len(packet))
    probe = read_body(packet[start + UDP_HEADER + VXLAN_HEADER :]) if port == data_port else None
    return Seen("vxlan", source, len(packet), probe) if probe else None


def sizes_for(mtu: int) -> list[int]:
    """Return the packet lengths to try on a link with this MTU, largest first."""
    return [mtu, *(size for size in USUAL_MTUS if size < mtu)]


def starts_towards(own: str, peers: Iterable[str]) -> set[str]:
    """Return the peers to which this node sends ESP first: the next half of a ring of all nodes.

    So every run chooses alike, and each of three or more nodes receives first from some peer.
    """
    ring = sorted({own, *peers}, key=socket.inet_aton)
    at = ring.index(own)
    count = (len(ring) - 1) // 2
    if len(ring) % 2 == 0 and at < len(ring) // 2:
        count += 1  # the node opposite
    return {ring[(at + step) % len(ring)] for step in range(1, count + 1)}


@dataclass
class Peer:
    """The packets received from one other node, counted by kind.

    `largest` includes the IP header, `source` is the packets' source address, and `refused` has
    this host's send errors. `starts` means that it is this node's turn to send ESP first, and
    `opened` that it had sent some before the test (None: unknown). `esp_unasked` means that the
    peer's ESP arrived before any went there, which proves a firewall's rule.
    """

    gossip: int = 0
    vxlan: int = 0
    esp: int = 0
    largest: int = 0
    bursts: int = 0
    done: bool = False
    source: str | None = None
    refused: dict[str, str] = field(default_factory=dict)
    starts: bool = False
    opened: bool | None = False
    esp_sent: bool = False
    esp_unasked: bool = False
    _has_opened: bool = field(default=False, repr=False)
    _last_burst: int = field(default=-1, repr=False)
    _acknowledged: bool = field(default=False, repr=False)

    def note(self, seen: Seen) -> None:
        """Count one packet."""
        setattr(self, seen.kind, getattr(self, seen.kind) + 1)
        if seen.probe is None:
            return
        self.source = seen.source
        self.done = self.done or seen.probe.done
        self._acknowledged |= seen.probe.acknowledged
        self._has_opened |= seen.probe.opened
        if seen.kind == "esp" and self.opened is False and not self.esp_sent:
            self.esp_unasked = True
        if seen.kind == "vxlan":
            self.largest = max(self.largest, seen.length)
        if seen.probe.burst != self._last_burst:
            self._last_burst = seen.probe.burst
            self.bursts += 1

    def send(self, sock: socket.socket, address: str, kind: str, packet: bytes) -> None:
        """Send one packet, and record the error if this host rejects it."""
        try:
            sock.sendto(packet, (address, 0))
        except OSError as error:
            # An oversized packet is expected to fail, and a full buffer is temporary.
            if error.errno not in (errno.EMSGSIZE, errno.EAGAIN, errno.ENOBUFS):
                self.refused[kind] = error.strerror or str(error)

    def complete(self) -> bool:
        """Return whether the peer's gossip and test packets have arrived."""
        return bool(self.gossip) and self.has_probes()

    def has_probes(self) -> bool:
        """Return whether enough bursts have arrived that one of them held the long packets."""
        return bool(self.vxlan and self.esp) and self.bursts > LONG_EVERY

    def _may_send_esp(self, is_late: bool) -> bool:
        if self.esp or self.opened:
            return True
        # A peer that has opened its own firewall starts out of turn, and says so over VXLAN.
        return self.starts and not self._has_opened and (bool(self.vxlan) or is_late)

    def due(
        self, probe: Probe, port: int, sizes: Sequence[int], is_late: bool = False
    ) -> list[tuple[str, bytes]]:
        """Return the (kind, packet) pairs that this burst sends to the peer.

        A large cluster waits long for its gossip. Meanwhile a peer that has acknowledged the test
        packets only needs this node's flags. With `is_late`, ESP waits no longer for the peer's
        VXLAN, which may be blocked.
        """
        acknowledged = self.has_probes() and self.largest >= sizes[0]
        probe = replace(probe, acknowledged=acknowledged, opened=bool(self.opened))
        is_long = probe.burst % LONG_EVERY == 0
        packets = [("vxlan", vxlan_packet(probe, port))]
        if self._acknowledged:
            return packets if is_long or probe.done else []
        if self._may_send_esp(is_late):
            self.esp_sent = True
            packets.append(("esp", esp_packet(probe)))
        return packets + [("long", vxlan_packet(probe, port, size)) for size in sizes if is_long]


def note(peers: Mapping[str, Peer], seen: Seen) -> None:
    """Count one packet for the peer (by address) that sent it; ignore other senders."""
    sender = seen.probe.sender if seen.probe else seen.source
    if sender in peers:
        peers[sender].note(seen)


# The code below uses sockets.


class _Filter(ctypes.Structure):
    _fields_ = [
        ("code", ctypes.c_ushort),
        ("jt", ctypes.c_ubyte),
        ("jf", ctypes.c_ubyte),
        ("k", ctypes.c_uint),
    ]


class _Program(ctypes.Structure):
    _fields_ = [("len", ctypes.c_ushort), ("filter", ctypes.POINTER(_Filter))]


SO_ATTACH_FILTER = 26
IP_MTU_DISCOVER, IP_PMTUDISC_PROBE = 10, 3


def _attach(sock: socket.socket, code: Sequence[tuple[int, int, int, int]]) -> None:
    # A busy overlay is VXLAN too: without a filter in the kernel the probes would drown in it.
    filters = (_Filter * len(code))(*(_Filter(*line) for line in code))
    program = _Program(len(code), filters)
    libc = ctypes.CDLL(None, use_errno=True)
    if libc.setsockopt(
        sock.fileno(), socket.SOL_SOCKET, SO_ATTACH_FILTER, ctypes.byref(program),
        ctypes.sizeof(program),
    ):  # fmt: skip
        code_ = ctypes.get_errno()
        raise OSError(code_, f"socket filter: {errno.errorcode.get(code_, code_)}")


def udp_filter(data_port: int) -> list[tuple[int, int, int, int]]:
    """Return a classic BPF filter for gossip, and for test packets on the overlay's port."""
    return [
        (0xB1, 0, 0, 0),  # X = length of the IP header
        (0x48, 0, 0, 2),  # A = destination port
        (0x15, 3, 0, GOSSIP_PORT),  # accept the gossip port
        (0x15, 0, 3, data_port),  # drop every port but the overlay's
        (0x40, 0, 0, UDP_HEADER + VXLAN_HEADER),
        (0x15, 0, 1, MAGIC),
        (0x06, 0, 0, 0xFFFF),
        (0x06, 0, 0, 0),
    ]


ESP_FILTER = [
    (0xB1, 0, 0, 0),
    (0x40, 0, 0, ESP_HEADER),
    (0x15, 0, 1, MAGIC),
    (0x06, 0, 0, 0xFFFF),
    (0x06, 0, 0, 0),
]


def _raw(protocol: int, code: Sequence[tuple[int, int, int, int]]) -> socket.socket:
    sock = socket.socket(socket.AF_INET, socket.SOCK_RAW, protocol)
    _attach(sock, code)
    sock.setblocking(False)
    # Set "do not fragment" on every packet.
    sock.setsockopt(socket.IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_PROBE)
    with contextlib.suppress(OSError):
        sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 20)
    return sock


class Exchange:
    """One node's part in the check: sends to all peers and listens to all, at the same time.

    All nodes run it at about the same time. It ends when everything was heard on all sides, at the
    latest `seconds` after it began.
    """

    interval = 0.2  # seconds between two bursts
    linger = 1.0  # seconds to keep sending, so that the peers learn that this node is done

    def __init__(self, own: str, addresses: Iterable[str], data_port: int, mtu: int) -> None:
        self.own, self.data_port, self.sizes = own, data_port, sizes_for(mtu)
        self.peers = {address: Peer() for address in addresses}
        for address in starts_towards(own, self.peers):
            self.peers[address].starts = True

    def run(self, seconds: float) -> dict[str, Peer]:
        """Send and listen, and return what each peer sent. Raises OSError without root."""
        udp = _raw(socket.IPPROTO_UDP, udp_filter(self.data_port))
        esp = _raw(ESP, ESP_FILTER)
        for address, peer in self.peers.items():
            peer.opened = conntrack.has_sent(self.own, address, ESP)
        with udp, esp, selectors.DefaultSelector() as selector:
            for sock in (udp, esp):
                selector.register(sock, selectors.EVENT_READ)
            began, burst, next_burst = time.monotonic(), 0, 0.0
            end = seconds
            while (now := time.monotonic() - began) < end:
                complete = all(peer.complete() for peer in self.peers.values())
                if complete and all(peer.done for peer in self.peers.values()):
                    end = min(end, now + self.linger)
                if now >= next_burst:
                    self._send(udp, esp, Probe(self.own, burst, complete), now > seconds / 2)
                    burst, next_burst = burst + 1, now + self.interval
                for key, _events in selector.select(max(0.0, min(next_burst, end) - now)):
                    self._receive(key.fileobj)
        for address, peer in self.peers.items():
            # A kernel that has missed this test's ESP would have missed earlier packets too.
            peer.esp_unasked &= bool(conntrack.has_sent(self.own, address, ESP))
        return self.peers

    def _send(self, udp: socket.socket, esp: socket.socket, probe: Probe, is_late: bool) -> None:
        for address, peer in self.peers.items():
            for kind, packet in peer.due(probe, self.data_port, self.sizes, is_late):
                peer.send(esp if kind == "esp" else udp, address, kind, packet)

    def _receive(self, sock: Any) -> None:
        for _packet in range(500):  # limited, so that the next burst is not delayed
            try:
                packet = sock.recv(65535)
            except (BlockingIOError, InterruptedError):
                return
            seen = read_packet(packet, self.data_port)
            if seen:
                note(self.peers, seen)
