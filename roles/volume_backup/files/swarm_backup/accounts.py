"""Test and set the passwords of a PostgreSQL, MariaDB or MySQL server in a container.

Statements and passwords reach the clients in variables, and never on a command line.
"""

from __future__ import annotations

import contextlib
import os
import re
import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from . import mysql, postgres
from .databases import POSTGRES, Database
from .dialects import dialect_of
from .engine import ExitError, docker, output_of
from .loader import LOADER, MOUNTED, Loader, Start
from .system import BackupError

SECONDS = 60
_FED = ("sh", "-c", 'printf %s "$STATEMENTS" | "$@"', "sh")
# The image trusts its socket and 127.0.0.1, so only the container's own address tests a password.
_POSTGRES_LOGIN = """
pg_isready -q -h "$HOSTNAME" -d template1 || exit 1
for name in template1 "${POSTGRES_DB:-$PGUSER}"; do
  PGDATABASE=$name psql -XAtqw -h "$HOSTNAME" -c 'SELECT 1' && exit
done
echo 0
"""
# The first statement keeps the password out of the server's log and statistics. The second keeps
# an MD5 hash, which the account's clients may depend on.
_POSTGRES_CHANGE = """
SELECT set_config(name, value, false) FROM (VALUES
  ('log_statement', 'none'), ('log_min_duration_statement', '-1'),
  ('log_min_error_statement', 'panic'), ('pg_stat_statements.track_utility', 'off')
) AS quiet (name, value) WHERE current_setting('is_superuser')::bool;
SELECT format('SELECT set_config(%L, %L, false) FROM pg_authid WHERE rolname = %L AND '
  'rolpassword LIKE %L', 'password_encryption', 'md5', {user}, 'md5%')
WHERE current_setting('is_superuser')::bool \\gexec
ALTER ROLE {role} PASSWORD {password};
"""
_POSTGRES_OPTIONS = "-c default_transaction_read_only=off -c standard_conforming_strings=on"
# MariaDB's image may first run a temporary server without networking. MySQL has none here, but
# turns networking off together with the passwords.
_MYSQL_READY = "SELECT NOT @@skip_networking OR @@version NOT LIKE '%MariaDB%';"
# A server that resolves no names ignores the accounts of named hosts, and cannot change them.
_MYSQL_ACCOUNTS = """
SELECT @@version;
SELECT HEX(user), HEX(host), plugin FROM mysql.user
WHERE NOT @@skip_name_resolve OR host = 'localhost' OR host LIKE '%:%' OR host NOT REGEXP '[a-z]';
"""
_MYSQL_SHAPING = re.compile(r"--(?:lower.case.table.names|innodb.page.size)=\w+")


