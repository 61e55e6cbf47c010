# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan the copy of a PostgreSQL service into a newer major version, its switch and its way back.

The volume keeps its name, so its data and the service's image cannot change in one step. From
before the first change until the new server responds, a label of the service has the way back.
"""

from __future__ import annotations

import json
import shlex
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from typing import Any

from ..backup import restores
from ..images.server_versions import Server, Version, version_of
from ..model import stopped
from ..model.api import Api
from ..stackfile import mounts
from ..stackfile.compose import Healthcheck, Service

IMAGE_LABEL = "com.docker.stack.image"


class UpgradeError(Exception):
    """The message is for the user."""


@dataclass(frozen=True)
class Launch:
    """The part of a service that changes with its data. `pgdata` is empty for the image's own.

    `test` is that of the health check. `volumes` are the named ones, by their targets.
    """

    image: str
    volumes: Mapping[str, str]
    pgdata: str = ""
    entrypoint: Sequence[str] = ()
    command: Sequence[str] = ()
    test: Sequence[str] = ()

    @classmethod
    def of_file(
        cls, service: Service, body: Api, volumes: Mapping[str, str], is_plain: bool = False
    ) -> Launch:
        """`body` is the service's entry in the stack file. A plain one is interpolated already."""
        check = service.healthcheck or Healthcheck()
        test = ["NONE"] if check.disabled else _words(check.test, is_plain)
        words = _words(body.get("entrypoint"), is_plain), _words(body.get("command"), is_plain)
        return cls(service.image, volumes, service.environment.get("PGDATA", ""), *words, test)

    @classmethod
    def of_spec(cls, spec: Api) -> Launch:
        container = spec["TaskTemplate"]["ContainerSpec"]
        named = [one for one in container.get("Mounts") or () if one.get("Type") == "volume"]
        return cls(
            container["Image"],
            {mounts.normal(one["Target"]): one.get("Source", "") for one in named},
            variables(container).get("PGDATA", ""),
            container.get("Command") or (),
            container.get("Args") or (),
            (container.get("Healthcheck") or {}).get("Test") or (),
        )


@dataclass(frozen=True)
class Place:
    """A server's directory `data` is in `volume`, which it mounts at `target`."""

    version: Version
    volume: str
    target: str
    data: str

    @property
    def inner(self) -> str:
        """The directory's path in the volume."""
        return self.data[len(self.target) :].lstrip("/")


@dataclass(frozen=True)
class WayBack:
    """The content of the label. `volume` is the entry for _volume_restore, on the node `node`.

    `hidden` are the old service's mounts at the place where the new one has the volume.
    """

    node: str
    volume: Mapping[str, Any]
    launch: Launch
    image_label: str
    hidden: Sequence[Api] = field(default=(), repr=False)

    @classmethod
    def of(cls, spec: Api) -> WayBack | None:
        if not (text := (spec.get("Labels") or {}).get(stopped.UPGRADING)):
            return None
        fields = json.loads(text)
        return cls(**{**fields, "launch": Launch(**fields["launch"])})


def _words(given: str | Sequence[Any] | None, is_plain: bool) -> list[str]:
    words = shlex.split(given) if isinstance(given, str) else given or ()
    return [str(word) if is_plain else str(word).replace("$$", "$") for word in words]


def variables(container: Api) -> dict[str, str]:
    """Return the variables of a service's ContainerSpec, or of an image's Config."""
    return dict(text.partition("=")[::2] for text in container.get("Env") or ())


def place_of(launch: Launch, environment: Mapping[str, str], running: Sequence[str]) -> Place:
    """`environment` is the image's, and `running` the old server's volumes."""
    version = version_of(launch.image, environment)
    data = mounts.normal(launch.pgdata or environment.get("PGDATA", ""))
    if not (version and version.server is Server.POSTGRES and data):
        raise UpgradeError(f"{launch.image} is not PostgreSQL's official image, or built on it.")
    above = [path for path in launch.volumes if mounts.is_within(data, path)]
    target = max(above, key=len, default="")
    if not above or launch.volumes[target] not in running:
        raise UpgradeError(
            f"{version} keeps its data in {data}. In the stack file, mount the service's present "
            "named volume there or above: for 18 and later at /var/lib/postgresql."
        )
    return Place(version, launch.volumes[target], target, data)


