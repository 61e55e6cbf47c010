# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the volumes that keep a built service from running its new files.

Docker copies an image's files only into an empty volume.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace

from ..model.api import Api
from ..model.findings import Finding, Level
from ..model.references import parse_reference
from ..stackfile.compose import Compose, Service, Volume
from ..stackfile.dialect import Notes
from ..stackfile.mounts import is_within, normal
from ..stackfile.relative_mounts import DATA
from .facts import service_finding

RULE = "volume-hides"
_LEAVE = "-e skip_checks=data-left-behind, which deletes nothing"
# Users fill these folders, so what a build copies there is at most a laptop's data.
_USERS_FILES = re.compile(r".*/(?:media(?:files)?|instance|files|attachments)")
_SERVER_CODE = re.compile(r".*\.(?:py|rb|php)")
_COLLECTS = re.compile(r"collectstatic|assets:(?:precompile|install)")
_COPIES = re.compile(r"\b(?:cp|rsync|tar)\s[^;&\n]*")
_INSTALLS = re.compile(r"\b(?:npm|yarn|pnpm|bun|composer|bundle|pip)(?: run)? (?:install|ci|build)")
# The commands and start scripts of all services that mount a volume, for the volume's key.
CommandsOf = Callable[[str], str]
ChangedFiles = Callable[[str, str, Sequence[str]], list[str]]


def question(service: Service, running: Mapping[str, Api]) -> tuple[str, str, list[str]] | None:
    """Return the arguments of Tools.changed_files, if a service with volumes gets another image."""
    live = running.get(service.name, {})
    digest = parse_reference(service.image).digest
    if live.get("volumes") and digest and digest != live["digest"]:
        return live["image"], service.image, sorted(live["volumes"])
    return None


def check(
    document: Compose,
    running: Mapping[str, Api],
    changed_files: ChangedFiles,
    commands_of: CommandsOf,
) -> Iterator[Finding]:
    """`running` is the result of history.running_state."""
    for name, service in document.services.items():
        renewed = document.translated.get(name, Notes()).renewed
        asked = question(service, running)
        files = changed_files(*asked) if asked else []
        targets = [normal(volume.target) for volume in service.volumes]
        for volume, path in zip(service.volumes, targets):
            if volume.kind != "volume" or not volume.source:
                continue
            inner = [other for other in targets if other != path and is_within(other, path)]
            hidden = [
                file
                for file in dict.fromkeys(files)
                if is_within(file, path) and not any(is_within(file, one) for one in inner)
            ]
            if path in renewed:
                yield _kept(service, volume.source, path)
            elif hidden and running[name]["volumes"].get(volume.target, "").endswith(
                (volume.source, str(document.volumes.get(volume.source, {}).get("name")))
            ):
                yield from _hides(document, service, volume, hidden, commands_of(volume.source))


def _kept(service: Service, volume: str, path: str) -> Finding:
    text = (
        f"its anonymous volume at {path} exists already as {volume} and may hold data, so it stays "
        "and hides the image's files there"
    )
    remedy = (
        "If it has only built files, take that path out of the service's volumes and release once "
        f"with {_LEAVE}. If it has data, mount it as {volume}:{path}."
    )
    return replace(service_finding(RULE, service, text, remedy), level=Level.WARNING)


def _hides(
    document: Compose, service: Service, volume: Volume, files: Sequence[str], commands: str
) -> Iterator[Finding]:
    """Report hidden files, unless `commands` renew them. It is an error if nothing can."""
    path = normal(volume.target)
    copies = _COPIES.findall(commands)
    is_collected = _COLLECTS.search(commands) and not any(map(_SERVER_CODE.fullmatch, files))
    if is_collected or any(posixpath.basename(path) in copy for copy in copies):
        return
    names = ", ".join(files[:3]) + (" and others" if len(files) > 3 else "")
    text = (
        f"its volume {volume.source} keeps its old content, and hides what this build changed: "
        f"{names}"
    )
    if DATA.fullmatch(path) or _USERS_FILES.fullmatch(path):
        remedy = "If those are local data, list their folder in .dockerignore."
        yield replace(service_finding(RULE, service, text, remedy), level=Level.WARNING)
        return
    is_shared = any(
        mount.source == volume.source
        for other in document.services.values()
        for mount in other.volumes
        if other is not service
    )
    remedy = f"If it has only built files, take that mount out and release with {_LEAVE}."
    if is_shared:
        remedy = (
            f"Build them into {path}.built, and begin the service's command with: "
            f"cp -a {path}.built/. {path} &&"
        )
    remedy = f"To keep the old files, add -e skip_checks={RULE}. {remedy}"
    finding = service_finding(RULE, service, text, remedy)
    may_renew = copies or _INSTALLS.search(commands)
    yield replace(finding, level=Level.WARNING) if may_renew else finding
