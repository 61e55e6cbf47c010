# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read which version of a database server wrote the files in a folder."""

from __future__ import annotations

import re
from contextlib import suppress
from pathlib import Path

# PostgreSQL's folder may be the mount, a folder in it, or 18/docker since version 18.
_POSTGRES = ("PG_VERSION", "*/PG_VERSION", "[0-9]*/*/PG_VERSION")
_UPGRADE_FILES = ("mariadb_upgrade_info", "mysql_upgrade_info", "mysql_upgrade_history")
_VERSION = re.compile(r"\d+\.\d+\.\d+")


def versions(folder: str) -> list[tuple[str, str]]:
    """Return (server, version) for each version file. The list is empty for other folders."""
    result: list[tuple[str, str]] = []
    for pattern in _POSTGRES:
        for file in Path(folder).glob(pattern):
            result += [("PostgreSQL", number) for number in re.findall(r"^[\d.]+", _text(file))]
    for name in _UPGRADE_FILES:
        text = _text(Path(folder, name))
        if numbers := _VERSION.findall(text):
            result.append(("MariaDB" if "MariaDB" in text else "MySQL", numbers[-1]))
    return result


def _text(file: Path) -> str:
    # A container wrote the folder, so the name may be a link to a file of the host, or a pipe.
    with suppress(OSError):
        if file.is_file() and not file.is_symlink():
            with file.open(encoding="ascii", errors="replace") as stream:
                return stream.read(2**16)
    return ""
