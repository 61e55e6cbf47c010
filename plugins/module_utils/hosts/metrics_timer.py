# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The timer that runs node_metrics.py on every node."""

from __future__ import annotations

import os
from dataclasses import dataclass, field
from pathlib import Path

from ..model.api import Api
from ..model.text import sha256
from .idle import lasting_python

NAME = "swarm-metrics"
FOLDER = f"/usr/local/lib/{NAME}"
PACKAGE = f"{FOLDER}/swarm_metrics"
UNITS = "/etc/systemd/system"
WRITTEN = (f"{PACKAGE}/*.py", f"{UNITS}/{NAME}.*")
# The program and everything that it imports. A test imports it with only these files.
SOURCES = (
    "engine/commands.py",
    "engine/private_files.py",
    "hosts/auto_updates.py",
    "hosts/node_certificate.py",
    "hosts/node_metrics.py",
    "hosts/patches.py",
    "hosts/system.py",
)

_HEADER = """\
# Written by monsterstack.swarm: edits are lost with its next run.
[Unit]
Description=Metrics of pending patches and the registry's certificate

"""
_SERVICE = """\
[Service]
Type=oneshot
WorkingDirectory={folder}
ExecStart={python} -m swarm_metrics.node_metrics
Nice=19
TimeoutStartSec=10min
"""
_TIMER = """\
[Timer]
OnActiveSec=15min
OnUnitActiveSec=1h

[Install]
WantedBy=timers.target
"""


@dataclass(frozen=True)
class Plan:
    """`files` has the texts by path. It is empty if the host needs no work."""

    files: dict[str, str] = field(default_factory=dict)
    timer: str = f"{NAME}.timer"


def is_enabled() -> bool | None:
    """Return whether the timer is enabled, or None on a host without systemd."""
    if not os.path.isdir("/run/systemd/system"):
        return None
    return os.path.exists(f"{UNITS}/timers.target.wants/{NAME}.timer")


def _source(name: str) -> str:
    """Return a file of the program as a node gets it. There all files are in one package."""
    text = (Path(__file__).parents[1] / name).read_text("utf-8")
    return text.replace("from ..engine import ", "from . import ")


def plan(seen: Api) -> Plan:
    """Plan the timer from host_info's result. It reads the sources, so it needs the controller."""
    if seen.get("metrics_timer") is None:
        return Plan()
    python = lasting_python(seen.get("python_path", ""))
    files = {f"{PACKAGE}/{Path(name).name}": _source(name) for name in SOURCES}
    files[f"{UNITS}/{NAME}.service"] = _HEADER + _SERVICE.format(folder=FOLDER, python=python)
    files[f"{UNITS}/{NAME}.timer"] = _HEADER + _TIMER
    is_written = all(seen["files"].get(path) == sha256(text) for path, text in files.items())
    runs = seen["metrics_timer"] and f"{NAME}.timer" not in seen.get("stopped_units", ())
    return Plan() if is_written and runs else Plan(files)
