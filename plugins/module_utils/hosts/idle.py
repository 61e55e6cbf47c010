# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The service that sets how long Swarm's load balancers keep an idle TCP connection."""

from __future__ import annotations

import hashlib
import os
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

NAME = "monsterstack-swarm-idle-timeout"
UNIT = f"/etc/systemd/system/{NAME}.service"
PROGRAM = f"/usr/local/lib/{NAME}.py"
KERNEL_DEFAULT = 900
# Connection tracking forgets a connection after this time (nf_conntrack_tcp_timeout_established).
LONGEST = 432_000

_UNIT_TEXT = """\
# Written by monsterstack.swarm: edits are lost with its next run.
[Unit]
Description=Timeout of idle connections in Swarm's load balancers
# Docker loads the module only after it has made the first namespace.
Wants=modprobe@ip_vs.service
After=modprobe@ip_vs.service
Before=docker.service
StartLimitIntervalSec=0

[Service]
Type=exec
ExecStart={command}
Restart=always
RestartSec=5
RuntimeDirectory={name}
# No sandbox of the file system: the program must see the host's own mounts.
CapabilityBoundingSet=CAP_SYS_ADMIN CAP_NET_ADMIN CAP_DAC_READ_SEARCH

[Install]
WantedBy=multi-user.target
"""


@dataclass(frozen=True)
class Plan:
    """`files`: the texts that the host should have, by path; none if the service is off.
    `reset`: the command that gives the load balancers the kernel's default back."""

    work: bool = False
    files: dict[str, str] = field(default_factory=dict)
    reset: list[str] = field(default_factory=list)
    refusals: list[str] = field(default_factory=list)
    unit: str = UNIT
    program: str = PROGRAM


def look() -> dict[str, bool]:
    """Whether the service is running, and enabled. systemd removes its directory when it ends."""
    return {
        "running": os.path.isdir(f"/run/{NAME}"),
        "enabled": os.path.exists(f"/etc/systemd/system/multi-user.target.wants/{NAME}.service"),
    }


def plan(seen: Mapping[str, Any], timeout: object, program: str) -> Plan:
    """Plan the service from host_info's result, the user's timeout and the program's source."""
    if not str(timeout).isdecimal() or int(str(timeout)) > LONGEST:
        refusal = (
            f"docker_engine_idle_timeout is '{timeout}'. Set it to a whole number of seconds up to "
            f"{LONGEST} (5 days), or to 0 for the kernel's {KERNEL_DEFAULT} seconds."
        )
        return Plan(refusals=[refusal])
    seconds, found = int(str(timeout)), seen["files"]
    command = [lasting_python(seen.get("python_path", "")), "-IS", PROGRAM]
    if not seconds:
        reset = [*command, str(KERNEL_DEFAULT), "--once"]
        return Plan(work=UNIT in found or PROGRAM in found, reset=reset)
    unit = _UNIT_TEXT.format(command=" ".join([*command, str(seconds)]), name=NAME)
    files = {PROGRAM: program, UNIT: unit}
    written = all(
        found.get(path) == hashlib.sha256(text.encode()).hexdigest() for path, text in files.items()
    )
    state = seen.get("idle_timeout") or {}
    return Plan(work=not (written and state.get("running") and state.get("enabled")), files=files)


def lasting_python(path: str) -> str:
    """Prefer /usr/bin/python3 to Ansible's python3.N, which a distribution upgrade removes."""
    return "/usr/bin/python3" if not path or path.startswith("/usr/bin/python3") else path
