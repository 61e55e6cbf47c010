# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Remember the images that a builder has just built, so that it does not build them again.

An image has at most its source tag until a release publishes it. That may be the second attempt
of a rejected release, or the release of another stack with the same build. Each build has a file
with its image's ID. A call locks that file while it builds.
"""

from __future__ import annotations

import fcntl
import hashlib
import json
import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import IO

from ..engine import progress
from ..engine.client import Engine, EngineError
from ..model.api import Api
from . import interruption, removal
from .supply_order import Attachment

FOLDER = "monsterstack-built"  # in images_build_dir
KEEP_SECONDS = 3600
# One of these keys of bake's metadata is the image's ID, depending on the engine's image store.
DIGESTS = ("containerimage.digest", "containerimage.config.digest")


def is_reusable(build: Api) -> bool:
    """Return whether a build's bases are known, and every engine can hold its result."""
    is_index = build.get("provenance") or len(build.get("platforms", ())) > 1
    return not (is_index or build.get("has_unknown_base"))


def recipe(build: Api, attached: Attachment) -> str:
    """Return all that decides a build's image, apart from its context and its names."""
    target = build["bake"]["target"]
    labels = attached.labels | target.get("labels", {})
    # The paths of secrets and keys contain the target's name, so their IDs and values count.
    mounts = [build.get("secrets"), list(build.get("keys", ())), attached.files]
    unnamed = dict.fromkeys(("context", "tags", "secret", "ssh"))
    return json.dumps([target | unnamed | {"labels": labels}, mounts], sort_keys=True)


@dataclass(frozen=True)
class BuiltImages:
    """`attachments` are the order's. The methods raise EngineError and OSError."""

    folder: Path
    engine: Engine
    attachments: Mapping[str, Attachment]

    @contextmanager
    def holding(self, builds: Sequence[Api]) -> Iterator[None]:
        """Wait for other calls that build the same images, and make later ones wait."""
        self.folder.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        self.folder.mkdir(mode=0o700, exist_ok=True)
        with ExitStack() as files:
            # All calls lock in the same order, so they cannot block each other for ever.
            for path in sorted(set(map(self._file, builds))):
                file = files.enter_context(path.open("a", encoding="ascii"))
                while not _try_lock(file):
                    progress.status("waiting for another build of the same image")
                    interruption.check()
                    time.sleep(interruption.PAUSE_SECONDS)
                path.touch()  # its image must stay until the release has published it
            self._remove_old()
            yield

    def find(self, build: Api) -> str:
        """Return the ID of the build's image, or "" if the engine lacks it."""
        return self._first_id(self._file(build).read_text("ascii").split())

    def note(self, build: Api, metadata: Api) -> bool:
        """Record which image a build produced. Return False if the engine lacks that image."""
        found = self._first_id(filter(None, map(metadata.get, DIGESTS)))
        self._file(build).write_text(found, "ascii")
        return bool(found)

    def _first_id(self, digests: Iterable[str]) -> str:
        images = (self.engine.find(f"/images/{digest}/json") for digest in digests)
        return next((str(image["Id"]) for image in images if image), "")

    def _file(self, build: Api) -> Path:
        text = build["image"]["source_hash"] + recipe(build, self.attachments[build["key"]])
        return self.folder / hashlib.sha256(text.encode()).hexdigest()

    def _remove_old(self) -> None:
        """Forget old builds, and remove their images if no release has named them."""
        for path in self.folder.iterdir():
            # The engine refuses to remove an image that a container uses.
            with suppress(OSError, EngineError), path.open(encoding="ascii") as file:
                if path.stat().st_mtime < time.time() - KEEP_SECONDS and _try_lock(file):
                    path.unlink()
                    image = (known := file.read()) and self.engine.find(f"/images/{known}/json")
                    if image and _is_unreleased(image):
                        removal.remove(self.engine, image.get("RepoTags") or [known])


def _is_unreleased(image: Api) -> bool:
    if tags := image.get("RepoTags"):
        return all(":src-" in name for name in tags)
    return not image.get("RepoDigests")


def _try_lock(file: IO[str]) -> bool:
    try:
        fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True
