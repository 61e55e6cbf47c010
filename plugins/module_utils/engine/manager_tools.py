# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a comparison needs of the manager's programs: Docker's client, and systemd."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import asdict, replace
from tarfile import TarError
from typing import Any

from ..model.references import SOURCES
from ..stackfile.compose_values import ComposeError
from ..stackfile.dialect import ImageConfig
from ..stackfile.schedule import Schedule, ScheduleError
from . import commands, image_files, next_run, rehearsal
from .client import Engine, EngineError


class Tools:
    """Runs the programs on this host. `docker` is the client's path.

    Arguments and results are JSON data, because the controller calls these methods remotely.
    """

    def __init__(self, engine: Engine, docker: str) -> None:
        self._engine, self._docker = engine, docker

    def stack_config(self, text: str) -> tuple[int, str, str]:
        """Return the exit code, stdout and stderr of `docker stack config`."""
        return commands.run([self._docker, "stack", "config", "-c", "-"], text)

    def rehearse(self, stack: str, text: str) -> dict[str, dict[str, Any]]:
        """Return the specs that a deployment would write; none if its objects are gone."""
        try:
            return rehearsal.rehearsed(self._docker, self._engine, stack, text)
        except ComposeError:
            return {}

    def schedule_problem(self, when: str, timezone: str) -> str:
        """Return why this host cannot follow a schedule, or an empty text."""
        return schedule_problem(when, timezone)

    def pull(self, references: Mapping[str, bool]) -> dict[str, dict[str, Any]]:
        """Return each image's ImageConfig after a pull. Raises ComposeError and EngineError.

        `references` say whether to look for a shell if the image has no health check.
        """
        found = {}
        for reference, needs_shell in references.items():
            image = _pull(self._engine, self._docker, reference)
            if needs_shell and not image.has_check:
                image = replace(image, has_shell=_has_shell(self._engine, reference))
            found[reference] = asdict(image)
        return found

    def try_pull(self, reference: str, needs_shell: bool) -> dict[str, dict[str, Any]]:
        """Return the same for one image, or nothing if the pull fails."""
        with suppress(ComposeError, EngineError):
            return self.pull({reference: needs_shell})
        return {}

    def changed_files(self, old: str, new: str, folders: Sequence[str]) -> list[str]:
        """Return the files below `folders` that a build has added or changed since `old`.

        The result is only for a warning, so it is empty where the images cannot be read.
        """
        with suppress(ComposeError, EngineError, OSError, TarError):
            config = (self._engine.find(f"/images/{old}/json") or {}).get("Config") or {}
            if SOURCES in (config.get("Labels") or {}):
                _pull(self._engine, self._docker, new)
                return image_files.changed(self._engine, old, new, folders)
        return []


def schedule_problem(when: str, timezone: str) -> str:
    try:
        next_run.validate(Schedule(when, timezone))
    except ScheduleError as problem:
        return str(problem)
    return ""


def inspect_image(engine: Engine, reference: str) -> ImageConfig | None:
    if not (image := engine.find(f"/images/{reference}/json")):
        return None
    config = image.get("Config") or {}
    check = config.get("Healthcheck") or {}
    return ImageConfig(
        reference,
        volumes=sorted(config.get("Volumes") or ()),
        has_check=(check.get("Test") or ["NONE"]) != ["NONE"],
        start_seconds=check.get("StartPeriod", 0) // 10**9,
    )


def _pull(engine: Engine, docker: str, reference: str) -> ImageConfig:
    """Pull an image unless the manager has it. It may exist only for other nodes' processors."""
    if image := inspect_image(engine, reference):
        return image
    problem = ""
    for platform in ([], ["--platform=linux/amd64"], ["--platform=linux/arm64"]):
        problem = commands.run([docker, "pull", "--quiet", *platform, reference])[2]
        if "no match" not in problem:
            break
    if image := inspect_image(engine, reference):
        return image
    raise ComposeError(
        f"the manager cannot pull {reference} to see where it keeps data: "
        f"{' '.join(problem.split())}. Correct that, and run this again."
    )


def _has_shell(engine: Engine, reference: str) -> bool:
    """Look for /bin/sh in a container that never starts."""
    with image_files.unstarted(engine, reference) as container:
        try:
            engine.raw("HEAD", f"{container}/archive", {"path": "/bin/sh"})
        except EngineError as problem:
            if problem.status != 404:
                raise
            return False
    return True
