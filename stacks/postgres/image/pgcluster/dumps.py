"""Read a file of pg_dump as SQL, entry by entry and in constant memory."""

from __future__ import annotations

import contextlib
import re
import subprocess
import tempfile
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import IO

from .system import ClusterError

_HEADER = re.compile(
    rb"-- (?:\w+ for )?Name: (.*); Type: ([A-Z ]+); Schema: .*?; Owner: ?([^;\r\n]*)"
)
_OPENING = re.compile(rb"""--|['"]|(?<![\w$])\$(?:[A-Za-z_]\w*)?\$""")
_REMEDY = "Make a new one with pg_dump --format=custom."


@dataclass(frozen=True)
class Entry:
    """The comment that pg_dump puts before each object. The lines before the first have no kind."""

    name: str = ""
    kind: str = ""
    owner: str = ""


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


def lines(sql: Iterable[bytes]) -> Iterator[tuple[Entry, bytes, bool]]:
    """Yield each line with its entry, and whether it begins outside of rows and quoted text."""
    entry, quote, source = Entry(), b"", iter(sql)
    for line in source:
        if not quote and (header := _HEADER.match(line)):
            entry = Entry(*(part.decode(errors="replace") for part in header.groups()))
        yield entry, line, not quote
        quote = _open_quote(line, quote)
        if not quote and entry.kind == "TABLE DATA" and line.rstrip().endswith(b" FROM stdin;"):
            yield from ((entry, rows, False) for rows in _rows(source))


def _rows(source: Iterator[bytes]) -> Iterator[bytes]:
    """Yield the rows of a COPY in blocks, with the line that ends them."""
    block = bytearray()
    for row in source:
        block += row
        if row in (b"\\.\n", b"\\.\r\n"):
            break
        if len(block) > 2**16:
            yield bytes(block)
            block.clear()
    yield bytes(block)


def _open_quote(line: bytes, quote: bytes) -> bytes:
    """Return the quote that is open after a line. pg_dump escapes a quote only by doubling it."""
    position = 0
    while True:
        if quote:
            if (end := line.find(quote, position)) < 0:
                return quote
            position = end + len(quote)
        opening = _OPENING.search(line, position)
        if not opening or opening[0] == b"--":
            return b""
        quote, position = opening[0], opening.end()
