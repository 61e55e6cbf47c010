# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Open NaCl's secretbox (XSalsa20 and Poly1305), in which swarmkit stores its Raft log.

Neither OpenSSL nor Python has this cipher, and a node that was off for years may be unable to
install a package. The source is D. J. Bernstein, "Cryptography in NaCl", sections 7 to 9.
"""

from __future__ import annotations

import hmac
import struct
from collections.abc import Iterator, Sequence

_WORD = 0xFFFFFFFF
_COLUMNS = ((0, 4, 8, 12), (5, 9, 13, 1), (10, 14, 2, 6), (15, 3, 7, 11))
_ROWS = ((0, 1, 2, 3), (5, 6, 7, 4), (10, 11, 8, 9), (15, 12, 13, 14))
_BATCH = 1024  # blocks of 64 bytes


def decrypt(box: bytes, nonce: bytes, key: bytes) -> bytes | None:
    """Return the content of a box, or None if the key is wrong or the box is damaged."""
    if len(key) != 32 or len(nonce) != 24:
        return None
    tag, text = box[:16], box[16:]
    mixed = _mix(_state(key, nonce[:16]), 1)
    subkey = struct.pack("<8I", *(mixed[at] for at in (0, 5, 10, 15, 6, 7, 8, 9)))
    stream = b"".join(_stream(subkey, nonce[16:], (32 + len(text)) // 64 + 1))
    if not hmac.compare_digest(tag, _poly1305(text, stream[:32])):
        return None
    return (_number(text) ^ _number(stream[32 : 32 + len(text)])).to_bytes(len(text), "little")


def _number(data: bytes) -> int:
    return int.from_bytes(data, "little")


def _state(key: bytes, middle: bytes) -> tuple[int, ...]:
    parts = (b"expa", key[:16], b"nd 3", middle, b"2-by", key[16:], b"te k")
    return struct.unpack("<16I", b"".join(parts))


def _mix(state: Sequence[int], lanes: int) -> list[int]:
    """Apply Salsa20's rounds. `lanes` has a 1 at the lowest bit of each lane."""
    words, mask = list(state), _WORD * lanes
    for a, b, c, d in (_COLUMNS + _ROWS) * 10:
        for target, left, right, shift in (b, a, d, 7), (c, b, a, 9), (d, c, b, 13), (a, d, c, 18):
            total = (words[left] + words[right]) & mask
            words[target] ^= (total << shift | total >> (32 - shift)) & mask
    return words


def _stream(key: bytes, nonce: bytes, blocks: int) -> Iterator[bytearray]:
    """Yield the key stream.

    One block at a time would take minutes for a large snapshot. Each integer therefore holds the
    same word of many blocks, in lanes of 64 bits.
    """
    for first in range(0, blocks, _BATCH):
        count = min(_BATCH, blocks - first)
        lanes = _number(struct.pack("<Q", 1) * count)
        state = [word * lanes for word in _state(key, nonce + bytes(8))]
        state[8] = _number(struct.pack(f"<{count}Q", *range(first, first + count)))
        batch = bytearray(64 * count)
        for at, word in enumerate(_mix(state, lanes)):
            sums = (word + state[at]).to_bytes(8 * count, "little")
            for byte in range(4):
                batch[4 * at + byte :: 64] = sums[byte::8]
        yield batch


def _poly1305(text: bytes, key: bytes) -> bytes:
    factor, prime, total = _number(key[:16]) & 0x0FFFFFFC0FFFFFFC0FFFFFFC0FFFFFFF, 2**130 - 5, 0
    for at in range(0, len(text), 16):
        total = (total + _number(text[at : at + 16] + b"\x01")) * factor % prime
    return (total + _number(key[16:])).to_bytes(17, "little")[:16]
