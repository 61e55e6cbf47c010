# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read a project's git history. Without git or a repository, every answer is empty."""

from __future__ import annotations

import os
import subprocess
from enum import Enum
from pathlib import Path

from .vocabulary import COLLECTION


class Relation(Enum):
    """Whether a checkout has the work of a commit."""

    HAS = "has"
    LACKS = "lacks"
    UNKNOWN = "unknown"


def output(folder: str | Path, *words: str) -> bytes:
    """Return the output of a git command, or nothing if it fails."""
    command = ["git", "--literal-pathspecs", "-C", str(folder), *words]
    # A partial clone would fetch a missing object, and might ask for a password.
    variables = os.environ | {"GIT_NO_LAZY_FETCH": "1", "GIT_TERMINAL_PROMPT": "0"}
    try:
        done = subprocess.run(command, input=b"", env=variables, capture_output=True, check=False)
    except OSError:
        return b""
    return b"" if done.returncode else done.stdout


def text(folder: str | Path, *words: str) -> str:
    return os.fsdecode(output(folder, *words)).strip()


def head(stack_folder: str) -> str:
    """Return the commit that a stack's files are checked out at."""
    return text(_project(stack_folder), "rev-parse", "--verify", "HEAD")


def relation(stack_folder: str, commit: str) -> Relation:
    """Return whether a stack's checkout has a commit, or its amended, rebased or squashed form."""
    folder, own = _project(stack_folder), head(stack_folder)
    if not (own and commit.isalnum()):
        return Relation.UNKNOWN
    base = text(folder, "merge-base", own, commit)
    if base == commit:
        return Relation.HAS
    if base == own:
        return Relation.LACKS
    if text(folder, "rev-parse", "--verify", f"{commit}^{{commit}}") and _is_rewritten(
        folder, commit
    ):
        return Relation.HAS
    is_complete = text(folder, "rev-parse", "--is-shallow-repository") == "false"
    return Relation.LACKS if base or is_complete else Relation.UNKNOWN


def _is_rewritten(folder: str, commit: str) -> bool:
    """Return whether HEAD has a successor of a commit that is not among its ancestors."""
    if not text(folder, "for-each-ref", f"--contains={commit}"):
        return True
    # The remote branch keeps an amended commit until the next push.
    branch = text(folder, "symbolic-ref", "--quiet", "HEAD")
    if branch and commit in text(folder, "rev-list", "--walk-reflogs", branch).split():
        return True
    if (
        text(folder, "rev-list", "--count", "--cherry-pick", "--right-only", f"HEAD...{commit}")
        == "0"
    ):
        return True
    # After a squash, merging the commit changes no file.
    merged = text(folder, "merge-tree", "--write-tree", "HEAD", commit)
    return merged == text(folder, "rev-parse", "HEAD^{tree}")


def _project(stack_folder: str) -> str:
    """Return a folder of the stack's repository; a bundled stack's settings are in the project."""
    is_bundled = Path(stack_folder).resolve().is_relative_to(COLLECTION.resolve())
    return "." if is_bundled else stack_folder
