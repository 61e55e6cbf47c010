"""Split the SQL of a dump into its entries, in constant memory.

The role volume_backup links to this file, so it imports only the standard library.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

_HEADER = re.compile(
    rb"-- (?:\w+ for )?Name: (.*); Type: ([A-Z ]+); Schema: .*?; Owner: ?([^;\r\n]*)"
)
_OPENING = re.compile(rb"""--|['"]|(?<![\w$])\$(?:[A-Za-z_]\w*)?\$""")


@dataclass(frozen=True)
class Entry:
    """The comment that pg_dump puts before each object. The lines before the first have no kind."""

    name: str = ""
    kind: str = ""
    owner: str = ""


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
