"""Build the Click command of a playbook from the table of extra variables."""

import shlex
from collections.abc import Sequence
from functools import partial
from pathlib import Path
from typing import Any

import click

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.env import conflicts
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import inventory_syntax

from . import access, playbook
from .collection import PROGRAM, Invocation, Subcommand, is_flag, option_name, reworded
from .completion import complete_replicas, complete_value
from .confirmation import confirmed
from .help_page import ANSIBLE_OPTIONS, DocumentedCommand
from .project import CONFIG, Project
from .request import Request, is_list

SHORT_OPTIONS = {"stack": ["-s"], "lines": ["-n"]}
METAVARS = {"phrase": "TEXT", "whole": "N", "number": "N", "names": "NAME,..."}


class PlaybookCommand(DocumentedCommand):
    def __init__(self, command: Subcommand, own_options: Sequence[click.Option] = ()) -> None:
        self._command = command
        sections = _option_sections(command)
        sections["Options"][:0] = own_options
        playbook_name = command.playbook
        if command.imports:
            playbook_name = f"{command.imports}, under its other name {command.playbook}"
        super().__init__(
            command.name,
            f"{command.help[0].upper()}{command.help[1:]}.",
            _arguments(command),
            sections,
            [(name.upper(), _help(command, name)) for name in command.arguments],
            callback=self._run,
            epilog=f"Runs the playbook {playbook_name}.",
        )

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        after_dashes = args[args.index("--") + 1 :] if "--" in args else []
        usage = f"Put -- before the command: {ctx.command_path} web -- ls -l"
        command = self._command
        takes_only_options = "tag" in command.variables and not _arguments(command)
        if takes_only_options and args and args[0][:1].isdigit() and not ctx.resilient_parsing:
            ctx.fail(f"A tag needs its option: {ctx.command_path} --tag {shlex.quote(args[0])}")
        try:
            remaining = super().parse_args(ctx, args)
        except click.NoSuchOption as problem:
            if "cmd" in self._command.arguments and not after_dashes:
                raise click.UsageError(f"{problem.format_message()} {usage}", ctx) from problem
            raise
        # Without --, `exec web rm -i x` would lose its -i to this command.
        if not ctx.resilient_parsing and len(ctx.params.get("cmd_argument", ())) > len(
            after_dashes
        ):
            ctx.fail(usage)
        return remaining

    def collect_usage_pieces(self, ctx: click.Context) -> list[str]:
        arguments = [param for param in self.get_params(ctx) if isinstance(param, click.Argument)]
        return ["[OPTIONS]", *(str(argument.metavar) for argument in arguments)]

    def _run(self, /, **params: Any) -> None:
        request = Request.parse(self._command, params)
        if self._command.playbook == "init.yml":
            playbook.run(request, Project(Path.cwd(), None, {}))
        project = project_with_inventory(request.access)
        if warning := project.version_warning():
            click.echo(f"Warning: {warning}", err=True)
        self._start(confirmed(request, project, params["yes"]), project)

    def _start(self, request: Request, project: Project) -> None:
        playbook.run(request, project)


def vault_conflicts(project: Project, given: access.Access) -> list[Path]:
    """Return the inventory's vault files in which git has left a conflict."""
    return conflicts.find(path.absolute() for path in _inventories(project, given))


def _inventories(project: Project, given: access.Access) -> list[Path]:
    typed = [Path(path).expanduser() for path in given.values("-i")]
    return typed or project.paths("inventory", ",")


def project_with_inventory(given: access.Access, merges: bool = False) -> Project:
    project = Project.find()
    if not (project.setting("inventory") or given.values("-i")):
        raise click.ClickException(
            f"No {CONFIG} in this folder or above it names an inventory. Create a project "
            f"with '{PROGRAM} init DIR', or name an inventory with -i."
        )
    if problem := inventory_syntax.in_hosts_files(_inventories(project, given)):
        raise click.ClickException(problem)
    if not given.has_vault_password:
        project.check_vault_password()
    if not merges and (found := vault_conflicts(project, given)):
        raise click.ClickException(conflicts.rejection(found))
    return project


