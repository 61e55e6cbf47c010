"""Age files: what comes out is what went in, whatever was done is noticed, and `age` opens them."""

import io
import os
import shutil
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pyrage
import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup.age import (
    MAGIC,
    Reader,
    SealedError,
    Writer,
    identities,
    make_identity,
    recipients,
)

# As the format has it: pieces of 64 KiB, each with a tag.
PIECE, TAG, NONCE = 1 << 16, 16, 16
MINE, OTHER = make_identity(), make_identity()


def seal(data: bytes, *to: Any, step: int = 300_000) -> bytes:
    target = io.BytesIO()
    with Writer(target, to or [MINE.to_public()]) as writer:
        for start in range(0, len(data), step):
            assert writer.write(data[start : start + step]) == len(data[start : start + step])
    return target.getvalue()


def unseal(data: bytes, *using: Any) -> bytes:
    with io.BufferedReader(Reader(io.BytesIO(data), using or [MINE])) as reader:
        return reader.read()


@pytest.mark.parametrize("size", [0, 1, PIECE - 1, PIECE, PIECE + 1, 30 * PIECE + 7])
def test_encrypted_data_decrypts_with_our_reader_and_with_pyrage(size: int) -> None:
    data = os.urandom(size)
    sealed = seal(data)
    assert unseal(sealed) == data
    # And for whoever has nothing of ours.
    assert pyrage.decrypt(sealed, [MINE]) == data


def test_encryption_is_randomised_and_hides_the_plaintext() -> None:
    data = b"hush " * 1000
    one, two = seal(data), seal(data)
    assert one != two
    assert b"hush" not in one


TWENTY = seal(os.urandom(20 * PIECE + 5))
FIRST = TWENTY.index(b"\n", TWENTY.index(b"\n--- ") + 1) + 1 + NONCE


def flipped(data: bytes, at: int) -> bytes:
    return data[:at] + bytes([data[at] ^ 1]) + data[at + 1 :]


def swapped(data: bytes) -> bytes:
    size = PIECE + TAG
    one, two = data[FIRST : FIRST + size], data[FIRST + size : FIRST + 2 * size]
    return data[:FIRST] + two + one + data[FIRST + 2 * size :]


SPOILT: dict[str, tuple[Callable[[bytes], bytes], str]] = {
    "empty": (lambda _: b"", "another one, or the file was changed"),
    "something else": (lambda _: b"PK\x03\x04" * 100, "another one, or the file was changed"),
    "only the head": (lambda data: data[:FIRST], "cut off after 0 MiB"),
    "a bit in the head": (lambda data: flipped(data, len(MAGIC) + 20), "another one"),
    "a bit in the first piece": (lambda data: flipped(data, FIRST + 9), "after 0 MiB"),
    "a bit in the last piece": (lambda data: flipped(data, len(data) - 1), "after 1 MiB"),
    "cut off between pieces": (lambda data: data[: FIRST + 17 * (PIECE + TAG)], "after 1 MiB"),
    "cut off in a piece": (lambda data: data[: FIRST + PIECE + 99], "after 0 MiB"),
    "two pieces in the wrong order": (swapped, "after 0 MiB"),
    "something appended": (lambda data: data + b"x", "after 1 MiB"),
}


@pytest.mark.parametrize(("spoil", "why"), SPOILT.values(), ids=SPOILT)
def test_a_truncated_or_modified_file_fails_to_decrypt(
    spoil: Callable[[bytes], bytes], why: str
) -> None:
    with pytest.raises(SealedError, match=why):
        unseal(spoil(TWENTY))


def test_decryption_with_the_wrong_identity_fails() -> None:
    with pytest.raises(SealedError, match="the identity is another one"):
        unseal(TWENTY, OTHER)


def test_each_recipient_can_decrypt_the_file() -> None:
    sealed = seal(b"x", MINE.to_public(), OTHER.to_public())
    assert [unseal(sealed, MINE), unseal(sealed, OTHER)] == [b"x", b"x"]


