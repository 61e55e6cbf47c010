# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build and push images with `docker buildx bake`, on the builder."""

from __future__ import annotations

import base64
import gzip
import json
import platform
import re
import shutil
import tarfile
import tempfile
import time
from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import IO, Any

from ..engine import private_files, progress
from ..model.api import Api
from . import archive as image_archive
from . import interruption
from .build_events import Build
from .build_memory import Guard
from .built_images import BuiltImages, recipe
from .context_copy import NOTHING, Copy, digest_of
from .context_store import Store
from .supply_order import Attachment, BuildError, Order, Outcome, Transfer

FILE, METADATA = "bake.json", "metadata.json"
DAY = 86400  # seconds
PREFIX = "monsterstack-build-"  # other programs may use the same folder
# BuildKit's lines about the download of each layer, which would bury a failure's cause.
LAYER_PROGRESS = re.compile(r"^#\d+ (?:extracting )?sha256:[0-9a-f]{64}\b.*\n", re.MULTILINE)
NO_MEMORY = (
    " The host ran out of memory, and a build gets only what the running tasks leave. Add memory "
    "or swap, or set images_builder to another host (docs/builds.md)."
)


def source_tags(builds: Sequence[Api]) -> list[str]:
    """Return the names that bake gives the images.

    Bake does not push the release's tag itself. It was observed to continue after Ctrl-C and move a
    later run's tag, and to tag one image although another failed.
    """
    return [build["bake"]["target"]["tags"][0] for build in builds]


def image_names(targets: Mapping[str, Api]) -> dict[str, str]:
    """The last part of each image's name, by bake's target."""
    return {
        name: ", ".join(
            tag.rpartition("/")[2].partition(":")[0] for tag in target.get("tags") or [name]
        )
        for name, target in targets.items()
    }


def targets_of(builds: Sequence[Api], attachments: Mapping[str, Attachment]) -> dict[str, Any]:
    """Return bake's targets. Builds that differ only in their images' names become one."""
    targets: dict[str, Any] = {}
    first: dict[tuple[str, str], str] = {}
    for build in builds:
        attached = attachments[build["key"]]
        target = {**build["bake"]["target"], "context": attached.context}
        if attached.labels:
            target["labels"] = attached.labels | target.get("labels", {})
        name = first.setdefault((attached.context, recipe(build, attached)), build["bake"]["name"])
        if name in targets:
            targets[name]["tags"] = [*targets[name].get("tags", ()), *target.get("tags", ())]
        else:
            targets[name] = target
    return targets


def remove_left(folder: Path, before: float) -> None:
    """Remove the build folders that were last changed before the Unix time `before`."""
    for path in folder.glob(f"{PREFIX}*"):
        with suppress(FileNotFoundError):  # another build has ended meanwhile
            if path.is_dir() and not path.is_symlink() and path.stat().st_ctime < before:
                shutil.rmtree(path)


def update(
    copies: Mapping[str, Copy], transfers: Mapping[str, Transfer], archive: IO[bytes] | None
) -> bool:
    """Apply the changes, or return False if they are not for these copies. Raises BuildError."""
    digests = {name: digest_of(copy.manifest) for name, copy in copies.items()}
    outdated = {name: transfers[name] for name in copies if digests[name] != transfers[name].digest}
    if any(sent.base not in (digests[name], NOTHING) for name, sent in outdated.items()):
        return False
    try:
        for name, sent in outdated.items():
            copies[name].remove(copies[name].manifest if sent.base == NOTHING else sent.removed)
        if outdated and archive:
            with gzip.open(archive) as plain, tarfile.open(fileobj=plain, mode="r|") as members:
                for member in members:
                    name, _slash, relative = member.name.partition("/")
                    if name in outdated:
                        content = members.extractfile(member) if member.isfile() else None
                        copies[name].add(relative, member, content)
        for name in outdated:
            copies[name].close()
    except (OSError, EOFError, tarfile.TarError) as problem:
        raise BuildError(f"the sources cannot be unpacked: {problem}.") from problem
    if any(digest_of(copies[name].manifest) != sent.digest for name, sent in outdated.items()):
        raise BuildError("the sources changed while they were sent. Run this again.")
    return True


