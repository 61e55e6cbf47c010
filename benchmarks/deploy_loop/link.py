"""A slow link between the controller and the nodes. The nodes reach each other as before."""

import socket
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager

from tests.machines.cluster import Node

# The lab's kernel has no filters for netem. So the controller's packets leave through a device of
# their own, with VLAN 0, which a receiver treats as no VLAN. It gets no replies to ARP.
DELAY = """set -e
ip link del slow 2>/dev/null || true
card=$(ip -o route get {controller} | cut -d' ' -f3)
mac=$(ip neighbour show {controller} dev $card | cut -d' ' -f3)
ip link add link $card name slow up type vlan id 0
ip neighbour replace {controller} lladdr $mac dev slow
tc qdisc add dev slow root netem delay {milliseconds}ms limit 10000
ip route add {controller} dev slow src {node}
"""


@contextmanager
def delayed(nodes: Sequence[Node], milliseconds: int) -> Iterator[None]:
    """Add this time to each round trip."""
    with ExitStack() as undo:
        for node in nodes if milliseconds else ():
            with socket.socket(type=socket.SOCK_DGRAM) as probe:
                probe.connect((node.address, 22))  # this only chooses a source address
                controller = probe.getsockname()[0]
            undo.callback(node.run, "ip link del slow")
            node.run(
                DELAY.format(controller=controller, node=node.address, milliseconds=milliseconds)
            )
        yield
