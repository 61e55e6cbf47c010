# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ask an SFTP server for what pgBackRest needs and restic does not: a full path, and all keys."""

import os
import re
import subprocess
import tempfile
from dataclasses import dataclass, field
from pathlib import Path
from typing import Self
from urllib.parse import unquote, urlsplit

from ...module_utils.engine.private_files import write

# pgBackRest's libssh2 takes the server's first key in this order, whichever keys it knows.
LIBSSH2_ORDER = (
    "ecdsa-sha2-nistp256,ecdsa-sha2-nistp384,ecdsa-sha2-nistp521,ssh-ed25519,rsa-sha2-512,"
    "rsa-sha2-256,ssh-rsa"
)
SECONDS = 15


class LoginError(Exception):
    """The controller cannot log in. The text is ssh's reason."""


@dataclass(frozen=True)
class Address:
    """The parts of restic's sftp:USER@HOST:PATH or sftp://USER@HOST:PORT/PATH."""

    user: str
    host: str
    port: int | None
    path: str

    @classmethod
    def of(cls, repository: str) -> Self:
        """Raises ValueError. The nodes log in as root if the repository names no user."""
        if repository.startswith("sftp://"):
            url = urlsplit(repository)
            user, path = unquote(url.username or "root"), unquote(url.path)[1:]
            return cls(user, url.hostname or "", url.port, path)
        login, _colon, path = repository.removeprefix("sftp:").partition(":")
        user, _at, host = login.rpartition("@")
        return cls(user or "root", host.lower(), None, path)

    @property
    def name(self) -> str:
        """The server's name in a known_hosts file."""
        return self.host if self.port in (None, 22) else f"[{self.host}]:{self.port}"


@dataclass(frozen=True)
class Visit:
    """The login's first folder, and all host keys that the server has proved to own."""

    home: str
    known_hosts: str


@dataclass(frozen=True)
class Server:
    address: Address
    private_key: str = field(repr=False)

    def visit(self, known_hosts: str) -> Visit:
        """Log in once. Raises LoginError."""
        return self._log_in(self._plain(known_hosts), "UpdateHostKeys=yes")

    def suits_libssh2(self, known_hosts: str) -> bool:
        """Return whether the lines have the key that pgBackRest gets. Raises LoginError."""
        try:
            self._log_in(known_hosts, f"HostKeyAlgorithms={LIBSSH2_ORDER}", "UpdateHostKeys=no")
        except LoginError as error:
            if "Host key verification failed" in str(error):
                return False
            raise
        return True

    def _plain(self, known_hosts: str) -> str:
        """ssh adds no keys beside a pattern or a line with several names, so drop the names."""
        with tempfile.NamedTemporaryFile("w", encoding="utf-8") as file:
            print(known_hosts, file=file, flush=True)
            command = ["ssh-keygen", "-q", "-F", self.address.name, "-f", file.name]
            found = subprocess.run(command, capture_output=True, text=True, check=False).stdout
        rows = [line.split() for line in found.splitlines()]
        revoked = {row[3] for row in rows if row[0] == "@revoked"}
        keys = [row[1:3] for row in rows if row[0][0] not in "@#" and row[2] not in revoked]
        return "".join(f"{self.address.name} {kind} {key}\n" for kind, key in keys)

    def _log_in(self, known_hosts: str, *more: str) -> Visit:
        address = self.address
        with tempfile.TemporaryDirectory() as folder:
            write(Path(folder, "key"), self.private_key.strip() + "\n")
            write(hosts := Path(folder, "known_hosts"), known_hosts)
            # The nodes have neither the user's SSH configuration nor an agent.
            options = (
                *(f'IdentityFile="{folder}/key"', "IdentitiesOnly=yes", "IdentityAgent=none"),
                *(f'UserKnownHostsFile="{hosts}"', f"GlobalKnownHostsFile={os.devnull}"),
                *("StrictHostKeyChecking=yes", "CheckHostIP=no", f"ConnectTimeout={SECONDS}"),
                *more,
            )
            command = ["sftp", "-b-", "-F", os.devnull, "-P", str(address.port or 22)]
            command += [*(f"-o{one}" for one in options), "--", f"{address.user}@{address.host}"]
            try:
                done = subprocess.run(
                    command,
                    input="pwd\n",
                    capture_output=True,
                    errors="replace",
                    timeout=2 * SECONDS,
                    check=False,
                )
            except (OSError, subprocess.TimeoutExpired) as error:
                raise LoginError(getattr(error, "strerror", None) or "timed out") from None
            home = re.search(r"^Remote working directory: (/.*)", done.stdout, re.MULTILINE)
            if done.returncode or not home:
                lines = [one for one in done.stderr.splitlines() if "Connection closed" not in one]
                raise LoginError(" ".join(lines[-1:]).strip() or "the server closed the connection")
            return Visit(home[1], hosts.read_text("utf-8"))
