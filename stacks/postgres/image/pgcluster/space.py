"""Check the members' free disk space before data is copied."""

from __future__ import annotations

import contextlib
import http.client
import re
import shutil
from collections.abc import Sequence

from . import metrics, patroni
from .settings import Settings
from .system import VOLUME, ClusterError, log

SPARE_BYTES = 2**30  # the default of max_wal_size


def check(here: int, on_others: int = 0, members: Sequence[patroni.Member] = ()) -> None:
    """Raise ClusterError unless this member and each other one can take so many more bytes.

    A job has no Patroni to ask, so it gives the `members`.
    """
    node = Settings.read().node
    left = {node: shutil.disk_usage(VOLUME).free - here}
    for member in (members or patroni.members()) if on_others else ():
        if member.name == node:
            continue
        if (free := _free_bytes(member.host)) is None:
            log(f"{member.name} does not report its free space")
        else:
            left[member.name] = free - on_others
    lacking = [
        f"{(SPARE_BYTES - size) // 2**20 + 1} MiB on {name}"
        for name, size in left.items()
        if size < SPARE_BYTES
    ]
    if lacking:
        raise ClusterError(f"PostgreSQL's volume lacks {' and '.join(lacking)}. Free that space.")


def _free_bytes(host: str) -> int | None:
    try:
        with contextlib.closing(http.client.HTTPConnection(host, metrics.PORT, 30)) as connection:
            connection.request("GET", "/metrics")
            found = re.search(rb"postgres_disk_free_bytes (\d+)", connection.getresponse().read())
    except (OSError, http.client.HTTPException):
        return None
    return int(found[1]) if found else None
