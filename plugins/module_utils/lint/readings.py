# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lint rules for variables with two readings: their text, and what Docker or Compose makes of it.

A database may have been created with either value, so a running service never changes its reading
without an edit.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from typing import Any

from ..dialect.files import Files, Interpolation, read_pairs
from ..dialect.includes import Project
from ..dialect.service import Draft
from ..model.findings import Finding, Level, error
from ..model.secret_names import SECRET_NAME
from ..stackfile import compose, dotenv, go_templates, yaml_parser
from ..stackfile.compose_values import ComposeError
from ..stackfile.dialect import ADVICE
from ..stackfile.schema import as_mapping, pairs

NUMBER, QUOTES, MEANING = "env-number", "env-quotes", "compose-meaning"
Environments = Mapping[str, Mapping[str, Any]]  # by service
_QUOTED = re.compile(r"(['\"]).*\1")
_CHOOSE = f"run `monsterstack env set` with its name, and type the value that is meant. {ADVICE}"


def _as_docker_reads(text: str) -> str:
    """Return the value of a variable that is written without quotes; floats as Python has them."""
    value = yaml_parser.retyped(yaml_parser.Node(text, 0, plain=True))
    return text if value is None else str(value).lower().removesuffix(".0")


def _changed_by_docker(text: str) -> Iterator[tuple[str, str]]:
    """Yield (variable, value) for each value of a file whose text Docker would change."""

    def children(node: yaml_parser.Node | None) -> dict[str, yaml_parser.Node]:
        return node.value if node and isinstance(node.value, dict) else {}

    for body in children(children(yaml_parser.parse(text)).get("services")).values():
        for name, node in children(children(body).get("environment")).items():
            if yaml_parser.retyped(node) is not None and _as_docker_reads(node.value) != node.value:
                yield name, node.value


def with_numbers_noted(texts: Iterable[str], document: Mapping[str, Any]) -> dict[str, Any]:
    """Return the `document` that was read from these files, with the key compose.TYPED."""
    # With `extends`, only the value tells which entry a service has got.
    typed = {entry for text in texts for entry in _changed_by_docker(text)}
    noted = {
        service: names
        for service, environment in environments_of(document).items()
        if (names := [name for name, value in environment.items() if (name, str(value)) in typed])
    }
    return {**document, compose.TYPED: noted} if noted else dict(document)


def with_numbers_quoted(text: str) -> str:
    """Return a rendered template whose variables keep their text when Docker's client reads it."""
    with suppress(yaml_parser.YamlError):  # the client reports it
        if any(_changed_by_docker(text)):
            document, _replaced = yaml_parser.load_compose(text, lambda _problem: None)
            return compose.rewritten(text, with_numbers_noted([text], document))
    return text


def environments_of(document: Mapping[str, Any]) -> dict[str, dict[str, Any]]:
    services = as_mapping(document.get("services"))
    return {name: pairs(as_mapping(body).get("environment")) for name, body in services.items()}


def _running_values(running: Environments, service: str, name: str) -> list[str]:
    """Return a variable's running value; for a job or a new service, that of any service."""
    environments = [running[service]] if service in running else running.values()
    return [environment[name] for environment in environments if environment.get(name)]


def check_numbers(document: Mapping[str, Any], running: Environments) -> Iterator[Finding]:
    """Reject a release that would give a variable its text, where Docker's reading is running."""
    environments = environments_of(document)
    for service, names in as_mapping(document.get(compose.TYPED)).items():
        for name in names:
            typed = str(environments.get(service, {}).get(name))
            for value in _running_values(running, service, name):
                if value != typed and _is_same_number(value, _as_docker_reads(typed)):
                    yield _two_readings(service, name, typed, value)
                    break


def _is_same_number(running: str, read: str) -> bool:
    """Compare floats by value: Go writes 1234567.5 as 1.2345675e+06."""
    with suppress(ValueError):
        return running == read or ("e" in running and float(running) == float(read))
    return False


def _two_readings(service: str, name: str, typed: str, running: str) -> Finding:
    if SECRET_NAME.search(name):
        problem = "it runs with the value that YAML made of its text, and would now get the text"
        keep = f"the running value in quotes (`printenv {name}` in the container shows it)"
        change = "put its text in quotes"
    else:
        problem = f"it runs with {running}, which YAML made of {typed}, and would now get {typed}"
        keep, change = f'"{running}"', f'write "{typed}"'
    remedy = f"If data was created with it, keep it: write {keep}. To change it, {change}."
    return error(f"{service}/{name}", problem, remedy, NUMBER)


def check_env_files(
    project: Project, document: Mapping[str, Any], values: Mapping[str, str], files: Files
) -> Iterator[Finding]:
    """Reject the variables from a plain stack file's `env_file` that Compose reads differently."""
    for service, environment in environments_of(document).items():
        bodies = [
            as_mapping(as_mapping(given.get("services")).get(service))
            for given in project.documents.values()
        ]
        written = {name for body in bodies for name in pairs(body.get("environment"))}
        theirs = _as_compose_reads(service, bodies, values, files)
        for name, text in environment.items():
            escaped = str(text).replace("{{", go_templates.ESCAPED)
            if name in written or theirs.get(name) == escaped:
                continue
            if name in theirs or _QUOTED.fullmatch(str(text)):
                yield _other_meaning(service, name, str(text))


def _other_meaning(service: str, name: str, text: str) -> Finding:
    where = f"{service}/{name}"
    if _QUOTED.fullmatch(text):
        problem = "Swarm keeps the quotes of its value in env_file; Compose removes them"
        return error(where, problem, f"Remove the quotes, or {_CHOOSE}", QUOTES)
    if dotenv.is_read_as_written(text):
        problem = "it gets the value in .env, although the inventory has another"
        remedy = f"Pass it under `environment`: {name}: ${{{name}}}. {ADVICE}"
        return error(where, problem, remedy, MEANING)
    problem = "Swarm keeps the comment, dollar or spaces of its value in env_file; Compose does not"
    return error(where, problem, f"Write the value alone, or {_CHOOSE}", MEANING)


def _as_compose_reads(
    service: str, bodies: list[Mapping[str, Any]], values: Mapping[str, str], files: Files
) -> dict[str, str]:
    environment: dict[str, str] = {}
    for body in (body for body in bodies if body.get("env_file")):
        listed = Interpolation().fill(body["env_file"], values, escape=False)
        draft = Draft(service, {"env_file": listed}, {})
        with suppress(ComposeError):  # Compose cannot read the file, so it has one meaning
            read_pairs(draft, values, files)
        environment |= draft.body.get("environment", {})
    return environment


def unless_running(finding: Finding, new: Environments, running: Environments) -> Finding:
    """Lower a finding of `check_env_files` to a warning if its value is running already."""
    service, _slash, name = finding.where.partition("/")
    if finding.rule not in (QUOTES, MEANING) or name not in new.get(service, {}):
        return finding
    is_running = new[service][name] in _running_values(running, service, name)
    return replace(finding, level=Level.WARNING) if is_running else finding
