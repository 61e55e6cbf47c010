"""Start node_program.py on a node through SSH and sudo, and exchange frames with it."""

import atexit
import contextlib
import hashlib
import json
import os
import re
import selectors
import shlex
import socket
import subprocess
import threading
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import click

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import node_program
from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.node_program import (
    CHUNK,
    HEADER,
    Frame,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.node_session import (
    NodeSession,
)

from .terminal import printable

READY = "monsterstack-ready"
PROMPT = "monsterstack-sudo-password"
# A node sends a heartbeat every second.
SILENCE_SECONDS = 20


class NodeError(click.ClickException):
    """A node cannot be reached, or its engine rejected a request."""

    exit_code = 255


class LateError(NodeError):
    """A node or its engine has not responded in time. It may only be busy."""


class LoginError(NodeError):
    """SSH or sudo rejected the user."""


@dataclass(frozen=True, repr=False)
class Host:
    """A node. `ssh` and `sudo` have the options of Ansible's plugins, and are empty if unused."""

    name: str
    is_manager: bool
    python: str
    ssh: Mapping[str, Any]
    sudo: Mapping[str, Any]
    rejections: list[str] = field(default_factory=list)
    advertised: str = ""  # the inventory's swarm_advertise_address
    askpass: str = ""  # the program for questions of ssh, if the inventory has no password

    @property
    def ssh_password(self) -> str:
        return str(self.ssh.get("password") or "")

    @property
    def sudo_password(self) -> str:
        return str(self.sudo.get("become_pass") or "")

    def command(self, words: list[str]) -> list[str]:
        """Return the local command that runs `words` on the node, with privileges."""
        words = [*self._sudo_command(), *words]
        return [*self._ssh_command(), shlex.join(words)] if self.ssh else words

    def environment(self) -> dict[str, str]:
        askpass = {
            "SSH_ASKPASS": str(Path(__file__).with_name("askpass"))
            if self.ssh_password
            else self.askpass,
            "SSH_ASKPASS_REQUIRE": "force",
            "MONSTERSTACK_SSH_PASSWORD": self.ssh_password,
        }
        return {**os.environ, **(askpass if self.ssh_password or self.askpass else {})}

    def _sudo_command(self) -> list[str]:
        user = self.sudo.get("become_user") or "root"
        if not self.sudo or user == self.ssh.get("remote_user"):
            return []
        # Without -n, sudo prompts, and a missing password can be reported as such.
        flags = shlex.split(self.sudo["become_flags"] or "")
        flags = [re.sub(r"^(-\w*)n", r"\1", flag) for flag in flags]
        flags = [flag for flag in flags if flag not in ("-", "-S", "--non-interactive")]
        program = shlex.split(self.sudo["become_exe"] or "sudo")
        return [*program, *flags, "-S", "-p", PROMPT, "-u", user]

    def _ssh_command(self) -> list[str]:
        """Return the options in Ansible's order, because ssh takes an option's first value."""
        ssh, key = self.ssh, self.ssh["private_key_file"]
        words = [
            ssh["ssh_executable"],
            *shlex.split(ssh["ssh_args"] or ""),
            *_options(
                StrictHostKeyChecking=None if ssh["host_key_checking"] else "no",
                Port=ssh["port"],
                IdentityFile=key and f'"{os.path.expanduser(key)}"',
                User=ssh["remote_user"] and f'"{ssh["remote_user"]}"',
                ConnectTimeout=ssh["timeout"],
            ),
            *shlex.split(ssh["ssh_common_args"] or ""),
            *shlex.split(ssh["ssh_extra_args"] or ""),
            *_options(
                BatchMode="no" if self.ssh_password else "yes",
                NumberOfPasswordPrompts=1,
                ServerAliveInterval=10,
            ),
        ]
        if "controlpersist" in " ".join(words).lower():
            folder = Path(ssh["control_path_dir"]).expanduser()
            folder.mkdir(0o700, parents=True, exist_ok=True)
            # Two projects may have the same address behind different bastions.
            name = hashlib.sha256(repr((words, ssh["host"], os.getcwd())).encode()).hexdigest()
            words += _options(ControlPath=f'"{folder / name[:12]}"')
        return [*words, "-T", "--", ssh["host"]]


def _options(**values: object) -> list[str]:
    return [word for name, value in values.items() if value for word in ("-o", f"{name}={value}")]


class Session(NodeSession):
    """One run of node_program.py, or of another `program` that sends frames.

    One thread receives, and any may send. Raises NodeError.
    """

    def __init__(
        self, host: Host, program: Callable[[], bytes] = Path(node_program.__file__).read_bytes
    ) -> None:
        if host.rejections:  # more attempts could lock the account
            raise LoginError(host.rejections[0])
        self.host = host
        self._received, self._errors = bytearray(), b""
        self._sending, self._sent_password = threading.Lock(), False
        # The program arrives as input, which keeps it out of sudo's log.
        loader = (
            f"import sys; print(end='{READY}', flush=True); "
            "exec(sys.stdin.buffer.read(int(sys.stdin.buffer.readline())))"
        )
        self._start([*shlex.split(host.python), "-ISc", loader])
        source = program()  # during the login
        try:
            while READY.encode() not in self._received:
                self._receive_more()
                self._answer_sudo()
        except NodeError as problem:
            if isinstance(problem, LoginError):
                host.rejections.append(problem.message)
            self.close()
            raise
        self._received.clear()  # a login script may have printed something
        self._write(b"%d\n%s" % (len(source), source))

    def _start(self, words: list[str]) -> None:
        self._wire, wire = socket.socketpair()
        self._stderr, stderr = socket.socketpair()
        try:
            with wire, stderr:
                self._process = subprocess.Popen(
                    self.host.command(words),
                    env=self.host.environment(),
                    stdin=wire.fileno(),
                    stdout=wire.fileno(),
                    stderr=stderr.fileno(),
                    start_new_session=True,  # Ctrl-C must not end a shared connection's bastion
                )
        except OSError as problem:
            raise self._error(str(problem)) from problem
        atexit.register(self._terminate)
        self._selector = selectors.PollSelector()
        for source in (self._wire, self._stderr):
            self._selector.register(source, selectors.EVENT_READ)

    def _answer_sudo(self) -> None:
        if PROMPT.encode() not in self._errors:
            return
        if not self.host.sudo_password:
            raise LoginError(f"{self.host.name}: sudo needs a password. Pass -K.")
        if self._sent_password:
            raise LoginError(f"{self.host.name}: sudo rejected the password.")
        self._errors, self._sent_password = b"", True
        self._write(os.fsencode(f"{self.host.sudo_password}\n"))

    def _error(self, text: str) -> NodeError:
        kind = LateError if "timed out" in text else NodeError
        kind = LoginError if "Permission denied (" in text else kind
        return kind(f"{self.host.name}: {printable(' '.join(text.split()))}")

    def _receive_more(self) -> None:
        seconds = max(SILENCE_SECONDS, self.host.ssh.get("timeout", 0) + 1)
        ready = [key.fileobj for key, _events in self._selector.select(seconds)]
        if not ready:
            raise LateError(f"{self.host.name}: no response within {seconds} s")
        if self._stderr in ready:
            if not (data := self._stderr.recv(CHUNK)):
                self._selector.unregister(self._stderr)
            self._errors = (self._errors + data)[-1000:]
            return
        with contextlib.suppress(ConnectionError):
            if data := self._wire.recv(CHUNK):
                self._received += data
                return
        raise self._error(self._errors.decode(errors="replace") or "the connection was lost")

    def _read(self, count: int) -> bytes:
        while len(self._received) < count:
            self._receive_more()
        data = bytes(self._received[:count])
        del self._received[:count]
        return data

    def _write(self, data: bytes) -> None:
        # The receiving thread reports a lost connection, with ssh's own message.
        with self._sending, contextlib.suppress(OSError):
            self._wire.sendall(data)

    def send(self, kind: Frame, data: bytes) -> None:
        self._write(HEADER.pack(kind, len(data)) + data)

    def request(self, operation: str, **arguments: Any) -> None:
        self.send(Frame.REQUEST, json.dumps([operation, arguments]).encode())

    def _receive(self) -> tuple[int, bytes]:
        kind, size = HEADER.unpack(self._read(HEADER.size))
        return kind, self._read(size)

    def _terminate(self) -> None:
        with contextlib.suppress(OSError):
            self._wire.shutdown(socket.SHUT_RDWR)
        with contextlib.suppress(PermissionError):  # a local sudo ends with its input
            self._process.terminate()

    def close(self) -> None:
        atexit.unregister(self._terminate)
        self._terminate()
        with contextlib.suppress(subprocess.TimeoutExpired):
            self._process.wait(0.2)
        self._wire.close()
        self._stderr.close()
