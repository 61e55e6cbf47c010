# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the build contexts on the controller, and pack what a builder lacks of them."""

import base64
import hashlib
import json
import os
import re
import stat
import tarfile
import time
from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import IO

from ...module_utils.engine.private_files import write as write_file
from ...module_utils.images import context_copy
from ...module_utils.images.build_options import private_files
from ...module_utils.images.context_copy import FILE, FOLDER, LINK, OTHER, Manifest, kind_of
from ...module_utils.images.resolution import HASHES, needs_git, sent_paths
from ...module_utils.images.source_label import source_label
from ...module_utils.images.supply_order import Attachment, Transfer
from ...module_utils.model.api import Api

MEMORY_SECONDS = 30 * 86400


@dataclass
class Context:
    """A folder that one or more builds read."""

    name: str
    folder: Path
    withheld: tuple[str, ...]
    with_git: bool = False
    dockerfiles: set[str] = field(default_factory=set)
    manifest: Manifest = field(default_factory=dict)
    sizes: dict[str, int] = field(default_factory=dict)

    def read(self) -> None:
        """Read the manifest, without what .dockerignore excludes. Raises OSError and ValueError."""
        if self.manifest:
            return
        # A world-writable context comes from a checkout without a umask, such as GitLab's.
        # In any other context, the user has chosen the modes.
        umask = 0o022 if self.folder.stat().st_mode & stat.S_IWOTH else 0
        lists = [
            sent_paths(self.folder, file, self.withheld, self.with_git) for file in self.dockerfiles
        ]
        manifest = {}
        for relative in {""}.union(*lists):
            path = f"{self.folder}/{relative}"
            status = os.lstat(path)
            if (entry := context_copy.entry_of(path, status, HASHES, umask)) != OTHER:
                manifest[relative], self.sizes[relative] = entry, status.st_size
        self.manifest = manifest


class Sources:
    """The contexts of `builds`, each with a `key`. Builds that read the same files share one.

    A context is named after its first build, so that every controller finds the same copy.
    """

    def __init__(self, builds: Iterable[Api], stack: str = "") -> None:
        self._by_key: dict[str, Context] = {}
        self._secrets: set[str] = set()  # the hashes of their values
        self.contexts: dict[str, Context] = {}  # those of the attached builds, by name
        shared: dict[tuple[object, ...], Context] = {}
        for build in sorted(builds, key=lambda one: str(one["key"])):
            folder, file = Path(build["context"]).resolve(), build.get("dockerfile") or "Dockerfile"
            withheld, key = tuple(build.get("withheld", ())), build["key"]
            own_list = os.path.isfile(folder / f"{file}.dockerignore") and file
            # BuildKit keeps its own copy by this name, so that of another stack must differ.
            suffix = f"-{hashlib.sha256(f'{stack} {key}'.encode()).hexdigest()[:8]}"
            with_git = False
            with suppress(OSError):  # the build's plan reports an unreadable Dockerfile
                with_git = needs_git(folder, file, build.get("dockerfile_inline"))
            name = re.sub("[^A-Za-z0-9-]", "_", key) + suffix
            context = Context(name, folder, withheld, with_git)
            self._by_key[key] = shared.setdefault((folder, withheld, own_list, with_git), context)
            self._by_key[key].dockerfiles.add(file)

    def attach(self, build: Api, image: str, secrets: Mapping[str, object]) -> Attachment:
        """Read what the build of `image` needs. Raises OSError and ValueError."""
        context, files = self._by_key[build["key"]], private_files(build, secrets)
        context.read()
        labels = {}
        if image.startswith("ghcr.io/"):
            file = context.folder / (build.get("dockerfile") or "Dockerfile")
            text = build.get("dockerfile_inline") or file.read_text("utf-8", "replace")
            labels = source_label(image, context.folder, text)
        self.contexts[context.name] = context
        self.hide(files.values())
        encoded = {suffix: base64.b64encode(one).decode() for suffix, one in files.items()}
        return Attachment(context.name, labels, encoded)

    def hide(self, secrets: Iterable[bytes]) -> None:
        """Let no builder keep a file with one of these contents, even inside a context."""
        self._secrets |= {hashlib.sha256(one).hexdigest() for one in secrets if one}

    def as_kept(self, name: str) -> Manifest:
        """Return a context's manifest without the files that are secrets of a build."""
        entries = self.contexts[name].manifest.items()
        return {path: one for path, one in entries if one.rpartition(" ")[2] not in self._secrets}

    def size(self, theirs: Mapping[str, Manifest]) -> int:
        """Return about the bytes that `pack` reads."""
        return sum(
            self.contexts[name].sizes[path] + tarfile.BLOCKSIZE
            for name, old in theirs.items()
            for path in context_copy.difference(old, self.contexts[name].manifest)[1]
        )

    def pack(self, theirs: Mapping[str, Manifest], file: IO[bytes]) -> dict[str, Transfer]:
        """Write a .tar.gz with what the builder's copies lack, and return all transfers.

        Nothing is sent of a context that is not in `theirs`. Raises OSError.
        """
        transfers = {}
        # Level 6 is gzip's default; Python's default, 9, is several times slower.
        with tarfile.open(fileobj=file, mode="w:gz", compresslevel=6) as archive:
            for name, context in self.contexts.items():
                new, base, removed = context.manifest, "", list[str]()
                if name in theirs:
                    base = context_copy.digest_of(theirs[name])
                    removed, changed = context_copy.difference(theirs[name], new)
                    for relative in changed:
                        _add(archive, context, relative)
                secrets = sorted(new.keys() - self.as_kept(name).keys())
                transfers[name] = Transfer(context_copy.digest_of(new), base, removed, secrets)
        return transfers


def _add(archive: tarfile.TarFile, context: Context, relative: str) -> None:
    entry, member = context.manifest[relative], tarfile.TarInfo(f"{context.name}/{relative}")
    if kind_of(entry) == LINK:
        member.type, member.linkname = tarfile.SYMTYPE, entry.partition(" ")[2]
    else:
        member.mode = context_copy.mode_of(entry)
    if kind_of(entry) == FOLDER:
        member.type = tarfile.DIRTYPE
    if kind_of(entry) != FILE:
        archive.addfile(member)
        return
    with open(context.folder / relative, "rb") as content:
        status = os.fstat(content.fileno())
        member.size, member.mtime = status.st_size, int(status.st_mtime)
        archive.addfile(member, content)


@dataclass(frozen=True)
class Memory:
    """The manifests that this controller last sent to a builder. A wrong one only costs a call."""

    builder: str

    def _file(self, name: str) -> Path:
        home = os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache")
        key = hashlib.sha256(f"{self.builder} {name}".encode()).hexdigest()[:32]
        return Path(home, "monsterstack", "contexts", key)

    def read(self, name: str) -> Manifest:
        try:
            found = json.loads(self._file(name).read_bytes())
            return {str(path): str(entry) for path, entry in found.items()}
        except OSError, ValueError, AttributeError:
            return {}

    def write(self, name: str, manifest: Manifest) -> None:
        file = self._file(name)
        with suppress(OSError):
            file.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
            write_file(file, json.dumps(manifest), is_shared=True)
            for other in file.parent.iterdir():
                if other.stat().st_mtime < time.time() - MEMORY_SECONDS:
                    other.unlink()
