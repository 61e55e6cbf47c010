# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reports that a playbook leaves on the controller."""

from __future__ import annotations

from pathlib import Path


def write(path: str, text: str) -> str:
    """Write a report, with its folder. Returns why that failed as a sentence, or an empty text."""
    try:
        Path(path).parent.mkdir(parents=True, exist_ok=True)
        Path(path).write_text(text, encoding="utf-8")
    except OSError as problem:
        return f"{path} cannot be written: {problem.strerror}. Name another file."
    return ""
