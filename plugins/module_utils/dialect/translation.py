# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`dialect: compose`: turn Compose files into one stack file that means the same in a swarm.

The step is pure; the caller supplies the files. The modules dialect_*.py each translate a group of
keys. Unknown keys pass through, and stackfile/conversion.py reports them.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, field
from typing import Any

from ..model.findings import Finding, Level, error
from ..stackfile.compose_values import ComposeError
from ..stackfile.conversion import StackFile
from ..stackfile.definition_data import Definition
from ..stackfile.dialect import Notes, notes_of, with_notes
from ..stackfile.exposure import Exposure
from ..stackfile.private_ports import declared_ports
from ..stackfile.schema import as_list, as_mapping, source_of
from ..stackfile.start_order import Condition
from ..stackfile.values import profiles_of
from . import includes, lifecycle, mounts, networks
from .files import Files, Interpolation, as_texts, read_pairs, split_commands
from .images import usual_folders
from .keys import translate_keys
from .service import Draft
from .values import translate_values

_SECTIONS = ("services", "networks", "volumes", "secrets", "configs")
_NO_ACTION = ("bind-carried", "bind-data", "ignored-depends-on", "network-bridge")


@dataclass(frozen=True)
class Settings:
    """The variables, and what definition.yml says. `routes` has a port by service."""

    values: Mapping[str, str]
    profiles: Collection[str] = ()
    routes: Mapping[str, int] = field(default_factory=dict)
    jobs: Collection[str] = ()
    public_ports: Mapping[str, Any] = field(default_factory=dict)
    volumes: Collection[str] = ()  # those that definition.yml names

    @classmethod
    def of(cls, definition: Definition, values: Mapping[str, str]) -> Settings:
        profiles = definition.profiles
        profiles = profiles or values.get("COMPOSE_PROFILES", "").replace(",", " ").split()
        routes = {
            str(route.get("service")): int(route["port"])
            for route in map(as_mapping, reversed(definition.routes))
            if str(route.get("port")).isdecimal() and not route.get("redirect")
        }
        backed_up = (str(as_mapping(entry).get("name")) for entry in definition.backup)
        volumes = [*definition.volumes, *backed_up]
        names = [str(name) for name in profiles]
        return cls(values, names, routes, definition.jobs, definition.public_ports, volumes)


@dataclass
class Translation:
    """The stack file with its variables filled in. With `errors` it is incomplete."""

    document: dict[str, Any] = field(default_factory=dict)
    notes: dict[str, Notes] = field(default_factory=dict)
    profiles: list[str] = field(default_factory=list)  # those that select a service
    errors: list[Finding] = field(default_factory=list)
    remarks: list[Finding] = field(default_factory=list)


def translate(
    project: includes.Project, interpolation: Interpolation, settings: Settings, files: Files
) -> Translation:
    """Translate a project that was loaded with this `interpolation`."""
    result, file = Translation(), next(iter(project.texts))
    try:
        of_includes = set(interpolation.unset)
        result.document = _merged(project, interpolation, settings.values)
        optional = interpolation.unset - of_includes - interpolation.required.keys()
        interpolation.unset -= _replaced(project, settings, optional)
    except ComposeError as problem:
        return Translation(errors=[error(file, str(problem), "Correct it.")])
    for found in interpolation.findings(project.texts):
        (result.errors if found.level == Level.ERROR else result.remarks).append(found)
    services = _Services(result.document, settings, files)
    result.profiles = services.profiles
    # Each pass needs the earlier one to be complete for all services.
    passes: list[Callable[[Draft], None]] = [services.alone, services.linked, services.running]
    for step in passes:
        for name, draft in () if result.errors else services.drafts.items():
            try:
                step(draft)
            except ComposeError as problem:
                result.errors.append(error(f"{file}: services.{name}", str(problem), "Correct it."))
    for name, draft in services.drafts.items():
        result.notes[name] = draft.notes
        result.remarks += draft.remarks
    for name, body in result.document.get("networks", {}).items():
        result.remarks += networks.translate_network(name, body)
    services.drop_unused_contents()
    return result


def move_to_plan(stack: StackFile) -> None:
    """Turn the notices about a translation that need no action into phrases of the plan."""
    notes = notes_of(stack.document)
    told = [found for found in stack.remarks if found.rule in _NO_ACTION]
    stack.remarks = [found for found in stack.remarks if found not in told]
    for name, entry in notes.items():
        problems = (found.problem for found in told if found.where == f"service {name}")
        entry.changes += dict.fromkeys(text.partition(";")[0] for text in problems)
    stack.document = with_notes(stack.document, notes)


