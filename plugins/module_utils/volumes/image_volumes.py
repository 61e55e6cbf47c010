# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Give an image's VOLUME a named volume in a plain stack file, as the dialect does.

A running service gets the volume with its next new task, so that the mount restarts nothing. The
scan of that release rejects it while the old task's anonymous volume has data.
"""

from __future__ import annotations

import copy
import re
from collections.abc import Callable, Collection, Iterable, Mapping
from typing import Any

from ..dialect.images import data_paths, usual_folders
from ..dialect.mounts import absolute, volume_key
from ..engine.client import Engine
from ..engine.manager_tools import Tools, inspect_image
from ..model.api import Api
from ..model.references import REFERENCE, image_name
from ..records.history import same_image
from ..stackfile import compose, dialect, mounts, relay, schedule
from ..stackfile.compose import Service
from ..stackfile.database_folders import USES_DATA
from .container_data import disposable_paths, is_under

_NO_SNAPSHOTS = re.compile(r"""--save(?: +(?:""|'')| *$| +(?=--))""")


def is_job(service: Service) -> bool:
    """Return whether a service runs as a job. `may_end` says too little: many servers have it."""
    is_scheduled = schedule.LABEL in service.labels or schedule.is_cronjob(service.labels)
    return is_scheduled or service.is_awaited or service.mode.endswith("-job")


def is_cache(service: Service) -> bool:
    """Return whether a service is a Redis whose command turns persistence off."""
    is_redis = image_name(service.image) in USES_DATA
    has_log = re.search("--appendonly +.?yes", service.command)
    return is_redis and bool(_NO_SNAPSHOTS.search(service.command)) and not has_log


def unmounted(service: Service, declared: Iterable[str]) -> list[str]:
    """Return the `declared` VOLUMEs of which the stack file does not say what happens to them."""
    if service.may_end or is_job(service) or is_cache(service):
        return []
    disposable = [*disposable_paths(service.labels), *disposable_paths(service.labels_inside)]
    paths = (path for path in data_paths(declared) if not is_under(path, disposable))
    return sorted(path for path in paths if not _is_handled(path, service))


def _is_handled(path: str, service: Service) -> bool:
    """Return whether a mount decides about the data in a VOLUME.

    A volume below it keeps the part that the author chose. A mount above it keeps nothing, because
    the engine mounts the VOLUME over it.
    """
    moved = service.environment.get("PGDATA", "") if path.startswith("/var/lib/postgresql") else ""
    for mount in service.volumes:
        if mount.kind == "volume" and not mount.source:
            continue
        target = absolute(mount.target)
        keeps = mount.kind == "volume" and not mount.read_only
        if target == path or (keeps and mounts.is_within(target, path)):
            return True
        is_hidden = mounts.is_within(moved, path) and mounts.is_within(path, target)
        if mounts.is_within(moved, target) and not is_hidden:
            return True
    return False


def _candidates(document: Api, jobs: Collection[str]) -> dict[str, Service]:
    """Return the services with one task. A name would join the volumes of several."""
    if dialect.KEY in document:
        return {}
    return {
        name: service
        for name, service in compose.parse(document).services.items()
        if service.mode == "replicated" and service.replicas < 2
        if not (name in jobs or name == relay.RELAY or service.may_end or is_job(service))
    }


def likely_pulls(document: Api, jobs: Collection[str], running: Mapping[str, Api]) -> list[str]:
    """Return the images that `declared_by` will probably pull: those that do not run yet."""
    return [
        service.image
        for name, service in _candidates(document, jobs).items()
        if REFERENCE.fullmatch(service.image)
        if not (name in running and same_image(service.image, running[name]["image"]))
    ]


def declared_by(engine: Engine, tools: Tools, image: str, pulls: bool) -> list[str] | None:
    """Return an image's VOLUMEs, or None if the manager cannot tell. Raises EngineError."""
    if not REFERENCE.fullmatch(image):
        return None
    if config := inspect_image(engine, image):
        return config.volumes
    # Other nodes may have an image that the manager cannot pull.
    pulled = tools.try_pull(image, False) if pulls else {}
    return list(pulled[image]["volumes"]) if pulled else None


def added(
    document: Api,
    jobs: Collection[str],
    read: Callable[[Service], Iterable[str] | None] = lambda _service: None,
) -> dict[str, Any]:
    """Return the file with a volume for each unmounted VOLUME. Raises ComposeError.

    `read` returns a service's VOLUMEs, or None to assume those of the official image.
    """
    paths: dict[str, list[str]] = {}
    for name, service in _candidates(document, jobs).items():
        declared = read(service)
        paths[name] = unmounted(service, usual_folders(service) if declared is None else declared)
    return _with_mounts(document, paths)


def carried_over(stack: str, document: Api, running: Mapping[str, Api]) -> dict[str, Any]:
    """Return the file with the volumes that earlier releases added to the running services.

    `running` is history.running_state. Raises ComposeError.
    """
    if dialect.KEY in document:
        return dict(document)
    parsed = compose.parse(document)
    paths: dict[str, list[str]] = {}
    for name, service in parsed.services.items():
        named = [mount for mount in service.volumes if mount.source or mount.kind != "volume"]
        taken = {absolute(mount.target) for mount in named}
        for path, volume in running.get(name, {}).get("volumes", {}).items():
            key = volume_key(name, path)
            expected = mounts.volume_name(stack, key, parsed.volumes.get(key) or {})
            if path not in taken and expected in (volume, volume.removesuffix(mounts.SHARED)):
                paths.setdefault(name, []).append(path)
    return _with_mounts(document, paths)


def _with_mounts(document: Api, paths: Mapping[str, Collection[str]]) -> dict[str, Any]:
    result = copy.deepcopy(dict(document))
    for name, targets in paths.items():
        if not targets:
            continue
        body = result["services"][name]
        entries = [entry for entry in body.get("volumes") or () if _target(entry) not in targets]
        for target in targets:
            key = volume_key(name, target)
            entries.append({"type": "volume", "source": key, "target": target})
            result["volumes"] = {key: {}, **(result.get("volumes") or {})}
        # The order must not depend on which release added a volume, or the service would change.
        body["volumes"] = sorted(entries, key=_target)
    return result


def _target(entry: Api | str) -> str:
    return absolute(compose.mount(entry)[1] if isinstance(entry, str) else str(entry["target"]))


def plan_lines(before: Api, after: Api) -> list[str]:
    """Return a line for each volume that `added` has added."""
    earlier = compose.parse(before).services
    return [
        f"{name}: {volume.target} is kept in the volume {volume.source}"
        for name, service in compose.parse(after).services.items()
        for volume in service.volumes
        if volume not in earlier[name].volumes
    ]
