# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ask in a terminal whether a release imports the local data of its new volumes."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible.utils.display import Display

from ...module_utils.lint.first_content import Answer
from ...module_utils.model.findings import Level
from ...module_utils.release.config import Purpose, ReleaseRequest, StackConfig
from ...module_utils.stackfile.relative_mounts import NOT_IMPORTED
from ..output import questions

_ANSWERS = {"i": Answer.IMPORT, "import": Answer.IMPORT, "e": Answer.EMPTY, "empty": Answer.EMPTY}


def lint_options(config: StackConfig) -> dict[str, Any]:
    """Return the folders to check. `volume keep` fills its volumes itself, and a further instance
    gets no local data."""
    if config.kept or not config.data_folders:
        return {}
    answer = Answer.EMPTY if config.is_preview else Answer.NONE
    return {"data_folders": config.data_folders, "import_answer": answer.value}


def ask(display: Display, request: ReleaseRequest, lint: Mapping[str, Any] | None) -> Answer | None:
    """Return the user's answer. Nothing is asked if another error rejects the release anyway."""
    findings = lint["findings"] if lint else []
    errors = [finding for finding in findings if finding["severity"] == Level.ERROR.value]
    acts = request.purpose is Purpose.RELEASE and not request.dry
    if not acts or {finding["rule"] for finding in errors} != {NOT_IMPORTED}:
        return None
    lines = [f"{finding['where']}: {finding['what']}." for finding in errors]
    question = "Import that data, start empty, or cancel? [i/e/C]"
    typed = questions.choose(display, "\n".join([*lines, question]), _ANSWERS)
    return _ANSWERS.get(typed or "")
