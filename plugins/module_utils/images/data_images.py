# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keep a service with data on the image that its tag has moved to, or that it was upgraded to.

Many servers convert their data when they start, and an older version cannot open it afterwards.
"""

from __future__ import annotations

import copy
from collections.abc import Mapping
from typing import Any

from ..dialect.mounts import volume_key
from ..engine.client import Engine, EngineError, epoch
from ..model.api import Api
from ..model.references import familiar, parse_reference
from ..records.history import short_image
from ..records.store import look_at_releases, record
from ..records.stored import Record
from ..rollout.snapshot import FAILED, Snapshot
from ..stackfile import assets, mounts
from ..stackfile.dialect import KEY
from .server_versions import version_of

# A task that has run this long after a failed one shows that its image can open the data.
STABLE_SECONDS = 15


def has_moved(before: str, after: str) -> bool:
    """Return whether two references have the same name and tag, and different digests."""
    old, new = parse_reference(before), parse_reference(after)
    same = (familiar(old.name), old.tag or "latest") == (familiar(new.name), new.tag or "latest")
    # Without a tag, the digest is the version that the file names.
    return bool(same and new.tag and new.digest and old.digest not in ("", new.digest))


def is_upgrade(before: str, after: str) -> bool:
    """Return whether the image `after` is a newer major version of the database in `before`."""
    old, new = version_of(before, {}), version_of(after, {})
    if not (old and new) or old.matches(new):
        return False
    return old.server is new.server and old.series < new.series


def _moved(images: Mapping[str, str], running: Mapping[str, Api]) -> dict[str, str]:
    return {
        name: live["image"]
        for name, live in running.items()
        if live.get("has_data") and name in images
        if has_moved(images[name], live["image"]) or is_upgrade(images[name], live["image"])
    }


def released(summary: Api) -> dict[str, str]:
    """Return the last good release's images, and those that an unfinished run gave to data."""
    images: dict[str, str] = (summary.get("current") or {}).get("images") or {}
    running = summary.get("running") or {}
    moved = _moved(images, running).items()
    return images | {n: image for n, image in moved if running[n]["update_state"] != "paused"}


def staying(
    stack: str, target: Record, good: Record | None, running: Mapping[str, Api], snapshot: Snapshot
) -> dict[str, str]:
    """Return the images that a rollback to `target` leaves in place, by service.

    An image that was never in a `good` release and that keeps failing is rolled back.
    """
    proven = (good or {}).get("images") or {}
    services = snapshot.by_short_name(stack)
    return {
        name: image
        for name, image in _moved(target["images"], running).items()
        if name in target["compose"]["services"]
        and (proven.get(name) == image or not _fails(services[name], image, snapshot))
        and (has_moved(target["images"][name], image) or _has_volumes(stack, target, name, running))
    }


def _volume_of(stack: str, document: Api, mount: Api) -> str:
    if mount.get("type") != "volume" or not (key := mount.get("source")):
        return ""
    return mounts.volume_name(stack, key, (document.get("volumes") or {}).get(key) or {})


def _has_volumes(stack: str, target: Record, name: str, running: Mapping[str, Api]) -> bool:
    """Return whether a recorded service mounts no other volumes than the running one."""
    document = target["compose"]
    entries = document["services"][name].get("volumes") or ()
    recorded = {_volume_of(stack, document, mount) for mount in entries} - {""}
    return recorded <= set(running[name].get("volumes", {}).values())


def _fails(service: Api, image: str, snapshot: Snapshot) -> bool:
    states = [
        task["Status"]
        for task in snapshot.tasks
        if task.get("ServiceID") == service["ID"]
        and task.get("Spec", {}).get("ContainerSpec", {}).get("Image") == image
    ]
    return any(status["State"] in FAILED for status in states) and not any(
        status["State"] == "running" and snapshot.now - epoch(status["Timestamp"]) >= STABLE_SECONDS
        for status in states
    )


def with_images(
    stack: str, document: Api, images: Mapping[str, str], running: Mapping[str, Api]
) -> dict[str, Any]:
    """Return a recorded file with these images, and with the volumes for their new VOLUMEs."""
    result = copy.deepcopy(dict(document))
    for name, image in images.items():
        body = result["services"][name]
        written = body["image"]
        body["image"] = str(parse_reference(image)._replace(name=parse_reference(written).name))
        if is_upgrade(written, image):  # PostgreSQL 18 mounts its volume elsewhere
            body["image"] = image
            paths = {volume: path for path, volume in running[name].get("volumes", {}).items()}
            for mount in body.get("volumes") or ():
                mount["target"] = paths.get(_volume_of(stack, result, mount), mount["target"])
        targets = {mount["target"] for mount in body.get("volumes") or ()}
        for path, volume in running[name].get("volumes", {}).items():
            key = volume_key(name, path)
            if KEY in result and path not in targets and volume == f"{stack}_{key}":
                mount = {"type": "volume", "source": key, "target": path}
                body["volumes"] = [*(body.get("volumes") or ()), mount]
                result["volumes"] = {**(result.get("volumes") or {}), key: {}}
    return assets.mounted(stack, result)


def lines(target: Record, images: Mapping[str, str]) -> list[str]:
    """Return what a rollback to `target` says about the images that stay."""
    return [
        f"{name} stays on {short_image(image)}, because the image of release {target['number']} "
        "may not open its data any more. If you know that it does, write "
        f"{target['images'][name]} into the stack file and release that."
        for name, image in images.items()
    ]


def record_rollback(engine: Engine, params: Mapping[str, Any], dry: bool) -> dict[str, Any]:
    """Record an earlier release again, with the newer images that its services with data run."""
    stack, number = params["stack"], params["release"]
    records, _ids, running = look_at_releases(engine, stack)
    earlier = next((one for one in records if one["number"] == number), None)
    if not earlier:
        raise EngineError(404, f"there is no release {number}")
    newer = _moved(earlier["images"], running)
    again = {
        "compose": with_images(stack, earlier["compose"], newer, running),
        **{key: earlier[key] for key in ("tag", "secrets")},
        **{key: earlier.get(key) or {} for key in ("tag_from", "scale")},
        "verdict": "converged",
        "given_sha256": None,
        "restores": number,
    }
    return record(engine, {**params, **again}, dry)
