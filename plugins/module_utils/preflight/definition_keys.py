# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Validate a stack's definition.yml against its schema."""

from __future__ import annotations

import datetime
import re
from collections.abc import Mapping, Sequence
from typing import Any

from ..model.findings import Finding, error
from ..model.text import did_you_mean
from ..stackfile.definition import FILE, IN_SERVICE, SCHEMA, VARIABLE, Key, is_stack_file
from ..stackfile.job_entries import name_of
from ..stackfile.route_values import typed
from ..stackfile.schema import as_mapping

# Each kind has a name for messages, and the YAML types that it accepts.
_KINDS = {
    "text": ("a text", ("a text",)),
    "value": ("a text or a number", ("a text", "a number", "a date", "true or false")),
    "number": ("a number", ("a number",)),
    "truth": ("true or false", ("true or false",)),
    "list": ("a list", ("a list",)),
    "dictionary": ("a dictionary", ("a dictionary",)),
}
_REMEDIES = {
    "text": "Write one text, in quotes.",
    "value": "Write one value.",
    "number": "Write it in digits, without quotes.",
    "truth": "Write true or false, without quotes.",
    "list": "Write it as a YAML list, with a dash before each entry.",
    "dictionary": "Write NAME: VALUE, each on a line of its own.",
}
_PLAIN = (str, int, float, datetime.date, Mapping, list, tuple, type(None))
_JOB_NAME = re.compile(r"[a-zA-Z0-9]+(?:[-_]+[a-zA-Z0-9]+)*")
_TEMPLATE = re.compile(r"\{[{%]")


def check_definition(file: str, content: Any) -> list[Finding]:
    """Return the errors in a definition file. They quote no values, because some are secret.

    Templates are not checked here, because they may evaluate to anything.
    """
    if not isinstance(content, Mapping) or not isinstance(content.get(VARIABLE), Mapping):
        if is_stack_file(content):
            text, remedy = "it is a stack file", f"Write what the stack is made of to {FILE}."
        else:
            text = f"it has no dictionary {VARIABLE}"
            remedy = "Put the file's whole content under that key."
        return [error(file, text, remedy)]
    findings = [_stray_key(file, str(key)) for key in content if key != VARIABLE]
    return findings + _check(f"{file}: {VARIABLE}", SCHEMA, content[VARIABLE])


def check_evaluated(file: str, definition: Mapping[str, Any]) -> dict[str, list[Finding]]:
    """Return a definition's errors by key, after its templates were evaluated.

    Ansible may have turned numbers and booleans into strings. `secrets` and `derived_secrets`
    contain only names at this point.
    """
    found = {}
    for name, value in definition.items():
        where, key = f"{file}: {VARIABLE}.{name}", SCHEMA.keys[name]
        if name == "routes" and value is not None:
            found[name] = _check(where, key, value, evaluated=True) or _check_routes(where, value)
        elif key.recheck and value:
            found[name] = _check(where, key, value, evaluated=True)
        elif value and key.kind in ("list", "dictionary") and not name.endswith("secrets"):
            found[name] = _check(where, Key(key.kind), value, evaluated=True)
    taken: list[str] = []
    for name in ("before", "schedule"):
        if definition.get(name) and not found[name]:
            found[name] = _check_commands(f"{file}: {VARIABLE}.{name}", definition[name], taken)
    return {name: findings for name, findings in found.items() if findings}


def _check_commands(where: str, jobs: Any, taken: list[str]) -> list[Finding]:
    """Return the errors of the jobs that are commands, and add their names to `taken`."""
    found = []
    entries = jobs.items() if isinstance(jobs, Mapping) else ((name_of(one), one) for one in jobs)
    for name, entry in entries:
        place, lacking = f"{where}.{name}", IN_SERVICE.keys() - as_mapping(entry).keys()
        if len(lacking) == 1:
            key = lacking.pop()
            found.append(
                error(f"{place}.{key}", "it is missing", f"Add it: {IN_SERVICE[key].help}.")
            )
        elif not lacking and name in taken:
            found.append(error(place, "another job has this name", "Rename one of them."))
        elif not lacking and not _JOB_NAME.fullmatch(str(name)):
            remedy = "Use letters and digits, with - or _ between them."
            found.append(error(place, "it is no name for a job", remedy))
        taken += [] if lacking else [name]
    return found


