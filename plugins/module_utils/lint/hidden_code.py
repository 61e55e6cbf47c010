# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the volumes that keep a built service from running its new files.

Docker copies an image's files only into an empty volume.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping, Sequence

from ..model.api import Api
from ..model.findings import Finding
from ..model.references import parse_reference
from ..stackfile.compose import Compose, Service
from ..stackfile.dialect import Notes
from ..stackfile.mounts import is_within, normal
from .facts import service_finding

# Folders that a build fills, and that hold nothing of the application's users.
_BUILT = re.compile(
    r".*/(?:node_modules|bower_components|vendor|dist|build|_build|deps|out|target|bin|obj|bundle"
    r"|[.]?venv|site-packages|__pycache__|[.]?cache|tmp"
    r"|[.](?:next|nuxt|output|svelte-kit|angular|turbo|vite|astro|gradle|m2|pnpm-store))(?:/.*)?"
)
ChangedFiles = Callable[[str, str, Sequence[str]], list[str]]


def question(service: Service, running: Mapping[str, Api]) -> tuple[str, str, list[str]] | None:
    """Return the arguments of Tools.changed_files, if a service with volumes gets another image."""
    live = running.get(service.name, {})
    digest = parse_reference(service.image).digest
    if live.get("volumes") and digest and digest != live["digest"]:
        return live["image"], service.image, sorted(live["volumes"])
    return None


def check(
    document: Compose, running: Mapping[str, Api], changed_files: ChangedFiles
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
                yield _hides(service, volume.source, path, hidden)


def _kept(service: Service, volume: str, path: str) -> Finding:
    text = (
        f"its anonymous volume at {path} exists already as {volume} and may hold data, so it stays "
        "and hides the image's files there"
    )
    remedy = (
        "If it has only built files, take that path out of the service's volumes and release once "
        f"with -e force=true, which deletes nothing. If it has data, mount it as {volume}:{path}."
    )
    return service_finding("volume-hides", service, text, remedy)


def _hides(service: Service, volume: str, path: str, files: Sequence[str]) -> Finding:
    names = ", ".join(files[:3]) + (" and others" if len(files) > 3 else "")
    text = f"its volume {volume} keeps its old content, and hides what this build changed: {names}"
    remedy = (
        f"Build these files into a folder outside of {path}, and copy them there at each start, "
        "as Django's collectstatic does. Or mount the volume only where the application writes."
    )
    return service_finding("volume-hides", service, text, remedy)


def check_renewed(service: Service, document: Compose) -> Iterator[Finding]:
    """Warn of a built service's anonymous volume that may be meant for data."""
    renewed = document.translated.get(service.name, Notes()).renewed
    for volume in service.volumes:
        if volume.target in renewed and not (volume.source or _BUILT.fullmatch(volume.target)):
            text = (
                f"its anonymous volume at {volume.target} starts from the image in each task, so "
                "what the service writes there is lost with every release"
            )
            remedy = "If that is data, name the volume, or declare the VOLUME in the Dockerfile."
            yield service_finding("volume-renewed", service, text, remedy, volume.target)
