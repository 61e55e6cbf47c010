# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run git in a folder, without input from the user and without the network."""

from __future__ import annotations

import os
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

# Git sets these for a hook, with paths that fit only the hook's folder.
OF_HOOKS = ("GIT_DIR", "GIT_WORK_TREE")


class GitError(Exception):
    """Git is missing, or has failed. The text says why."""


def run(
    folder: str | Path, *words: str | Path, given: bytes = b""
) -> subprocess.CompletedProcess[bytes]:
    """Run git with `given` as its input. Raises GitError if it cannot be started."""
    variables = {name: value for name, value in os.environ.items() if name not in OF_HOOKS}
    # A partial clone would fetch a missing object, and might ask for a password.
    variables |= {"GIT_NO_LAZY_FETCH": "1", "GIT_TERMINAL_PROMPT": "0"}
    command = ["git", "-C", folder, *words]
    try:
        # The controller runs this too, where there is no module with a run_command.
        return subprocess.run(  # pylint: disable=ansible-bad-function
            command, input=given, env=variables, capture_output=True, check=False
        )
    except OSError as problem:
        raise GitError(f"git cannot be run: {problem.strerror}") from problem


def output(folder: str | Path, *words: str | Path) -> bytes:
    """Return the output of a command, whose paths are no patterns. Raises GitError."""
    done = run(folder, "--literal-pathspecs", *words)
    if done.returncode:
        raise GitError(" ".join(os.fsdecode(done.stderr).split()))
    return done.stdout


def text(folder: str | Path, *words: str | Path) -> str:
    """Return the output of a command, or nothing if it fails."""
    with suppress(GitError):
        return os.fsdecode(output(folder, *words)).strip()
    return ""


def tracked(folder: Path, *words: str | Path) -> list[str]:
    """Return the paths that `git ls-files` lists; none outside a repository, or without git."""
    with suppress(GitError):
        return _names(output(folder, "ls-files", "-z", *words))
    return []


def ignored(folder: Path) -> list[str]:
    """Return the ignored files and whole ignored folders below a folder; none without git."""
    words = ("--others", "--ignored", "--exclude-standard", "--directory")
    with suppress(GitError):
        return _names(output(folder, "ls-files", "-z", *words))
    with suppress(GitError, OSError), any_repository(folder) as options:
        return _names(output(folder, *options, "ls-files", "-z", *words))
    return []


@contextmanager
def any_repository(folder: Path) -> Iterator[list[str | Path]]:
    """Yield the options with which .gitignore also counts before `git init`.

    Raises GitError and OSError.
    """
    if not run(folder, "rev-parse").returncode:
        yield []
        return
    with tempfile.TemporaryDirectory() as scratch:
        run(folder, "init", "--quiet", "--bare", scratch)
        yield ["--git-dir", scratch, "--work-tree", folder.absolute()]


def _names(listing: bytes) -> list[str]:
    return os.fsdecode(listing).split("\0")[:-1]
