# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Follow a route through the application's own proxies, for the lint and for the release."""

import os
from collections.abc import Collection, Iterator, Mapping
from pathlib import Path

from ...module_utils.dialect.site_variable import site_variables
from ...module_utils.model.findings import Finding, warning
from ...module_utils.stackfile.definition import FILE
from ...module_utils.stackfile.definition_data import Definition
from ...module_utils.stackfile.dialect import notes_of, with_notes
from ..stackfile.env_files import NONE_STORED, Stored
from ..stackfile.plain_stacks import PlainStack, values_of
from .model import Application
from .on_server import ServerApplication
from .proxies import Proxy, proxies_of
from .proxy_settings import Edit, Obstacle

RULE = "route-scheme"


def routed_services(definition: Definition) -> list[str]:
    return [str(one.get("service")) for one in definition.routes if not one.get("redirect")]


def reached(application: Application, routed: Collection[str]) -> dict[str, Proxy]:
    """Return the proxies that get the routes' requests, directly or from another proxy."""
    proxies, names = proxies_of(application), list(dict.fromkeys(routed))
    for name in names:
        passed = proxies[name].upstreams if name in proxies else ()
        names += dict.fromkeys(one.service for one in passed if one.service not in names)
    return {name: proxies[name] for name in names if name in proxies}


def check(application: Application, definition: Definition) -> Iterator[Finding]:
    """Report the lines with which a proxy rejects plain HTTP, or tells the application of it."""
    for name, proxy in reached(application, routed_services(definition)).items():
        lost_schemes = list(proxy.lost_schemes)
        for obstacle in _obstacles(name, proxy, definition):
            first, *others = (_escaped(application, edit) for edit in obstacle.edits)
            steps = [f"{first.step[0].upper()}{first.step[1:]}."]
            steps += [f"In {_shown(application, one.place)}, {one.step}." for one in others]
            problem = f"{name} gets plain HTTP from the edge, and {obstacle.problem}"
            yield warning(first.place, problem, " ".join(steps), RULE)
            lost_schemes += obstacle.lost_schemes
        problem = (
            f"{name} gets plain HTTP from the edge, and so sends X-Forwarded-Proto: http. Logins "
            "then fail, and links begin with http://"
        )
        for lost in dict.fromkeys(lost_schemes):
            edit = _escaped(application, Edit(lost.place, lost.remedy))
            yield warning(lost.place, problem, f"{edit.step}.", RULE)


def _obstacles(name: str, proxy: Proxy, definition: Definition) -> Iterator[Obstacle]:
    for route in definition.routes:
        port = str(route.get("port"))
        if route.get("service") == name and port.isdecimal() and not route.get("redirect"):
            obstacle = proxy.entrances.obstacle(str(route.get("host")).lower(), int(port))
            yield from [obstacle] if obstacle and obstacle.edits else []


def _escaped(application: Application, edit: Edit) -> Edit:
    """Return an edit for its file. A config's `content` in a Compose file has each dollar twice."""
    is_inline = edit.place.rpartition(":")[0] in application.project.texts
    return Edit(edit.place, edit.step.replace("$", "$$")) if is_inline else edit


def _shown(application: Application, place: str) -> str:
    return os.path.relpath(place, application.folder) if place else FILE


def note_in(
    plain: PlainStack,
    folder: str | Path,
    definition: Definition,
    given: Mapping[str, str],
    stored: Stored = NONE_STORED,
) -> None:
    """Add the upstreams of the routed proxies to the notes of a translated Compose file."""
    notes = notes_of(plain.read.document)
    if plain.read.findings or len(notes) < 2 or not definition.routes:
        return
    paths = [Path(os.path.abspath(Path(folder, file))) for file in plain.files]
    values = site_variables(definition) | values_of(folder, definition, given, stored)
    copies = {
        Path(os.path.normpath(stored.root / key)): text.removeprefix("\ufeff")
        for key, text in stored.texts.items()
    }
    try:
        application = ServerApplication(paths, definition, values, copies)
    except ValueError:
        return  # only Docker's client can read the files
    for name, proxy in reached(application, routed_services(definition)).items():
        if name in notes:
            # A service with several ports is ready when the first one listens.
            ports = {one.service: one.port for one in reversed(proxy.upstreams) if one.port}
            notes[name].upstreams = {one: ports[one] for one in sorted(ports) if one in notes}
    plain.read.document = with_notes(plain.read.document, notes)
