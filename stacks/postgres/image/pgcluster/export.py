"""Write one database as SQL to standard output, as it is now or as it was at a time."""

from __future__ import annotations

import os
import secrets
import subprocess
from time import sleep

from . import databases, giving_way, recovery, repository, restore, sql
from .settings import Settings
from .system import ClusterError

# A download that can start again sets this variable to the number of its earlier tries.
REPEATS = "DUMP_REPEATS"
GAVE_WAY = "The dump gave way to a session that it blocked."


def export(settings: Settings, name: str, time: str) -> None:
    databases.check_name(name)
    with sql.on_primary() as primary:
        if time == "now":
            repeats = int(os.environ.get(REPEATS, len(giving_way.PAUSES)))
            _dump(primary, name, giving_way.PAUSES[repeats:])
            return
        repository.require(settings)
        with recovery.recovered(primary, restore.target_at(primary, time)) as scratch:
            _dump(scratch, name)


def _dump(server: sql.Session, name: str, pauses: tuple[int, ...] = ()) -> None:
    """The dump gives way while `pauses` are left, and then waits for the first of them."""
    if name not in databases.names(server):
        raise ClusterError(f"There is no database {name} at that time.")
    command = ["pg_dump", "--no-owner", "--no-subscriptions", name]
    own_name, gave_way = f"download-{secrets.token_hex(4)}", False
    server.run("SET application_name = %s", own_name)
    variables = os.environ | server.environment() | {"PGAPPNAME": own_name}
    with subprocess.Popen(command, env=variables) as dump:
        try:
            while pauses and not gave_way and dump.poll() is None:
                sleep(giving_way.POLL_SECONDS)
                gave_way = bool(server.run(giving_way.END_IF_BLOCKING))
            dump.wait()
        finally:
            dump.kill()
    if dump.returncode and gave_way:
        sleep(pauses[0])
        raise ClusterError(GAVE_WAY)
    if dump.returncode:
        raise ClusterError(f"The dump of {name} has failed.")