def build(
    order: Order,
    builds: Sequence[Api],
    archive: IO[bytes] | None,
    outcome: Outcome,
    built: BuiltImages | None = None,
) -> None:
    """Build, or put the builder's manifests into the outcome. Raises BuildError.

    The images are noted in `built`. Bake pushes them itself only if that is not possible.
    """
    folder = Path(order.folder)
    store = Store(folder, order.stack, order.context_limit)
    guard = Guard()
    kills = guard.kills()
    names = sorted({order.attachments[one["key"]].context for one in builds})
    try:
        folder.mkdir(mode=0o700, parents=True, exist_ok=True)
        remove_left(folder, time.time() - DAY)
        with tempfile.TemporaryDirectory(dir=folder, prefix=PREFIX) as own:
            work = Path(own)
            copies = {name: store.take(name, work) for name in names}
            is_current = update(copies, order.transfers, archive)
            with guard.watching():
                code, outcome.log = _bake(order, builds, work, built) if is_current else (0, "")
            kept = _keep(store, copies, order.transfers, outcome)
            store.trim(work)
    except OSError as problem:
        raise BuildError(f"{folder} cannot be used for builds: {problem}.") from problem
    if is_current:
        outcome.kept = kept
    else:
        outcome.manifests = {name: copies[name].manifest if name in kept else {} for name in names}
    if code:
        cause = NO_MEMORY if guard.kills() > kills else ""
        log = LAYER_PROGRESS.sub("", outcome.log)
        raise BuildError(f"the build failed with the exit code {code}.{cause}", log)


def _keep(
    store: Store, copies: Mapping[str, Copy], transfers: Mapping[str, Transfer], outcome: Outcome
) -> list[str]:
    """Return the names of the kept copies. A failure only costs the next build an upload."""
    kept = []
    for name, copy in copies.items():
        try:
            if secrets := transfers[name].secrets:
                copy.remove(secrets)
                copy.close()
            kept += [name] if store.keep(copy) else []
        except OSError as problem:
            outcome.warnings.append(f"{platform.node()} has not kept a build context: {problem}")
    return kept


def _bake(
    order: Order, builds: Sequence[Api], work: Path, built: BuiltImages | None
) -> tuple[int, str]:
    """Write the secrets beside the contexts in `work`, and return bake's exit code and log."""
    for one in builds:
        for suffix, text in order.attachments[one["key"]].files.items():
            _write(work / f"{one['bake']['name']}.{suffix}", base64.b64decode(text))
    targets = targets_of(builds, order.attachments)
    names = image_names(targets)
    progress.event(f"building {', '.join(names.values())}")
    progress.pause()

    def run(chosen: Mapping[str, Api], *options: str) -> tuple[int, str]:
        document = {"group": {"default": {"targets": [*chosen]}}, "target": chosen}
        _write(work / FILE, json.dumps(document).encode("ascii"))
        command = ["docker", "buildx", "bake", f"--file={FILE}", *options, "--progress=plain"]
        return interruption.follow(command, Build(names).report, folder=str(work))

    if built:
        unnamed = {name: {**target, "tags": []} for name, target in targets.items()}
        code, log = run(unnamed, "--load", f"--metadata-file={METADATA}")
        if code or _note(built, builds, work / METADATA, targets):
            return code, log
    code, log = run(targets, "--load" if order.save_as else "--push")
    if order.save_as and not code:
        image_archive.save(source_tags(builds), work, order.save_as, order.layers)
    return code, log


def _write(path: Path, content: bytes) -> None:
    with open(path, "wb", opener=private_files.private) as file:
        file.write(content)


def _note(built: BuiltImages, builds: Sequence[Api], file: Path, targets: Collection[str]) -> bool:
    """Note the targets' images, and return whether the engine has them all."""
    metadata = json.loads(file.read_bytes()) if file.is_file() else {}
    own = [one for one in builds if one["bake"]["name"] in targets]
    return all(built.note(one, metadata.get(one["bake"]["name"], {})) for one in own)
