# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Trace which values of a stack file come from outside of it: .env, env_file or the inventory."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from contextlib import suppress
from dataclasses import asdict, dataclass, field
from typing import Any

from ..stackfile import go_templates
from ..stackfile.dotenv import DotEnv, Filler, read_dotenv
from ..stackfile.dotenv import entries as dotenv_entries
from ..stackfile.schema import as_mapping, pairs
from .includes import Project

# This top-level key has a stack file's Variables, so a release's record has them too.
KEY = "x-monsterstack-variables"


@dataclass(frozen=True)
class Variables:
    """The names of a stack's variables, without any value.

    `used` have a value that changes the stack file, and `unset` have none. `gaps` has the unset
    variables that leave an entry of `environment` incomplete, by service and entry. `from_files`
    has the entries that `env_file` supplies, for each service with that key. `removed` were taken
    out on purpose. `derived` are the variables, secrets and configs that an instance gets with
    other values than its stack.
    """

    used: list[str] = field(default_factory=list)
    unset: list[str] = field(default_factory=list)
    gaps: dict[str, dict[str, list[str]]] = field(default_factory=dict)
    from_files: dict[str, list[str]] = field(default_factory=dict)
    removed: list[str] = field(default_factory=list)
    derived: list[str] = field(default_factory=list)

    @classmethod
    def of(cls, document: Mapping[str, Any]) -> Variables:
        return cls(**{key: value for key, value in (document.get(KEY) or {}).items() if value})

    def noted_in(self, document: Mapping[str, Any]) -> dict[str, Any]:
        entries = {key: value for key, value in asdict(self).items() if value}
        return {**document, KEY: entries} if entries else dict(document)


@dataclass(frozen=True)
class Places:
    """Where variables and env files decide, whether they have a value or not.

    `entries` are those of `environment`, and `keys` are the other keys, both by service.
    """

    entries: dict[str, list[str]] = field(default_factory=dict)
    keys: dict[str, list[str]] = field(default_factory=dict)
    configs: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Supplied:
    """The values from outside: `entries` names those of `environment` by service, and `values` has
    the texts that were filled in, by the key that they are under, such as `command`."""

    entries: dict[str, list[str]] = field(default_factory=dict)
    values: dict[str, list[str]] = field(default_factory=dict)
    places: Places = field(default_factory=Places)


class _Reads(dict[str, str]):
    """Values that remember which names were read. A default's variables are read only on demand."""

    def __init__(self, values: Mapping[str, str]) -> None:
        super().__init__(values)
        self.names: set[str] = set()

    def get(self, name: str, default: Any = None) -> Any:
        self.names.add(name)
        return super().get(name, default)


class _Filled:
    """An interpolated text. `gaps` are its unset variables with no default, or an empty one."""

    def __init__(self, template: str, values: Mapping[str, str]) -> None:
        self.text, read, gaps = _fill(template, values)
        self.unset = read - values.keys()
        self.gaps = gaps if self.text else self.unset
        self.used = {
            name
            for name in read - self.unset
            if values[name] and self.text != _fill(template, _without(values, name))[0]
        }


def _fill(template: str, values: Mapping[str, str]) -> tuple[str, set[str], set[str]]:
    """Return (the text, the variables that were read, those that were missing)."""
    reads = _Reads(values)
    filler = Filler(reads, DotEnv(), {})
    with suppress(ValueError):  # the stack file's reader reports it
        template = filler.fill(template)
    return template, reads.names, filler.unset


def _without(values: Mapping[str, str], name: str) -> dict[str, str]:
    return {key: value for key, value in values.items() if key != name}


