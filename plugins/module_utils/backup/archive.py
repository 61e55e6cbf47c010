# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Create, open and prune the encrypted backup files on the controller.

A file is a gzipped tar, encrypted with age. Its first member holds the manifest, and the size and
SHA-256 of every other member.
"""

from __future__ import annotations

import hashlib
import io
import json
import os
import sys
import tarfile
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Any

from ..credential.plan import CLUSTER_FILE, HOSTS_FILE
from ..engine.private_files import private
from . import age, archive_plan, sealed

MANIFEST = "manifest.json"
BUFFER = 1 << 20
# A function that returns the decrypted stream of an encrypted file.
Opener = Callable[[IO[bytes]], io.RawIOBase]


class ArchiveError(Exception):
    """An error for the user; the text is a sentence without its full stop."""


def lacking(what: str, library: str) -> str:
    """Return the error for a library that is missing in ansible-playbook's Python."""
    return (
        f"{what} need the Python library {library}, and {sys.executable} has none: run "
        f"'{sys.executable} -m pip install {library}'"
    )


class Keys:
    """The recipients and identities of archives, from the fields of KeySources.

    A key file is read only when it is needed.
    """

    def __init__(self, given: Mapping[str, Any]) -> None:
        if not age.HAS_PYRAGE:
            raise ArchiveError(lacking("Backups", "pyrage"))
        self._given = given
        # These key files are left out of the archives that they decrypt.
        self.files = [Path(given["identity_file"]), Path(given["key_file"])]

    @property
    def of_others(self) -> bool:
        """Whether only the owners of the inventory's public keys can open new archives."""
        return bool(self._given["recipients"])

    @property
    def opened_with(self) -> str:
        """A description, for messages, of the key that opens new archives."""
        if self.of_others:
            return "a secret key of backup_recipients"
        return self._identity_place

    @property
    def _identity_place(self) -> str:
        if self._given["identity"]:
            return "backup_identity of the inventory"
        return str(self._given["identity_file"])

    def recipients(self, make: bool) -> tuple[list[Any], bool]:
        """Return (recipients, whether a new identity was generated); `make` saves it.

        Raises ArchiveError for keys that nothing can be encrypted to.
        """
        if self.of_others:
            try:
                return age.recipients(self._given["recipients"]), False
            except ValueError as error:
                raise ArchiveError(f"backup_recipients: {error}") from None
        path = Path(self._given["identity_file"])
        if not self._given["identity"] and not path.exists():
            if self._given["key"]:
                raise ArchiveError(
                    "backup_key of the inventory opens archives of earlier versions alone, and new "
                    "ones are age files: give backup_recipients or backup_identity too"
                )
            identity = age.make_identity()
            if make:
                write_identity(path, identity)
            return [identity.to_public()], True
        found = self._identities()
        if not all(hasattr(identity, "to_public") for identity in found):
            raise ArchiveError(
                f"{path} is an SSH key: it opens archives, but to make them its public key must "
                "be in backup_recipients"
            )
        return [identity.to_public() for identity in found], False

    def open(self, raw: IO[bytes]) -> io.RawIOBase:
        """Return the decrypted stream of an archive in the current or the earlier format."""
        head = raw.read(max(len(age.MAGIC), len(sealed.MAGIC)))
        raw.seek(0)
        if head.startswith(age.MAGIC):
            hint = f". The identity that was tried is {self._identity_place}"
            if not self._given["identity"]:
                hint += ". If the right one is elsewhere, set its path in backup_identity_file"
            return age.Reader(raw, self._identities(), hint)
        if not head.startswith(sealed.MAGIC):
            raise age.SealedError("it is not a sealed archive of monsterstack.swarm")
        if not sealed.HAS_CRYPTOGRAPHY:
            raise ArchiveError(lacking("archives of earlier versions", "cryptography"))
        key = (self._given["key"] or "").strip()
        return sealed.Reader(raw, key or secret_of(Path(self._given["key_file"]), "key"))

    def _identities(self) -> list[Any]:
        path, text = self._given["identity_file"], self._given["identity"]
        try:
            return age.identities(text or secret_of(Path(path), "identity"))
        except ValueError as error:
            raise ArchiveError(f"{self._identity_place} holds {error}") from None


def secret_of(path: Path, what: str) -> str:
    """Return the text of the file with the `identity`, or with the `key` of earlier versions."""
    if not path.is_file():
        raise ArchiveError(
            f"the {what} is not in {path}: without it no archive can be opened. If it is kept "
            f"elsewhere, set its path in backup_{what}_file"
        )
    try:
        text = path.read_text(encoding="utf-8").strip()
    except UnicodeDecodeError:
        raise ArchiveError(f"the file {path} is not text: it has to hold the {what}") from None
    if not text:
        raise ArchiveError(f"the file {path} is empty: it has to hold the {what}")
    return text


