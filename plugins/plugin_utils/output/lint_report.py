# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The lint's report file and notices, on the controller."""

import json
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ...module_utils.model.detail import Detail
from ...module_utils.model.findings import Level
from ..runtime import ignored_folders
from . import printing

OF_THE_RELEASE = "[data-image-update]"  # the one notice that the stack file does not cause


def publish(
    display: Any,
    given: Mapping[str, Any],
    planned: bool,
    result: Mapping[str, Any],
    is_ordinary: bool = False,
) -> str:
    """Write the report that the lint's options name, and print the notices; returns why the
    report cannot be written, or "". `planned`: the lint had only the inventory. In a release
    that `is_ordinary`, the notices about the stack file are details."""
    if given.get("report"):
        try:
            _write(Path(given["report"]), given["stack"], planned, result["findings"])
        except OSError as problem:
            return f"{given['report']} cannot be written: {problem.strerror}."
        printing.say(display, _headline(given, planned, result["summary"]))
    for text in result["notices"]:
        line, is_routine = f"Notice: {text}", is_ordinary and not text.endswith(OF_THE_RELEASE)
        printing.say(display, Detail(line) if is_routine else line)
    return ""


def _headline(given: Mapping[str, Any], planned: bool, summary: str) -> str:
    """Return one line with what the lint checked and how much it found."""
    services = len(given["compose"].get("services") or ())
    about = f"The stack {given['stack']} with {services} service{'' if services == 1 else 's'}"
    if not planned:
        return f"{about}: {summary}."
    return (
        f"{about}, compared with the inventory alone: {summary}. Images, networks, "
        "secrets and the memory of the nodes were not checked."
    )


def _write(path: Path, stack: str, planned: bool, findings: Sequence[Mapping[str, str]]) -> None:
    """Write the findings as JSON, also when there are none."""
    report = {
        "when": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()),
        "stack": stack,
        "compared_with": "inventory" if planned else "cluster",
        "counts": {
            level.value: sum(finding["severity"] == level for finding in findings)
            for level in Level
        },
        "findings": findings,
    }
    ignored_folders.ensure_parent(path)
    path.write_text(json.dumps(report, indent=1) + "\n", encoding="utf-8")
