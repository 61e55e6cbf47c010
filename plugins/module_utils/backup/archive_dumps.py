# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Dump and load the databases of an archive's volumes, with the program of the scheduled backups.

A node may lack that program, so `program` is always a zip file of it, in Base64.
"""

from __future__ import annotations

import base64
import json
import shutil
import sys
import tempfile
from pathlib import Path

from ..engine import commands
from . import tar_files
from .tar_files import ArchiveError, Substitutes


def run_zipped(program: str, *arguments: str, text: str = "") -> str:
    """Return the program's output; `text` is its input. Raises ArchiveError."""
    with tempfile.NamedTemporaryFile(suffix=".zip") as file:
        file.write(base64.b64decode(program))
        file.flush()
        code, output, errors = commands.run([sys.executable, file.name, *arguments], text)
    if code:
        raise ArchiveError(" ".join(errors.split()))
    return output


def substitutes(program: str, volume: str, root: Path, folder: Path) -> Substitutes:
    """Write what replaces the databases of the volume at `root` into a new private folder."""
    folder.mkdir(mode=0o700)
    return Substitutes(
        **json.loads(run_zipped(program, "substitutes", volume, str(root), str(folder)))
    )


def unpack(program: str, volume: str, tar: Path, root: Path) -> None:
    """Unpack a volume into the empty folder `root`, and load its dump if it has one."""
    if not tar_files.unpack(tar, root):
        return
    # A server creates its files only in an empty folder.
    saved = (root / tar_files.DUMP_FOLDER).rename(root.with_name(f"{root.name}.dump"))
    try:
        run_zipped(program, "load", volume, str(root), str(saved))
    finally:
        shutil.rmtree(saved)
