# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare a checkout with a recorded release, ask which one counts, and provide its commits."""

import os
import shutil
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, replace
from functools import cached_property
from pathlib import Path
from typing import Any, Self

from ansible.errors import AnsibleError
from ansible.utils.display import Display

from ...module_utils.backup.releases import Release
from ...module_utils.engine.git_command import GitError
from ...module_utils.model.codec import encode
from ...module_utils.recovery import code
from ...module_utils.recovery.code import Choice, Comparison
from ...module_utils.recovery.plan import RECOVERY
from ..output import printing, questions
from ..release import release_source, returns, source_hashes
from ..release.returns import Return
from ..runtime import git
from .context import Context

# Edits are usually committed right after their release, and reading a commit takes a second.
MOST_SUCCESSORS = 10


@dataclass(frozen=True)
class Hashes:
    """The hashes of a stack's sources. A part that does not count is None, an unknown one empty."""

    files: str | None = None
    builds: str | None = None

    def fit(self, other: Self) -> bool:
        """Whether `other` has the parts that are known here."""
        return self.files in (None, "", other.files) and self.builds in (None, "", other.builds)


class RecordedSources:
    """One stack of the project. Its methods raise AnsibleError if the checkout cannot be read."""

    def __init__(self, context: Context, stack: str) -> None:
        self._context, self._stack = context.beside(stack=stack), stack
        self._read: dict[str, Hashes | None] = {}
        self._problems: dict[str, str] = {}

    @cached_property
    def inputs(self) -> dict[str, Any]:
        """The stack's inputs in the checkout."""
        return self._context.as_written()

    @property
    def _folder(self) -> str:
        return str(self.inputs["folder"])

    def compare(self, release: Release, with_files: bool = True) -> Comparison:
        """Compare the build contexts, and `with_files` also the stack files."""
        source, today = release.source, _hashes(self.inputs)
        builds = self._context.values.get("images_mode", "build") == "build"
        wanted = Hashes(
            release.files_sha256 if with_files else None, source.sha256 if builds else None
        )
        is_known = "" not in (wanted.files, wanted.builds)
        found = Comparison(release, str(release_source.checked_out(self._folder) or "no commit"))
        if is_known and wanted.fit(today):
            return replace(found, is_same=True)

        # A commit stands for the sources if they had no edits, or if the record has no hash.
        of_builds = source.commit or release.commit
        of_files = release.commit if with_files else of_builds
        if source.has_edits and not is_known:
            of_builds, of_files = self._with_stack(of_builds), self._with_stack(of_files)
        is_clean = source.has_edits is False
        if wanted.builds == "" or (wanted.builds and is_clean):
            wanted = replace(wanted, builds=self._part(of_builds, "builds") or wanted.builds)
        if wanted.files == "":
            wanted = replace(wanted, files=self._part(of_files, "files"))
        is_certain = is_known or is_clean
        unread = (wanted.files == "" and of_files) or (wanted.builds == "" and of_builds)
        if unread:
            return replace(found, obstacle=self._problems.get(unread, ""))
        if wanted.fit(today):
            return replace(found, is_same=True, is_exact=is_certain)

        commits = list(filter(None, [of_builds, of_files]))
        for commit in dict.fromkeys([of_builds, of_files]):
            commits += git.successors(self._folder, commit, release.when)[:MOST_SUCCESSORS]
        files = builds_from = self._first(commits, wanted)
        if not files:
            files = self._first([of_files, *commits], replace(wanted, builds=None))
            builds_from = self._first(commits, replace(wanted, files=None))
        is_exact = is_certain and bool(files and builds_from)
        files, builds_from = files or of_files, builds_from or of_builds
        if lacking := [commit for commit in (builds_from, files) if not self._hashes_of(commit)]:
            return replace(found, obstacle=self._problems[lacking[0]])
        return replace(found, is_exact=is_exact, files=files, builds=builds_from)

    def _with_stack(self, commit: str) -> str:
        """Return this commit, or a later one if the stack was released before its first commit."""
        if self._hashes_of(commit) or not git.has_commit(self._folder, commit):
            return commit
        later = git.successors(self._folder, commit, "")[:MOST_SUCCESSORS]
        return self._first(later, Hashes()) or commit

    def _first(self, commits: Sequence[str], wanted: Hashes) -> str:
        fitting = (one for one in commits if (has := self._hashes_of(one)) and wanted.fit(has))
        return next(fitting, "")

    def _part(self, commit: str, name: str) -> str:
        return str(getattr(self._hashes_of(commit), name, ""))

    def _hashes_of(self, commit: str) -> Hashes | None:
        """Return a commit's hashes, or note why it cannot be read."""
        if commit not in self._read:
            self._read[commit] = None
            try:
                self._read[commit] = self._read_commit(commit)
            except (AnsibleError, GitError, OSError, ValueError) as problem:
                self._problems[commit] = str(problem)
        return self._read[commit]

    def _read_commit(self, commit: str) -> Hashes:
        if not commit:
            raise ValueError("The release was made without git, and no commit here has its files.")
        if not git.has_commit(self._folder, commit):
            fetch = "git fetch --unshallow" if git.is_shallow(self._folder) else "git fetch --all"
            raise ValueError(
                f"This clone lacks commit {commit}. Run '{fetch}', or push it from the clone that "
                "released it."
            )
        try:
            with self.provided(commit, commit) as back:
                given = {RECOVERY: {returns.KEY: {self._stack: encode(back)}}}
                inputs = self._context.beside(**given).as_written()
                for error in inputs["errors"]:
                    raise ValueError(f"{error['where']}: {error['problem']}".replace(back.root, ""))
                return _hashes(inputs)
        except (AnsibleError, GitError, OSError, ValueError) as problem:
            text = str(problem).rstrip(".")
            raise ValueError(f"Commit {commit[:8]} cannot be read: {text}.") from problem

    @contextmanager
    def provided(self, files: str, builds: str) -> Iterator[Return]:
        """Check these commits out for the time of the block. Raises GitError and OSError."""
        folder = Path(self._folder).parent.resolve() / Path(self._folder).name
        with ExitStack() as stack:
            commits = dict.fromkeys((files, builds))
            roots = {one: stack.enter_context(git.worktree(folder, one)) for one in commits}
            root, copied = roots[files], []
            if not os.path.isdir(f"{root}{folder}"):
                raise FileNotFoundError(f"it has no folder {os.path.relpath(folder)}")
            for path in source_hashes.unversioned({**self.inputs, "folder": folder}):
                if not os.path.lexists(target := Path(f"{root}{path}")):
                    target.parent.mkdir(parents=True, exist_ok=True)
                    copied.append(str(shutil.copy(path, target)))
            yield Return(root, roots[builds], f"{root}{folder}", copied)


def _hashes(inputs: Mapping[str, Any]) -> Hashes:
    return Hashes(source_hashes.of_files(inputs), source_hashes.of_builds(inputs))


def consent(
    display: Display,
    differing: Sequence[Comparison],
    typed: Choice,
    may_ask: bool,
    texts: tuple[str, str],
) -> dict[str, Choice]:
    """Return the choice for each stack. Raises ValueError if one is missing or impossible.

    `texts` are the `subject` of code.difference, and the `danger` of code.rejection.
    """
    choices: dict[str, Choice] = {}
    for found in differing:
        printing.say(display, code.difference(found, texts[0]))
        choice = Choice.NONE if found.obstacle and typed is Choice.RECORDED else typed
        if choice is Choice.NONE and may_ask:
            choice = Choice(questions.choose(display, *code.question(found)) or "")
            may_ask = choice is not Choice.NONE
        choices[found.release.stack] = choice
    if undecided := [one for one in differing if choices[one.release.stack] is Choice.NONE]:
        raise ValueError(code.rejection(undecided, texts[1]))
    return choices
