"""Pass a request to Ansible, which reads the inventory and its vaults. No host is contacted."""

import contextlib
import json
import os
import socket
import subprocess
import tempfile
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import TextIO

import click

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.env.request import (
    SOCKET_VARIABLE,
    Operation,
    Request,
    Response,
)

from .. import playbook
from ..access import Access
from ..collection import BUNDLED, Invocation
from ..project import Project

KILLED_WORKER = "A worker was found in a dead state"  # Ansible's own words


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
                    env={**self._environment(), SOCKET_VARIABLE: str(theirs.fileno())},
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
