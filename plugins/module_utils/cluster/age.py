# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Files in the format of https://age-encryption.org/v1, written and read as streams.

pyrage takes a file to read from and one to write to, and returns when all is done. Whoever packs or
unpacks an archive on the way needs a file of its own, so pyrage works in a thread, behind a pipe.
"""

from __future__ import annotations

import io
import os
from collections.abc import Callable, Iterable, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from typing import IO, Any

try:
    import pyrage

    HAS_PYRAGE = True
except ImportError:
    HAS_PYRAGE = False

MAGIC = b"age-encryption.org/v1\n"


class SealedError(Exception):
    """The file cannot be opened; the text says why, and begins in the middle of a sentence."""


def make_identity() -> Any:
    """A new secret key; `str` gives its text, `to_public` the recipient that belongs to it."""
    return pyrage.x25519.Identity.generate()


def identities(text: str) -> list[Any]:
    """The secret keys of an identity file as age takes it, or the one of an SSH private key.

    Raises ValueError for anything else, with a text that begins in the middle of a sentence.
    """
    if text.lstrip().startswith("-----BEGIN"):
        try:
            return [pyrage.ssh.Identity.from_buffer(f"{text.strip()}\n".encode())]
        except pyrage.IdentityError as error:
            raise ValueError(f"an SSH key that cannot be used: {error}") from None
    try:
        found = [pyrage.x25519.Identity.from_str(secret) for secret in _key_lines(text)]
    except pyrage.IdentityError:
        found = []
    if not found:
        raise ValueError("no identity of age, which is a line AGE-SECRET-KEY-1…")
    return found


def recipients(texts: Iterable[str]) -> list[Any]:
    """Public keys: `age1…`, or `ssh-ed25519 …` as it stands in a file `.pub`.

    A text may have several, one a line, and comments, as a recipients file of age has.
    Raises ValueError for anything else, with a text that begins in the middle of a sentence.
    """
    found = []
    for number, text in enumerate(texts, 1):
        try:
            # An entry without a key is refused like a wrong one: somebody was meant by it.
            found += [_recipient(line) for line in _key_lines(text) or [""]]
        except pyrage.RecipientError:
            # Its text is not shown: it may be the secret key, taken for the public one.
            raise ValueError(
                f"entry {number} is not a public key age1… or ssh-ed25519 …, or several, one a line"
            ) from None
    return found


def _recipient(line: str) -> Any:
    words = line.split()
    # YAML folds lines into one, and the next key would pass for the comment of an SSH key.
    if line.startswith("ssh-") and not any(word.startswith(("AAAA", "age1")) for word in words[2:]):
        return pyrage.ssh.Recipient.from_str(" ".join(words[:2]))
    return pyrage.x25519.Recipient.from_str(line)


def _key_lines(text: str) -> list[str]:
    lines = [line.strip() for line in text.splitlines()]
    return [line for line in lines if line and not line.startswith("#")]


def _beside(work: Callable[[], None], pipe: io.FileIO) -> Future[None]:
    """Start the work in a thread, which closes its end of the pipe when it is over."""

    def run() -> None:
        with pipe:
            work()

    threads = ThreadPoolExecutor(1)
    done = threads.submit(run)
    threads.shutdown(wait=False)
    return done


class Writer(io.RawIOBase):
    """Encrypts what is written to it; only `close` makes the file complete."""

    def __init__(self, target: IO[bytes], to: Sequence[Any]) -> None:
        super().__init__()
        read, write = os.pipe()
        source, self._pipe = io.FileIO(read), io.FileIO(write, "w")
        self._done = _beside(lambda: pyrage.encrypt_io(source, target, to), source)

    def writable(self) -> bool:
        return True

    def write(self, data: Any) -> int:
        left = memoryview(data)
        try:
            while left:
                left = left[self._pipe.write(left) :]
        except BrokenPipeError:  # the thread has ended, and knows why
            self._judge()
            raise
        return len(data)

    def _judge(self) -> None:
        try:
            self._done.result()
        except pyrage.EncryptError as error:
            raise OSError(f"the archive could not be written ({error})") from None

    def close(self) -> None:
        if not self.closed:
            super().close()
            self._pipe.close()
            self._judge()


class Reader(io.RawIOBase):
    """What was encrypted to one of the identities; to be closed before its source.

    Raises SealedError for what is not whole, also at the very end. `hint` ends its text where the
    identities may be the wrong ones.
    """

    def __init__(self, source: IO[bytes], using: Sequence[Any], hint: str = "") -> None:
        super().__init__()
        self._hint = hint
        read, write = os.pipe()
        self._pipe, target = io.FileIO(read), io.FileIO(write, "w")
        self._count = 0
        self._done = _beside(lambda: pyrage.decrypt_io(source, target, using), target)

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        count = self._pipe.readinto(buffer) or 0
        self._count += count
        if not count and len(buffer):
            self._judge()
        return count

    def _judge(self) -> None:
        try:
            self._done.result()
        except pyrage.DecryptError:
            why = "the identity is another one, or the file was changed"
            raise SealedError(why + self._hint) from None
        except OSError as error:
            if error.errno:  # of the disk, not of what it holds
                raise
            why = f"it was changed or cut off after {self._count >> 20} MiB"
            raise SealedError(why) from None

    def close(self) -> None:
        if not self.closed:
            super().close()
            self._pipe.close()
            # Whoever stops early gets no verdict, but the source is free afterwards.
            self._done.exception()
