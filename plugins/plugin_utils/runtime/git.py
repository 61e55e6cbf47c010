# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read a project's git history. Without git or a repository, every answer is empty."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

from ...module_utils.model.findings import Finding, warning
from .vocabulary import COLLECTION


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


def check_behind(stack: str, stack_folder: str, commit: str) -> list[Finding]:
    """Warn if the checkout lacks the commit of the running release. A shallow clone cannot tell."""
    folder = _project(stack_folder)
    if not commit.isalnum() or (own := head(stack_folder)) in ("", commit):
        return []
    if text(folder, "rev-parse", "--is-shallow-repository") != "false":
        return []
    if text(folder, "rev-parse", "--verify", f"{commit}^{{commit}}"):
        base = text(folder, "merge-base", own, commit)
        # After an amend or a rebase, the commit has a successor here and is on no branch.
        is_rewritten = base != own and not text(folder, "for-each-ref", f"--contains={commit}")
        if base == commit or is_rewritten:
            return []
    problem = f"this checkout lacks the commit {commit[:12]}, from which the running release "
    problem += "was made, so this release may undo newer work"
    return [warning(f"stack {stack}", problem, "To keep that work, press Ctrl-C and run git pull.")]


def _project(stack_folder: str) -> str:
    """Return a folder of the stack's repository; a bundled stack's settings are in the project."""
    is_bundled = Path(stack_folder).resolve().is_relative_to(COLLECTION.resolve())
    return "." if is_bundled else stack_folder
