# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ask in a terminal whether a release imports the local data of its new volumes.

Preflight asks, before any build. The release asks only if a volume that exists turns out to be
empty. A build can fail before the cluster has any record, so the controller keeps the answers
until a release succeeds.
"""

import hashlib
import json
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Self

from ansible.utils.display import Display

from ...module_utils.lint import first_content
from ...module_utils.lint.first_content import Answer
from ...module_utils.model.findings import Level
from ...module_utils.release.config import Purpose, ReleaseRequest, StackConfig
from ...module_utils.stackfile import mounts
from ...module_utils.stackfile.relative_mounts import NOT_IMPORTED
from ...module_utils.volumes import local_folder
from ..output import questions
from ..runtime import ignored_folders

FOLDER = Path("artifacts/import-answers")
QUESTION = "Import that data? Otherwise the volume starts empty."


class CancelledError(Exception):
    """The user has pressed Ctrl-C at the question."""


@dataclass(frozen=True)
class Answers:
    """The file with one stack's answers, by local folder."""

    file: Path

    @classmethod
    def of(cls, stack: str, task_vars: Mapping[str, Any]) -> Self:
        """An answer holds for one inventory, because another one is another cluster."""
        sources = sorted(map(str, task_vars.get("ansible_inventory_sources") or ()))
        return cls(FOLDER / f"{stack}-{hashlib.sha256(repr(sources).encode()).hexdigest()[:12]}")

    def read(self) -> dict[str, Answer]:
        with suppress(OSError, ValueError, AttributeError):
            return {path: Answer(one) for path, one in json.loads(self.file.read_bytes()).items()}
        return {}

    def add(self, answers: Mapping[str, Answer]) -> None:
        with suppress(OSError):  # in a read-only clone, the release asks again
            ignored_folders.ensure_parent(self.file)
            self.file.write_text(json.dumps({**self.read(), **answers}), "utf-8")

    def forget(self) -> None:
        with suppress(OSError):
            self.file.unlink()


def new_folders(
    stack: str,
    folders: Mapping[str, str],
    declared: Mapping[str, Any],
    facts: Iterable[Mapping[str, Any]],
) -> dict[str, str]:
    """Return the `folders`, by volume, whose volume no node has and no service mounts.

    `declared` are the stack file's volumes, and `facts` the nodes' results of host_info.
    """
    known = set()
    for node in facts:
        services = ((node.get("stacks") or {}).get(stack) or {}).get("services") or {}
        mounted = [name for one in services.values() for name in one.get("plain_volumes", ())]
        known |= {
            one.removesuffix(mounts.SHARED) for one in [*(node.get("volumes") or ()), *mounted]
        }
    names = {key: mounts.volume_name(stack, key, declared.get(key) or {}) for key in folders}
    return {
        key: path
        for key, path in folders.items()
        if names[key].removesuffix(mounts.SHARED) not in known
    }


def ask(display: Display, stack: str, folders: Mapping[str, str], kept: Answers) -> dict[str, str]:
    """Ask once for the `folders` that have data and no answer, and return the new answers.

    Raises CancelledError after Ctrl-C.
    """
    lines, answered = {}, kept.read()
    for key, path in folders.items():
        if path not in answered and (
            file := first_content.own_file(Path(path), local_folder.content(Path(path)))
        ):
            lines[path] = f"stack {stack}: {first_content.problem(key, Path(path), file)}."
    if not lines:
        return {}
    try:
        imports = questions.yes_or_no(display, "\n".join([*lines.values(), QUESTION]))
    except KeyboardInterrupt:
        raise CancelledError(f"The release of {stack} is cancelled.") from None
    if imports is None:
        return {}
    answers = dict.fromkeys(lines, Answer.IMPORT if imports else Answer.EMPTY)
    kept.add(answers)
    return {path: answer.value for path, answer in answers.items()}


def lint_options(config: StackConfig, kept: Answers, skipped: Sequence[str]) -> dict[str, Any]:
    """Return the folders to check, and their answers.

    `volume keep` fills its volumes itself, and a further instance gets no local data.
    """
    if config.kept or not config.data_folders:
        return {}
    answers = kept.read()
    if config.is_preview or NOT_IMPORTED in skipped:
        answers = dict.fromkeys(config.data_folders.values(), Answer.EMPTY)
    values = {path: answer.value for path, answer in answers.items()}
    return {"data_folders": config.data_folders, "import_answers": values}


def ask_late(
    display: Display, request: ReleaseRequest, lint: Mapping[str, Any] | None, kept: Answers
) -> dict[str, str]:
    """Ask for the folders that the lint has rejected, unless another error rejects the release."""
    findings = lint["findings"] if lint else []
    errors = {finding["rule"] for finding in findings if finding["severity"] == Level.ERROR.value}
    acts = request.purpose is Purpose.RELEASE and not request.dry
    if not (lint and acts and errors == {NOT_IMPORTED}):
        return {}
    return ask(display, request.config.name, lint["unanswered_folders"], kept)
