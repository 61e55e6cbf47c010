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

# The option of the lint with which a release imports the folders.
ACCEPTED = {"import_answer": Answer.IMPORT.value}


def lint_options(config: StackConfig) -> dict[str, Any]:
    """Return the folders to check. `volume keep` fills its volumes itself, and a further instance
    gets no local data."""
    if config.kept or not config.data_folders:
        return {}
    answer = Answer.EMPTY if config.is_preview else Answer.NONE
    return {"data_folders": config.data_folders, "import_answer": answer.value}


def is_accepted(display: Display, request: ReleaseRequest, lint: Mapping[str, Any] | None) -> bool:
    """Offer the import, unless another error rejects the release anyway."""
    findings = lint["findings"] if lint else []
    errors = [finding for finding in findings if finding["severity"] == Level.ERROR.value]
    acts = request.purpose is Purpose.RELEASE and not request.dry
    if not acts or {finding["rule"] for finding in errors} != {NOT_IMPORTED}:
        return False
    lines = [f"{finding['where']}: {finding['what']}." for finding in errors]
    return questions.is_confirmed(display, "\n".join([*lines, "Import that data?"]))
