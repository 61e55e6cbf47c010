# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read a project's git history. Without a repository, every answer is empty."""

import os
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from enum import Enum
from pathlib import Path

from ...module_utils.engine.git_command import GitError, output, text
from .vocabulary import COLLECTION


class Relation(Enum):
    """Whether a checkout has the work of a commit."""

    HAS = "has"
    LACKS = "lacks"
    UNKNOWN = "unknown"


def has_commits(folder: str | Path) -> bool:
    """Return whether a folder is in a repository with a commit. Raises GitError."""
    if not _is_in_repository(folder):
        return False
    return bool(output(folder, "rev-list", "--max-count=1", "--ignore-missing", "HEAD", "--"))


def _is_in_repository(folder: str | Path) -> bool:
    real = Path(folder).resolve()
    return any((above / ".git").exists() for above in (real, *real.parents))


def is_outside(stack_folder: str) -> bool:
    """Return whether a stack's files are in no repository."""
    return not _is_in_repository(_project(stack_folder))


def top_of(stack_folder: str) -> Path:
    """Return the top folder of a stack's checkout. Raises GitError."""
    listed = output(_project(stack_folder), "rev-parse", "--show-toplevel")
    return Path(os.fsdecode(listed).removesuffix("\n"))


def is_shallow(folder: str | Path) -> bool:
    return text(folder, "rev-parse", "--is-shallow-repository") == "true"


def head(stack_folder: str) -> str:
    """Return the commit that a stack's files are checked out at."""
    return text(_project(stack_folder), "rev-parse", "--verify", "HEAD")


def describe_head(stack_folder: str) -> tuple[str, str, str]:
    """Return that commit, its author's name and its subject."""
    words = ("log", "-1", "--no-show-signature", "--encoding=UTF-8", "--format=%H%x00%aN%x00%s")
    line = os.fsencode(text(_project(stack_folder), *words)).decode(errors="replace")
    commit, author, subject = line.split("\0", 2) if line else ("", "", "")
    return commit, author, subject


def has_edits(stack_folder: str) -> bool | None:
    """Return whether the checkout has changed or new files, or None if git cannot tell."""
    words = ("--no-optional-locks", "status", "--porcelain", "--untracked-files=normal")
    try:
        return bool(output(_project(stack_folder), *words))
    except GitError:
        return None


def relation(stack_folder: str, commit: str) -> Relation:
    """Return whether a stack's checkout has a commit, or its amended, rebased or squashed form.

    Raises GitError.
    """
    folder, own = _project(stack_folder), head(stack_folder)
    if not (has_commits(folder) and commit.isalnum()):
        return Relation.UNKNOWN
    base = text(folder, "merge-base", own, commit)
    if base == commit:
        return Relation.HAS
    if base == own:
        return Relation.LACKS
    if has_commit(folder, commit) and _is_rewritten(folder, commit):
        return Relation.HAS
    if not base:
        return Relation.UNKNOWN if is_shallow(folder) else Relation.LACKS
    # After a squash, merging the commit changes no file. A conflict proves nothing.
    if not (merged := text(folder, "merge-tree", "--write-tree", "HEAD", commit)):
        return Relation.UNKNOWN
    return Relation.HAS if merged == text(folder, "rev-parse", "HEAD^{tree}") else Relation.LACKS


def _is_rewritten(folder: str, commit: str) -> bool:
    """Return whether HEAD has a successor of a commit that is not among its ancestors."""
    # A branch on which a commit was amended remembers that commit.
    branch = text(folder, "symbolic-ref", "--quiet", "HEAD")
    if branch and commit in text(folder, "rev-list", "--walk-reflogs", branch).split():
        return True
    words = ("rev-list", "--count", "--cherry-pick", "--right-only", f"HEAD...{commit}")
    return text(folder, *words) == "0"


def has_commit(folder: str | Path, commit: str) -> bool:
    return commit.isalnum() and bool(text(folder, "rev-parse", "--verify", f"{commit}^{{commit}}"))


def successors(folder: str | Path, commit: str, when: str) -> list[str]:
    """Return the commits after this one, oldest first; or if the clone lacks it, after a time."""
    if has_commit(folder, commit):
        limits = ["--ancestry-path", f"^{commit}"]
    else:
        limits = [f"--since={when}"] if when else []
    return text(folder, "rev-list", "--reverse", "--date-order", "--all", *limits, "--").split()


@contextmanager
def worktree(folder: str | Path, commit: str) -> Iterator[str]:
    """Yield a temporary folder with a commit of the repository around `folder`.

    A file lies there under the absolute path that it has in the checkout, so relative paths keep
    their meaning. Raises GitError and OSError.
    """
    top = os.fsdecode(output(folder, "rev-parse", "--show-toplevel")).removesuffix("\n")
    with ExitStack() as cleanup:
        root = os.path.realpath(cleanup.enter_context(tempfile.TemporaryDirectory()))
        _add_worktree(top, commit, root, cleanup)
        yield root


def _add_worktree(top: str, commit: str, root: str, cleanup: ExitStack) -> None:
    output(top, "-c", f"core.hooksPath={os.devnull}", "worktree", "add", "-d", root + top, commit)
    cleanup.callback(text, top, "worktree", "remove", "--force", root + top)
    for entry in os.fsdecode(output(top, "ls-tree", "-r", "-z", commit)).split("\0")[:-1]:
        about, _tab, path = entry.partition("\t")
        _mode, kind, submodule = about.split()
        if kind == "commit" and os.path.exists(f"{top}/{path}/.git"):
            _add_worktree(f"{top}/{path}", submodule, root, cleanup)


def _project(stack_folder: str) -> str:
    """Return a folder of the stack's repository; a bundled stack's settings are in the project."""
    is_bundled = Path(stack_folder).resolve().is_relative_to(COLLECTION.resolve())
    return "." if is_bundled else stack_folder