def trace(
    project: Project,
    document: Mapping[str, Any],
    values: Mapping[str, str],
    dotenv: str = "",
    own: Collection[str] = (),
) -> tuple[Variables, Supplied]:
    """Compare the files as they are written with the `document` that was read from them.

    `dotenv` is the text of .env. The variables in `own` are set by the release itself.
    """
    values = known_values(project, values)
    services = as_mapping(document.get("services"))
    resting = _services(project).keys() - services.keys()
    texts: list[tuple[str, _Filled]] = []
    entries: dict[str, list[_Filled]] = {}
    for key, written in _written(project, resting):
        if key != "environment":
            texts += [(key, _Filled(text, values)) for text in _texts(written) if "$" in text]
            continue
        for name, value in pairs(written).items():
            if value is None or "$" in str(value):
                filled = _Filled(f"${{{name}}}" if value is None else str(value), values)
                entries.setdefault(name, []).append(filled)
                texts.append((key, filled))
    every = [filled for _key, filled in texts] + [
        _Filled(one, values) for one in _templates(dotenv)
    ]
    variables = Variables(
        used=sorted({name for filled in every for name in filled.used}.difference(own)),
        unset=sorted({name for filled in every for name in filled.unset}.difference(own)),
    )
    supplied = Supplied(places=_places(project, services, values, own))
    for key, filled in texts:
        found = [values[name] for name in sorted(filled.used.difference(own))]
        supplied.values.setdefault(key, []).extend(found)
    for service, bodies in _services(project).items():
        environment = pairs(as_mapping(services.get(service)).get("environment"))
        declared = {name for body in bodies for name in pairs(body.get("environment"))}
        outside = [name for name, value in environment.items() if value and name not in declared]
        if service in services and any(body.get("env_file") for body in bodies):
            variables.from_files[service] = sorted(environment.keys() - declared)
        for name, value in environment.items():
            for filled in entries.get(name, ()) if name in declared else ():
                # With `extends` and override files, only the value tells which entry has won.
                forms = (filled.text, filled.text.replace("{{", go_templates.ESCAPED))
                if filled.gaps and (value or "") in forms:
                    variables.gaps.setdefault(service, {})[name] = sorted(filled.gaps)
                outside += [name] if filled.used.difference(own) else []
        supplied.entries[service] = sorted(set(outside))
    return variables, supplied


def _templates(dotenv: str) -> Iterator[str]:
    """Yield the values of .env that have variables. In a literal one, `$` is part of a secret."""
    with suppress(ValueError):  # the stack file's reader reports it
        for entry in dotenv_entries(dotenv):
            if entry.value and "$" in entry.value and not entry.is_literal:
                yield entry.value


def known_values(project: Project, values: Mapping[str, str]) -> Mapping[str, str]:
    """Return the values, with those from the .env of included files."""
    for text in project.dotenvs:
        values = {**read_dotenv(text, values, {}).values, **values}
    return values


def written_texts(project: Project, resting: Collection[str]) -> Iterator[str]:
    """Yield the texts in the files, before variables apply. Named values are NAME=VALUE."""
    for key, written in _written(project, resting):
        named = as_mapping(written).get("args") if key == "build" else written
        if key in ("environment", "build") and isinstance(named, Mapping):
            yield from (f"{name}={value}" for name, value in named.items())
        else:
            yield from _texts(written)


def _places(
    project: Project, services: Mapping[str, Any], values: Mapping[str, str], own: Collection[str]
) -> Places:
    def has_variable(written: object) -> bool:
        return any(_fill(text, values)[1].difference(own) for text in _texts(written))

    places = Places()
    for service, bodies in _services(project).items():
        declared = {k: v for body in bodies for k, v in pairs(body.get("environment")).items()}
        environment = pairs(as_mapping(services.get(service)).get("environment"))
        variable = (name for name, text in declared.items() if text is None or has_variable(text))
        places.entries[service] = sorted({*variable, *(environment.keys() - declared)})
        keys = {key for body in bodies for key, written in body.items() if has_variable(written)}
        places.keys[service] = sorted(keys)
    for document in project.documents.values():
        for name, body in as_mapping(document.get("configs")).items():
            if "environment" in as_mapping(body) or has_variable(body):
                places.configs.append(name)
    return places


def _services(project: Project) -> dict[str, list[Mapping[str, Any]]]:
    """Return each service's body in every file that has it."""
    found: dict[str, list[Mapping[str, Any]]] = {}
    for document in project.documents.values():
        for name, body in as_mapping(document.get("services")).items():
            found.setdefault(name, []).append(as_mapping(body))
    return found


def _written(project: Project, resting: Collection[str]) -> Iterator[tuple[str, Any]]:
    """Yield each key of a service, volume, network, secret or config, with its value as written."""
    for document in project.written.values():
        for section in ("services", "volumes", "networks", "secrets", "configs"):
            for name, body in as_mapping(document.get(section)).items():
                if section != "services" or name not in resting:
                    yield from as_mapping(body).items()


def _texts(value: Any) -> Iterator[str]:
    if isinstance(value, str):
        yield value
    elif isinstance(value, (Mapping, list)):
        for inner in value.values() if isinstance(value, Mapping) else value:
            yield from _texts(inner)
