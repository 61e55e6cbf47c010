# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The engine's log stream: frames of 1 byte stream, 3 zero, 4 length (big endian), then the text.

The streams are 0 stdin, 1 stdout, 2 stderr and 3 the engine's own errors (moby, pkg/stdcopy). A
container with a terminal has no frames.
"""

from __future__ import annotations

HEADER = 8


def demultiplex(data: bytes) -> str:
    """Return the text of a whole log stream, even if its end is cut off."""
    if data[:1] not in b"\0\1\2\3" or data[1:4] not in b"\0\0\0":
        return data.decode("utf-8", "replace")
    text, start = bytearray(), 0
    while start < len(data):
        end = start + HEADER + int.from_bytes(data[start + 4 : start + HEADER], "big")
        text += data[start + HEADER : end]
        start = end
    return text.decode("utf-8", "replace")
