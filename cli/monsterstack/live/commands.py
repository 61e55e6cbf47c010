"""The arguments and options of the live commands.

Each command imports its own module when it runs, so that the others start faster.
"""

import contextlib
import os
import re
import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import partial
from typing import TYPE_CHECKING, Any

import click

from .. import access
from ..collection import Invocation, Subcommand, all_variables, reworded, subcommands
from ..completion import complete_name
from ..help_page import ANSIBLE_OPTIONS, DocumentedCommand, description_of
from ..playbook_command import PlaybookCommand, project_with_inventory
from ..project import Project
from ..request import Request, validate

if TYPE_CHECKING:
    from .cluster import Cluster
    from .snapshots import Backups


def _cluster(params: Mapping[str, Any]) -> Cluster:
    from .cluster import Cluster
    from .inventory import Inventory
    from .terminal import exit_on_signals

    given, stacks = access.Access.parse(params), list(dict.fromkeys(params["stack"]))
    if any(re.search(r"""(^|[\s{,"'])stack["']?\s*[=:]""", text) for text in given.values("-e")):
        raise click.UsageError("Use --stack instead of -e stack.")
    for stack in stacks:
        validate({"stack": stack}, all_variables())
    if isinstance(params["service"], str):
        validate({"service": params["service"]}, all_variables(), ["service"])
    project = project_with_inventory(given)
    exit_on_signals()
    inventory = Inventory.load(project, given)
    if len(stacks := stacks or inventory.stacks) > 1:
        raise click.UsageError(f"Name one stack with --stack: {', '.join(stacks)}.")
    os.chdir(project.root)  # relative paths in the SSH settings start there
    return Cluster(inventory, stacks[0])


def _node_option() -> click.Option:
    text = "the node whose task to use; by default any"
    complete = partial(complete_name, "node")
    return click.Option(["--node"], metavar="NAME", help=text, shell_complete=complete)


def _stack_option() -> click.Option:
    return click.Option(
        ["-s", "--stack"],
        multiple=True,
        metavar="NAME",
        help="the stack to work on, if the inventory has several",
        shell_complete=partial(complete_name, "stack"),
    )


class Exec(PlaybookCommand):
    def __init__(self) -> None:
        no_tty = click.Option(["-T", "--no-tty"], is_flag=True, help="allocates no terminal")
        super().__init__(subcommands()["exec.yml"], [_node_option(), no_tty])
        self.epilog = "With --dry-run, or with --cmd TEXT for CMD, runs the playbook exec.yml."

    def _run(self, /, **params: Any) -> None:
        from .execute import execute

        request, command = Request.parse(self._command, params), params["cmd_argument"]
        if command and not request.dry_run:
            service = request.values["service"]
            sys.exit(execute(_cluster(params), service, command, params["node"], params["no_tty"]))
        if params["node"] is not None and not command:
            raise click.UsageError("--node needs the command after --.")
        super()._run(**params)


class Report(PlaybookCommand):
    """A command that only reads, and in the usual case needs no playbook."""

    def __init__(self, command: Subcommand, own_options: Sequence[click.Option] = ()) -> None:
        super().__init__(command, own_options)
        self.epilog = f"Does the same as the playbook {command.playbook}."

    def _start(self, request: Request, project: Project) -> None:
        from .reports import serve

        serve(request, project)
        super()._start(request, project)


class Logs(Report):
    def __init__(self) -> None:
        option = click.Option(["-f", "--follow"], is_flag=True, help="keeps printing new lines")
        super().__init__(subcommands()["logs.yml"], [option])
        self.epilog = "Without --follow, does the same as the playbook logs.yml."

    def _run(self, /, **params: Any) -> None:
        if not params["follow"]:
            return super()._run(**params)
        from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.logs import (
            Selection,
        )
        from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
            compose_values,
        )

        from .follow import follow

        values = Request.parse(self._command, params).values
        try:
            seconds = (
                compose_values.seconds(values["since"], "--since") if "since" in values else None
            )
        except compose_values.ComposeError as problem:
            raise click.UsageError(str(problem)) from problem
        count = int(values.get("lines") or self._command.variables["lines"].usual)
        selection = Selection(values.get("service", ""), values.get("grep", ""), count, seconds)
        return follow(_cluster(params), selection)


class LiveCommand(DocumentedCommand):
    """A command without a playbook. Its function's docstring is the help."""

    def __init__(
        self, function: Callable[..., None], *params: click.Parameter, needs_service: bool = True
    ) -> None:
        service = click.Argument(
            ["service"], required=needs_service, shell_complete=partial(complete_name, "service")
        )
        arguments = [param for param in params if isinstance(param, click.Argument)]
        options = [param for param in params if isinstance(param, click.Option)]
        super().__init__(
            function.__name__,
            description_of(function),
            [service, *arguments],
            {"Options": [*options, _stack_option()], ANSIBLE_OPTIONS: access.options()},
            callback=function,
        )

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        after_dashes = len(args) - args.index("--") - 1 if "--" in args else 0
        usage = f"Put -- before the command: {ctx.command_path} web -- ls -l"
        try:
            remaining = super().parse_args(ctx, args)
        except click.NoSuchOption as problem:
            if self.callback is run and not after_dashes:
                raise click.UsageError(f"{problem.format_message()} {usage}", ctx) from problem
            raise
        if not ctx.resilient_parsing and len(ctx.params.get("cmd", ())) > after_dashes:
            ctx.fail(usage)
        return remaining


