# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The checks behind the deprecated options of preflight."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from ...module_utils.lint.inventory import check_tags
from ...module_utils.model.findings import Finding
from ...module_utils.preflight.variables import check_overrides, check_typed
from ...module_utils.preflight.words import Word, check_words
from .. import _compat

SPEC: dict[str, Any] = {
    "info_variable": {"type": "str"},
    "memory_min_mb": {"type": "int"},
    "spread_by_zone": {"type": "bool"},
    "tags": {"type": "dict", "default": {}},
    "words": {"type": "dict", "default": {}},
    "overrides": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "name": {"type": "str", "required": True},
            "given": {"type": "raw", "required": True},
            "defaults": {"type": "dict", "required": True},
        },
    },
}


def check(
    args: Mapping[str, Any], values: Mapping[str, Any], known: Collection[str]
) -> list[Finding]:
    """Validate `tags`, `words` and `overrides`; `values` has the words that are set."""
    words = {name: Word(**word) for name, word in args["words"].items()}
    findings = [*check_tags(args["tags"]), *check_words(values, words)]
    if words:
        findings += check_typed(_compat.extra_variables(), known)
    for override in args["overrides"]:
        findings += check_overrides(override["name"], override["given"], override["defaults"])
    return findings
