"""Complete values in the shell, from the table and the project's files. No host is contacted."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import click
import yaml
from click.shell_completion import CompletionItem

from .collection import NAME_PATTERN, Subcommand
from .project import Project


def complete_value(
    command: Subcommand, name: str, ctx: click.Context, _param: click.Parameter, typed: str
) -> list[CompletionItem]:
    word = command.variables[name]
    if word.kind in ("path", "file"):
        return [CompletionItem(typed, type="file")]
    values = [*word.one_of, *word.also, *command.suggests.get(name, ()), *_names(name, ctx)]
    earlier, comma, last = typed.rpartition(",")
    return [CompletionItem(earlier + comma + value) for value in values if value.startswith(last)]


def complete_replicas(ctx: click.Context, _param: click.Parameter, typed: str) -> list[str]:
    return [f"{name}=" for name in _names("service", ctx) if name.startswith(typed)]


def complete_name(kind: str, ctx: click.Context, _param: click.Parameter, typed: str) -> list[str]:
    return [name for name in _names(kind, ctx) if name.startswith(typed)]


def _names(variable: str, ctx: click.Context) -> list[str]:
    try:
        names = set(_project_names(variable, ctx.params, Project.find()))
    except OSError, click.ClickException:  # a message would garble the user's line
        return []
    return sorted(filter(NAME_PATTERN.fullmatch, names))


def _project_names(variable: str, params: dict[str, Any], project: Project) -> Iterator[str]:
    folder = Path(params["stacks_dir"][-1]) if params.get("stacks_dir") else project.root / "stacks"
    stacks = list(folder.glob("*/"))
    if variable in ("stack", "without"):
        yield from (stack.name for stack in stacks)
    elif variable in ("service", "services", "job", "recreate", "volume"):
        chosen = [stack for stack in stacks if stack.name in (params.get("stack") or ())]
        for stack in chosen or stacks:
            for document in _stack_documents(stack):
                yield from _stack_names(variable, document)
    elif variable in ("node", "survivor", "to"):
        for source in params.get("inventory") or project.paths("inventory", ","):
            for document in _documents(Path(source)):
                yield from _hosts(document)


def _stack_documents(stack: Path) -> Iterator[dict[str, Any]]:
    """Yield the files in a stack's folder, and those that its definition lists."""
    for document in _documents(stack):
        yield document
        for name in _mapping(document, "stack_definition").get("files", ()):
            if (file := stack / str(name)).is_file():
                yield from _documents(file)


def _stack_names(variable: str, document: dict[str, Any]) -> list[str]:
    """Return the variable's possible values in a stack file or a definition.yml."""
    services = _mapping(document, "services")
    if variable == "job":
        labelled = [name for name, body in services.items() if "swarm.cronjob." in str(body)]
        return [*labelled, *_mapping(document.get("stack_definition"), "schedule")]
    return list(_mapping(document, "volumes") if variable == "volume" else services)


def _documents(source: Path) -> Iterator[dict[str, Any]]:
    """Yield the mapping in a YAML file, or those in a folder's files, with all values as text."""
    for file in source.glob("*.y*ml") if source.is_dir() else [source]:
        try:
            document = yaml.load(file.read_bytes(), yaml.BaseLoader)
        except yaml.YAMLError:
            continue
        if isinstance(document, dict):
            yield document


def _hosts(groups: dict[str, Any]) -> Iterator[str]:
    for group in groups.values():
        yield from _mapping(group, "hosts")
        yield from _hosts(_mapping(group, "children"))


def _mapping(parent: Any, key: str) -> dict[str, Any]:
    value = parent.get(key) if isinstance(parent, dict) else None
    return value if isinstance(value, dict) else {}
