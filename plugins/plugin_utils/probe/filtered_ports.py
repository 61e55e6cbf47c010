# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""For the smoke test and the probe: find filtered ports with the help of the task's host."""

import contextlib
import hashlib
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.errors import AnsibleConnectionFailure
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

from ...module_utils.engine.secure import Ways
from ...module_utils.probe import filtered
from ..output import printing


def scan_here(options: Mapping[str, Any]) -> dict[str, str]:
    """Scan the targets of a smoke test or a probe from the controller."""
    ways = Ways(options["port"], options.get("edge"))
    return filtered.scan(ways, ways.nodes(options["addresses"]))


def find(
    action: ActionBase, options: Mapping[str, Any], task_vars: dict[str, Any]
) -> tuple[dict[str, str], filtered.Filtered]:
    """Return (the controller's scan, filtered targets). The host scans only closed ports."""
    outside = scan_here(options)
    pairs = filtered.inside_targets(outside, options["addresses"], options["inside"])
    if not pairs:
        return outside, filtered.Filtered()
    there = filtered.narrowed(options, pairs.values())
    probe = {key: there[key] for key in ("addresses", "port", "edge")}
    try:
        result = action._execute_module(
            module_name="monsterstack.swarm._availability_probe",
            module_args={
                "state": "scanned",
                "probe": {**probe, "asked_from": "host", "folder": ""},
            },
            task_vars=task_vars,
        )
    except AnsibleConnectionFailure:
        result = {}
    if "ports" not in result:
        return outside, filtered.Filtered()
    # Scan again: a port that opened meanwhile, after a deploy or a reboot, is not filtered.
    outside = scan_here(options)
    return outside, filtered.classify(outside, pairs, result["ports"])


def name_once(found: filtered.Filtered, port: int, host: str) -> None:
    """Print each filtered port once in a run, however many tasks find it."""
    for name, text in filtered.notices(found, port, host).items():
        # Each task is a process of its own; they share the run's temporary folder.
        key = hashlib.sha256(name.encode()).hexdigest()
        with contextlib.suppress(FileExistsError):
            (Path(constants.DEFAULT_LOCAL_TMP) / f"monsterstack-{key}").touch(exist_ok=False)
            printing.say(Display(), text)