def _check_routes(where: str, routes: Sequence[Mapping[str, Any]]) -> list[Finding]:
    found: list[Finding] = []
    owners: dict[tuple[str, str], int] = {}
    for number, route in enumerate(routes):
        place = (typed(str(route["host"])).lower(), str(route.get("path") or "/").rstrip("/"))
        if (first := owners.setdefault(place, number)) != number:
            text = f"routes[{first}] has the same host and path"
            remedy = "Traefik would choose one of them: give each its own."
            found.append(error(f"{where}[{number}]", text, remedy))
        if str(route.get("permanent")).lower() == "true" and not route.get("redirect"):
            text, remedy = "the route has no redirect", "Add redirect, or take permanent out."
            found.append(error(f"{where}[{number}].permanent", text, remedy))
    return found


def check_lint(where: str, wishes: Any) -> list[Finding]:
    """Return the errors in `lint` settings, from a definition.yml or from elsewhere."""
    return _check(where, SCHEMA.keys["lint"], wishes)


def _stray_key(file: str, key: str) -> Finding:
    """Return the error for a top-level key other than VARIABLE."""
    if hint := did_you_mean(key, [VARIABLE]):
        remedy = hint
    elif key in SCHEMA.keys:
        remedy = f"Move it under {VARIABLE}."
    else:
        remedy = "Take it out; values of a stack belong to the inventory's NAME_settings."
    return error(f"{file}: {key}", f"a stack's file has {VARIABLE} alone", remedy)


def _check(where: str, key: Key, value: Any, evaluated: bool = False) -> list[Finding]:
    if isinstance(value, str) and _TEMPLATE.search(value) and not evaluated:
        return []
    if not evaluated and not isinstance(value, _PLAIN):
        return []  # a value that Ansible Vault encrypted is not decrypted here
    if value is None:
        return [error(where, "it has no value", "Give it one, or take the key out.")]
    found = _kind_of(value)
    if key.short and found != _KINDS[key.kind][0]:
        key = key.short
    wanted, right = _KINDS[key.kind]
    if evaluated and found == "a text" and _reads_as(value, key.kind):
        found = wanted
    if found not in right:
        return [error(where, f"it is {found}, not {wanted}", _REMEDIES[key.kind])]
    if key.like and not key.fits(value):
        return [error(where, f"it is not {key.like}", "Correct it.")]
    if key.filled and not value:
        remedy = "List who has access, or remove the key to allow everybody."
        return [error(where, "it is empty", remedy)]
    findings: list[Finding] = []
    if key.keys:
        findings += [_unknown(where, str(name), key) for name in value if name not in key.keys]
        findings += [
            error(f"{where}.{name}", "it is missing", f"Add it: {schema.help}.")
            for name, schema in key.keys.items()
            if schema.required and name not in value
        ]
    for place, inner in value.items() if isinstance(value, Mapping) else ():
        if schema := key.keys.get(place, key.each):
            findings += _check(f"{where}.{place}", schema, inner, evaluated)
    if key.kind == "list" and key.each:
        for number, inner in enumerate(value):
            findings += _check(f"{where}[{number}]", key.each, inner, evaluated)
    return findings


def _reads_as(text: str, kind: str) -> bool:
    """Return whether a string is a number or boolean that a template turned into text."""
    if kind == "truth":
        return text.lower() in ("true", "false")
    return kind == "number" and text.isdecimal()


def _unknown(where: str, name: str, key: Key) -> Finding:
    if hint := did_you_mean(name, key.keys):
        remedy = hint
    elif key is SCHEMA:
        remedy = "Values for the template belong under settings."
    else:
        remedy = f"Use {', '.join(key.keys)}."
    return error(f"{where}.{name}", "nothing here reads this key", remedy)


def _kind_of(value: Any) -> str:
    if isinstance(value, bool):
        return "true or false"
    if isinstance(value, (int, float)):
        return "a number"
    if isinstance(value, datetime.date):
        return "a date"
    if isinstance(value, Mapping):
        return "a dictionary"
    return "a list" if isinstance(value, (list, tuple)) else "a text"
