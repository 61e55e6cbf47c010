# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Supply a release's images in one call: look them up, and build and publish missing ones."""

from __future__ import annotations

import os
import platform
import time
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, suppress
from dataclasses import asdict, replace
from functools import partial
from pathlib import Path
from typing import IO, Any

from ansible.module_utils.basic import AnsibleModule

from ..engine import image_store
from ..engine.client import Engine, EngineError
from ..model.api import Api
from ..model.references import Reference, is_absent
from . import archive as image_archive
from . import bake, base_images, build_cache, built_images, interruption
from .context_store import Store
from .docker_config import other_login
from .identity import identified_builds
from .lookup import Registries, image_of, platforms_in
from .publishing import UNREADABLE, Publisher
from .pushing import Pusher
from .supply_order import BuildError, Order, Outcome, Pending

LEDGER = "monsterstack-cache"
# A host does not notice at once that a controller has lost its network. After a longer call, the
# controller must therefore confirm the tags with another one.
CONFIRM_AFTER_SECONDS = 30.0


def due_plans(answers: Sequence[Api], plans: Sequence[Api]) -> list[Api]:
    """Return a plan for each missing image, or none if one of them cannot be built."""
    by_image = {(plan["image"]["name"], plan["image"]["tag"]): plan for plan in reversed(plans)}
    missing = [answer for answer in answers if not answer["exists"]]
    images = dict.fromkeys((answer["name"], answer["tag"]) for answer in missing)
    can_build = all(map(is_absent, missing)) and images.keys() <= by_image.keys()
    return [by_image[image] for image in images] if can_build else []


def unpinned_bases(plans: Sequence[Api], kept: Mapping[str, Mapping[str, str]]) -> list[str]:
    """Return the base images to look up: those that a build does not keep at a digest."""
    found: set[str] = set()
    for plan in plans:
        found |= set(plan["bases"]) - set(base_images.pins_of(plan, kept.get(plan["key"], {})))
    return sorted(found)


def with_source_tag(build: dict[str, Any]) -> dict[str, Any]:
    """Give a build with an unknown base a source tag of its own, so that bake pushes no other."""
    if "source_hash" in build["image"]:
        return build
    image = {**build["image"], "source_hash": os.urandom(6).hex()}
    target = {**build["bake"]["target"], "tags": [f"{image['name']}:src-{image['source_hash']}"]}
    baked = {**build["bake"], "target": target}
    return {**build, "image": image, "bake": baked, "has_unknown_base": True}


def run(module: AnsibleModule, order: Order, archive: IO[bytes] | None) -> Outcome:
    """Carry out an order in a module. Raises EngineError, OSError and ValueError."""
    docker_host = module.params["docker_host"]
    order = replace(order, folder=os.path.expanduser(os.path.expandvars(order.folder)))
    registries = Registries(module, Engine(docker_host), order.logins)
    pushing = partial(other_login, module, order.push_login)
    return Supply(order, docker_host, registries, pushing).run(archive)


