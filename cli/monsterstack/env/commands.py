"""The arguments, prompts and output of `env list`, `env set` and the other `env` commands."""

import os
import re
import shutil
import sys
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.env import conflicts
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.env.request import (
    Operation,
    Request,
    Response,
)

from .. import access
from ..collection import all_variables
from ..completion import complete_name
from ..help_page import ANSIBLE_OPTIONS, DocumentedCommand, description_of
from ..playbook_command import project_with_inventory, vault_conflicts
from ..request import validate

if TYPE_CHECKING:
    from .exchange import Exchange

NAME = re.compile(r"[A-Za-z_][A-Za-z0-9_.-]*")
# A mistyped argument may be a secret, so no message repeats one.
USAGE = "Write NAME=VALUE, or a NAME alone for a prompt. Standard input takes one NAME's value."
SEVERAL = "Enter alone skips a name. A new password also goes into the URLs that have the old one."
MOST_BYTES = 2**20


def _exchange(params: Mapping[str, Any], merges: bool = False) -> Exchange:
    from .exchange import Exchange

    given, stacks = access.Access.parse(params), list(dict.fromkeys(params["stack"]))
    if len(stacks) > 1:
        raise click.UsageError("Name one stack with --stack.")
    for stack in stacks:
        validate({"stack": stack}, all_variables())
    project = project_with_inventory(given, merges)
    return Exchange(project, given, next(iter(stacks), ""), params.get("dry_run", False))


def _request(operation: Operation, params: Mapping[str, Any], **more: Any) -> Request:
    file = params.get("file") or ""
    return Request(operation, file, os.getcwd(), can_answer=_has_terminal(), **more)


def _has_terminal() -> bool:
    return bool(sys.stdin and sys.stdin.isatty())


def _report(response: Response) -> None:
    if response.error:
        raise click.ClickException(response.error)
    for line in response.lines:
        click.echo(line, color=True)  # Click would take escape sequences out of a value
    for line in response.warnings:
        click.echo(f"Warning: {line}", err=True)


def _text(content: bytes) -> str:
    try:
        text = content.decode()
    except UnicodeDecodeError:
        raise click.UsageError("The value is not UTF-8. Encode it, such as with base64.") from None
    if "\0" in text or len(content) > MOST_BYTES:
        raise click.UsageError("The value has a null character, or more than 1 MiB.")
    return text


def _secret(name: str, may_skip: bool = False) -> str:
    """Read a value from a hidden prompt, or all of standard input. A skipped one is empty."""
    if _has_terminal():
        import termios

        text = click.prompt(f"{name} (hidden)", "", hide_input=True, show_default=False, err=True)
        termios.tcflush(sys.stdin, termios.TCIFLUSH)  # the shell must not get pasted lines
        if str(text).startswith("-----BEGIN"):
            raise click.UsageError("The prompt takes one line. Pass this value with < FILE.")
    else:
        text = _text(sys.stdin.buffer.read(MOST_BYTES + 1)) if sys.stdin else ""
    if not (may_skip or text.strip("\r\n")):
        raise click.UsageError("No value was given. For an empty one, write NAME=.")
    return str(text)


def _values(words: Sequence[str]) -> dict[str, str]:
    pairs = [word.partition("=") for word in words]
    names = [name for name, _equals, _value in pairs]
    alone = [name for name, equals, _value in pairs if not equals]
    are_several = len(alone) > 1
    if not names or (are_several and not _has_terminal()) or not all(map(NAME.fullmatch, names)):
        raise click.UsageError(USAGE)
    if len(set(names)) < len(names):
        raise click.UsageError("Give each name once.")
    values = {name: _text(os.fsencode(value)) for name, equals, value in pairs if equals}
    if are_several:
        click.echo(SEVERAL, err=True)
    for name in alone:
        if value := re.sub(r"\r?\n\Z", "", _secret(name, may_skip=are_several)):
            values[name] = value
    return values


def list_values(**params: Any) -> None:
    """Lists what a stack's services get, by source, with masked values."""
    request = _request(Operation.LIST, params, shows_values=params["show_values"])
    _report(_exchange(params).send(request))


def set_values(**params: Any) -> None:
    """Sets variables for a stack's next release.

    It changes the stack's own values in the vault, and never an env file on the disk. It fails if
    another line would win for a service.

    Give a secret's NAME alone: its value then comes from a hidden prompt, or from standard input
    without the last newline. A terminal asks for several in turn. With --file and no NAME, the
    value replaces that file's content.

    With --deploy, it also releases the values as `deploy --values-only` does. If that fails, they
    stay saved.
    """
    exchange = _exchange(params)
    if params["file"] and not params["words"]:
        request = _request(Operation.REPLACE, params, text=_secret(params["file"]))
    else:
        request = _request(Operation.SET, params, values=_values(params["words"]))
    if params["deploy"]:
        sys.exit(exchange.deploy(replace(request, deploys=True), _report))
    _report(exchange.send(request))


def _send_names(operation: Operation, params: Mapping[str, Any]) -> None:
    if not all(map(NAME.fullmatch, params["names"])):
        raise click.UsageError("Give only names, without values.")
    _report(_exchange(params).send(_request(operation, params, names=params["names"])))


