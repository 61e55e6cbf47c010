# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reject a database server on the files of another major version.

PostgreSQL does not start on them. MySQL, MariaDB and MongoDB reject them or convert them for good.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence

from ..images.server_versions import Server, Version, version_of
from ..model.findings import Finding
from ..model.references import image_name, parse_reference
from ..records.history import same_image
from ..stackfile import mounts
from ..stackfile.compose import Service
from ..stackfile.database_folders import is_database_folder
from ..stackfile.mounts import Mount
from ..volumes.image_volumes import is_job
from .abandoned_data import is_empty
from .data_facts import Release
from .facts import service_finding

RULE = "database-version"
UPGRADE = "ansible-playbook playbooks/upgrade_database.yml"

# Returns an image's environment, which is empty if the manager lacks the image.
EnvironmentOf = Callable[[str], Mapping[str, str]]


def _earlier_images(release: Release, service: Service, mount: Mount) -> list[str]:
    """Return the image that has used the data so far: the service's own, or a renamed one's."""
    running = release.cluster.running
    if service.name in running and running[service.name].has(mount):
        return [running[service.name].image]
    leaving = [old for name, old in running.items() if name not in release.compose.services]
    return [old.image for old in leaving if old.has(mount)]


def _exposed(release: Release, service: Service) -> Iterator[Mount]:
    """Yield a service's mounts that may have a database, and that get another image."""
    # An image such as pgautoupgrade is made for the files of an older version.
    if is_job(service) or "upgrade" in image_name(service.image):
        return
    moved = service.environment.get("PGDATA", "")
    for mount in release.mounts_of(service):
        is_known = is_database_folder(service, mount.target) or version_of(service.image, {})
        has_database = is_known or (moved and mounts.is_within(moved, mounts.normal(mount.target)))
        earlier = _earlier_images(release, service, mount)
        is_same = any(same_image(service.image, image) for image in earlier)
        if has_database and mount.is_data and not (mount.read_only or is_same):
            yield mount


def to_inspect(release: Release) -> list[Mount]:
    """Return the mounts whose version files the nodes must read."""
    return [mount for service in release.services for mount in _exposed(release, service)]


def _stored(release: Release, service: Service, mount: Mount) -> list[Version] | None:
    """Return the versions that the files name, or None if there may be files that name none."""
    nodes = release.homes(mount, service) or release.cluster.places(service.constraints)
    entries = [release.entry(node, mount) for node in nodes]
    versions = [
        Version.parse(Server(server), text)
        for entry in filter(None, entries)
        for server, text in entry.get("versions", ())
    ]
    known = list(dict.fromkeys(filter(None, versions)))
    return known if known or is_empty(release, mount, nodes) else None


def _conflict(
    new: Version, running: Sequence[Version], stored: Sequence[Version] | None
) -> Version | None:
    """Return the version of the data if the new server does not match it."""
    if any(map(new.matches, running)):
        return None
    # Only PostgreSQL's file is always there and current. The others' may predate an upgrade.
    if new.server is Server.POSTGRES and stored is not None:
        evidence = stored
    else:
        evidence = running or stored or ()
    return None if any(map(new.matches, evidence)) else next(iter(evidence), None)


def check(release: Release, environment_of: EnvironmentOf) -> Iterator[Finding]:
    for service in release.services:
        for mount in _exposed(release, service):
            new = version_of(service.image, environment_of(service.image))
            if new is None:
                break
            images = _earlier_images(release, service, mount)
            versions = {image: version_of(image, environment_of(image)) for image in images}
            running = list(filter(None, versions.values()))
            stored = _stored(release, service, mount)
            is_own = stored or is_database_folder(service, mount.target)
            if is_own and (old := _conflict(new, running, stored)):
                matching = [image for image, version in versions.items() if version == old]
                runs = service.name in release.cluster.running
                yield _finding(service, mount, old, new, matching, runs)
                break


def _finding(
    service: Service,
    mount: Mount,
    old: Version,
    new: Version,
    old_images: Sequence[str],
    runs: bool,
) -> Finding:
    fate = "does not start on it" if new.server is Server.POSTGRES else "may reject or convert it"
    text = f"has the data of {old} in {mount.place}, and {new} {fate}"
    references = [parse_reference(image) for image in old_images]
    was_moved = any(old.tag == parse_reference(service.image).tag for old in references)
    tags = [f"{old.name}:{old.tag}" for old in references if old.tag and not was_moved]
    back = f"Keep the image {tags[0]}" if tags else f"Use an image of {old}"
    if new.server is not Server.POSTGRES:
        remedy = f"{back}. For an upgrade in place, back up and add -e skip_checks={RULE}."
    elif runs and old.server is new.server and old.series < new.series:
        remedy = (
            f"{back}, or copy the data into the new version: {UPGRADE} -e service={service.name}"
        )
    else:
        remedy = f"{back}."
    return service_finding(RULE, service, text, remedy)
