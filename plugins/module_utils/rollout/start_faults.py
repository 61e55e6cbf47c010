# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find why a container's program cannot start, from the first bytes of the files in its image.

The kernel reports most of these faults as "no such file or directory" or "exec format error".
"""

from __future__ import annotations

import io
import posixpath
import re
import struct
import tarfile
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ..engine.client import Engine, EngineError

HEAD_BYTES = 16384
MOST_LINKS = 8
MOST_WORDS = 12
DEFAULT_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
# A shell ends with these codes if it cannot run a command, or cannot find it.
SHELL_CODES = (126, 127)
SHELL_SCRIPT = re.compile(rb"(?:\xef\xbb\xbf)?#![^\n]*sh\b")
# The names of `uname -m` for the field e_machine of elf(5).
MACHINES = {21: "ppc64le", 22: "s390x", 62: "x86_64", 183: "aarch64", 243: "riscv64"}
PT_INTERP = 3


@dataclass(frozen=True)
class File:
    """A regular file's mode and first bytes."""

    mode: int
    head: bytes


Reader = Callable[[str], "File | None"]


def reader(engine: Engine, container: str) -> Reader:
    """Return a reader of a container's files, also after its end. It raises EngineError."""

    def read(path: str) -> File | None:
        for _link in range(MOST_LINKS):
            try:
                query = {"path": path}
                data = engine.raw(
                    "GET", f"/containers/{container}/archive", query, limit=HEAD_BYTES
                )
            except EngineError as error:
                if error.status == 404 and "No such container" not in str(error):
                    return None
                raise
            with tarfile.open(fileobj=io.BytesIO(data), mode="r|") as archive:
                entry = archive.next()
            if not (entry and entry.issym()):
                break
            path = posixpath.join(posixpath.dirname(path), entry.linkname)
        if not (entry and entry.isfile()):
            return None
        return File(entry.mode, data[entry.offset_data :][: entry.size])

    return read


def find(container: Mapping[str, Any], read: Reader, machine: str) -> list[str]:
    """Return the faults of the files that an ended container has run; `machine` is `uname -m`."""
    code = container["State"].get("ExitCode")
    if not code or code == 137:
        return []
    # An entrypoint or `sh -c` runs its arguments.
    line = " ".join([container["Path"], *(container.get("Args") or ())])
    words = re.findall(r"[\w./-]+", line.removeprefix(container["Path"]))
    words = [word for word in words if "/" in word or word.endswith(".sh")][:MOST_WORDS]
    faults = []
    for number, name in enumerate(dict.fromkeys([container["Path"], *words])):
        for path in _places(name, container["Config"], is_argument=number > 0):
            if file := read(path):
                is_script = path.endswith(".sh") or SHELL_SCRIPT.match(file.head)
                # `sh start.sh` only reads the file.
                is_read = re.search(rf"(?<![\w.])(ba|da|a)?sh (-[^c ]+ )*{re.escape(name)}", line)
                is_run = not number or (code in SHELL_CODES and _is_program(file) and not is_read)
                if is_run or is_script:
                    faults += [f"{path} {fault}" for fault in _faults(file, is_run, read, machine)]
                break
    return faults


def _places(name: str, config: Mapping[str, Any], is_argument: bool) -> list[str]:
    here = posixpath.normpath(posixpath.join(config.get("WorkingDir") or "/", name))
    if "/" in name:
        return [here]
    paths = [entry[5:] for entry in config.get("Env") or () if entry.startswith("PATH=")]
    found = [posixpath.join(folder, name) for folder in [DEFAULT_PATH, *paths][-1].split(":")]
    return [here, *found] if is_argument else found


def _is_program(file: File) -> bool:
    return file.head.removeprefix(b"\xef\xbb\xbf").startswith((b"#!", b"\x7fELF"))


def _faults(file: File, is_run: bool, read: Reader, machine: str) -> Iterator[str]:
    """Yield a file's faults. Unless the kernel has run it (`is_run`), a shell has only read it."""
    first = file.head.partition(b"\n")[0]
    if is_run and not file.mode & 0o111:
        yield "is not executable. Run chmod +x on its source, and commit that"
    if file.head.startswith(b"\x7fELF"):
        yield from _binary_faults(file.head, read, machine)
    elif first.endswith(b"\r"):
        yield (
            "has Windows line endings (CRLF). Save it with LF; the line `*.sh text eol=lf` in "
            ".gitattributes keeps it so"
        )
    elif is_run and first.startswith(b"\xef\xbb\xbf#!"):
        yield "begins with a byte order mark. Save it as UTF-8 without one"
    elif is_run and not first.startswith(b"#!"):
        yield "does not begin with #!. Add a first line such as #!/bin/sh"
    elif is_run and (found := re.match(rb"#!\s*(/[!-~]+)", first)) and not read(found[1].decode()):
        yield f"needs {found[1].decode()}, which the image lacks. Install it, or change that line"


def _binary_faults(head: bytes, read: Reader, machine: str) -> Iterator[str]:
    if len(head) < 64:
        return
    order = ">" if head[5] == 2 else "<"
    built = MACHINES.get(struct.unpack_from(f"{order}H", head, 18)[0])
    if built and built != machine and machine in MACHINES.values():
        yield f"is built for {built}, and this node is {machine}. Build it for the node"
    elif built and (loader := _loader(head, order)) and not read(loader):
        yield (
            f"needs the loader {loader}, which the image lacks. Link it statically, or build it "
            "with the image's C library"
        )


def _loader(head: bytes, order: str) -> str:
    """Return the dynamic loader that a 64-bit program names, or ""."""
    table, size, count = struct.unpack_from(f"{order}Q14xHH", head, 32)
    for start in range(table, min(table + size * count, len(head) - 40), size or 1):
        kind, offset, length = struct.unpack_from(f"{order}I4xQ16xQ", head, start)
        if kind == PT_INTERP and (found := re.fullmatch(rb"(/[!-~]+)\0", head[offset:][:length])):
            return found[1].decode()
    return ""
