# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Store a stack's env files in its vault file."""

from __future__ import annotations

import fcntl
import json
import os
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from pathlib import Path

from ...module_utils.engine import private_files
from ...module_utils.stackfile.definition import inventory_variable
from ..output import printing
from ..stackfile.env_files import PART, Stored
from ..stackfile.selection import bytes_of
from . import encrypted_files


def with_texts(file: Path, stack: str, stored: Stored, new: Mapping[str, str]) -> str:
    """Return the vault file's encrypted text with `new` texts. Raises OSError and ValueError."""
    encrypted_files.check_place(file)
    variable, content = inventory_variable(stack, PART), encrypted_files.read(file)
    if dict(content.get(variable) or {}) != stored.texts:
        raise ValueError(
            f"{variable}: {file} has just changed, or another file of the inventory overrides it. "
            f"Run this again, or change {', '.join(new)} in that other file."
        )
    content[variable] = encrypted_files.literal({**stored.texts, **new})
    return encrypted_files.encrypted(content)


@contextmanager
def locked(root: Path) -> Iterator[None]:
    """Keep other runs from changing the env files of the project in `root`. Raises OSError."""
    folder = os.open(root, os.O_RDONLY)
    try:
        with suppress(OSError):  # some network file systems cannot lock a folder
            fcntl.flock(folder, fcntl.LOCK_EX)
        yield
    finally:
        os.close(folder)


def write(path: Path, text: str) -> None:
    """Replace a file atomically. It keeps its mode and its links. Raises OSError."""
    path = path.resolve()
    mode = path.stat().st_mode if path.exists() else 0o600
    path.parent.mkdir(parents=True, exist_ok=True)
    private_files.write(path, text)
    path.chmod(mode)


def note_for_this_run(stack: str, paths: Mapping[str, Path]) -> None:
    """Note the files that this run has stored, because Ansible has already read the vault."""
    _note(stack).write_text(json.dumps({key: str(path) for key, path in paths.items()}), "utf-8")


def stored_in_this_run(stack: str) -> dict[str, str]:
    """Return the texts of the files that `note_for_this_run` got. Raises OSError."""
    paths = json.loads(_note(stack).read_bytes()) if _note(stack).exists() else {}
    return {key: bytes_of(Path(path)).decode() for key, path in paths.items()}


def _note(stack: str) -> Path:
    return printing.run_file(f"env-{stack}")
