# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Translate Compose's mounts: anonymous volumes, tmpfs, shm_size and volumes_from."""

from __future__ import annotations

import copy
import posixpath
import re
from collections.abc import Collection, Iterable, Mapping
from typing import Any

from ..model.text import sha256
from ..stackfile import compose
from ..stackfile.compose_values import ComposeError
from ..stackfile.schema import as_list, as_mapping
from .service import DIFFERS, DROPPED, UNSUPPORTED, Draft, is_on, items, section

# The engine gives every tmpfs these options.
_TMPFS = ("noexec", "nosuid", "nodev")
_PROPAGATION = re.compile("r?(?:private|shared|slave)")
_RENEWED = "{} starts from the image in each task"


def absolute(path: str) -> str:
    return posixpath.normpath(f"/{path.lstrip('/')}")


def translate_mounts(draft: Draft, named: Collection[str] = ()) -> None:
    """Write every mount in the long syntax, and name anonymous volumes. Raises ComposeError.

    A name would hide a built service's new files, so it gets one only if that is among `named`.
    """
    body = draft.body
    given = {mount["target"]: mount for mount in map(_long, items(body, "volumes"))}
    body.pop("volumes", None)
    for target, mount in given.items():
        if mount["type"] == "tmpfs":
            _mount_tmpfs(draft, target, _tmpfs_options(mount))
        elif mount["type"] == "image":
            draft.report(UNSUPPORTED, f"Swarm mounts no image: {target} lacks its files")
        else:
            if mount["type"] == "volume" and not mount.get("source") and draft.notes.keeps_volumes:
                key = volume_key(draft.name, target)
                if _is_built(draft) and not any(f"_{one}".endswith(f"_{key}") for one in named):
                    draft.notes.renewed.append(target)
                    draft.changed(_RENEWED.format(target))
                else:
                    mount["source"] = _define_volume(draft, target)
            draft.append("volumes", mount)
    translate_tmpfs(draft)


def translate_tmpfs(draft: Draft) -> None:
    """Turn `tmpfs` and `shm_size` into mounts, unless their path has one. Raises ComposeError."""
    body = draft.body
    for entry in as_list(body.pop("tmpfs", None)):
        target, _colon, options = str(entry).partition(":")
        if absolute(target) not in _targets(draft):
            _mount_tmpfs(draft, absolute(target), options.split(","))
    shared_memory = posixpath.join("/dev", "shm")
    if (size := body.pop("shm_size", None)) and shared_memory not in _targets(draft):
        _mount_tmpfs(draft, shared_memory, [f"size={compose.size(size, 'shm_size')}"])


def _is_built(draft: Draft) -> bool:
    """Return whether a service is built, or runs the image that another one builds."""
    builders = [body for body in draft.document["services"].values() if body.get("build")]
    image = draft.body.get("image")
    return any(body is draft.body or (image and body.get("image") == image) for body in builders)


def keep_renewed(draft: Draft, path: str) -> None:
    """Name one of the anonymous volumes of a built service after all."""
    draft.notes.changes.remove(_RENEWED.format(path))
    for mount in items(draft.body, "volumes"):
        if mount["target"] == path:
            mount["source"] = _define_volume(draft, path)


def keep_volumes(draft: Draft, paths: Iterable[str]) -> None:
    """Mount a named volume at each VOLUME of the image that has no mount."""
    for path in sorted(set(map(absolute, paths)) - _targets(draft)):
        source = _define_volume(draft, path)
        draft.append("volumes", {"type": "volume", "source": source, "target": path})


def share_volumes(draft: Draft, drafts: Mapping[str, Draft]) -> None:
    """Copy the mounts of the services under `volumes_from`. Raises ComposeError."""
    entries = items(draft.body, "volumes_from")
    draft.body.pop("volumes_from", None)  # before the recursion, which a cycle would never end
    for entry in reversed(entries):
        name, _colon, mode = str(entry).partition(":")
        if name not in drafts:
            draft.report(UNSUPPORTED, f"volumes_from names {entry}, which is no service here")
            continue
        share_volumes(drafts[name], drafts)
        while drafts[name].notes.renewed:  # two services can share only a volume with a name
            keep_renewed(drafts[name], drafts[name].notes.renewed.pop())
        mounts = [mount for mount in items(drafts[name].body, "volumes") if mount.get("source")]
        for mount in copy.deepcopy(mounts):
            if mount["target"] not in _targets(draft):
                draft.append("volumes", {**mount, "read_only": True} if mode == "ro" else mount)
        draft.changed(f"mounts the volumes of {name}")
        text = f"volumes_from gives it the mounts of {name}, but no further VOLUME of that image"
        remedy = f"List such a path under the volumes of {name}."
        draft.report(DIFFERS if mounts else UNSUPPORTED, text, remedy)


