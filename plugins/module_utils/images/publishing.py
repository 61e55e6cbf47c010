# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Store a release's new images in their registry, and give them the release's tag.

An image is stored under its source tag first. Services name it by digest, so no task needs the
release's tag. A build that several services use is uploaded once, and linked to their repositories.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

from ansible.module_utils.basic import AnsibleModule

from ..engine.client import Engine
from ..model.references import is_absent, registry_of
from . import interruption
from .lookup import Registries
from .pushing import Pusher
from .supply_order import BuildError, Pending

UNREADABLE = (
    "is pushed, but the nodes' login cannot read it. Give that login access to the repository "
    "(registry_user and registry_password, or `registries` in the inventory)."
)


class Publisher:
    """Its methods raise BuildError and EngineError. Without `pending` they send no request."""

    def __init__(self, pusher: Pusher, pending: Sequence[Pending]) -> None:
        self._pusher, self._registries = pusher, pusher.registries
        self.pending = list(pending)

    @classmethod
    def of(
        cls,
        module: AnsibleModule,
        docker_host: str,
        pending: Sequence[Mapping[str, str]],
        push_login: Mapping[str, str],
    ) -> Publisher:
        """Return the publisher for the `pending` of an Outcome."""
        pusher = Pusher(Registries(module, Engine(docker_host), ()), push_login)
        return cls(pusher, [Pending.from_json(entry) for entry in pending])

    def before_deploy(self) -> None:
        """Store what the tasks need, and each build at least once."""
        for image in self.pending:
            if self._digest(image.name, image.tag) not in ("", image.digest):
                problem = f"another run has meanwhile pushed {image.name}:{image.tag}."
                raise BuildError(f"{problem} Run this again.")
        self._upload_builds()
        # The tasks of a single server find their images in its engine.
        has_further = not all(image.is_stored for image in self.pending)
        if has_further and len(self._registries.engine.get("/nodes")) > 1:
            self._link_further()
        for image in self.pending:
            self._pusher.name(image)

    def after_deploy(self) -> None:
        """Do the rest. Services may run the images by now, so a lost controller does not end it."""
        self._pusher = replace(self._pusher, is_interruptible=False)
        self._link_further()
        self._tag()

    def store(self) -> None:
        """Store all images under their source tags. Afterwards each has its digest."""
        self._upload_builds()
        self._link_further()

    def release(self) -> list[Pending]:
        """Tag the stored images. Return those whose tag another run has given to another image."""
        interruption.check()
        taken = self._tag()
        for image in self.pending:
            if image not in taken:
                self._pusher.name(image)
        return taken

    def _upload_builds(self) -> None:
        firsts: dict[tuple[str, str], Pending] = {}
        for image in self.pending:
            if not (image.is_stored or self._stored_copy(image)):
                firsts.setdefault(_build_of(image), image)
        self._upload(list(firsts.values()))

    def _link_further(self) -> None:
        unlinked = []
        for image in [image for image in self.pending if not image.is_stored]:
            copy = self._stored_copy(image)
            if copy and self._pusher.copy(copy.name, copy.digest, image.name, image.source_tag):
                self._note_stored(image, copy.digest)
            else:
                unlinked.append(image)
        self._upload(unlinked)

    def _stored_copy(self, image: Pending) -> Pending | None:
        stored = (other for other in self.pending if other.is_stored)
        return next((other for other in stored if _build_of(other) == _build_of(image)), None)

    def _upload(self, images: Sequence[Pending]) -> None:
        def upload(image: Pending) -> str:
            self._pusher.push(image.image_id, f"{image.name}:{image.source_tag}")
            return self._check_stored(image)

        with ThreadPoolExecutor(max_workers=8) as pool:
            digests = list(pool.map(upload, images))
        for image, digest in zip(images, digests):
            self._note_stored(image, digest)

    def _note_stored(self, image: Pending, digest: str) -> None:
        self.pending[self.pending.index(image)] = replace(image, digest=digest, is_stored=True)

    def _check_stored(self, image: Pending) -> str:
        """Return the digest that the nodes will find, which must be the planned one."""
        digest = self._digest(image.name, image.source_tag)
        reference = f"{image.name}:{image.source_tag}"
        if not digest:
            raise BuildError(f"{reference} {UNREADABLE}")
        if image.digest not in ("", digest):
            raise BuildError(f"the registry has another image as {reference}. Run this again.")
        return digest

    def _tag(self) -> list[Pending]:
        taken = []
        for image in self.pending:
            digest = self._digest(image.name, image.tag)
            if not digest:
                self._pusher.push_tag(image)
            elif digest != image.digest:  # a tag never moves
                taken.append(image)
        return taken

    def _digest(self, name: str, tag: str) -> str:
        """Return a tag's digest as the nodes' login reads it, or "" if there is no such tag."""
        digest = self._registries.api(name).digest(name, tag)
        if digest is not None:
            return digest
        (answer,) = self._registries.look_up([{"name": name, "tag": tag}])
        if not (answer["exists"] or is_absent(answer)):
            raise BuildError(f"{name}:{tag} cannot be looked up.", answer["message"])
        return str(answer["digest"] or "")


def _build_of(image: Pending) -> tuple[str, str]:
    return registry_of(image.name), image.image_id
