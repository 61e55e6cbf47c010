"""Pass a request to Ansible, which reads the inventory and its vaults."""

import contextlib
import json
import os
import signal
import socket
import subprocess
import tempfile
from collections.abc import Callable
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import TextIO

import click

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.env.request import (
    SOCKET_VARIABLE,
    Operation,
    Request,
    Response,
    socket_name,
)

from .. import playbook
from ..access import Access
from ..collection import BUNDLED, Invocation, subcommands
from ..project import Project
from ..request import Request as Run

KILLED_WORKER = "A worker was found in a dead state"  # Ansible's own words
SAVED = "The value stays saved in the vault, and the next release takes it."
UNSAVED = "The run ended before the value was saved."


def _talk(ours: socket.socket, stream: TextIO, request: Request) -> str:
    """Send a request, put Ansible's questions to the user, and return the last line."""
    sent: object = asdict(request)
    while True:
        ours.sendall(f"{json.dumps(sent)}\n".encode())
        line = stream.readline()
        if not (line and (question := Response(**json.loads(line)).question)):
            return line
        # Either answer in a merge drops a value, so Enter alone is none.
        default = None if request.operation is Operation.MERGE else False
        sent = click.confirm(question, default, err=True)


@dataclass(frozen=True)
class Exchange:
    """`stack` is empty for the project's only stack."""

    project: Project
    access: Access
    stack: str
    dry_run: bool

    def send(self, request: Request) -> Response:
        """Return the response, also one with an error. Raises ClickException if there is none."""
        ours, theirs = socket.socketpair()
        with ours, ours.makefile() as stream, tempfile.TemporaryFile("w+") as output:
            with theirs:
                process = subprocess.Popen(
                    self._command(request),
                    cwd=self.project.root,
                    env={**self._environment(), SOCKET_VARIABLE: socket_name(theirs.fileno())},
                    stdin=subprocess.DEVNULL,
                    stdout=output,
                    stderr=output,
                    pass_fds=[theirs.fileno()],
                )
            line = ""
            with contextlib.suppress(ConnectionError):  # Ansible has ended before the task
                line = _talk(ours, stream, request)
            process.wait()
            if not line:
                output.seek(0)
                text = output.read().strip()
                if process.returncode < 0 or KILLED_WORKER in text:
                    raise click.ClickException("Ansible was killed. Run this again.")
                raise click.ClickException(f"Ansible cannot read the project:\n{text}")
        return Response(**json.loads(line))

    def deploy(self, request: Request, report: Callable[[Response], None]) -> int:
        """Let one run of `deploy --values-only` respond first. Returns its exit code."""
        if self.project.collections != BUNDLED and (warning := self.project.version_warning()):
            raise click.ClickException(f"{warning} Leave out --deploy.")
        values = {"values_only": "true", **({"stack": self.stack} if self.stack else {})}
        deploy = subcommands()["rolling_update.yml"]
        run = Run(deploy, values, {}, self.access, (), (), self.dry_run, verbosity=0)
        command, environment = playbook.invocation(run, self.project)
        ours, theirs = socket.socketpair()
        with theirs:
            environment[SOCKET_VARIABLE] = socket_name(theirs.fileno())
            process = subprocess.Popen(
                command, cwd=self.project.root, env=environment, pass_fds=[theirs.fileno()]
            )
        # Ansible gets a terminal's Ctrl-C too, and releases its lock before it ends.
        signal.signal(signal.SIGTERM, lambda _number, _frame: process.terminate())
        response = None
        try:
            with ours, ours.makefile() as stream, contextlib.suppress(ConnectionError):
                if line := _talk(ours, stream, request):
                    report(response := Response(**json.loads(line)))
                    ours.sendall(f"{json.dumps(not response.obstacle)}\n".encode())
        finally:
            signal.signal(signal.SIGINT, signal.SIG_IGN)
            code = process.wait()
        if code and not self.dry_run:
            click.echo(UNSAVED if response is None else SAVED, err=True)
        if response and response.obstacle:
            click.echo(response.obstacle, err=True)
        return code if code >= 0 else 128 - code

    def _command(self, request: Request) -> list[str]:
        file, access = "files.yml", self.access
        if request.operation is Operation.MERGE:
            others = (pair for pair in access.given if pair[0] != "-i")
            file, access = "merge.yml", Access((*others, ("-i", "localhost,")))
        return [
            playbook.find_program(),
            str(Path(__file__).with_name(file)),
            *access.arguments(self.project),
            *(["-e", f"stack={self.stack}"] if self.stack else []),
            *(["--check"] if self.dry_run else []),
        ]

    def _environment(self) -> dict[str, str]:
        settings = playbook.project_settings(self.project)
        # The project's own copy of the collection may be older than this command.
        paths = os.pathsep.join([str(BUNDLED), settings["ANSIBLE_COLLECTIONS_PATH"]])
        return {
            **os.environ,
            **settings,
            **Invocation(self.access.repeatable()).environment(),
            "ANSIBLE_COLLECTIONS_PATH": paths,
            "ANSIBLE_STDOUT_CALLBACK": "ansible.builtin.default",
            "ANSIBLE_RUN_TAGS": "all",
        }
