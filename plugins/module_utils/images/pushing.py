# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Push a builder's images to their registry, and give them further tags there."""

from __future__ import annotations

import base64
import http.client
import json
import ssl
from collections.abc import Iterable, Iterator, Mapping
from contextlib import closing, suppress
from dataclasses import dataclass, field

from ..engine import progress
from ..engine.client import EngineError
from ..model.api import Api
from ..model.references import login_header, login_key, parse_reference, registry_of
from . import bake, interruption, lookup
from .lookup import Registries
from .supply_order import BuildError

PUSH_SECONDS = 86400
MANIFEST_TYPES = (
    "application/vnd.docker.distribution.manifest.v2+json",
    "application/vnd.docker.distribution.manifest.list.v2+json",
    lookup.OCI_MANIFEST,
    "application/vnd.oci.image.index.v1+json",
)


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

    def push(self, image: str, reference: str) -> None:
        """Name the image with this ID and push it. Raises BuildError."""
        engine, (name, tag, _digest) = self.registries.engine, parse_reference(reference)
        upload, problem = Upload(name.rpartition("/")[2]), f"cannot be pushed as {reference}."
        # Some engines reject a push without this header.
        header = login_header(self._login_at(name) or {"serveraddress": registry_of(name)})
        try:
            engine.post(f"/images/{image}/tag", None, repo=name, tag=tag)
            pieces = engine.stream(
                f"/images/{name}/push", {"tag": tag}, PUSH_SECONDS, "POST", **header
            )
            for message in _messages(pieces):
                if error := message.get("error") or message.get("errorDetail", {}).get("message"):
                    raise BuildError(f"the image is built, but {problem}", error)
                progress.status(upload.read(message))
                interruption.check()
        except (EngineError, TimeoutError) as error:
            raise BuildError(f"the image is built, but {problem}", str(error)) from error

    def push_tag(self, name: str, built: str) -> None:
        """Give a pushed image a further name in its repository. Raises BuildError."""
        bake.push_tag(name, built, self._copy_manifest(name, built))

    def _login_at(self, name: str) -> Mapping[str, str] | None:
        registry = registry_of(name)
        if self.login and login_key(self.login["address"]) == login_key(registry):
            return lookup.for_engine(self.login)
        return self.registries.stored(registry)

    def _copy_manifest(self, name: str, built: str) -> bool:
        """Tag with two requests, where the registry has its own CA and takes a password.

        `docker push` asks for every layer again, and the cluster's registry computes a bcrypt hash
        for each request.
        """
        registry, source = registry_of(name), parse_reference(built)
        authority = lookup.CERTIFICATES / registry / "ca.crt"
        login = self._login_at(name) if authority.is_file() else None
        if not login or "password" not in login:
            return False
        basic = base64.b64encode(f"{login['username']}:{login['password']}".encode()).decode()
        headers = {"Authorization": f"Basic {basic}", "Accept": ", ".join(MANIFEST_TYPES)}
        path = f"/v2/{source.name.removeprefix(f'{registry}/')}/manifests/"
        with suppress(OSError, http.client.HTTPException):
            trust = ssl.create_default_context(cafile=authority)
            with closing(http.client.HTTPSConnection(registry, timeout=10, context=trust)) as link:
                link.request("GET", path + (source.digest or source.tag), headers=headers)
                found = link.getresponse()
                if found.status == 200:
                    headers["Content-Type"] = found.getheader("Content-Type", "")
                    link.request("PUT", path + parse_reference(name).tag, found.read(), headers)
                    return link.getresponse().status == 201
        return False


def _messages(pieces: Iterable[bytes]) -> Iterator[Api]:
    """Yield the JSON lines of a response, which its pieces may split anywhere."""
    rest = b""
    for piece in pieces:
        *lines, rest = (rest + piece).split(b"\n")
        yield from (json.loads(line) for line in lines if line.strip())
    if rest.strip():
        yield json.loads(rest)
