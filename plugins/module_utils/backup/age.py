# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read and write files in the format of https://age-encryption.org/v1 as streams.

pyrage copies one file to another and blocks until it is done. A caller that packs or unpacks an
archive on the fly needs a file object, so pyrage runs in a thread, behind a pipe.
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
    """Return a new secret key; `str` gives its text, and `to_public` its recipient."""
    return pyrage.x25519.Identity.generate()


def identities(text: str) -> list[Any]:
    """Return the secret keys in an age identity file or in an SSH private key.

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
    """Parse public keys: `age1…`, or `ssh-ed25519 …` as in a `.pub` file.

    A text may have one key per line and comments, like a recipients file of age. Raises ValueError
    for anything else, with a text that begins in the middle of a sentence.
    """
    found = []
    for number, text in enumerate(texts, 1):
        try:
            # Reject an entry without a key too, because it was meant to name a recipient.
            found += [_recipient(line) for line in _key_lines(text) or [""]]
        except pyrage.RecipientError:
            # Do not print the entry: it may be a secret key that was given by mistake.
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


def _in_thread(work: Callable[[], None], pipe: io.FileIO) -> Future[None]:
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
        self._done = _in_thread(lambda: pyrage.encrypt_io(source, target, to), source)

    def writable(self) -> bool:
        return True

    def write(self, data: Any) -> int:
        left = memoryview(data)
        try:
            while left:
                left = left[self._pipe.write(left) :]
        except BrokenPipeError:  # the thread has ended, so raise its error
            self._raise_thread_error()
            raise
        return len(data)

    def _raise_thread_error(self) -> None:
        try:
            self._done.result()
        except pyrage.EncryptError as error:
            raise OSError(f"the archive could not be written ({error})") from None

    def close(self) -> None:
        if not self.closed:
            super().close()
            self._pipe.close()
            self._raise_thread_error()


class Reader(io.RawIOBase):
    """Decrypts a stream with one of the identities. Close the reader before its source.

    Raises SealedError for damaged or truncated data, even at the very end. `hint` is appended to
    the error if the identities may be the wrong ones.
    """

    def __init__(self, source: IO[bytes], using: Sequence[Any], hint: str = "") -> None:
        super().__init__()
        self._hint = hint
        read, write = os.pipe()
        self._pipe, target = io.FileIO(read), io.FileIO(write, "w")
        self._count = 0
        self._done = _in_thread(lambda: pyrage.decrypt_io(source, target, using), target)

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        count = self._pipe.readinto(buffer) or 0
        self._count += count
        if not count and len(buffer):
            self._raise_thread_error()
        return count

    def _raise_thread_error(self) -> None:
        try:
            self._done.result()
        except pyrage.DecryptError:
            why = "the identity is another one, or the file was changed"
            raise SealedError(why + self._hint) from None
        except OSError as error:
            if error.errno:  # an I/O error, not damaged content
                raise
            why = f"it was changed or cut off after {self._count >> 20} MiB"
            raise SealedError(why) from None

    def close(self) -> None:
        if not self.closed:
            super().close()
            self._pipe.close()
            # Wait until the thread frees the source. A caller that stops early gets no error.
            self._done.exception()
