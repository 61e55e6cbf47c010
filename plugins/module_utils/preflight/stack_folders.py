# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the stack files in a folder."""

from __future__ import annotations

import re
from pathlib import Path

from ..stackfile.conversion import ENDINGS
from ..stackfile.yaml_parser import MAX_BYTES

# Match text, not YAML, so that an invalid stack file is found too and gets its own error.
_SERVICES = re.compile(rb'(?m)^(?:\xef\xbb\xbf)?(?:services|include|[ {]*"services") *:')


def is_override(name: str) -> bool:
    return Path(name).stem.endswith(".override")


def has_services(file: Path) -> bool:
    """Whether a file can be read, and has `services` or `include` at its top level."""
    try:
        with file.open("rb") as opened:
            return bool(_SERVICES.search(opened.read(MAX_BYTES)))
    except OSError:
        return False


def stack_files_in(folder: Path) -> list[str]:
    """Return the sorted names of a folder's visible stack files, whatever they are called."""
    files = (one for one in folder.glob("[!.]*") if one.suffix in ENDINGS and one.is_file())
    return sorted(one.name for one in files if has_services(one))
