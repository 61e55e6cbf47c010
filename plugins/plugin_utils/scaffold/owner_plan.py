# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan the jobs that make new volumes writable for users other than root."""

import posixpath
import re
import shlex
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ...module_utils.dialect.includes import extended
from ..applications.kinds import is_database
from ..applications.model import Application, Service, mount_of
from ..applications.owner_jobs import LABEL


@dataclass
class OwnerJob:
    """`source` has the keys that give it an image, which knows `user`. `services` wait for it."""

    name: str
    user: str
    source: dict[str, Any]
    entries: list[Any] = field(default_factory=list)
    services: list[str] = field(default_factory=list)

    def body(self, arguments: Mapping[str, str]) -> dict[str, Any]:
        """Return the job as a service. With `arguments`, it shares its first service's build."""
        source = dict(self.source)
        if arguments and "build" in source:
            source["build"] = extended("build", source["build"], {"args": dict(arguments)})
        script = "".join(self._lines(mount_of(entry).target) for entry in self.entries)
        return {
            **source,
            "labels": {LABEL: "true"},
            "user": "0",
            "entrypoint": ["sh", "-ec", script],
            "healthcheck": {"disable": True},
            "restart": "no",
            "volumes": self.entries,
        }

    def _lines(self, target: str) -> str:
        """Return the script for one volume, whose own owner shows that the work is done."""
        name = self.user.partition(":")[0]
        path, owner, form = shlex.quote(target), shlex.quote(self.user), "uU"[not name.isdecimal()]
        return (
            f"if ! stat -c %{form} {path} | grep -qxF {shlex.quote(name)}; then\n"
            f"  chown -Rf {owner} {path} || chown {owner} {path}\n"
            "fi\n"
        )


def plan(application: Application, written: Mapping[str, Sequence[Any]]) -> list[OwnerJob]:
    """Return the jobs for the entries of `volumes` that services write to, given by service.

    A volume has one owner, so only one job mounts it.
    """
    jobs: list[OwnerJob] = []
    by_volume: dict[object, OwnerJob] = {}
    for name, entries in written.items():
        service = application.services[name]
        user, source = _user_and_source(application, service)
        for entry in _unprepared(application, service, entries) if user else ():
            mount = mount_of(entry)
            volume = application.path(mount.source) if mount.kind == "bind" else mount.source
            if volume not in by_volume:
                usable = (
                    job
                    for job in jobs
                    if (job.user, job.source) == (user, source)
                    if mount.target not in (mount_of(one).target for one in job.entries)
                )
                if not (job := next(usable, None)):
                    jobs.append(job := OwnerJob(_free_name(application, name), user, source))
                job.entries.append(entry)
                by_volume[volume] = job
            if name not in by_volume[volume].services:
                by_volume[volume].services.append(name)
    return jobs


def _free_name(application: Application, service: str) -> str:
    name = f"{service}-owner"
    while name in application.document["services"]:
        name += "-2"
    return name


def _user_and_source(application: Application, service: Service) -> tuple[str, dict[str, Any]]:
    """Return the user that a service's files name, or "" for root, and the job's image."""
    user = str(service.body.get("user") or service.built.user)
    if user.partition(":")[0] in ("", "0", "root") or is_database(service):
        return "", {}
    base = service.built.base or str(service.body.get("image"))
    lacks_shell = re.search("^scratch$|distroless|chainguard|chiseled", base)
    if lacks_shell or (not service.context and re.fullmatch(r"[\d:]+", user)):
        return user.replace("nonroot", "65532"), {"image": "busybox:1.37"}
    # With `image`, it runs the image that the service builds.
    key = "image" if service.body.get("image") else "build"
    return user, {key: application.written(service, key)}


def _unprepared(application: Application, service: Service, entries: Sequence[Any]) -> list[Any]:
    recipe = application.text(service.dockerfile) if service.dockerfile else ""
    return [
        entry
        for entry in entries
        if "user" in service.body or not _is_prepared(recipe, mount_of(entry).target)
    ]


def _is_prepared(recipe: str, target: str) -> bool:
    """Return whether a Dockerfile makes a folder, and then changes its owner or that of all."""
    name, parent = map(re.escape, (posixpath.basename(target), posixpath.dirname(target)))
    owned = rf"chown [^&;\n]*(?:\b{name}\b|-R[^&;\n]* (?:{parent}|\.)/?\s)"
    return bool(re.search(rf"(?s)mkdir [^&;\n]*\b{name}\b.*?{owned}", f"{recipe}\n"))