def test_an_unfinished_file_does_not_open() -> None:
    target = io.BytesIO()
    writer = Writer(target, [MINE.to_public()])
    writer.write(b"x" * (40 * PIECE))
    unfinished = target.getvalue()
    writer.close()
    with pytest.raises(SealedError):
        unseal(unfinished)


def test_a_reader_closes_cleanly_after_a_partial_read() -> None:
    source = io.BytesIO(TWENTY)
    with Reader(source, [MINE]) as reader:
        assert reader.read(1)
    source.close()


class Full(io.RawIOBase):
    """A disk without room."""

    def writable(self) -> bool:
        return True

    def write(self, _data: Any) -> int:
        raise OSError(28, "No space left on device")


def test_a_full_disk_raises_its_error_on_write_and_on_close() -> None:
    full: Any = Full()
    writer = Writer(full, [MINE.to_public()])
    for step in (lambda: writer.write(bytes(40 * PIECE)), writer.close):
        with pytest.raises(OSError, match="No space left on device"):
            step()


@pytest.fixture
def ssh(tmp_path: Path) -> Path:
    path = tmp_path / "id_ed25519"
    words = ["-q", "-t", "ed25519", "-N", "", "-C", "ann at home", "-f", str(path)]
    subprocess.run(["ssh-keygen", *words], check=True)
    return path


def test_an_ssh_key_pair_encrypts_and_decrypts(ssh: Path) -> None:
    sealed = seal(b"x", *recipients([ssh.with_suffix(".pub").read_text()]))
    assert unseal(sealed, *identities(ssh.read_text().strip())) == b"x"


def test_every_key_of_a_multiline_recipient_entry_can_decrypt(ssh: Path) -> None:
    """Each line of an entry is a recipient. Two keys on one line are rejected, because the second
    would count as the SSH key's comment."""
    public = ssh.with_suffix(".pub").read_text().strip()
    sealed = seal(b"x", *recipients([f"{public}\n# the others\n\n{OTHER.to_public()}\n"]))
    for identity in (OTHER, *identities(ssh.read_text())):
        assert unseal(sealed, identity) == b"x"
    for folded in (f"{public} {public}", f"{public} {OTHER.to_public()}"):
        with pytest.raises(ValueError, match="one a line"):
            recipients([folded])


def test_an_identity_file_may_have_comments_and_several_keys() -> None:
    text = f"# created: today\n# public key: {OTHER.to_public()}\n{OTHER}\n\n{MINE}\n"
    assert unseal(TWENTY, *identities(text)) == unseal(TWENTY)


IDENTITIES = {
    "nothing": "# public key: age1…\n",
    "the public key": str(MINE.to_public()),
    "a key of an earlier version": "0f" * 32,
    "no key of SSH": "-----BEGIN OPENSSH PRIVATE KEY-----\nAAAA\n-----END OPENSSH PRIVATE KEY-----",
}


@pytest.mark.parametrize("text", IDENTITIES.values(), ids=IDENTITIES)
def test_an_invalid_identity_is_rejected(text: str) -> None:
    with pytest.raises(ValueError, match=r"no identity of age|an SSH key that cannot be used"):
        identities(text)


RECIPIENTS = {"cut off": "age1ql3z7hjy54", "no key of SSH": "ssh-ed25519 AAAA", "empty": ""}


@pytest.mark.parametrize("text", [*RECIPIENTS.values(), str(OTHER)], ids=[*RECIPIENTS, "secret"])
def test_an_invalid_recipient_is_rejected_without_printing_a_secret_key(text: str) -> None:
    with pytest.raises(ValueError, match="entry 2 is not a public key") as refused:
        recipients([str(MINE.to_public()), text])
    assert str(OTHER) not in str(refused.value)


@pytest.mark.skipif(not shutil.which("age"), reason="the program age is not installed")
def test_the_age_program_decrypts_our_files(tmp_path: Path) -> None:
    (tmp_path / "identity").write_text(f"{MINE}\n")
    (tmp_path / "sealed").write_bytes(seal(b"hello"))
    command = ["age", "-d", "-i", str(tmp_path / "identity"), str(tmp_path / "sealed")]
    assert subprocess.run(command, capture_output=True, check=True).stdout == b"hello"
