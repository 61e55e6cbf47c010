# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Cache the bytecode of this collection's library, which Ansible would compile in every run.

The cache is outside the collection, because `ansible-galaxy collection verify` rejects added
folders. It has one entry per file, valid for exactly the source that it was compiled from.
"""

from __future__ import annotations

import hashlib
import marshal
import os
import sys
from collections.abc import Sequence
from contextlib import suppress
from importlib.machinery import ModuleSpec, SourceFileLoader
from importlib.util import MAGIC_NUMBER, spec_from_file_location
from pathlib import Path
from types import CodeType, ModuleType
from typing import cast

_PLUGINS = __name__.rsplit(".", 2)[0]
LIBRARY = (f"{_PLUGINS}.module_utils.", f"{_PLUGINS}.plugin_utils.")
_CHECKSUM_BYTES = hashlib.sha256().digest_size


def cache_in(folder: Path) -> None:
    """Use the cache for this process's later imports of the library."""
    if not any(isinstance(finder, Finder) for finder in sys.meta_path):
        sys.meta_path.insert(0, Finder(folder))


class Finder:
    """Finds the library's files, and leaves packages and all other imports to the next finder."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder

    def find_spec(
        self, name: str, path: Sequence[str] | None, _target: ModuleType | None = None, /
    ) -> ModuleSpec | None:
        if not name.startswith(LIBRARY):
            return None
        for package in path or ():
            file = os.path.join(package, f"{name.rpartition('.')[2]}.py")
            if os.path.isfile(file):
                entry = self._folder / f"{name}.{sys.implementation.cache_tag}"
                return spec_from_file_location(name, file, loader=_Loader(name, file, entry))
        return None


class _Loader(SourceFileLoader):
    """Compiles a file if its entry is missing, outdated or damaged."""

    def __init__(self, name: str, file: str, entry: Path) -> None:
        super().__init__(name, file)
        self._entry = entry

    def get_code(self, fullname: str) -> CodeType:
        file = os.path.realpath(self.get_filename(fullname))
        source = self.get_data(file)
        origin = MAGIC_NUMBER + os.fsencode(f"{sys.flags.optimize} {file}\n") + source
        with suppress(OSError):
            stored = self._entry.read_bytes()
            checksum, data = stored[:_CHECKSUM_BYTES], stored[_CHECKSUM_BYTES:]
            if checksum == hashlib.sha256(origin + data).digest():
                return cast("CodeType", marshal.loads(data))
        code = compile(source, file, "exec", dont_inherit=True)
        if not sys.dont_write_bytecode:
            data = marshal.dumps(code)
            # Concurrent runs need no lock, because the checksum also covers the bytecode.
            with suppress(OSError):
                self._entry.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
                self._entry.write_bytes(hashlib.sha256(origin + data).digest() + data)
        return code
