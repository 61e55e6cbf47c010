"""`exec` and `shell`: connect the user's terminal or pipes to a command in a container."""

import contextlib
import os
import select
import signal
from collections.abc import Sequence

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.node_program import (
    CHUNK,
    Frame,
)

from . import terminal
from .cluster import Cluster
from .ssh import Session

SHELL = ("sh", "-c", "if command -v bash >/dev/null; then exec bash; else exec sh; fi")


def execute(
    cluster: Cluster, service: str, command: Sequence[str], node: str | None, no_tty: bool
) -> int:
    """Return the command's exit code."""
    session, container = cluster.container(service, node)
    has_tty = os.isatty(0) and os.isatty(1) and not no_tty
    streams = dict.fromkeys(("AttachStdin", "AttachStdout", "AttachStderr"), True)
    settings: dict[str, object] = {"Cmd": command, "Tty": has_tty, **streams}
    if has_tty:
        settings["ConsoleSize"] = os.get_terminal_size(1)[::-1]
    session.request("execute", container=container, settings=settings)
    next(session.frames())  # STARTED
    with terminal.raw_mode() if has_tty else contextlib.nullcontext():
        if has_tty:
            signal.signal(signal.SIGWINCH, lambda *_details: terminal.spawn(_send_size, session))
            _send_size(session)  # Docker 20.10 ignores ConsoleSize
        terminal.spawn(_send_input, session)
        return print_output(session)


def print_output(session: Session) -> int:
    """Copy the running operation's output, and return its exit code."""
    terminal.exit_on_closed_pipe()
    for kind, data in session.frames():
        if kind in (Frame.STDOUT, Frame.STDERR):
            terminal.write(kind, data)
    return int(data)


def _send_input(session: Session) -> None:
    with contextlib.suppress(OSError):  # nohup leaves an input that cannot be read
        while select.select([0], [], []) and (data := os.read(0, CHUNK)):
            session.send(Frame.STDIN, data)
    session.send(Frame.STDIN, b"")


def _send_size(session: Session) -> None:
    size = os.get_terminal_size(1)
    session.send(Frame.RESIZE, f"h={size.lines}&w={size.columns}".encode())