def write_identity(path: Path, identity: Any) -> None:
    """Write an identity file in the format of age-keygen."""
    path.parent.mkdir(parents=True, exist_ok=True, mode=0o700)
    with open(path, "x", encoding="utf-8", opener=private) as file:
        file.write(f"# public key: {identity.to_public()}\n{identity}\n")


def names_in(folder: Path, leave_out: Collection[str] = ()) -> list[str]:
    """Return the relative paths of the files below a folder, except names in `leave_out`."""
    found = [path for path in folder.rglob("*") if path.is_file() and path.name not in leave_out]
    return sorted(str(path.relative_to(folder)) for path in found)


def passed_over(folder: Path) -> list[str]:
    """Return the paths that cannot be archived, such as sockets and links to no file."""
    found = [path for path in folder.rglob("*") if not path.is_file()]
    return sorted(
        str(path.relative_to(folder)) for path in found if path.is_symlink() or not path.is_dir()
    )


def _digests(folder: Path, names: Iterable[str]) -> dict[str, dict[str, Any]]:
    """Return each file's size and SHA-256, by its path in the folder."""
    found = {}
    for name in names:
        digest = hashlib.sha256()
        with (folder / name).open("rb") as file:
            while piece := file.read(2**20):
                digest.update(piece)
        found[name] = {"bytes": (folder / name).stat().st_size, "sha256": digest.hexdigest()}
    return found


def seal(
    path: Path, folder: Path, names: Iterable[str], to: Sequence[Any], manifest: Mapping[str, Any]
) -> dict[str, Any]:
    """Encrypt a folder's files into a temporary file, verify it, and rename it to `path`.

    Returns the result of `read`. Raises SealedError if the written file is damaged.
    """
    # The recipients' secret keys may be elsewhere, so verify with a key that is never saved.
    throw_away = age.make_identity()
    files = _digests(folder, names)
    head = json.dumps({"manifest": manifest, "files": files}).encode()
    path.parent.mkdir(parents=True, exist_ok=True, mode=0o700)
    part = path.with_name(path.name + ".part")
    with open(part, "wb", opener=private) as raw:
        with (
            age.Writer(raw, [*to, throw_away.to_public()]) as writer,
            # Store a link's target, because the link would be broken on another machine.
            tarfile.open(fileobj=writer, mode="w|gz", dereference=True) as tar,
        ):
            info = tarfile.TarInfo(MANIFEST)
            info.size = len(head)
            tar.addfile(info, io.BytesIO(head))
            for name in files:
                tar.add(folder / name, arcname=name, recursive=False)
        raw.flush()
        os.fsync(raw.fileno())
    content = read(part, lambda raw: age.Reader(raw, [throw_away]), None)
    part.rename(path)
    return content


def read(
    path: Path, opener: Opener, folder: Path | None, only: Collection[str] | None = None
) -> dict[str, Any]:
    """Read the whole file, compare every digest, and write its files, or `only` some, to a folder.

    Returns its `manifest`, its `files` (bytes and SHA-256 by path) and its own `bytes`.
    """
    head: dict[str, Any] = {}
    seen: set[str] = set()
    there: list[str] = []
    with path.open("rb") as raw, io.BufferedReader(opener(raw), BUFFER) as reader:
        with tarfile.open(fileobj=reader, mode="r|gz") as tar:
            for member in tar:
                file = tar.extractfile(member)
                if file is None:
                    raise ArchiveError(f"{path} holds {member.name}, which is not a file")
                if not head:
                    head = json.load(file)
                    there = [name for name in head["files"] if folder and (folder / name).exists()]
                    # An existing hidden file, such as .gitignore, is kept and is no conflict.
                    if others := [name for name in there if not name.startswith(".")]:
                        raise ArchiveError(f"{folder} has {', '.join(others)} already")
                    continue
                known = head["files"].get(member.name)
                if not known or not safe(member.name):
                    raise ArchiveError(f"{path} holds {member.name}, which it does not name")
                wanted = (only is None or member.name in only) and member.name not in there
                digest = copy(file, folder / member.name if folder and wanted else None)
                if digest != known["sha256"]:
                    raise ArchiveError(f"{member.name} in {path} does not match its checksum")
                seen.add(member.name)
        reader.read()  # authenticate the bytes after the last member too
    missing = set(head.get("files", {})) - seen
    if not head or missing:
        raise ArchiveError(f"{path} lacks {', '.join(sorted(missing)) or MANIFEST}")
    return {**head, "bytes": path.stat().st_size}


