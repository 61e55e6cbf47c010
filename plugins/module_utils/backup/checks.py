# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Validate the inventory's backup settings before a backup locks the cluster."""

from __future__ import annotations

import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..model.findings import Finding, error
from . import age

VARIABLES = ("backup_recipients", "backup_dir")


def check_backup(given: Mapping[str, Any], writing: bool) -> list[Finding]:
    """Validate the VARIABLES that are set in `given`; a run without `writing` only reads."""
    findings: list[Finding] = []
    keys = given.get("backup_recipients") or []
    keys = keys.split(",") if isinstance(keys, str) else keys
    if not isinstance(keys, (list, tuple)) or not all(isinstance(one, str) for one in keys):
        remedy = "Write each public key as one entry of a list."
        findings.append(error("backup_recipients", "it is not a list of texts", remedy))
    elif writing and age.HAS_PYRAGE:
        try:
            age.recipients(keys)
        except ValueError as problem:
            findings.append(error("backup_recipients", str(problem), "Correct it."))
    if writing and given.get("backup_dir"):
        folder = Path(str(given["backup_dir"])).expanduser().absolute()
        try:
            nearest = next(one for one in (folder, *folder.parents) if one.exists())
            tempfile.TemporaryFile(dir=nearest).close()
        except OSError as problem:
            text = f"{folder} cannot be written: {problem.strerror}"
            findings.append(error("backup_dir", text, "Name another folder."))
    return findings
