# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keep compiled Python code between runs, named by the hash of its source.

Ansible compiles a collection in every run, and a module with all its imports in every call.
controller_cache.py uses this file on the controller. node_cache.py copies it to a manager as
`usercustomize.py`, so it imports only the standard library.
"""

import _imp
import gc
import hashlib
import marshal
import os
import sys
import zipimport
import zlib
from collections.abc import Callable
from contextlib import suppress
from types import CodeType
from typing import Any

MOST_ENTRIES = 2000  # about 30 MB; a version of the collection needs up to 700


class Cache:
    """A folder of results. One that is unusable, or that others can write to, is ignored."""

    def __init__(self, folder: str) -> None:
        self._folder, self._is_private, self._is_trimmed = folder, False, False
        if not os.path.isabs(folder):  # the user has no home
            return
        with suppress(OSError):
            os.makedirs(folder, mode=0o700, exist_ok=True)
            found = os.stat(folder)
            self._is_private = found.st_uid == os.geteuid() and not found.st_mode & 0o077

    def code(self, source: bytes, filename: str) -> CodeType:
        """Return the code of a Python file. Raises SyntaxError."""
        code: CodeType = self.get(
            "code", source, lambda: compile(source, filename, "exec", dont_inherit=True)
        )
        # importlib does the same for a .pyc file that was moved.
        _imp._fix_co_filename(code, filename)  # type: ignore[attr-defined]
        return code

    def get(self, kind: str, source: bytes, compute: Callable[[], Any]) -> Any:
        """Return the result of `compute`, which must depend only on `kind` and `source`."""
        if not self._is_private:
            return compute()
        variant = f"{kind} {sys.version} {sys.flags.optimize}\n".encode()
        path = os.path.join(self._folder, hashlib.sha256(variant + source).hexdigest())
        with suppress(OSError), open(path, "rb") as file:
            checksum, data = file.read(4), file.read()
            if data and checksum == _checksum(data):  # a power loss may have damaged the file
                return marshal.loads(data)
        result = compute()
        with suppress(OSError, ValueError):
            self._store(path, marshal.dumps(result))
        return result

    def _store(self, path: str, data: bytes) -> None:
        if not self._is_trimmed:
            self._is_trimmed = True
            self._trim()
        part = f"{path}.{os.urandom(8).hex()}"
        try:
            with open(part, "xb") as file:
                file.write(_checksum(data) + data)
            os.replace(part, path)
        except OSError:
            os.unlink(part)

    def _trim(self) -> None:
        """Remove the older half of a full folder."""
        entries = list(os.scandir(self._folder))
        if len(entries) >= MOST_ENTRIES:
            entries.sort(key=lambda entry: entry.stat().st_mtime)
            for entry in entries[: -(MOST_ENTRIES // 2)]:
                os.unlink(entry.path)


def _checksum(data: bytes) -> bytes:
    return zlib.crc32(data).to_bytes(4, "big")


def cache_modules(cache: Cache) -> None:
    """Let Python take the code in a module's zip file from `cache`."""

    class Importer(zipimport.zipimporter):
        def __init__(self, path: str) -> None:
            if "_payload.zip" not in path:
                raise zipimport.ZipImportError(path)  # Python asks its other importers
            super().__init__(path)

        def get_filename(self, fullname: str) -> str:
            # The base class would compile the file to learn its name.
            stem = os.path.join(self.archive, self.prefix, fullname.rpartition(".")[2])
            return f"{stem}/__init__.py" if self.is_package(fullname) else f"{stem}.py"

        def get_code(self, fullname: str) -> CodeType:
            filename = self.get_filename(fullname)
            try:
                return cache.code(self.get_data(filename), filename)
            except OSError:  # the archive has only bytecode
                return super().get_code(fullname)

    sys.path_hooks.insert(0, Importer)


if __name__ == "usercustomize":
    os.environ.pop("PYTHONPATH", None)  # the programs that a module starts do not need it
    gc.set_threshold(50_000)  # imports create many objects and almost no garbage
    cache_modules(Cache(os.path.join(os.path.dirname(__file__), "code")))
