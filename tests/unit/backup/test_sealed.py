"""Archives of earlier versions: what comes out is what went in, whatever was done is noticed."""

import io
import os
from collections.abc import Callable

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import sealed
from ansible_collections.monsterstack.swarm.plugins.module_utils.backup.age import SealedError
from ansible_collections.monsterstack.swarm.plugins.module_utils.backup.sealed import (
    MAGIC,
    PIECE,
    SALT,
    TAG,
    Reader,
)
from ansible_collections.monsterstack.swarm.tests.unit.earlier_archives import seal

HEAD = len(MAGIC) + SALT


def unseal(data: bytes, key: str = "key") -> bytes:
    return io.BufferedReader(Reader(io.BytesIO(data), key)).read()


@pytest.mark.parametrize("size", [0, 1, PIECE - 1, PIECE, PIECE + 1, 3 * PIECE + 7])
def test_decryption_returns_the_original_data(size: int) -> None:
    data = os.urandom(size)
    assert unseal(seal(data)) == data


THREE = seal(os.urandom(2 * PIECE + 5))


def flipped(data: bytes, at: int) -> bytes:
    return data[:at] + bytes([data[at] ^ 1]) + data[at + 1 :]


def swapped(data: bytes) -> bytes:
    size = PIECE + TAG
    one, two = data[HEAD : HEAD + size], data[HEAD + size : HEAD + 2 * size]
    return data[:HEAD] + two + one + data[HEAD + 2 * size :]


SPOILT: dict[str, tuple[Callable[[bytes], bytes], str]] = {
    "empty": (lambda _: b"", "not a sealed archive"),
    "something else": (lambda _: b"PK\x03\x04" * 100, "not a sealed archive"),
    "only the head": (lambda data: data[:HEAD], "another one, or the file was changed"),
    "another salt": (lambda data: flipped(data, len(MAGIC)), "another one"),
    "a bit in the first piece": (lambda data: flipped(data, HEAD + 9), "another one"),
    "a bit in the last piece": (lambda data: flipped(data, len(data) - 1), "after 2 MiB"),
    "cut off between pieces": (lambda data: data[: HEAD + 2 * (PIECE + TAG)], "after 1 MiB"),
    "cut off in a piece": (lambda data: data[: HEAD + PIECE + 99], "after 1 MiB"),
    "two pieces in the wrong order": (swapped, "another one"),
    "something appended": (lambda data: data + b"x", "after 2 MiB"),
}


@pytest.mark.parametrize(("spoil", "why"), SPOILT.values(), ids=SPOILT)
def test_a_corrupted_archive_is_rejected(spoil: Callable[[bytes], bytes], why: str) -> None:
    with pytest.raises(SealedError, match=why):
        unseal(spoil(THREE))


def test_a_wrong_key_is_rejected() -> None:
    with pytest.raises(SealedError, match="the key is another one"):
        unseal(THREE, "kex")


def test_the_cryptography_library_is_installed() -> None:
    assert sealed.HAS_CRYPTOGRAPHY