def _replaced(project: includes.Project, settings: Settings, unset: set[str]) -> set[str]:
    """Return the `unset` variables that stand only in values which a later file replaces.

    The values of a service that the profiles leave out count as replaced too.
    """
    if not unset or len(project.documents) < 2:
        return set()
    marks = {name: f"unset.{name}.unset" for name in unset}
    try:
        merged = _merged(project, Interpolation(), {**settings.values, **marks})
    except ValueError:  # a mark is no valid port
        return set()
    merged["services"] = {
        name: body
        for name, body in merged.get("services", {}).items()
        if not (own := profiles_of(body)) or {"*", *own} & set(settings.profiles)
    }
    return {name for name, mark in marks.items() if mark not in str(merged)}


def _merged(
    project: includes.Project, interpolation: Interpolation, values: Mapping[str, str]
) -> dict[str, Any]:
    """Interpolate and merge the files as `docker compose -f … -f …` does. Raises ComposeError."""
    result: dict[str, Any] = {}
    for path, given in project.documents.items():
        includes.forget(result, project.replaced.get(path, ()))
        for key, bodies in interpolation.fill(given, values, escape=False).items():
            if key not in _SECTIONS:
                result[key] = bodies
                continue
            if not isinstance(bodies or {}, Mapping):
                raise ComposeError(f"{key} takes names and values")
            merged = result.setdefault(key, {})
            for name, body in as_mapping(bodies).items():
                if not isinstance(body or {}, Mapping):
                    raise ComposeError(f"{key}.{name} takes names and values")
                merged[name] = includes.extended("", merged.get(name), body or {})
                for option in () if key == "services" else ("labels", "driver_opts"):
                    as_texts(merged[name], option)
    result.pop("models", None)  # each service that uses one is reported
    return result


class _Services:
    """The services that the profiles select, and the passes over them."""

    def __init__(self, document: dict[str, Any], settings: Settings, files: Files) -> None:
        self.document, self.settings, self.files = document, settings, files
        self.drafts: dict[str, Draft] = {}
        self.profiles: list[str] = []
        for name, body in document.get("services", {}).items():
            own = profiles_of(body)
            active = [profile for profile in own if {"*", profile} & set(settings.profiles)]
            self.profiles += active
            if active or not own:
                self.drafts[name] = Draft(name, body, document)
        self.awaited = {
            (name, str(as_mapping(entry).get("condition")))
            for draft in self.drafts.values()
            for name, entry in as_mapping(draft.body.get("depends_on")).items()
        }

    def alone(self, draft: Draft) -> None:
        read_pairs(draft, self.settings.values, self.files)
        split_commands(draft)
        translate_values(draft)
        translate_keys(draft)
        networks.translate_mode(draft, draft.name in self.settings.routes)
        networks.translate_ports(draft)
        networks.bypass_mesh(draft, declared_ports(self.settings.public_ports, draft.name) or ())
        lifecycle.allow_slow_start(draft)
        service, notes = draft.parsed(), draft.notes
        notes.is_job = (
            draft.name in self.settings.jobs
            or service.mode.endswith("-job")
            or (draft.name, Condition.COMPLETED.value) in self.awaited
        )
        # Under Compose each replica has anonymous volumes of its own; one name would join them.
        notes.keeps_volumes = service.mode != "global" and service.replicas < 2
        mounts.translate_mounts(draft, self.settings.volumes)
        if notes.keeps_volumes and not notes.is_job:
            mounts.keep_volumes(draft, usual_folders(service))

    def linked(self, draft: Draft) -> None:
        mounts.share_volumes(draft, self.drafts)
        networks.translate_names(draft, self.drafts)
        exposure = Exposure(
            draft.name,
            str(draft.body.get("image") or ""),
            declared_ports(self.settings.public_ports, draft.name),
            is_compose=True,
            routed=[self.settings.routes.get(draft.name, 0)],
        )
        networks.report_ports(draft, self.drafts, exposure)

    def running(self, draft: Draft) -> None:
        if draft.notes.is_job:
            return
        port = self.settings.routes.get(draft.name, 0)
        is_awaited = (draft.name, Condition.HEALTHY.value) in self.awaited
        service = draft.parsed()
        is_server = bool(port or is_awaited or usual_folders(service))
        is_server = is_server or lifecycle.serves(service, draft.body)
        networks.resolve_own_name(draft)
        lifecycle.translate_restart(draft, is_server)
        lifecycle.choose_updates(draft, port, self.files.is_file, is_server)

    def drop_unused_contents(self) -> None:
        """Drop the secrets and configs that no service uses: Compose does not read their files."""
        bodies = [draft.body for draft in self.drafts.values()]
        users = [*bodies, *(as_mapping(body.get("build")) for body in bodies)]
        for key in {"secrets", "configs"} & self.document.keys():
            used = {source_of(entry) for user in users for entry in as_list(user.get(key))}
            self.document[key] = {k: v for k, v in self.document[key].items() if k in used}
