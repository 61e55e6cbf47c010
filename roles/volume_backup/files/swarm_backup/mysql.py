"""The commands that dump and load a MariaDB or MySQL server."""

from __future__ import annotations

import contextlib
import hashlib
import re
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

from .databases import BLOCK, Database, Recipe, Server, without_rows
from .engine import output_of, stream
from .system import BackupError


def _program(mariadb: str, mysql: str) -> tuple[str, ...]:
    """MariaDB 11 has only the first name, and MySQL and old versions of MariaDB only the second."""
    script = f'exec "$(command -v {mariadb} || echo {mysql})" "$@"'
    # MYSQL_HOST from an env file that the application shares must not select the server.
    options = ("--host=localhost", "--default-character-set=utf8mb4", "--max-allowed-packet=1G")
    return ("sh", "-c", script, "sh", *options)


FILE = "dump.sql"
QUERY = (*_program("mariadb", "mysql"), "--batch", "--raw", "--skip-column-names")
CLIENT = (*QUERY, "--user=root", "--binary-mode", "--comments")
# The image's entrypoint first runs a temporary server without networking.
READY = (*CLIENT, "-e", "SELECT NOT @@skip_networking")
VERSION = (*CLIENT, "-e", "SELECT @@version")
# A load replaces root's password. This program succeeds even if the server rejects its login.
ACCEPTS = ("sh", "-c", "mysqladmin --host=localhost ping >/dev/null && echo 1")
ROWS = re.compile(rb"(INSERT|REPLACE)( IGNORE)? +INTO `")
# The texts that change with the data, or with every dump.
VARYING = re.compile(rb" AUTO_INCREMENT=\d+|^-- Dump completed.*|^(DO|SELECT) SETVAL\(.*")
NEEDS_ROOT = (
    "Give the service root's password in MYSQL_ROOT_PASSWORD, or dump the database with a `before` "
    "command."
)
LAST_LINE = b"-- Dump completed"
SYSTEM = ("information_schema", "mysql", "performance_schema", "sys")
FACTS = f"""
SELECT @@version, @@lower_case_table_names, @@innodb_page_size, COUNT(*)
FROM information_schema.tables
WHERE engine NOT IN ('InnoDB', 'MEMORY') AND table_schema NOT IN {SYSTEM};
SHOW DATABASES
"""


def is_dumpable(data: Path) -> bool:
    """False for a member of a Galera cluster."""
    return (data / "mysql").is_dir() and not (data / "grastate.dat").exists()


def is_kept(entry: Path) -> bool:
    """Whether an entry of the data directory is saved beside the dump, as settings are."""
    return entry.is_file() and bool({".cnf", ".pem", ".sql"} & set(entry.suffixes))


def _is_users(name: str) -> bool:
    return name not in (*SYSTEM, "lost+found") and not name.startswith(("#", "."))


def _both(**values: str) -> dict[str, str]:
    return {f"{one}_{name}": text for name, text in values.items() for one in ("MARIADB", "MYSQL")}


def recipe(database: Database, data: Path) -> Recipe:
    """Use root, or the application's user if root's password is unknown. Raises BackupError."""

    def setting(name: str) -> str:
        return database.setting(f"MARIADB_{name}", f"MYSQL_{name}")

    def query(text: str) -> list[str]:
        command = [*QUERY, f"--user={user}", "-e", text]
        return output_of(database.container, command, {"MYSQL_PWD": password}).splitlines()

    user, password = "root", setting("ROOT_PASSWORD")
    try:
        facts, *listed = query(FACTS)
    except BackupError as error:
        if "Access denied" not in str(error) or not setting("USER"):
            raise
        user, password = setting("USER"), setting("PASSWORD")
        facts, *listed = query(FACTS)
    version, case, page, without_transactions = facts.split("\t")
    names = list(filter(_is_users, listed))
    command = [
        *_program("mariadb-dump", "mysqldump"),
        *(f"--user={user}", "--routines", "--events", "--hex-blob", "--no-tablespaces"),
        "--lock-tables" if int(without_transactions) else "--single-transaction",
        *(() if "MariaDB" in version else ("--set-gtid-purged=OFF",)),
        *("--comments", "--flush-privileges", "--databases", "--"),
    ]
    login = {"MYSQL_PWD": password}
    options = [f"--lower-case-table-names={case}", f"--innodb-page-size={page}"]
    if user == "root":
        # The accounts come first, because views need their definers.
        return Recipe([*command, "mysql", *names], login, options, {})
    folders = [one for one in data.iterdir() if one.is_dir() and _is_users(one.name)]
    if not names or len(folders) > len(names):
        raise BackupError(f"root cannot log in, and {user} cannot read all databases. {NEEDS_ROOT}")
    statements = query("SHOW GRANTS")
    if re.fullmatch(r"\*\w{40}", hashed := setting("ROOT_PASSWORD_HASH")):
        alter = "ALTER USER IF EXISTS root@'{}' IDENTIFIED BY PASSWORD '{}'"
        statements += [alter.format(host, hashed) for host in ("localhost", "%")]
    appendix = "".join(f"{one};\n" for one in statements)
    accounts = _both(USER=user, PASSWORD=password)
    # MariaDB's image gives its health check a new account, because this dump lacks the old one.
    renewed = [".my-healthcheck.cnf"]
    remedy = f"Root cannot log in, so {user} made this dump. {NEEDS_ROOT}"
    return Recipe([*command, *names], login, options, accounts, appendix, renewed, remedy)