def folder_in(volume: str, launch: Launch, environment: Mapping[str, str]) -> str:
    """Return the path of a server's directory in a volume. `environment` is the image's."""
    data = mounts.normal(launch.pgdata or environment.get("PGDATA", ""))
    for target, name in launch.volumes.items():
        if name == volume and mounts.is_within(data, target):
            return data[len(target) :].lstrip("/")
    raise UpgradeError(f"the running server keeps its data in {data}, which is not in {volume}.")


def old_version(new: Place, served: str, at_new_place: str) -> Version | None:
    """Return the version to copy from, or None if the copy is made.

    The texts are those of PG_VERSION in the running server's directory, and in the new one's.
    """
    old = Version.parse(Server.POSTGRES, served or at_new_place)
    if served and old and old.series < new.version.series:
        return old
    if old == new.version == Version.parse(Server.POSTGRES, at_new_place):
        return None
    raise UpgradeError(
        f"{new.volume} has the data of {old or 'no version'}, so {new.version} is no upgrade."
    )


def kept_paths(spec: Api, volume: str) -> dict[str, list[str]]:
    """Return where a service has its `files`, which are configs and secrets, and other `mounts`."""
    container = spec["TaskTemplate"]["ContainerSpec"]
    files = [
        name if name.startswith("/") else folder + name
        for key, folder in (("Secrets", "/run/secrets/"), ("Configs", "/"))
        for one in container.get(key) or ()
        if (name := (one.get("File") or {}).get("Name"))
    ]
    others = [one for one in container.get("Mounts") or () if one.get("Source") != volume]
    return {"files": files, "mounts": [mounts.normal(one["Target"]) for one in others]}


def switched(spec: Api, launch: Launch) -> dict[str, Any]:
    """Return the spec that runs as `launch`, whose volumes move to their new targets."""
    template = spec["TaskTemplate"]
    container = template["ContainerSpec"]
    targets = {volume: target for target, volume in launch.volumes.items()}
    entries = [
        {**one, "Target": targets.get(one.get("Source"), one["Target"])}
        for one in container["Mounts"]
        if one not in _hidden(spec, launch)
    ]
    environment = [one for one in container.get("Env") or () if not one.startswith("PGDATA=")]
    environment += [f"PGDATA={launch.pgdata}"] if launch.pgdata else []
    check = {**(container.get("Healthcheck") or {}), "Test": list(launch.test)}
    changes = {
        "Image": launch.image,
        "Mounts": entries,
        "Env": sorted(environment),
        "Command": list(launch.entrypoint),
        "Args": list(launch.command),
        "Healthcheck": {key: value for key, value in check.items() if value},
    }
    merged = {**container, **changes}.items()
    container = {key: value for key, value in merged if value or key not in changes}
    return {
        **spec,
        "Labels": {**spec["Labels"], IMAGE_LABEL: launch.image},
        "TaskTemplate": {**template, "ContainerSpec": container},
    }


def _hidden(spec: Api, launch: Launch) -> list[Api]:
    return [
        one
        for one in spec["TaskTemplate"]["ContainerSpec"]["Mounts"]
        if mounts.normal(one["Target"]) in launch.volumes
        and one.get("Source") not in launch.volumes.values()
    ]


def marked(spec: Api, node: str, volume: Mapping[str, Any], new: Launch) -> dict[str, Any]:
    """Return the old server's spec with the label that leads back to it."""
    old = Launch.of_spec(spec)
    moving = {path: name for path, name in old.volumes.items() if name == volume["name"]}
    label = spec["Labels"].get(IMAGE_LABEL, old.image)
    way = WayBack(node, volume, replace(old, volumes=moving), label, _hidden(spec, new))
    return {**spec, "Labels": {**spec["Labels"], stopped.UPGRADING: json.dumps(asdict(way))}}


def unmarked(spec: Api) -> dict[str, Any]:
    """Return the spec without a way back."""
    labels = {key: text for key, text in spec["Labels"].items() if key != stopped.UPGRADING}
    return {**spec, "Labels": labels}


def settled(spec: Api, has_old_data: bool) -> dict[str, Any]:
    """Return a stopped service's spec for the data that its volume has, without a way back."""
    if not (way := WayBack.of(spec)):
        return dict(spec)
    result = unmarked(spec)
    if has_old_data:
        result = switched(result, way.launch)
        entries = result["TaskTemplate"]["ContainerSpec"]["Mounts"]
        entries += [one for one in way.hidden if one not in entries]
        result["Labels"][IMAGE_LABEL] = way.image_label
    # A server that kept failing had no task, from which its stop could have learned the node.
    result["Labels"][restores.PAUSED] = way.node
    return result