def unseal(
    path: Path, opener: Opener, folder: Path | None, only: Collection[str] | None = None
) -> dict[str, Any]:
    """Call `read`, but verify the whole archive before the first file is written.

    Raises ArchiveError, with the path, if the archive cannot be opened.
    """
    try:
        result = read(path, opener, None)
        if folder:
            folder.mkdir(parents=True, exist_ok=True, mode=0o700)
            read(path, opener, folder, only)
    except age.SealedError as error:
        raise ArchiveError(f"{path} does not open: {error}") from None
    except (tarfile.TarError, json.JSONDecodeError, UnicodeDecodeError, KeyError, TypeError):
        raise ArchiveError(f"{path} opens, but it is not a backup of monsterstack.swarm") from None
    return result


def safe(name: str) -> bool:
    """Whether a path stays inside the folder."""
    return not Path(name).is_absolute() and ".." not in Path(name).parts


def copy(source: Any, target: Path | None) -> str:
    """Copy a stream to a private file, if `target` is set, and return its SHA-256."""
    digest = hashlib.sha256()
    if target:
        target.parent.mkdir(parents=True, exist_ok=True, mode=0o700)
    with open(target or os.devnull, "wb", opener=private) as file:
        while data := source.read(1 << 20):
            digest.update(data)
            file.write(data)
    return digest.hexdigest()


def write_note(path: Path, manifest: Mapping[str, Any]) -> None:
    """Record the stack and cluster beside an archive that this controller cannot decrypt."""
    note = {key: manifest.get(key) for key in ("stack", "cluster_id")}
    with open(path.with_suffix(".json"), "w", encoding="utf-8", opener=private) as file:
        json.dump({"manifest": note, "bytes": path.stat().st_size}, file)


def head_of(path: Path, opener: Opener) -> dict[str, Any] | None:
    """Return the manifest from an archive or the note beside it; None if it is unreadable."""
    note = path.with_suffix(".json")
    try:
        if note.is_file():
            head: dict[str, Any] = json.loads(note.read_text(encoding="utf-8"))
            if head.get("bytes") != path.stat().st_size:
                return None
        else:
            with (
                path.open("rb") as raw,
                io.BufferedReader(opener(raw), BUFFER) as reader,
                tarfile.open(fileobj=reader, mode="r|gz") as tar,
            ):
                member = tar.next()
                file = tar.extractfile(member) if member else None
                head = json.load(file) if file else {}
    except (age.SealedError, ArchiveError, OSError, tarfile.TarError, ValueError, EOFError):
        return None
    manifest = head.get("manifest")
    return manifest if isinstance(manifest, dict) else None


def old_ones(path: Path, keep: int, opener: Opener) -> list[Path]:
    """Return the archives of the same cluster and stack beyond the newest `keep`."""
    heads = {one.name: head_of(one, opener) for one in path.parent.glob("*.cluster")}
    manifests = {name: head for name, head in heads.items() if head is not None}
    others = [one.name for one in path.parent.iterdir()]
    return [path.parent / one for one in archive_plan.outdated(manifests, others, path.name, keep)]


def there(folder: Path) -> list[Path]:
    """Return the non-hidden files directly in a folder; none if the folder is missing."""
    return sorted(one for one in folder.glob("*") if one.is_file() and not one.name.startswith("."))


@dataclass(frozen=True)
class Kept:
    """A new archive at `path`; `credentials` says whether a second one lies beside it."""

    path: Path
    bytes: int
    credentials: bool
    key_made: bool  # a new identity was generated
    passed_over: list[str]  # entries of the credentials folder that are not files
    removed: list[str]  # names of older files


def keep_pair(
    path: Path,
    folder: Path,
    names: Iterable[str],
    manifest: Mapping[str, Any],
    credentials: Path,
    keys: Keys,
    count: int,
) -> Kept:
    """Encrypt files of a folder, and the credentials into a file of their own beside `path`.

    They are separate so that the first file alone cannot unlock a manager. Then archives of the
    same cluster's stack beyond the newest `count` are removed (0: none). None is removed if the
    manifest `lacks` a volume: an older archive may have its last copy.
    """
    to, made = keys.recipients(make=True)
    size = seal(path, folder, names, to, manifest)["bytes"]
    if keys.of_others:
        write_note(path, manifest)
    own = [file.name for file in keys.files]
    # If the inventory gives every value, the folder has only backup keys and two marker files.
    kept = any(one.name not in (*own, CLUSTER_FILE, HOSTS_FILE) for one in there(credentials))
    if kept:
        seal(path.with_suffix(".credentials"), credentials, names_in(credentials, own), to, {})
    # Prune only after both new files are complete.
    old = old_ones(path, 0 if manifest.get("lacks") else count, keys.open)
    for old_file in old:
        old_file.unlink()
    return Kept(
        path=path,
        bytes=size,
        credentials=kept,
        key_made=made,
        passed_over=passed_over(credentials) if kept else [],
        removed=[one.name for one in old],
    )
