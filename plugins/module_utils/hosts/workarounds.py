# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The systemd drop-in and service that work around bugs in Docker's overlay networks."""

from __future__ import annotations

from collections.abc import Mapping

from ..model.api import Api
from ..model.text import sha256
from .idle import lasting_python

NAME = "swarm-missed-stops"
FOLDER = f"/usr/local/lib/{NAME}"
UNIT = f"/etc/systemd/system/{NAME}.service"
DROP_IN = "/etc/systemd/system/docker.service.d/swarm-workarounds.conf"
WRITTEN = (f"{FOLDER}/*.py", UNIT, DROP_IN)
FIXED_IN = 29  # From this version of Docker on, the service ends at once.
# Docker moves an overlay's link to the host's namespace before it deletes it. An engine that exits
# between those steps leaves the link behind, and the next one rejects every task in that network
# with "error creating vxlan interface: file exists". A link in use is in its network's namespace.
# The pattern matches Docker's link names: the VXLAN ID in hex, then the start of the network's ID.
DELETE_STALE_LINKS = (
    'ip -brief link show type vxlan | grep -E "^vx-[0-9a-f]{6}-[0-9a-z]{5} +DOWN"'
    ' | cut -d" " -f1 | xargs -rtn1 ip link delete'
)
_DROP_IN_TEXT = f"""\
# Written by monsterstack.swarm: edits are lost with its next run.
[Unit]
Wants={NAME}.service

[Service]
# A VXLAN link that the previous engine left behind would block its overlay network on this node.
ExecStartPre=-/bin/sh -c '{DELETE_STALE_LINKS}'
"""
_UNIT_TEXT = """\
# Written by monsterstack.swarm: edits are lost with its next run.
[Unit]
Description=Keep new connections away from stopping tasks that Docker has missed
After=docker.service
PartOf=docker.service

[Service]
ExecStart={python} -BES {folder}/missed_stops.py
Restart=on-failure
RestartSec=10
# The program restores the weights when it ends, so only it gets the first signal.
KillMode=mixed
CapabilityBoundingSet=CAP_SYS_ADMIN CAP_NET_ADMIN CAP_DAC_READ_SEARCH
"""


def plan(seen: Api, sources: Mapping[str, str]) -> dict[str, str]:
    """Return the contents of the files that are missing or outdated on a host, by path.

    `seen` is host_info's result. `sources` has the service's Python files, by name. A stopped
    service's unit counts as outdated, so that the role starts it.
    """
    if not sources or seen.get("metrics_timer") is None:  # That fact is None without systemd.
        return {}
    python = lasting_python(seen.get("python_path", ""))
    files = {f"{FOLDER}/{name}": text for name, text in sources.items()}
    files |= {UNIT: _UNIT_TEXT.format(python=python, folder=FOLDER), DROP_IN: _DROP_IN_TEXT}
    found = {**seen["files"], UNIT: None} if _needs_start(seen) else seen["files"]
    return {path: text for path, text in files.items() if found.get(path) != sha256(text)}


def _needs_start(seen: Api) -> bool:
    if f"{NAME}.service" not in seen.get("stopped_units", ()) or not seen["engine"]["running"]:
        return False  # A stopped engine starts the service with itself.
    major = str(seen["engine"]["version"]).partition(".")[0]
    return major.isdecimal() and int(major) < FIXED_IN
