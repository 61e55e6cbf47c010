# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Errors, warnings and notices. Each finding has a place, a problem and a remedy."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import asdict, dataclass
from enum import Enum


class Level(str, Enum):
    """The severity of a finding, worst first. Only an error stops a run."""

    ERROR = "error"
    WARNING = "warning"
    NOTICE = "notice"

    def __str__(self) -> str:
        return self.value

    @property
    def rank(self) -> int:
        """The sort key that puts errors first."""
        return list(Level).index(self)


@dataclass(frozen=True)
class Finding:
    """One result of a check. `where` names a host, `host/variable` or a service.

    `rule` is the name of the rule (lint_rules.py) or check (check_names.py). `detail` is the part
    that differs when several services have the same finding.
    """

    level: Level
    where: str
    problem: str
    remedy: str
    rule: str = ""
    detail: str = ""

    def __str__(self) -> str:
        text = f"{self.where}: {self.problem}"
        text += "" if text.endswith((".", "?")) else "."
        return f"{text} {self.remedy}".strip()

    def to_json(self) -> dict[str, str]:
        """Return the fields as plain strings, because Ansible does not accept enums."""
        return {**asdict(self), "level": str(self.level)}

    @classmethod
    def from_json(cls, data: Mapping[str, str]) -> Finding:
        """Rebuild a finding from the result of `to_json`."""
        fields = dict(data)
        return cls(Level(fields.pop("level")), **fields)

    def with_rule(self) -> str:
        """Return the finding's text, followed by the name of its rule or check if it has one."""
        return f"{self} [{self.rule}]" if self.rule else str(self)


def error(where: str, problem: str, remedy: str, rule: str = "") -> Finding:
    return Finding(Level.ERROR, where, problem, remedy, rule)


def warning(where: str, problem: str, remedy: str, rule: str = "", detail: str = "") -> Finding:
    return Finding(Level.WARNING, where, problem, remedy, rule, detail)


def notice(where: str, problem: str, rule: str = "") -> Finding:
    return Finding(Level.NOTICE, where, problem, "", rule)
