# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Install the file that gives modules their bytecode cache; see runtime/node_cache.py."""

from __future__ import annotations

import shutil
from contextlib import suppress
from pathlib import Path

from . import private_files


def install(folder: Path, source: str) -> None:
    """Write the file, and remove the folders of other versions. A failure only costs time."""
    with suppress(OSError):
        for part in (folder.parent, folder):
            part.mkdir(mode=0o700, parents=True, exist_ok=True)
        if private_files.ensure(folder / "usercustomize.py", source):
            for other in set(folder.parent.iterdir()) - {folder}:
                shutil.rmtree(other)
