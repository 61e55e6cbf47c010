# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the images of a translated Compose file on the manager.

The engine tells an image's VOLUME and HEALTHCHECK only after a pull. The release's record keeps the
result, so each digest is pulled once.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

from ..dialect.mounts import absolute, volume_key
from ..engine.client import Engine
from ..engine.manager_tools import Tools, inspect_image
from ..model.api import Api
from ..model.references import REFERENCE
from ..records.history import same_image
from ..stackfile.dialect import ImageConfig, Notes, notes_of


def likely_pulls(document: Api, running: Mapping[str, Api]) -> dict[str, bool]:
    """Return what `read` will probably pull: the images that the services do not run yet."""
    wanted: dict[str, bool] = {}
    for name, notes in notes_of(document).items():
        body = document["services"].get(name) or {}
        reference = body.get("image") or ""
        if notes.is_job or not REFERENCE.fullmatch(reference):
            continue
        if not (name in running and same_image(reference, running[name]["image"])):
            wanted[reference] = _is_unchecked(notes, body) or wanted.get(reference, False)
    return wanted


def _is_unchecked(notes: Notes, body: Api) -> bool:
    return bool(notes.ready_port and not body.get("healthcheck"))


def _stand_in(service: str, last: ImageConfig, recorded: Api) -> ImageConfig:
    """Return the earlier image without the VOLUMEs that the user mounted. They may have moved."""
    mounted = (recorded["services"].get(service) or {}).get("volumes") or ()
    sources = {mount.get("source") for mount in mounted}
    kept = [path for path in last.volumes if volume_key(service, absolute(path)) in sources]
    return replace(last, volumes=kept)


def read(
    engine: Engine, tools: Tools, document: Api, recorded: Api, pulls: bool
) -> dict[str, ImageConfig]:
    """Return the images by service. Raises ComposeError and EngineError.

    `recorded` is the last good release's file. Without `pulls` the manager does not change, and the
    service's earlier image stands in for one that the manager lacks.
    """
    earlier, found = notes_of(recorded), {}
    lacks_check: dict[str, bool] = {}  # by service, for those whose image must be pulled
    wanted: dict[str, bool] = {}
    for name, notes in notes_of(document).items():
        body = document["services"].get(name) or {}
        if notes.is_job or not REFERENCE.fullmatch(reference := body.get("image") or ""):
            continue
        last = earlier.get(name, Notes()).image
        image = last if last and last.reference == reference else inspect_image(engine, reference)
        if pulls:
            unchecked = _is_unchecked(notes, body)
            if not image or (unchecked and not image.has_check and image.has_shell is None):
                lacks_check[name] = unchecked
                wanted[reference] = unchecked or wanted.get(reference, False)
        elif last:
            image = replace(image or _stand_in(name, last, recorded), has_shell=last.has_shell)
        if image:
            found[name] = image
    pulled = tools.pull(wanted) if wanted else {}
    for name, unchecked in lacks_check.items():
        new = ImageConfig(**pulled[document["services"][name]["image"]])
        found[name] = replace(found.get(name, new), has_shell=new.has_shell if unchecked else None)
    return found