def shell(**params: Any) -> None:
    """Opens bash or sh in a running task of a service."""
    from .execute import SHELL, execute

    sys.exit(execute(_cluster(params), params["service"], SHELL, params["node"], no_tty=False))


def run(**params: Any) -> None:
    """Runs a command in a new, temporary task of a service.

    The task has the service's image, environment, secrets, volumes and networks. It is removed
    afterwards, also after Ctrl-C. Piped input is rejected: use exec for it.

    SERVICE may be a job, such as a migration. With --release, the task has that release's image and
    settings, also if the release has failed. Secrets and changed variables have today's values.
    """
    from . import one_off

    sys.exit(one_off.run(_cluster(params), params["service"], params["cmd"], params["release"]))


def forward(**params: Any) -> None:
    """Forwards a local TCP port to a service.

    The service need not publish the port. LOCAL is a port on 127.0.0.1: by default the same as
    PORT, and with 0 any free one.
    """
    from .forward import forward as serve

    local, colon, remote = params["ports"].rpartition(":")
    try:
        port = click.IntRange(1, 65535)(remote)
        local_port = click.IntRange(0, 65535)(local) if colon else port
    except click.BadParameter as problem:
        text = f"{params['ports']!r} is not PORT or LOCAL:PORT, such as 5432 or 15432:5432."
        raise click.UsageError(text) from problem
    serve(_cluster(params), params["service"], params["node"], local_port, port)


def ps(**params: Any) -> None:
    """Lists a stack's tasks with their nodes and states."""
    from .ps import Tasks
    from .views import display

    tasks = Tasks(_cluster(params), params["service"] or "", params["all"])
    display(tasks.read, params["json"], params["watch"])


def top(**params: Any) -> None:
    """Shows the CPU and memory that a stack's tasks use."""
    from .top import Usage
    from .views import display

    display(Usage(_cluster(params), params["service"] or "").read, params["json"], params["watch"])


class SnapshotCommand(DocumentedCommand):
    """A command that reads the backups. Its function's docstring is the help."""

    def __init__(self, function: Callable[..., None], argument: click.Argument) -> None:
        texts = {
            "--snapshot": ("TEXT", "a snapshot's ID, or a time in UTC; by default the newest"),
            "--from-cluster": ("TEXT", all_variables()["from_cluster"].help),
            "--service": ("NAME", "the service, if several have their own data at the path"),
        }
        options = [
            click.Option([name], default="", metavar=metavar, help=text)
            for name, (metavar, text) in texts.items()
        ]
        super().__init__(
            f"volume {function.__name__}",
            description_of(function),
            [argument],
            {"Options": [*options, _stack_option()], ANSIBLE_OPTIONS: access.options()},
            callback=function,
        )


@contextlib.contextmanager
def _backups(params: Mapping[str, Any]) -> Iterator[Backups]:
    from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import parts

    from .snapshots import Backups
    from .terminal import printable

    choice = {name: params[name] for name in ("snapshot", "from_cluster")}
    try:
        parts.check_snapshot(choice["snapshot"])
        cluster = _cluster({**params, "service": params["service"] or None})
        yield Backups(cluster, choice, params["service"])
    except parts.PartError as problem:
        raise click.ClickException(printable(reworded(str(problem), Invocation()))) from problem


def files(**params: Any) -> None:
    """Lists the files in a backup.

    PATH is a path in the application's containers. Without it, the volumes are listed.
    """
    with _backups(params) as backups:
        if params["path"]:
            backups.list_files(params["path"])
        else:
            backups.list_volumes()


def download(**params: Any) -> None:
    """Downloads a file, a folder or a database's dump from a backup.

    WHAT is a path in the application's containers, the service of a database, or a database of the
    stack postgres. The result goes into artifacts/downloads, and its path is printed.
    """
    here = os.getcwd()
    with _backups(params) as backups:
        click.echo(os.path.relpath(backups.download(params["what"]), here))


def builders() -> dict[str, Callable[[], click.Command]]:
    command = click.Argument(["cmd"], nargs=-1, required=True, metavar="-- CMD...")
    text = "the number of the recorded release whose image to run"
    release = click.Option(["--release"], type=click.IntRange(1), metavar="N", help=text)
    ports = click.Argument(["ports"], metavar="[LOCAL:]PORT")
    ended = click.Option(["-a", "--all"], is_flag=True, help="also lists all ended tasks")
    view = [
        click.Option(["--json"], is_flag=True, help="prints one line of JSON"),
        click.Option(["-w", "--watch"], is_flag=True, help="repeats until Ctrl-C"),
    ]
    return {
        "exec": Exec,
        "logs": Logs,
        "status": partial(Report, subcommands()["status.yml"]),
        "releases": partial(Report, subcommands()["releases.yml"]),
        "shell": partial(LiveCommand, shell, _node_option()),
        "run": partial(LiveCommand, run, command, release),
        "forward": partial(LiveCommand, forward, ports, _node_option()),
        "ps": partial(LiveCommand, ps, ended, *view, needs_service=False),
        "volume files": partial(SnapshotCommand, files, click.Argument(["path"], required=False)),
        "volume download": partial(SnapshotCommand, download, click.Argument(["what"])),
        "top": partial(LiveCommand, top, *view, needs_service=False),
    }
