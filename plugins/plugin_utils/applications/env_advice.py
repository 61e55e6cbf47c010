# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Advise `monsterstack env set` for a value in an env file, which on the disk is the laptop's."""

from __future__ import annotations

import os
import re
import shlex
from collections.abc import Iterable
from dataclasses import dataclass, replace
from pathlib import Path

from ...module_utils.model.findings import Finding
from ...module_utils.stackfile.schema import pairs
from ..output.advice import env_options
from .model import Application, Service
from .unbuilt_files import reads_dotenv

COMMAND = "monsterstack env set"


@dataclass(frozen=True)
class Source:
    """The env file and the variable that give a service one of its values."""

    file: Path
    name: str


def source_of(application: Application, service: Service, name: str) -> Source | None:
    """Return where a variable of a service is set, or None if a Compose file spells it out."""
    written = pairs(application.written(service, "environment"))
    if name in written:
        template = f"${name}" if written[name] is None else str(written[name])
        passed = re.fullmatch(r"\$(\w+)|\$\{(\w+)[^}]*\}", template)
        return Source(application.dotenv, passed[1] or passed[2]) if passed else None
    read = [*service.copied_files] if reads_dotenv(service) else []
    files = [file for file in (*read, *service.env_files) if application.line_in(file, name)]
    return Source(files[-1], name) if files else None


def to_set(application: Application, service: Service, name: str, value: str = "") -> str:
    """Return the clause with the command for a service's variable, or "" if there is none.

    The command asks for a `value` that is not given, or that is abbreviated.
    """
    if not (source := source_of(application, service, name)):
        return ""
    words = [f"{source.name}={value}" if value and "…" not in value else source.name]
    files = {
        application.dotenv,
        *(f for own in application.services.values() for f in own.env_files),
    }
    if any(application.line_in(file, source.name) for file in files - {source.file}):
        words += ["--file", os.path.relpath(source.file)]
    return f"run `{COMMAND} {shlex.join(words)}`"


def for_stack(findings: Iterable[Finding], stack: str) -> list[Finding]:
    """Return the findings with commands that name the stack."""
    named = f"`{COMMAND} {env_options(stack)} "
    return [replace(f, remedy=f.remedy.replace(f"`{COMMAND} ", named)) for f in findings]