def _targets(draft: Draft) -> set[str]:
    return {absolute(_long(mount)["target"]) for mount in items(draft.body, "volumes")}


def volume_key(service: str, path: str) -> str:
    """Name the volume for a service's path. Running stacks find their data by this name."""
    last = re.sub("[^a-zA-Z0-9]", "", posixpath.basename(path))[:16] or "data"
    return f"{service}-{last}-{sha256(path)[:6]}"


def is_volume_key(key: str, service: str) -> bool:
    """Return whether `volume_key` can give this name to a path of the service."""
    return bool(re.fullmatch(rf"{re.escape(service)}-[a-zA-Z0-9]+-[0-9a-f]{{6}}", key))


def _define_volume(draft: Draft, path: str) -> str:
    name = volume_key(draft.name, path)
    section(draft.document, "volumes", name)
    draft.changed(f"{path} is kept in the volume {name}")
    return name


def _long(entry: Any) -> dict[str, Any]:
    mount = dict(entry) if isinstance(entry, Mapping) else _from_short(str(entry))
    if not (mount.get("type") and mount.get("target")):
        raise ComposeError("an entry of volumes has no type or no target")
    mount["target"] = posixpath.normpath(str(mount["target"]))
    if is_on(mount.pop("read_only", None)):
        mount["read_only"] = True
    # The lint reports a missing host folder, and the engine labels volumes and configs itself.
    bind = {k: v for k, v in as_mapping(mount.pop("bind", None)).items() if k != "create_host_path"}
    return {**mount, "bind": bind} if bind and str(mount.get("source")).startswith("/") else mount


def _from_short(text: str) -> dict[str, Any]:
    source, target, options = compose.mount(text)
    if text.startswith(":"):
        raise ComposeError(f"the mount at {target} has an empty source")
    is_path = source.startswith((".", "/", "~")) or source[1:2] == ":"
    mount: dict[str, Any] = {"type": "bind" if is_path else "volume"}
    mount |= {"source": source, "target": target} if source else {"target": target}
    for option in options.split(","):
        if option == "ro":
            mount["read_only"] = True
        elif option == "nocopy" and not is_path:
            mount["volume"] = {"nocopy": True}
        elif option in ("z", "Z"):
            section(mount, "bind")["selinux"] = option
        elif _PROPAGATION.fullmatch(option):
            section(mount, "bind")["propagation"] = option
    return mount


def _tmpfs_options(mount: Mapping[str, Any]) -> list[str]:
    given, options = as_mapping(mount.get("tmpfs")), ["ro"] if mount.get("read_only") else []
    if size := given.get("size"):
        options.append(f"size={compose.size(size, 'tmpfs.size')}")
    if mode := given.get("mode"):
        options.append(f"mode={mode:o}" if isinstance(mode, int) else f"mode={mode}")
    return options


def _mount_tmpfs(draft: Draft, target: str, options: list[str]) -> None:
    """Add a tmpfs. Swarm's own has only a size, so other options need the local volume driver."""
    options = [option for option in options if option not in ("", "rw", *_TMPFS)]
    sizes = [option for option in options if option.startswith("size=") and "%" not in option]
    others = [option for option in options if option not in ("ro", *sizes)]
    mount: dict[str, Any] = {"type": "tmpfs", "target": target}
    if others and draft.notes.keeps_volumes:
        # Docker never changes a volume's options, so they are part of its name.
        name = f"{draft.name}-tmpfs-{sha256(repr([target, options]))[:6]}"
        driver = {"type": "tmpfs", "device": "tmpfs", "o": ",".join([*_TMPFS, *options])}
        section(draft.document, "volumes")[name] = {"driver_opts": driver}
        mount |= {"type": "volume", "source": name, "volume": {"nocopy": True}}
    else:
        if others:
            draft.report(DROPPED, f"its tmpfs at {target} is mounted without {','.join(others)}")
        if sizes:
            mount["tmpfs"] = {"size": compose.size(sizes[-1].removeprefix("size="), "tmpfs")}
    draft.append("volumes", {**mount, "read_only": True} if "ro" in options else mount)
    draft.changed(f"{target} is a tmpfs")
