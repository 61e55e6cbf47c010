# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan the copy of a PostgreSQL service into a newer major version, and its switch.

The volume keeps its name. An interrupted upgrade is recognised by the version of its files.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..images.server_versions import Server, Version, version_of
from ..model.api import Api
from ..stackfile import mounts

IMAGE_LABEL = "com.docker.stack.image"


class UpgradeError(Exception):
    """The message is for the user."""


@dataclass(frozen=True)
class Wanted:
    """A service as the stack file has it. `volumes` are the named ones, by their targets."""

    service: str
    image: str
    volumes: Mapping[str, str]
    pgdata: str = ""


@dataclass(frozen=True)
class Target:
    """The new server, whose directory `data` is in `volume`, which it mounts at `target`."""

    version: Version
    volume: str
    target: str
    data: str


def target_of(wanted: Wanted, environment: Mapping[str, str], running: Sequence[str]) -> Target:
    """`environment` is the new image's, and `running` the old server's volumes."""
    version = version_of(wanted.image, environment)
    data = mounts.normal(wanted.pgdata or environment.get("PGDATA", ""))
    if not (version and version.server is Server.POSTGRES and data):
        raise UpgradeError(f"{wanted.image} is not PostgreSQL's official image, or built on it.")
    above = [path for path in wanted.volumes if mounts.is_within(data, path)]
    if not above or wanted.volumes[target := max(above, key=len)] not in running:
        raise UpgradeError(
            f"{version} keeps its data in {data}. In the stack file, mount the service's present "
            "named volume there or above: for 18 and later at /var/lib/postgresql."
        )
    return Target(version, wanted.volumes[target], target, data)


def old_version(target: Target, stored: Sequence[str]) -> Version | None:
    """Return the version to copy from, or None if the copy is made. `stored` are PG_VERSION's."""
    versions = {Version.parse(Server.POSTGRES, text) for text in stored}
    if versions == {target.version}:
        return None
    older = [one for one in versions if one and one.series < target.version.series]
    if not older:
        numbers = ", ".join(sorted(stored)) or "no version"
        raise UpgradeError(
            f"{target.volume} has the data of {numbers}, so {target.version} is no upgrade."
        )
    return max(older, key=lambda one: one.series)


def switched(spec: Api, image: str, volume: str, target: str, pgdata: str) -> dict[str, Any]:
    """Return the service's spec with the new image, on the copied data."""
    template = spec["TaskTemplate"]
    container = template["ContainerSpec"]
    entries = [
        {**mount, "Target": target} if mount.get("Source") == volume else mount
        for mount in container["Mounts"]
        if mount.get("Source") == volume or mounts.normal(mount["Target"]) != target
    ]
    variables = [one for one in container.get("Env") or () if not one.startswith("PGDATA=")]
    variables += [f"PGDATA={pgdata}"] if pgdata else []
    container = {**container, "Image": image, "Mounts": entries, "Env": sorted(variables)}
    return {
        **spec,
        "Labels": {**spec["Labels"], IMAGE_LABEL: image},
        "TaskTemplate": {**template, "ContainerSpec": container},
    }