class Supply:
    """Carries out an Order. Within `pushing()`, Docker's commands use the login for pushes."""

    def __init__(
        self,
        order: Order,
        docker_host: str,
        registries: Registries,
        pushing: Callable[[], AbstractContextManager[None]],
    ) -> None:
        self._order, self._docker_host = order, docker_host
        self._registries, self._pushing = registries, pushing
        self._pusher = Pusher(registries, order.push_login)
        self._outcome = Outcome()
        self._pending = [Pending.from_json(entry) for entry in order.tags]
        self._began, self._clock = time.time(), time.monotonic()

    def run(self, archive: IO[bytes] | None) -> Outcome:
        """Return the outcome, also of a failed build. Raises EngineError and ValueError."""
        order, outcome = self._order, self._outcome
        if order.checks_logins and not all(map(self._registries.is_stored, order.logins)):
            return Outcome(lacks_login=True)
        if order.forgets:
            return Outcome(has_forgotten=Store(Path(order.folder), order.stack, None).forget())
        planned = {plan["image"]["name"] for plan in order.plans}
        outcome.images = self._registries.look_up(order.images, order.list_tags, planned)
        builds = order.builds
        if plans := due_plans(outcome.images, order.plans):
            builds, self._pending = self._identify(plans)
        if builds and order.returns_builds:
            names = {one["image"]["name"] for one in builds}
            outcome.layers = image_archive.known_layers(self._registries.engine, names)
            outcome.builds, outcome.untagged = builds, list(map(asdict, self._pending))
            return outcome
        # The cache is trimmed while the images are pushed.
        with ThreadPoolExecutor(max_workers=1) as pool:
            try:
                if builds:
                    self._build(builds, archive, pool)
                if order.load_from:
                    self._load()
                if self._pending and not outcome.manifests:
                    self._stage()
                    self._publish(has_built=bool(builds or order.load_from))
            except BuildError as error:
                outcome.failure, outcome.log = f"{platform.node()}: {error}", error.log
        return outcome

    def _identify(self, plans: Sequence[Api]) -> tuple[list[dict[str, Any]], list[Pending]]:
        """Return the builds, and all missing images. One of known sources only needs its tag."""
        registries, kept = self._registries, self._order.bases
        names = unpinned_bases(plans, kept)
        bases = registries.look_up([image_of(name) for name in names])
        # A base that was made or loaded on the builder is in no registry.
        # If that is another host, the base stays unknown, and the image is always built.
        is_pulled = self._order.returns_builds or all(base["exists"] for base in bases)
        local = [] if is_pulled else [registries.engine.find(f"/images/{n}/json") for n in names]
        builds = identified_builds(plans, bases, filter(None, local), kept)
        builds = [with_source_tag(build) for build in builds]
        pending = [_pending_of(build) for build in builds]
        sources = [{"name": image.name, "tag": image.source_tag} for image in pending]
        answers = registries.look_up(sources, new={image.name for image in pending})
        return [build for build, answer in zip(builds, answers) if not answer["exists"]], pending

    def _build(
        self, builds: Sequence[Api], archive: IO[bytes] | None, pool: ThreadPoolExecutor
    ) -> None:
        """Build into the engine, or else let bake push the images under their source tags."""
        order = self._order
        # Only a stack's release leaves files on the builder.
        if order.stack and not order.builds and all(map(built_images.is_reusable, builds)):
            try:
                self._build_once(builds, archive, pool)
            except OSError as problem:
                raise BuildError(f"{order.folder} cannot be used for builds: {problem}.") from None
        else:
            self._bake(builds, archive, pool)

    def _build_once(
        self, builds: Sequence[Api], archive: IO[bytes] | None, pool: ThreadPoolExecutor
    ) -> None:
        folder, engine = Path(self._order.folder, built_images.FOLDER), self._registries.engine
        built = built_images.BuiltImages(folder, engine, self._order.attachments)
        with built.holding(builds):
            if missing := [one for one in builds if not built.find(one)]:
                self._bake(missing, archive, pool, built)
            ids = {_pending_of(build): built.find(build) for build in builds}
        self._pending = [replace(image, image_id=ids.get(image, "")) for image in self._pending]

    def _bake(
        self,
        builds: Sequence[Api],
        archive: IO[bytes] | None,
        pool: ThreadPoolExecutor,
        built: built_images.BuiltImages | None = None,
    ) -> None:
        try:
            with self._pushing():
                bake.build(self._order, builds, archive, self._outcome, built)
        finally:
            if self._order.cache_limit is not None and not self._outcome.manifests:
                pool.submit(self._trim_cache, self._order.cache_limit)

    def _load(self) -> None:
        try:
            with self._pushing():
                image_archive.load(self._order.load_from, self._order.loaded)
        except BuildError:
            self._outcome.is_load_failed = True
            raise
        finally:
            with suppress(OSError):  # an interrupted controller would leave the file behind
                os.unlink(self._order.load_from)

    def _trim_cache(self, limit: int) -> None:
        """Limit the build cache. A failure only warns: the release does not depend on it."""
        try:
            engine = Engine(os.environ.get("DOCKER_HOST") or self._docker_host, timeout=300)
            build_cache.trim(engine, Path(self._order.folder, LEDGER), self._began, limit)
        except (EngineError, OSError) as problem:
            text = f"The build cache on {platform.node()} was not trimmed: {problem}"
            self._outcome.warnings.append(text)

    def _stage(self) -> None:
        """Find the pending images' digests, and put their results into the outcome."""
        order, engine = self._order, self._registries.engine
        interruption.check()
        is_local = any(image.image_id and not image.is_stored for image in self._pending)
        # The containerd image store keeps the compressed layers, and an image's ID is its digest.
        needs_upload = is_local and not (
            order.defers_push and image_store.is_containerd(engine.get("/info"))
        )
        if needs_upload:
            publisher = Publisher(self._pusher, [own for own in self._pending if own.image_id])
            publisher.store()
            others = [image for image in self._pending if not image.image_id]
            self._pending = [*publisher.pending, *others]
        results = [self._result_of(image) for image in self._pending]
        self._pending = [
            replace(image, digest=result["digest"], is_stored=image.is_stored or not image.image_id)
            for image, result in zip(self._pending, results)
        ]
        for image, result in zip(self._pending, results):
            self._set_result(image, result)
            if order.defers_push:  # the plan inspects it by its digest
                self._pusher.name(image, with_release_tag=False)

    def _result_of(self, image: Pending) -> dict[str, Any]:
        if not image.image_id:
            (result,) = self._registries.look_up([{"name": image.name, "tag": image.source_tag}])
            if not result["exists"]:
                problem = UNREADABLE if is_absent(result) else "cannot be looked up."
                raise BuildError(f"{image.name}:{image.source_tag} {problem}", result["message"])
            return result
        inspected = self._registries.engine.find(f"/images/{image.image_id}/json") or {}
        digest = image.digest or image.image_id
        return {"exists": True, "digest": digest, "platforms": platforms_in(inspected)}

    def _set_result(self, image: Pending, result: Api) -> None:
        """Let the outcome say what a look-up will find once the image is published."""
        reference = str(Reference(image.name, image.tag, result["digest"]))
        for answer in self._outcome.images:
            if (answer["name"], answer["tag"], answer["by_digest"]) == (
                image.name,
                image.tag,
                False,
            ):
                answer.update({key: result[key] for key in ("exists", "digest", "platforms")})
                answer.update(ref=reference, error=None, message=None, tags=None)

    def _publish(self, has_built: bool) -> None:
        """Push the release's tags, unless a later call must, or another run was faster."""
        order, outcome = self._order, self._outcome
        is_long = has_built and time.monotonic() - self._clock > CONFIRM_AFTER_SECONDS
        if order.defers_push:
            outcome.pending = list(map(asdict, self._pending))
            return
        if is_long:
            outcome.untagged = list(map(asdict, self._pending))
            return
        for image in Publisher(self._pusher, self._pending).release():
            (result,) = self._registries.look_up([{"name": image.name, "tag": image.tag}])
            self._set_result(image, result)
        outcome.pushed = True


def _pending_of(build: Api) -> Pending:
    image = build["image"]
    return Pending(image["name"], image["tag"], f"src-{image['source_hash']}")
