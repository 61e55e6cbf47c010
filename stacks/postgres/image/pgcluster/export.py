"""Write one database as SQL to standard output, as it is now or as it was at a time."""

from __future__ import annotations

import os
import subprocess

from . import databases, recovery, repository, restore, sql
from .settings import Settings
from .system import ClusterError


def export(settings: Settings, name: str, time: str) -> None:
    databases.check_name(name)
    with sql.on_primary() as primary:
        if time == "now":
            _dump(primary, name)
            return
        repository.require(settings)
        with recovery.recovered(primary, restore.target_at(primary, time)) as scratch:
            _dump(scratch, name)


def _dump(server: sql.Session, name: str) -> None:
    if name not in databases.names(server):
        raise ClusterError(f"There is no database {name} at that time.")
    command = ["pg_dump", "--no-owner", "--no-subscriptions", name]
    if subprocess.run(command, env=os.environ | server.environment(), check=False).returncode:
        raise ClusterError(f"The dump of {name} has failed.")
