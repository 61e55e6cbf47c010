# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""sealed_archive with the deprecated option `path`: one folder in one file, opened by a key."""

from __future__ import annotations

import secrets
from collections.abc import Mapping
from functools import partial
from pathlib import Path
from typing import Any

from ..engine.private_files import private
from . import archive, sealed


def _key(path: Path, make: bool, check_mode: bool) -> tuple[str, bool]:
    """Return (the key, whether it was just generated)."""
    if path.exists() or not make:
        return archive.secret_of(path, "key"), False
    key = secrets.token_hex(32)
    if not check_mode:
        path.parent.mkdir(parents=True, exist_ok=True, mode=0o700)
        with open(path, "x", encoding="utf-8", opener=private) as file:
            file.write(f"{key}\n")
    return key, True


def _outdated(path: Path, key_file: Path, keep: int) -> list[Path]:
    """Return same-suffix files except the last `keep` by name, `path` and the key file."""
    same = {one for one in archive.there(path.parent) if one.suffix == path.suffix}
    kind = sorted(one for one in {*same, path} if one.resolve() != key_file.resolve())
    return [one for one in kind[:-keep] if one != path] if keep > 0 else []


def run(params: Mapping[str, Any], check_mode: bool) -> dict[str, Any]:
    """Return the module's result. Raises ArchiveError, SealedError, OSError and TarError."""
    if not sealed.HAS_CRYPTOGRAPHY:
        raise archive.ArchiveError(archive.lacking("Archives with a key_file", "cryptography"))
    path, folder, key_file = (Path(params[name]) for name in ("path", "folder", "key_file"))
    sealing = params["state"] == "sealed"
    if sealing and not folder.is_dir():
        raise archive.ArchiveError(f"{folder} is not a directory")
    key, made = _key(key_file, sealing, check_mode)
    opener = partial(sealed.Reader, key=key)
    if not sealing:
        found = archive.unseal(path, opener, None if check_mode else folder)
        return {**found, "removed": [], "key_made": False}
    manifest = params["manifest"] or {}
    found = {"manifest": manifest, "files": {}, "bytes": 0}
    removed = _outdated(path, key_file, params["keep"])
    if not check_mode:
        names = archive.names_in(folder, params["leave_out"] or ())
        writer = partial(sealed.Writer, key=key)
        found = archive.write(path, folder, names, manifest, writer, opener)
        for old_file in removed:
            old_file.unlink()
    return {**found, "removed": [one.name for one in removed], "key_made": made}
