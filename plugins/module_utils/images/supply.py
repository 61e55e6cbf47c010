# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Supply a release's images in one call: look them up, build the missing ones, and tag them."""

from __future__ import annotations

import os
import platform
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, suppress
from pathlib import Path
from typing import IO, Any

from ..engine.client import Engine, EngineError
from ..model.api import Api
from . import archive as image_archive
from . import bake, base_images, build_cache, built_images, interruption
from .context_store import Store
from .interruption import is_controller_gone
from .lookup import Registries, image_of
from .pushing import Pusher
from .resolution import identified_builds, is_absent
from .supply_order import BuildError, Order, Outcome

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
        self._began, self._clock = time.time(), time.monotonic()

    def run(self, archive: IO[bytes] | None) -> Outcome:
        """Return the outcome, also of a failed build. Raises EngineError and ValueError."""
        order, outcome = self._order, self._outcome
        if order.checks_logins and not all(map(self._registries.is_stored, order.logins)):
            return Outcome(lacks_login=True)
        if order.forgets:
            return Outcome(has_forgotten=Store(Path(order.folder), order.stack, None).forget())
        outcome.images = self._registries.look_up(order.images, order.list_tags)
        builds = order.builds
        tags = {} if order.save_as else order.tags | bake.release_tags(builds)
        if plans := due_plans(outcome.images, order.plans):
            builds, tags = self._identify(plans)
        if builds and order.returns_builds:
            names = {one["image"]["name"] for one in builds}
            outcome.layers = image_archive.known_layers(self._registries.engine, names)
            outcome.builds, outcome.untagged = builds, tags
            return outcome
        # The cache is trimmed while the images are pushed.
        with ThreadPoolExecutor(max_workers=8) as pool:
            try:
                if builds:
                    self._build(builds, archive, pool)
                if order.load_from:
                    self._load()
                if tags and not (outcome.manifests or order.is_early):
                    self._tag(tags, bool(builds or order.load_from), pool)
            except BuildError as error:
                outcome.failure, outcome.log = f"{platform.node()}: {error}", error.log
        return outcome

    def _identify(self, plans: Sequence[Api]) -> tuple[list[dict[str, Any]], dict[str, str]]:
        """Return the builds, and the tags. An image of the same sources only gets another tag."""
        registries, kept = self._registries, self._order.bases
        names = unpinned_bases(plans, kept)
        bases = registries.look_up([image_of(name) for name in names])
        # A base that was made or loaded on the builder is in no registry.
        # If that is another host, the base stays unknown, and the image is always built.
        is_pulled = self._order.returns_builds or all(base["exists"] for base in bases)
        local = [] if is_pulled else [registries.engine.find(f"/images/{n}/json") for n in names]
        builds = identified_builds(plans, bases, filter(None, local), kept)
        known = [one["image"] for one in builds if "source_hash" in one["image"]]
        sources = [{"name": one["name"], "tag": f"src-{one['source_hash']}"} for one in known]
        again = {
            f"{image['name']}:{image['tag']}": f"{image['name']}@{found['digest']}"
            for image, found in zip(known, registries.look_up(sources))
            if found["exists"]
        }
        fresh = [with_source_tag(one) for one in builds if _name(one["image"]) not in again]
        return fresh, bake.release_tags(fresh) | again

    def _build(
        self, builds: Sequence[Api], archive: IO[bytes] | None, pool: ThreadPoolExecutor
    ) -> None:
        """Build the images that the engine lacks, and push all under their source tags."""
        order, outcome = self._order, self._outcome
        # Only a stack's release leaves files on the builder.
        if order.stack and not order.builds and all(map(built_images.is_reusable, builds)):
            try:
                self._build_once(builds, archive, pool)
            except OSError as problem:
                raise BuildError(f"{order.folder} cannot be used for builds: {problem}.") from None
        elif not order.is_early:
            self._bake(builds, archive, pool)
        outcome.pushed = not (outcome.manifests or order.is_early)

    def _build_once(
        self, builds: Sequence[Api], archive: IO[bytes] | None, pool: ThreadPoolExecutor
    ) -> None:
        folder, engine = Path(self._order.folder, built_images.FOLDER), self._registries.engine
        built = built_images.BuiltImages(folder, engine, self._order.attachments)
        with built.holding(builds):
            if missing := [one for one in builds if not built.find(one)]:
                self._bake(missing, archive, pool, built)
            if self._outcome.manifests or self._order.is_early:
                return
            interruption.check()
            names: dict[str, list[str]] = {}
            for one, name in zip(builds, bake.source_tags(builds)):
                if image := built.find(one):
                    names.setdefault(image, []).append(name)
            # An image's first push sends its layers, so that the others only link to them.
            for part in (slice(1), slice(1, None)):
                due = [(image, name) for image in names for name in names[image][part]]
                _run_all(pool, self._pusher.push, due)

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

    def _tag(self, tags: Mapping[str, str], has_built: bool, pool: ThreadPoolExecutor) -> None:
        """Push the release's tags, unless the run has ended or another one was faster."""
        outcome = self._outcome
        if has_built and time.monotonic() - self._clock > CONFIRM_AFTER_SECONDS:
            outcome.untagged = dict(tags)
            return
        if has_built:
            self._look_again()
        # If a registry does not respond, it may have the tag.
        taken = {_name(one) for one in outcome.images if not is_absent(one)}
        due = {name: built for name, built in tags.items() if name not in taken}
        if is_controller_gone():
            raise BuildError(interruption.MESSAGE)
        with self._pushing():
            _run_all(pool, self._pusher.push_tag, due.items())
        outcome.pushed = True
        self._look_again()

    def _look_again(self) -> None:
        answers, images = self._outcome.images, self._order.images
        missing = [number for number, answer in enumerate(answers) if not answer["exists"]]
        for number, answer in zip(missing, self._registries.look_up([images[n] for n in missing])):
            answers[number] = answer


def _run_all(
    pool: ThreadPoolExecutor, work: Callable[[str, str], None], pairs: Iterable[tuple[str, str]]
) -> None:
    """Do the work for all pairs at once. Raises the first error when all have ended."""
    begun = [pool.submit(work, *pair) for pair in pairs]
    if errors := [error for one in begun if (error := one.exception())]:
        raise errors[0]


def _name(image: Api) -> str:
    return f"{image['name']}:{image['tag']}"
