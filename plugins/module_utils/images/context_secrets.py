# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the controller's secrets in a build context, where `COPY .` would put them in an image."""

from __future__ import annotations

import os
import re
from collections.abc import Collection, Iterable
from contextlib import suppress
from pathlib import Path

# These names are recognised anywhere, because they may belong to another inventory: the vault
# password of `init`, exported credentials, and archives.
NAMES = re.compile(
    r"\.vault-password|00-credentials\.yml|.+-\d{8}T\d{6}Z\.(?:cluster|credentials)(?:\..+)?"
)
# A credentials folder has at least two of these files.
CREDENTIALS = (
    *("cluster_id", "cluster_hosts", "secret_key", "swarm_unlock_key", "backup_identity"),
    *("registry_password", "registry_ca.key", "edge_ca.key"),
)
PLACEHOLDERS = {".gitkeep", ".gitignore"}


def within(context: str, secrets: Iterable[str]) -> list[str]:
    """Return the secret files and folders that are inside a context, relative to it.

    Links are followed, also those in a secret folder.
    """
    paths = [Path(path) for path in secrets]
    paths += [entry for path in paths for entry in _entries(path) if os.path.islink(entry)]
    root = Path(os.path.realpath(context))
    real = (Path(os.path.realpath(path)) for path in paths)
    return sorted({path.relative_to(root).as_posix() for path in real if root in path.parents})


def holds_credentials(folder: Path) -> bool:
    return sum(os.path.isfile(folder / name) for name in CREDENTIALS) > 1


def is_secret(path: Path, known: Collection[Path]) -> bool:
    """Return whether a path stays out of a context. `known` are the secrets of this run.

    A folder with nothing but secrets stays out too, so that the sources have the same hash on a
    controller that lacks it.
    """
    if os.path.islink(path) or not os.path.isdir(path):
        return path in known or bool(NAMES.fullmatch(path.name))
    entries = _entries(path)
    if path in known:
        return any(entry.name not in PLACEHOLDERS for entry in entries)
    return holds_credentials(path) or (
        bool(entries) and all(is_secret(entry, known) for entry in entries)
    )


def _entries(folder: Path) -> list[Path]:
    with suppress(OSError):
        return list(folder.iterdir())
    return []
