# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Repeat the lint's findings that may explain why a task fails, beside that task's log."""

from __future__ import annotations

from ..model.findings import Finding
from .config import StackConfig

RULES = ("secret-known", "env-unset")


def about_values(config: StackConfig) -> list[str]:
    """Return the lines about the empty and known values, unless the definition ignores a rule."""
    shown = set(RULES) - set(config.lint_rules.get("ignore") or ())
    found = [one for one in map(Finding.from_json, config.lint_remarks) if one.rule in shown]
    lines = [f"  {one.with_rule()}" for one in found]
    return ["One of these values may be the cause:", *lines] if lines else []
