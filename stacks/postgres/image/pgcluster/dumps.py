"""Read a file of pg_dump as SQL, in constant memory."""

from __future__ import annotations

import contextlib
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import IO

from .system import ClusterError

_REMEDY = "Make a new one with pg_dump --format=custom."


@contextlib.contextmanager
def opened(dump: Path) -> Iterator[IO[bytes]]:
    """Yield the SQL of a dump in the format plain, custom or tar, with or without gzip."""
    read = 'gzip --decompress --stdout --force <"$0"'
    probe = subprocess.run(["sh", "-c", f"{read} | head -c 512", dump], capture_output=True)
    if probe.stdout.startswith((b"PGDMP", b"toc.dat")):
        form = "custom" if probe.stdout.startswith(b"PGDMP") else "tar"
        read += f" | pg_restore --format={form} --file=-"
    with tempfile.TemporaryFile() as errors:
        with subprocess.Popen(
            ["sh", "-c", read, dump], stdout=subprocess.PIPE, stderr=errors
        ) as sh:
            assert sh.stdout
            yield sh.stdout
        if sh.returncode:
            errors.seek(0)
            reason = " ".join(errors.read(800).decode(errors="replace").split())
            raise ClusterError(f"dump: it cannot be read: {reason}. {_REMEDY}")


def measure(dump: Path) -> int:
    """Return the size of the SQL in bytes. Raises ClusterError unless the dump is complete."""
    with opened(dump) as sql:
        start = end = sql.read(4096)
        size = len(start)
        while block := sql.read(2**20):
            size, end = size + len(block), end[-4096:] + block[-4096:]
    if b"database cluster dump" in start or b"-- PostgreSQL database dump" not in start:
        raise ClusterError(f"dump: it is not the output of pg_dump for one database. {_REMEDY}")
    if b"-- PostgreSQL database dump complete" not in end:
        raise ClusterError(f"dump: its end is missing. {_REMEDY}")
    return size
