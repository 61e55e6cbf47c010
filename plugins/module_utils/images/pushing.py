# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Push a builder's images to their registry, and give them further tags there."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field

from ..engine import progress
from ..engine.client import EngineError
from ..model.api import Api
from ..model.references import login_header, login_key, parse_reference, registry_of
from . import interruption, lookup
from .lookup import Registries
from .supply_order import BuildError, Pending

PUSH_SECONDS = 86400


@dataclass
class Upload:
    """Counts the bytes in the engine's messages about a push. A layer counts once it has begun."""

    name: str
    _sent: dict[str, int] = field(default_factory=dict)
    _sizes: dict[str, int] = field(default_factory=dict)

    def read(self, message: Api) -> str:
        """Return the status after a message."""
        layer, detail = message.get("id", ""), message.get("progressDetail") or {}
        if size := detail.get("total"):
            self._sizes[layer], self._sent[layer] = size, min(size, detail.get("current", 0))
        elif message.get("status") == "Pushed" and layer in self._sizes:
            self._sent[layer] = self._sizes[layer]
        sent, total = (sum(sizes.values()) / 1e6 for sizes in (self._sent, self._sizes))
        return f"pushing {self.name}" + (f": {sent:.1f} of {total:.1f} MB" if total else "")


@dataclass(frozen=True)
class Pusher:
    """`login` is {address, username, password}, and replaces the stored one at that registry."""

    registries: Registries
    login: Mapping[str, str] = field(repr=False)
    is_interruptible: bool = True  # a push ends when the controller has gone

    def push(self, image: str, reference: str) -> None:
        """Name the image with this ID or name, and push it. Raises BuildError."""
        name, tag, _digest = parse_reference(reference)
        upload = Upload(name.rpartition("/")[2])
        try:
            self.registries.engine.post(f"/images/{image}/tag", None, repo=name, tag=tag)
            for message in self._transfer(f"/images/{name}/push", {"tag": tag}, name):
                progress.status(upload.read(message))
        except (EngineError, TimeoutError) as error:
            problem = f"the image is built, but cannot be pushed as {reference}."
            raise BuildError(problem, str(error)) from error

    def copy(self, source: str, digest: str, name: str, tag: str) -> bool:
        """Copy an image within its registry. Return False if only a push can do that."""
        return self.registries.api(name, self._login_at(name)).copy(source, digest, name, tag)

    def push_tag(self, image: Pending) -> None:
        """Give a stored image the release's tag. Raises BuildError."""
        if not self.copy(image.name, image.digest, image.name, image.tag):
            self.push(self._fetch(image), f"{image.name}:{image.tag}")

    def name(self, image: Pending, with_release_tag: bool = True) -> None:
        """Let this host's engine know an image by its digest and tags. Raises BuildError."""
        source, engine = image.image_id or self._fetch(image), self.registries.engine
        tags = [image.source_tag, image.tag] if with_release_tag else [image.source_tag]
        try:
            for tag in tags:
                engine.post(f"/images/{source}/tag", None, repo=image.name, tag=tag)
        except EngineError as error:
            problem = f"the built image of {image.name} cannot be named. Run this again."
            raise BuildError(problem, str(error)) from error
        if image.image_id and image.is_stored:
            self._fetch(image)

    def _fetch(self, image: Pending) -> str:
        """Return a stored image's name in the engine, after a pull if the engine lacks that name.

        A builder in a container leaves no image in the engine. And overlay2 knows a digest only in
        the repositories that it has itself pushed to or pulled from.
        """
        reference = f"{image.name}@{image.digest}"
        try:
            if not self.registries.engine.find(f"/images/{reference}/json"):
                list(self._transfer("/images/create", {"fromImage": reference}, image.name))
        except (EngineError, TimeoutError) as error:
            raise BuildError(f"{reference} is pushed, but cannot be pulled.", str(error)) from error
        return reference

    def _transfer(self, path: str, query: dict[str, str], name: str) -> Iterator[Api]:
        """Yield the messages of a push or pull. Raises BuildError, EngineError and TimeoutError."""
        # Some engines reject a push without this header.
        header = login_header(self._login_at(name) or {"serveraddress": registry_of(name)})
        pieces = self.registries.engine.stream(path, query, PUSH_SECONDS, "POST", **header)
        for message in _messages(pieces):
            if error := message.get("error") or message.get("errorDetail", {}).get("message"):
                raise EngineError(500, error)
            if self.is_interruptible:
                interruption.check()
            yield message

    def _login_at(self, name: str) -> Mapping[str, str] | None:
        registry = registry_of(name)
        if self.login and login_key(self.login["address"]) == login_key(registry):
            return lookup.for_engine(self.login)
        return self.registries.stored(registry)


def _messages(pieces: Iterable[bytes]) -> Iterator[Api]:
    """Yield the JSON lines of a response, which its pieces may split anywhere."""
    rest = b""
    for piece in pieces:
        *lines, rest = (rest + piece).split(b"\n")
        yield from (json.loads(line) for line in lines if line.strip())
    if rest.strip():
        yield json.loads(rest)
