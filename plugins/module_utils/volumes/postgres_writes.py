# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tell from the files of a stopped PostgreSQL whether it has accepted a write."""

from __future__ import annotations

import hashlib
import struct
from pathlib import Path

# The state follows the system identifier and two version numbers in pg_control.
_STATE, _SHUT_DOWN = struct.Struct("=16xI"), 1
# pg_xact has two bits for each transaction. The lower one is set if it has committed.
_COMMITTED = bytes(byte & 0x55 for byte in range(256))
# A server in single-user mode replays the WAL, and ends at the end of its input.
RECOVERY = (
    *("-c", "config_file=/dev/null", "-c", "shared_preload_libraries="),
    *("-c", "archive_mode=on", "template1"),
)


def is_shut_down(data: Path) -> bool:
    """Return whether the server has ended in order, so that its WAL has nothing newer."""
    try:
        return bool(_STATE.unpack_from((data / "global/pg_control").read_bytes())[0] == _SHUT_DOWN)
    except (OSError, struct.error):
        return False


def fingerprint(data: Path) -> str:
    """Return a hash of the committed and the prepared transactions, and of ALTER SYSTEM's file.

    It is empty unless the server is shut down. Raises OSError.
    """
    if not is_shut_down(data):
        return ""
    digest = hashlib.sha256((data / "postgresql.auto.conf").read_bytes())
    for file in sorted(data.glob("pg_xact/*")):
        if commits := file.read_bytes().translate(_COMMITTED).rstrip(b"\0"):
            digest.update(file.name.encode() + commits)
    for file in sorted(data.glob("pg_twophase/*")):
        digest.update(file.name.encode())
    return digest.hexdigest()