def _arguments(command: Subcommand) -> list[click.Argument]:
    if command.playbook == "scale.yml":
        metavar = "SERVICE=REPLICAS..."
        return [
            click.Argument(["pairs"], nargs=-1, metavar=metavar, shell_complete=complete_replicas)
        ]
    return [_argument(command, name) for name in command.arguments]


def _argument(command: Subcommand, name: str) -> click.Argument:
    word = command.variables[name]
    many = is_list(word) or word.multiline
    metavar = f"{'-- ' if word.multiline else ''}{name.upper()}{'...' if many else ''}"
    return click.Argument(
        [f"{name}_argument"],
        required=False,  # its option may give the value instead
        nargs=-1 if many else 1,
        metavar=metavar if name in command.required else f"[{metavar}]",
        shell_complete=partial(complete_value, command, name),
    )


def _option_sections(command: Subcommand) -> dict[str, list[click.Option]]:
    """Return a command's options by their headings in the help."""
    variables = command.variables
    settings = [name for name, word in variables.items() if word.inventory and name != "stack"]
    may_ask = command.asks or command.asks_if or any(word.asks for word in variables.values())
    may_ask = (may_ask or command.asks_later) and not command.reads
    own = [
        *(_option(command, name) for name in variables if name not in settings),
        click.Option(
            ["--dry-run", "--check"],
            is_flag=True,
            hidden=command.reads,
            help="prints the plan and changes nothing",
        ),
        click.Option(
            ["-y", "--yes"], is_flag=True, hidden=not may_ask, help="does not ask for confirmation"
        ),
        click.Option(
            ["-v", "--verbose"],
            count=True,
            help="prints the details and the ansible-playbook line; -vv prints every task",
        ),
    ]
    if command.playbook == "init.yml":
        return {"Options": own}
    of_ansible = access.options(contacts_hosts=not command.local)
    if command.playbook == "site.yml":
        of_ansible += [
            click.Option(["--tags"], multiple=True, help="runs only these parts, such as images"),
            click.Option(["--skip-tags"], multiple=True, help="skips these parts, such as stack"),
        ]
    return {
        "Options": own,
        ANSIBLE_OPTIONS: of_ansible,
        "Options that override the inventory": [_option(command, name) for name in settings],
    }


def _option(command: Subcommand, name: str) -> click.Option:
    word, text = command.variables[name], _help(command, name)
    if is_flag(name):
        negation = "" if word.default is False else f"/{option_name(f'no_{name}')}"
        return click.Option([option_name(name) + negation], is_flag=True, default=None, help=text)
    return click.Option(
        [*SHORT_OPTIONS.get(name, ()), option_name(name)],
        multiple=True,  # Click would silently keep only the last value
        metavar="|".join(word.one_of) or METAVARS.get(word.kind, word.kind.upper()),
        help=text,
        # Every argument is an option too, because advice may name one without its command.
        hidden=(name in command.arguments and not word.inventory)
        or not word.is_listed_for(command.playbook),
        shell_complete=partial(complete_value, command, name),
    )


def _help(command: Subcommand, name: str) -> str:
    word = command.variables[name]
    if name in command.explains:
        return command.explains[name]
    if name == "stack":  # the table's default applies only to an inventory without `stacks`
        if command.of_all_stacks:
            return "works only on this stack; by default on all"
        return "the stack to work on, if the inventory has several"
    notes = [word.value] if word.kind in ("number", "whole") and not word.also else []
    if (default := command.defaults.get(name, word.usual)) not in ("", "false"):
        notes.append(f"default: {default}")
    return reworded(word.help_for(command.playbook), Invocation()) + (
        f" ({'; '.join(notes)})" if notes else ""
    )
