"""Run the playbook of a request."""

import json
import os
import re
import shlex
import shutil
import sys
import sysconfig
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import NoReturn

import click

from . import dry_apply
from .access import without_secret
from .collection import STACK_VARIABLES, Invocation
from .project import Project
from .request import Request

PLAYBOOK_PROGRAM = "ansible-playbook"
# The values that Ansible's NAME=VALUE syntax leaves unchanged. All others are passed as JSON.
PLAIN_VALUE = re.compile(r"[\w.,:/@+-]+", re.ASCII)


def run(request: Request, project: Project) -> NoReturn:
    """Become ansible-playbook, which then owns the terminal, the signals and the exit code."""
    command, environment = invocation(request, project)
    if request.verbosity:
        extras = request.access.values("-e")
        shown = [without_secret(word) if word in extras else word for word in command[1:]]
        line = [] if project.root == Path.cwd() else ["cd", shlex.quote(str(project.root)), "&&"]
        click.echo(" ".join([*line, PLAYBOOK_PROGRAM, shlex.join(shown)]), err=True)
    os.chdir(project.root)
    if request.command.playbook == "site.yml" and request.dry_run and not request.tags:
        sys.exit(
            dry_apply.run(command, lambda passed: os.environ | _settings(request, project, passed))
        )
    os.execve(command[0], command, environment)


def invocation(request: Request, project: Project) -> tuple[list[str], dict[str, str]]:
    """Return the command line and the environment of a request, to run in the project's root."""
    command = [find_program(), *_arguments(request, project)]
    return command, os.environ | _settings(request, project)


def find_program() -> str:
    """Prefer the Ansible that was installed with the command; pipx keeps it out of PATH."""
    folders = [os.path.dirname(os.path.realpath(sys.argv[0])), sysconfig.get_path("scripts")]
    program = shutil.which(PLAYBOOK_PROGRAM, path=os.pathsep.join([*folders, *os.get_exec_path()]))
    if not program:
        raise click.ClickException(f"{PLAYBOOK_PROGRAM} is missing. Install monsterstack again.")
    return os.path.abspath(program)


def _arguments(request: Request, project: Project) -> list[str]:
    command = request.command
    values = {name: _located(name, request, project) for name in request.values}
    if len(request.replicas) == 1:  # this form takes any name, even that of an extra variable
        values["service"], values["replicas"] = next(iter(request.replicas.items()))
    else:
        values.update(request.replicas)
    defaults = {name: value for name, value in command.defaults.items() if name not in values}
    return [
        f"monsterstack.swarm.{Path(command.playbook).stem}",
        # The last -e wins, so a file of variables overrides defaults, but no option.
        *_extra_variables(defaults),
        *request.access.arguments(project),
        *_extra_variables(values),
        *(f"--tags={tags}" for tags in request.tags),
        *(f"--skip-tags={tags}" for tags in request.skip_tags),
        *(["--check", "--diff"] if request.dry_run else []),
        *["-v"] * (request.verbosity - 1),
    ]


def _extra_variables(values: Mapping[str, str]) -> list[str]:
    arguments = []
    for name, value in values.items():
        as_json = json.dumps({name: value}, ensure_ascii=False)
        arguments += ["-e", f"{name}={value}" if PLAIN_VALUE.fullmatch(value) else as_json]
    return arguments


def _located(name: str, request: Request, project: Project) -> str:
    """Return a variable's value, with its paths valid in the project's root."""
    word, value = request.command.variables[name], request.values[name]
    if word.several and word.kind == "path":
        return ",".join(project.locate(path.strip()) for path in value.split(",") if path.strip())
    is_task_file = name == "do" and value.endswith((".yml", ".yaml"))
    return project.locate(value) if word.kind in ("path", "file") or is_task_file else value


def project_settings(project: Project) -> dict[str, str]:
    """Return the environment variables that make Ansible use the project."""
    settings = {
        "PWD": str(project.root),
        # Ansible starts only in a locale with UTF-8.
        "LC_ALL": "en_US.UTF-8" if sys.platform == "darwin" else "C.UTF-8",
        "ANSIBLE_COLLECTIONS_PATH": project.collections_path(),
        "ANSIBLE_STDOUT_CALLBACK": project.setting("stdout_callback")
        or "monsterstack.swarm.concise",
    }
    if project.config:
        settings["ANSIBLE_CONFIG"] = str(project.config)
    return settings


def _settings(request: Request, project: Project, passed: Sequence[str] = ()) -> dict[str, str]:
    """Return the environment variables to add."""
    settings = project_settings(project)
    if request.command.playbook == "init.yml":
        # It needs no inventory, and its advice is about the whole new project.
        settings["ANSIBLE_LOCALHOST_WARNING"] = "false"
        settings["ANSIBLE_INVENTORY_UNPARSED_WARNING"] = "false"
        return settings | Invocation(quiet=True).environment()
    stack = {name: request.values[name] for name in STACK_VARIABLES if name in request.values}
    quiet = request.command.only_reads(request.values)
    invocation = Invocation(request.access.repeatable(), stack, list(request.replicas), quiet)
    invocation = replace(
        invocation, yes=request.yes, verbose=bool(request.verbosity), passed=passed
    )
    return settings | invocation.environment()
