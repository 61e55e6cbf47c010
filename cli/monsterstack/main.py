"""The tree of subcommands."""

from collections.abc import Callable, Mapping
from functools import partial
from pathlib import Path
from typing import Any

import click
from click.shell_completion import BashComplete, FishComplete, ZshComplete

from .collection import MANUAL, PROGRAM, closest, subcommands, usages, version
from .env import commands as env
from .help_page import FIRST_YEAR, DocumentedCommand, checks_page, description_of
from .live import commands as live
from .playbook_command import PlaybookCommand

SHELLS = {"bash": BashComplete, "zsh": ZshComplete, "fish": FishComplete}


class Commands(click.Group):
    """A group that builds only the commands that are used. Names of two words form subgroups."""

    def __init__(
        self,
        builders: Mapping[str, Callable[[], click.Command]],
        aliases: Mapping[str, str],
        **settings: Any,
    ) -> None:
        super().__init__(**settings)
        self._builders, self._aliases = builders, aliases

    def list_commands(self, _ctx: click.Context) -> list[str]:
        return list(dict.fromkeys(name.split()[0] for name in self._builders))

    def get_command(self, _ctx: click.Context, cmd_name: str) -> click.Command | None:
        if build := self._builders.get(self._aliases.get(cmd_name.replace("-", "_"), cmd_name)):
            return build()
        members = {
            name.split()[1]: build
            for name, build in self._builders.items()
            if name.startswith(f"{cmd_name} ")
        }
        return (
            Commands(members, {}, name=cmd_name, short_help=", ".join(members)) if members else None
        )

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        try:
            return super().parse_args(ctx, args)
        except click.NoSuchOption as problem:
            ctx.fail(f"{problem.format_message()} A command's options come after its name.")

    def resolve_command(
        self, ctx: click.Context, args: list[str]
    ) -> tuple[str | None, click.Command | None, list[str]]:
        name, *rest = args
        # An option such as `deploy --rehearse` selects another playbook.
        for word in (word for word in rest if word.startswith("--")):
            if build := self._builders.get(f"{name} {word}"):
                return f"{name} {word}", build(), [other for other in rest if other != word]
        command = self.get_command(ctx, name)
        if command is None and not ctx.resilient_parsing:
            meant = closest(name, [*self.list_commands(ctx), *self._builders, *self._aliases])
            hint = f" Did you mean '{self._aliases.get(meant, meant)}'?" if meant else ""
            ctx.fail(f"No such command {name!r}.{hint}")
        return name, command, rest

    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        prefix = f"{self.name} " if ctx.parent else ""
        width = max(map(len, self._builders))  # the same in all groups
        groups: dict[str, list[str]] = {} if ctx.parent else {"The first year": list(FIRST_YEAR)}
        for full_name, usage in usages().items():
            name = full_name.removeprefix(prefix)
            if full_name.startswith(prefix) and name in self._builders:
                groups.setdefault(usage.group, []).append(name)
        for title, names in groups.items():
            rows = [(name.ljust(width), self._builders[name]().short_help or "") for name in names]
            with formatter.section(title):
                formatter.write_dl(rows)


def show_help(command: tuple[str, ...]) -> None:
    """Lists the commands, or explains a command or a check.

    A rejection ends with the name of its check, in square brackets. 'help checks' lists them all.
    """
    if page := checks_page(" ".join(command)):
        click.echo(page, nl=False)
        return
    words = [word for word in command if word[:1] != "-" or f"{command[0]} {word}" in usages()]
    application().main([*words, "--help"], PROGRAM)


def completion(shell: str) -> None:
    """Prints the script for a shell's tab completion.

    Load it in the shell's start-up file:

    \b
    bash  eval "$(monsterstack completion bash)"
    zsh   eval "$(monsterstack completion zsh)"
    fish  monsterstack completion fish | source
    """
    click.echo(SHELLS[shell](application(), {}, PROGRAM, "_MONSTERSTACK_COMPLETE").source())


def _plain_command(
    name: str, function: Callable[..., None], argument: click.Argument
) -> click.Command:
    settings: dict[str, Any] = {
        "callback": function,
        "context_settings": {"ignore_unknown_options": name == "help"},
    }
    return DocumentedCommand(name, description_of(function), [argument], {}, **settings)


def _print_version(ctx: click.Context, _param: click.Parameter, wanted: bool) -> None:
    if wanted and not ctx.resilient_parsing:
        click.echo(f"{PROGRAM} {version()}")
        ctx.exit()


def application() -> click.Group:
    commands = subcommands().values()
    shell = click.Argument(["shell"], type=click.Choice(list(SHELLS)))
    builders: dict[str, Callable[[], click.Command]] = {
        **{command.name: partial(PlaybookCommand, command) for command in commands},
        # A command that needs no playbook replaces the one of the same name.
        **live.builders(),
        **env.builders(),
        "help": partial(_plain_command, "help", show_help, click.Argument(["command"], nargs=-1)),
        "completion": partial(_plain_command, "completion", completion, shell),
    }
    version_option = click.Option(
        ["--version"],
        is_flag=True,
        expose_value=False,
        callback=_print_version,
        help="Show the version and exit.",
    )
    return Commands(
        builders,
        aliases={Path(command.playbook).stem: command.name for command in commands},
        name=PROGRAM,
        params=[version_option],
        help=f"Runs your stack files on a Docker Swarm. Start with '{PROGRAM} init . --host "
        f"USER@ADDRESS' beside your Compose file, or with '{PROGRAM} init shop' for an example. "
        f"'{PROGRAM} help COMMAND' shows a command's examples and options, and '{PROGRAM} help "
        "checks' lists the checks that can reject a run.",
        # Click does not wrap a paragraph that starts with \b, so the path stays in one piece.
        epilog=f"\b\nMessages name pages of the manual, such as docs/nodes.md. It is in\n{MANUAL}",
        context_settings={"help_option_names": ["-h", "--help"], "max_content_width": 120},
    )


def main() -> None:
    try:
        application().main(prog_name=PROGRAM)
    except OSError as problem:  # such as a working directory that was deleted
        raise SystemExit(f"Error: {problem}") from problem
