# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""One service while it is translated from Compose, and the conversions that all parts share."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ..model.findings import Finding
from ..model.lint_rules import RULES
from ..stackfile import compose
from ..stackfile.compose_values import ComposeError
from ..stackfile.dialect import Notes

UNSUPPORTED, DROPPED, DIFFERS = "compose-unsupported", "compose-dropped", "compose-differs"
REMEDIES = {
    UNSUPPORTED: "Remove it if the service does not need it, or run the service outside of Swarm.",
    DROPPED: "Check that the application works without, then take it out.",
}


@dataclass
class Draft:
    """A service whose `body` and `document` are changed in place. Methods raise ComposeError."""

    name: str
    body: dict[str, Any]
    document: dict[str, Any]
    notes: Notes = field(default_factory=Notes)
    remarks: list[Finding] = field(default_factory=list)

    def parsed(self) -> compose.Service:
        return compose.parse({"services": {self.name: self.body}}).services[self.name]

    def changed(self, phrase: str) -> None:
        self.notes.changes.append(phrase)

    def report(self, rule: str, problem: str, remedy: str = "") -> None:
        self.remarks.append(remark(rule, f"service {self.name}", problem, remedy))

    def append(self, key: str, entry: Any) -> None:
        self.body[key] = [*items(self.body, key), entry]


def remark(rule: str, where: str, problem: str, remedy: str = "") -> Finding:
    return Finding(RULES[rule].level, where, problem, remedy or REMEDIES.get(rule, ""), rule)


def section(body: dict[str, Any], *path: str) -> dict[str, Any]:
    """Return the mapping at a path, and create it if it is missing. Raises ComposeError."""
    for key in path:
        if body.get(key) is None:
            body[key] = {}
        if not isinstance(body[key], dict):
            raise ComposeError(f"{key} takes names and values")
        body = body[key]
    return body


def items(body: Mapping[str, Any], key: str) -> list[Any]:
    """Return the list under a key, which may be missing. Raises ComposeError."""
    value = body.get(key) or []
    if not isinstance(value, list):
        raise ComposeError(f"{key} takes a list")
    return value


def is_on(value: Any) -> bool:
    """Return whether an option is set. A variable makes text of false."""
    return bool(value) and str(value).lower() not in ("false", "no", "off", "0")


def names_host(text: str, host: str) -> bool:
    """Return whether a text has a host's name in a URL, before a port, or after -h or --host."""
    name = re.escape(host)
    after_mark = rf"(?://|@|\s-h ?|--host[= ]){name}(?![\w.@-]|:[^/\s]*@)"
    return bool(re.search(rf"{after_mark}|(?<![\w./-]){name}[: ]\d{{2,5}}(?![\w.@])", text))
