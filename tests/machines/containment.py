"""Keep a client that outlives its lab off this computer's default route.

As a program, it fails if the lab of the given address is down.
"""

import errno
import ipaddress
import socket
import sys
from pathlib import Path

LABS = ipaddress.ip_network("198.18.0.0/15")
ROUTES = Path("/proc/net/route")
DOWN = "The lab is down. Run `molecule destroy` for its scenario, then converge or create it again."


def would_leave(host, routes):
    """Return whether a lab's address has only the default route. `routes` is the text of ROUTES."""
    try:
        address = ipaddress.ip_address(host)
    except ValueError:
        return False
    rows = (line.split() for line in routes.splitlines()[1:])
    networks = ((int(row[1], 16), int(row[7], 16)) for row in rows)
    return address in LABS and not any(
        mask and socket.htonl(int(address)) & mask == network for network, mask in networks
    )


def is_down(host):
    """Return whether this is the address of a lab that has been removed."""
    return ROUTES.exists() and would_leave(host, ROUTES.read_text())


def audit(event, arguments):
    """An audit hook, so that it covers every client in the process."""
    if event != "socket.connect" or not isinstance(peer := arguments[1], tuple):
        return
    if is_down(peer[0]):
        raise OSError(errno.ENETUNREACH, f"the lab of {peer[0]} is down")


if __name__ == "__main__":
    sys.exit(DOWN if is_down(sys.argv[1]) else 0)