def logins(database: Database, recipe: Recipe) -> bytes:
    """Return the statements that give another server's dump the accounts of this one."""
    if recipe.accounts:
        return recipe.appendix.encode()
    query = [*QUERY, "--user=root", "-e", "SELECT @@version; SHOW TABLES FROM mysql"]
    version, *tables = output_of(database.container, query, recipe.login).splitlines()
    table = "global_priv" if "global_priv" in tables else "user"
    command = [
        *_program("mariadb-dump", "mysqldump"),
        *("--user=root", "--compact", "--no-create-info", "--hex-blob", "--no-tablespaces"),
        *(() if "MariaDB" in version else ("--set-gtid-purged=OFF",)),
        *("mysql", table),
    ]
    rows = b"".join(stream(database.container, command, recipe.login, 300))
    return f"\nUSE mysql; DELETE FROM {table};\n".encode() + rows


def start_options(server: Server) -> list[str]:
    return [
        f"--datadir={server.data}",
        *("--max-allowed-packet=1G", "--event-scheduler=OFF", "--skip-log-bin"),
        *("--innodb-strict-mode=OFF", "--innodb-flush-log-at-trx-commit=0"),
    ]


def start_variables(_server: Server, password: str) -> dict[str, str]:
    return _both(ROOT_PASSWORD=password)


def load_login(variables: Mapping[str, str]) -> dict[str, str]:
    return {"MYSQL_PWD": variables["MYSQL_ROOT_PASSWORD"]}


def least_memory(server: Server) -> int:
    return (192 if server.program == "mariadbd" else 448) * 2**20


def schema(dump: Path) -> Iterator[bytes]:
    """Yield the lines of a dump that have the schema and the server's version."""
    return (VARYING.sub(b"", line) for line in without_rows(dump, ROWS, b";\n") if line.strip())


def passwords(database: Database) -> list[str]:
    """Return the passwords in a container's variables, and in its files if it runs."""
    found = []
    for name in ("MYSQL_ROOT_PASSWORD", "MYSQL_PASSWORD"):
        with contextlib.suppress(BackupError):
            found.append(database.setting(name))
    return found


def script(dump: Path, version: str, known: Sequence[str]) -> Iterator[bytes]:
    """Yield a dump for a server of this version.

    MySQL 9 cannot check the hashes of mysql_native_password. An account whose hash is that of a
    `known` password gets a new hash, which the empty server computes first.
    """
    lacks_plugin = "MariaDB" not in version and int(version.partition(".")[0]) >= 9
    known = sorted({"", *known}) if lacks_plugin else []
    for number, password in enumerate(known):
        text = password.replace("\\", "\\\\").replace("'", "''")
        yield (
            f"CREATE USER swarm_backup IDENTIFIED WITH caching_sha2_password BY '{text}';"
            f"SELECT authentication_string INTO @hash{number} FROM mysql.user "
            "WHERE user = 'swarm_backup'; DROP USER swarm_backup;\n"
        ).encode()
    with dump.open("rb") as file:
        while block := file.read(BLOCK):
            yield block
    for number, password in enumerate(known):
        digest = hashlib.sha1(hashlib.sha1(password.encode()).digest()).hexdigest().upper()
        yield (
            "UPDATE mysql.user SET plugin = 'caching_sha2_password', "
            f"authentication_string = @hash{number} WHERE plugin = 'mysql_native_password' "
            f"AND authentication_string = '{password and '*' + digest}';\n"
        ).encode()


def upgrade_options(dump: Path, version: str) -> list[str]:
    """Return the options of a second start, if a server of this version needs one after the load.

    The dump has its own version's tables of accounts, and MySQL does not notice that.
    """
    with dump.open("rb") as file:
        dumped = re.search(rb"(?m)^-- Server version\s+([\d.]+)", file.read(BLOCK))
    is_same = dumped and dumped[1].decode() == version.partition("-")[0]
    return [] if is_same or "MariaDB" in version else ["--upgrade=FORCE"]