def unset_values(**params: Any) -> None:
    """Removes variables from a stack's values in the vault."""
    _send_names(Operation.UNSET, params)


def import_values(**params: Any) -> None:
    """Gives production the edits of the env files on the disk.

    Without a NAME, it takes each edit that a release would ask about. A placeholder or an
    example's value never replaces a secret.
    """
    _send_names(Operation.IMPORT, params)


def ignore_values(**params: Any) -> None:
    """Keeps the edits of the env files on the disk out of production.

    Without a NAME, it covers each edit that a release would ask about.
    """
    _send_names(Operation.IGNORE, params)


def merge_values(**params: Any) -> None:
    """Resolves git's conflict in a stack's vault file, by the variables' names.

    It keeps the changes of both sides, and asks only where both have changed the same value.
    """
    if not set(params["ours"]).isdisjoint(params["theirs"]):
        raise click.UsageError("Give each name to only one of --ours and --theirs.")
    exchange = _exchange(params, merges=True)
    found = vault_conflicts(exchange.project, exchange.access)
    stacks = {path: stack for path in found if (stack := conflicts.stack_of(path))}
    if files := [str(path) for path, stack in stacks.items() if exchange.stack in ("", stack)]:
        chosen = {side: params[side] for side in ("ours", "theirs")}
        _report(exchange.send(_request(Operation.MERGE, params, conflicts=files, **chosen)))
    elif not found:
        click.echo("No vault file has a conflict.")
    if left := [path for path in found if str(path) not in files]:
        click.echo(f"Warning: {conflicts.rejection(left)}", err=True)


def edit_values(**params: Any) -> None:
    """Opens the vault's copy of an env file in $VISUAL or $EDITOR."""
    import tempfile

    from ..live.terminal import exit_on_signals

    exchange = _exchange(params)
    opened = exchange.send(_request(Operation.READ, params))
    _report(opened)
    exit_on_signals()
    # The runtime folder is in memory, and only this user can open it.
    runtime = os.environ.get("XDG_RUNTIME_DIR", "")
    folder = tempfile.mkdtemp(dir=runtime if os.access(runtime, os.W_OK) else None)
    draft, before = Path(folder, Path(opened.file).name), opened.text.encode()
    is_stored = False
    try:
        Path(folder, ".gitignore").write_text("*\n", "utf-8")  # $TMPDIR may be in a repository
        draft.touch(0o600)
        draft.write_bytes(before)
        while not is_stored:
            click.edit(filename=str(draft))
            text = _text(draft.read_bytes())
            response = exchange.send(
                _request(Operation.REPLACE, params, text=text, before=opened.text)
            )
            is_stored = not response.error
            if is_stored or not _has_terminal():
                _report(response)
            else:
                click.echo(f"Error: {response.error}", err=True)
                click.confirm("Edit it again?", default=True, abort=True, err=True)
    finally:
        if is_stored or not draft.exists() or draft.read_bytes() == before:
            shutil.rmtree(folder)
        else:
            click.echo(f"Your edit was not stored. It is in {draft}; delete it later.", err=True)


def _command(name: str, function: Callable[..., None], *own: click.Parameter) -> click.Command:
    stack = click.Option(
        ["-s", "--stack"],
        multiple=True,
        metavar="NAME",
        help="the stack or staging instance, if the inventory has several",
        shell_complete=partial(complete_name, "stack"),
    )
    file = click.Option(
        ["--file"], type=click.Path(readable=False), help="one of the stack's files, such as .env"
    )
    options = [*(param for param in own if isinstance(param, click.Option)), stack]
    options += [] if function is merge_values else [file]
    return DocumentedCommand(
        f"env {name}",
        description_of(function),
        [param for param in own if isinstance(param, click.Argument)],
        {
            "Options": options,
            ANSIBLE_OPTIONS: access.options(contacts_hosts=function is set_values),
        },
        callback=function,
    )


def builders() -> dict[str, Callable[[], click.Command]]:
    shows = click.Option(["--show-values"], is_flag=True, help="prints the values too")
    dry = click.Option(["--dry-run", "--check"], is_flag=True, help="changes nothing")
    deploy = click.Option(["--deploy"], is_flag=True, help="also releases the values")
    words = click.Argument(["words"], nargs=-1, metavar="NAME[=VALUE]...")
    names = click.Argument(["names"], nargs=-1, required=True, metavar="NAME...")
    edits = click.Argument(["names"], nargs=-1, metavar="[NAME]...")
    sides = [
        click.Option(
            [f"--{side}"], multiple=True, metavar="NAME", help=f"takes {side} for this variable"
        )
        for side in ("ours", "theirs")
    ]
    return {
        "env list": partial(_command, "list", list_values, shows),
        "env set": partial(_command, "set", set_values, words, deploy, dry),
        "env unset": partial(_command, "unset", unset_values, names, dry),
        "env edit": partial(_command, "edit", edit_values, dry),
        "env import": partial(_command, "import", import_values, edits, dry),
        "env ignore": partial(_command, "ignore", ignore_values, edits, dry),
        "env merge": partial(_command, "merge", merge_values, *sides, dry),
    }
