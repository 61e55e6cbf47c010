# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The engine's log stream: frames of 1 byte stream, 3 zero, 4 length (big endian), then the text.

The streams are 0 stdin, 1 stdout, 2 stderr and 3 the engine's own errors (moby, pkg/stdcopy). A
container with a terminal has no frames.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

HEADER = 8


def frames(pieces: Iterable[bytes]) -> Iterator[tuple[int, bytes]]:
    """Yield (stream, text) for each frame; unframed input is yielded by line as stream 1.

    A text includes its newline, unless the engine cut a long line. A truncated end is yielded too.
    """
    left, framed = b"", False
    for piece in pieces:
        if not left:
            framed = piece[:1] in (b"\0", b"\1", b"\2", b"\3") and piece[1:4] in b"\0\0\0"
        left += piece
        while True:
            if framed:
                size = HEADER + int.from_bytes(left[4:HEADER], "big")
                whole = len(left) >= HEADER and len(left) >= size
            else:
                size = left.find(b"\n") + 1
                whole = size > 0
            if not whole:
                break
            yield (left[0], left[HEADER:size]) if framed else (1, left[:size])
            left = left[size:]
    if rest := left[HEADER:] if framed else left:
        yield (left[0] if framed else 1), rest


def demultiplex(data: bytes) -> str:
    """The text of a whole log stream."""
    return b"".join(text for _stream, text in frames([data])).decode("utf-8", "replace")
