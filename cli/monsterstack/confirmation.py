"""Ask before a destructive command runs."""

import os
import sys
from dataclasses import replace

import click

from .collection import is_flag, option_name
from .project import Project
from .request import Request, validate


def is_destructive(request: Request) -> bool:
    command = request.command
    if command.reads:  # the lint takes a release's options, but only checks them
        return False
    return command.asks or any(
        command.asks_if.get(name) == value or (command.variables[name].asks and value != "false")
        for name, value in request.values.items()
    )


def confirmed(request: Request, project: Project, yes: bool) -> Request:
    """Return the request to run, with the stack's name if the playbook needs it as `confirm`.

    Without a terminal nothing is asked, and the playbook's own guards apply. Raises Abort.
    """
    if not is_destructive(request) or "confirm" in request.values:
        return request
    if request.command.stops:
        click.echo(f"Downtime: {request.command.stops}.", err=True)
    needs_name = "confirm" in request.command.variables
    stack = request.values.get("stack")
    if yes or request.dry_run:
        return _with_name(request, stack) if needs_name and stack else request
    if not (sys.stdin and sys.stdin.isatty()):
        return request
    click.echo(_summary(request, project), err=True)
    if not needs_name:
        click.confirm("Continue?", abort=True, err=True)
        return request
    names = [stack] if stack else sorted(folder.name for folder in project.root.glob("stacks/*/"))
    hint = f" ({' or '.join(names)})" if names else ""
    answer = click.prompt(f"Type the stack's name{hint}", "", show_default=False, err=True)
    # Without --stack, only the playbook knows whether another name is the inventory's stack.
    if answer not in names and (stack or answer.lower() in ("", "y", "yes", "n", "no")):
        click.echo("That is not the stack's name. Nothing was changed.", err=True)
        raise click.Abort
    return _with_name(request, answer)


def _with_name(request: Request, stack: str) -> Request:
    validate({"confirm": stack}, request.command.variables)
    return replace(request, values={**request.values, "confirm": stack})


def _summary(request: Request, project: Project) -> str:
    command = request.command
    inventories = request.access.values("-i") or map(os.fspath, project.paths("inventory", ","))
    rows = [("inventory", ", ".join(inventories) or "Ansible's default")]
    for name, value in request.values.items():
        if is_flag(name) and value == "true":
            rows.append((option_name(name), command.variables[name].help_for(command.playbook)))
        else:
            rows.append((name if name in command.arguments else option_name(name), value))
    width = max(len(label) for label, _text in rows)
    return "\n".join(
        [f"This {command.help}.", *(f"  {label:{width}}  {text}" for label, text in rows)]
    )
