# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The systemd drop-in that deletes leftover VXLAN links before Docker starts.

Docker moves an overlay's link to the host's namespace before it deletes it. An engine that exits
between those steps leaves the link behind, and the next one rejects every task in that network
with "error creating vxlan interface: file exists". A link in use is in its network's namespace.
"""

from __future__ import annotations

from ..model.api import Api
from ..model.text import sha256

DROP_IN = "/etc/systemd/system/docker.service.d/swarm-stale-links.conf"
# The pattern matches Docker's link names: the VXLAN ID in hex, then the start of the network's ID.
COMMAND = (
    'ip -brief link show type vxlan | grep -E "^vx-[0-9a-f]{6}-[0-9a-z]{5} +DOWN"'
    ' | cut -d" " -f1 | xargs -rtn1 ip link delete'
)
TEXT = f"""\
# Written by monsterstack.swarm: edits are lost with its next run.
# A VXLAN link that the previous engine left behind would block its overlay network on this node.
[Service]
ExecStartPre=-/bin/sh -c '{COMMAND}'
"""


def plan(seen: Api) -> dict[str, str]:
    """Return the texts to write, by path. `seen` is host_info's result."""
    has_systemd = seen.get("metrics_timer") is not None  # that fact is None without systemd
    return {DROP_IN: TEXT} if has_systemd and seen["files"].get(DROP_IN) != sha256(TEXT) else {}
