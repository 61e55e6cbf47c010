# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the images of a translated Compose file on the manager.

The engine tells an image's VOLUME and HEALTHCHECK only after a pull. The release's record keeps the
result, so each digest is pulled once.
"""

from __future__ import annotations

from dataclasses import replace

from ..engine import commands
from ..engine.client import Engine, EngineError
from ..model.api import Api
from ..model.compose import ComposeError
from ..model.dialect import ImageConfig, Notes, notes_of
from ..model.references import REFERENCE


def read(
    engine: Engine, docker: str, document: Api, recorded: Api, pulls: bool
) -> dict[str, ImageConfig]:
    """Return the images by service. Raises ComposeError and EngineError.

    `recorded` is the last good release's file. Without `pulls` the manager does not change, and the
    service's earlier image stands in for one that the manager lacks.
    """
    earlier, found = notes_of(recorded), {}
    for name, notes in notes_of(document).items():
        body = document["services"].get(name) or {}
        if notes.is_job or not REFERENCE.fullmatch(reference := body.get("image") or ""):
            continue
        last = earlier.get(name, Notes()).image
        image = last if last and last.reference == reference else _inspect(engine, reference)
        if pulls:
            image = image or _pull(engine, docker, reference)
            lacks_check = notes.ready_port and not (image.has_check or body.get("healthcheck"))
            if lacks_check and image.has_shell is None:
                _pull(engine, docker, reference)
                image = replace(image, has_shell=_has_shell(engine, reference))
        elif last:
            image = replace(image or last, has_shell=last.has_shell)
        if image:
            found[name] = image
    return found


def _inspect(engine: Engine, reference: str) -> ImageConfig | None:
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
    if image := _inspect(engine, reference):
        return image
    problem = ""
    for platform in ([], ["--platform=linux/amd64"], ["--platform=linux/arm64"]):
        problem = commands.run([docker, "pull", "--quiet", *platform, reference])[2]
        if "no match" not in problem:
            break
    if image := _inspect(engine, reference):
        return image
    raise ComposeError(
        f"the manager cannot pull {reference} to see where it keeps data: "
        f"{' '.join(problem.split())}. Correct that, and run this again."
    )


def _has_shell(engine: Engine, reference: str) -> bool:
    """Look for /bin/sh in a container that never starts."""
    body = {"Image": reference, "Entrypoint": ["/bin/sh"], "HostConfig": {"NetworkMode": "none"}}
    container = f"/containers/{engine.post('/containers/create', body)['Id']}"
    try:
        engine.raw("HEAD", f"{container}/archive", {"path": "/bin/sh"})
    except EngineError as problem:
        if problem.status != 404:
            raise
        return False
    finally:
        engine.raw("DELETE", container, {"v": "true"})
    return True
