# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Advise `monsterstack env set` for a value in an env file, which on the disk is the laptop's."""

import os
import re
import shlex
from collections.abc import Iterable
from dataclasses import dataclass, replace
from itertools import product
from pathlib import Path
from typing import Any

from ...module_utils.model.findings import Finding
from ...module_utils.stackfile.definition_data import OVERRIDE
from ...module_utils.stackfile.interpolation import line_of
from ...module_utils.stackfile.schema import as_mapping, pairs
from ..output.advice import env_options
from .model import Application, Service
from .unbuilt_files import reads_dotenv

COMMAND = "monsterstack env set"


@dataclass(frozen=True)
class Source:
    """The env file and the variable that give a service one of its values."""

    file: Path
    name: str


def source_of(
    application: Application, service: Service, name: str, is_argument: bool = False
) -> Source | None:
    """Return where a service's variable or build argument is set, or None if a Compose file spells
    it out."""
    written = _written(application, service, is_argument)
    if name in written:
        template = f"${name}" if written[name] is None else str(written[name])
        passed = re.fullmatch(r"\$(\w+)|\$\{(\w+)[^}]*\}", template)
        return Source(application.dotenv, passed[1] or passed[2]) if passed else None
    read = [*service.copied_files] if reads_dotenv(service) else []
    files = [file for file in (*read, *service.env_files) if application.line_in(file, name)]
    return Source(files[-1], name) if files else None


def _written(application: Application, service: Service, is_argument: bool) -> dict[str, Any]:
    if is_argument:
        return pairs(as_mapping(application.written(service, "build")).get("args"))
    return pairs(application.written(service, "environment"))


def to_set(
    application: Application,
    service: Service,
    name: str,
    value: str = "",
    is_argument: bool = False,
) -> str:
    """Return the clause that gives a service's variable a value, or "" if its own line must change.

    The command asks for a `value` that is not given, or that is abbreviated.
    """
    if not (source := source_of(application, service, name, is_argument)):
        return ""
    if source.file == application.dotenv and _is_given(application, source.name):
        return f"give {source.name} the value {value or 'that is meant'} in the inventory"
    words = [f"{source.name}={value}" if value and "…" not in value else source.name]
    files = {
        application.dotenv,
        *(f for own in application.services.values() for f in own.env_files),
    }
    if any(application.line_in(file, source.name) for file in files - {source.file}):
        words += ["--file", os.path.relpath(source.file)]
    command = f"run `{COMMAND} {shlex.join(words)}`"
    if places := _spelt_otherwise(application, source.name, value):
        return f"write `${{{source.name}}}` for the value in {', '.join(places)}, and {command}"
    return command


def _is_given(application: Application, name: str) -> bool:
    """Return whether the inventory overrides a variable of .env."""
    others = {key: text for key, text in application.values.items() if key != name}
    own = application.pairs_in(application.dotenv, others).get(name)
    return application.values.get(name, own) != own


def _spelt_otherwise(application: Application, name: str, value: str) -> list[str]:
    """Return the lines that give a variable another value than `value`, and may stop `env set`."""
    places = []
    for service, is_argument in product(application.services.values(), (False, True)):
        written = _written(application, service, is_argument).get(name)
        present = (service.arguments if is_argument else service.environment).get(name)
        if written is not None and present != value and not line_of(str(written), name):
            keys = ("build", "args") if is_argument else ("environment",)
            place = application.place(service, *keys, name)
            is_override = Path(place.rpartition(":")[0]).name == OVERRIDE
            if is_override or present == application.values.get(name):
                places.append(os.path.relpath(place))
    return list(dict.fromkeys(places))


def for_stack(findings: Iterable[Finding], stack: str) -> list[Finding]:
    """Return the findings with commands that name the stack."""
    named = f"`{COMMAND} {env_options(stack)} "
    return [replace(f, remedy=f.remedy.replace(f"`{COMMAND} ", named)) for f in findings]