@dataclass(frozen=True)
class Accounts:
    """The server in a container. `data` is its data directory on this node.

    The methods raise BackupError if the server does not respond.
    """

    container: str
    program: str
    data: Path

    def accepts(self, user: str, password: str) -> bool:
        """Return whether a client can log in."""
        if self.program == POSTGRES:
            login = self._postgres_login(user, password)
            return output_of(self.container, ["sh", "-c", _POSTGRES_LOGIN], login, SECONDS) == "1"
        try:
            if self._run("SELECT @@skip_networking;", user, password) == "1":
                raise BackupError("the server is still starting.")
        except ExitError as error:
            if "ERROR 1045" in str(error) or "ERROR 1698" in str(error):
                return False
            raise
        return True

    def change(self, user: str, password: str, known: Sequence[str]) -> None:
        """Set an account's password. The `known` passwords are tried for the login."""
        is_postgres = self.program == POSTGRES
        for admin in dict.fromkeys([user, "postgres"] if is_postgres else ["root", user]):
            for secret in dict.fromkeys([*known, ""]):
                try:
                    self._run("SELECT 1;", admin, secret)
                except ExitError:
                    continue
                if is_postgres or admin == "root":
                    self._change_as(admin, secret, {user: password})
                else:
                    is_mariadb = "MariaDB" in self._run("SELECT @@version;", admin, secret)
                    value = _mysql_text(password)
                    value = f"PASSWORD({value})" if is_mariadb else value
                    statement = f"SET sql_mode = ''; SET PASSWORD = {value};"
                    self._run_secretly(statement, admin, secret)
                return
        raise BackupError(f"the server accepts none of the stack's passwords for {user}.")

    def change_unprotected(self, passwords: Mapping[str, str]) -> None:
        """Set the passwords of these users in a server that was started without a login check."""
        admin = next(iter(passwords)) if self.program == POSTGRES else "root"
        self._change_as(admin, "", passwords, "FLUSH PRIVILEGES;\n")

    def _change_as(
        self, admin: str, secret: str, passwords: Mapping[str, str], first: str = ""
    ) -> None:
        if self.program == POSTGRES:
            statements = [_postgres_change(user, text) for user, text in passwords.items()]
        else:
            version, *rows = self._run(_MYSQL_ACCOUNTS, admin, secret).splitlines()
            statements = [first, "SET sql_mode = '';\n"]
            for row in rows:
                *names, plugin = row.split("\t")
                user, host = (bytes.fromhex(name).decode() for name in names)
                if user in passwords:
                    statements.append(_mysql_change(user, host, passwords[user], plugin, version))
        self._run_secretly("".join(statements), admin, secret)

    def _run_secretly(self, statements: str, user: str, password: str) -> None:
        try:
            self._run(statements, user, password)
        except ExitError as error:
            # A server may quote the statement in its message.
            raise BackupError(re.sub(r"(?s)\s['\"].*", " …", str(error))) from None

    def _run(self, statements: str, user: str, password: str) -> str:
        client: Sequence[str] = [*mysql.QUERY, f"--user={user}", "--binary-mode"]
        login = {"MYSQL_PWD": password}
        if self.program == POSTGRES:
            client, login = postgres.CLIENT, self._postgres_login(user, password)
            login["PGOPTIONS"] = _POSTGRES_OPTIONS
        variables = {**login, "STATEMENTS": statements}
        return output_of(self.container, [*_FED, *client], variables, SECONDS)

    def _postgres_login(self, user: str, password: str) -> dict[str, str]:
        login = {"PGUSER": user, "PGPASSWORD": password, "PGCLIENTENCODING": "UTF8"}
        with contextlib.suppress(OSError):  # without that file, the client's defaults apply
            login |= postgres.address(self.data)
        return login

    def is_up(self, user: str) -> bool:
        """Return whether a server without a login check has started."""
        query = "SELECT 1;" if self.program == POSTGRES else _MYSQL_READY
        return self._run(query, user, "") == "1"


def _postgres_change(user: str, password: str) -> str:
    name, text = ("'{}'".format(one.replace("'", "''")) for one in (user, password))
    role = '"{}"'.format(user.replace('"', '""'))
    return _POSTGRES_CHANGE.format(user=name, role=role, password=text)


def _mysql_text(text: str) -> str:
    return "'{}'".format(text.replace("\\", "\\\\").replace("'", "''"))


def _mysql_change(user: str, host: str, password: str, plugin: str, version: str) -> str:
    """Return a statement that keeps the account's plugin, unless the server lacks it."""
    account, text = f"{_mysql_text(user)}@{_mysql_text(host)}", _mysql_text(password)
    if "MariaDB" in version:
        return f"SET PASSWORD FOR {account} = PASSWORD({text});\n"
    is_gone = plugin == "mysql_native_password" and int(version.partition(".")[0]) >= 9
    method = " WITH caching_sha2_password" if is_gone else ""
    return f"ALTER USER {account} IDENTIFIED{method} BY {text};\n"


def mounted_root(database: Database) -> Path:
    mounts = docker("GET", f"/containers/{database.container}/json")["Mounts"]
    by_target = {os.path.normpath(mount["Destination"]): mount["Source"] for mount in mounts}
    return Path(by_target[database.server.target])


def has_data(program: str, data: Path) -> bool:
    """Return whether an image would find a database here, and so ignore its passwords."""
    return (data / ("PG_VERSION" if program == POSTGRES else "mysql")).exists()


def change_in_files(
    database: Database, root: Path, passwords: Mapping[str, str], seconds: float
) -> None:
    """Set passwords in a copy of a volume, whose own are unknown. Raises BackupError, OSError.

    The temporary server asks for no password, and has no network.
    """
    server = database.server
    accounts = Accounts(LOADER, server.program, server.folder(root))
    options = ["--skip-grant-tables", *_MYSQL_SHAPING.findall(database.command)]
    if server.program == POSTGRES:
        options = [f"--hba_file={MOUNTED}"]
    command = [server.program, *options, *dialect_of(server).start_options(server)]
    with tempfile.TemporaryDirectory(dir=root.parent) as folder:
        rules = Path(folder, "pg_hba.conf")
        rules.write_text("local all all trust\n", "ascii")
        rules.chmod(0o644)
        start = Start(command, server.environment, binds=[f"{rules}:{MOUNTED}:ro"])
        user = next(iter(passwords))
        with Loader(server, root, seconds, False).serving(start, lambda: accounts.is_up(user)):
            accounts.change_unprotected(passwords)
