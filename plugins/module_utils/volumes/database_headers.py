# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Recognise a database by the first bytes of a file. The backup program runs this file too."""

from __future__ import annotations

import os
import re
from dataclasses import dataclass

HEAD_BYTES = 512
SNAPSHOT = "Redis"


@dataclass(frozen=True)
class Format:
    """`up` is 0 if the file is the database, and otherwise the steps up to the database's folder.

    `name` is the file's name where the database's program prescribes it.
    """

    kind: str
    head: bytes
    name: str = ".*"
    up: int = 0


FORMATS = (
    Format("SQLite", rb"SQLite format 3\x00"),
    Format("PostgreSQL", rb".{8}..\x00\x00", "pg_control", 2),
    # The first page of an InnoDB tablespace has the number 0 and the type 8.
    Format("MySQL", rb".{4}\x00{4}.{16}\x00\x08", r"ibdata1|mysql\.ibd", 1),
    Format("MySQL", rb".{4}\x00{4}.{16}\x00\x08", r".*\.ibd", 2),
    Format("MySQL", rb"\xfe\xfe[\x07\x09]", r".*\.M[AY]I", 2),
    Format("MongoDB", rb"WiredTiger", r"WiredTiger(\.turtle)?", 1),
    Format("Redis AOF", rb"file \S+ seq \d+ type ", r".*\.manifest", 1),
    Format("Redis AOF", rb"\*2\r\n\$6\r\nSELECT\r\n"),
    Format("Redis AOF", rb"REDIS\d{4}|VALKEY\d{3}", r".*\.aof"),
    Format(SNAPSHOT, rb"REDIS\d{4}|VALKEY\d{3}"),
    Format("bolt", rb".{16}\xed\xda\x0c\xed"),
    Format("LMDB", rb".{16}\xde\xc0\xef\xbe"),
    Format("LevelDB or RocksDB", rb"MANIFEST-\d+\n", "CURRENT", 1),
    Format("Badger", rb"Bdgr", "MANIFEST", 1),
    Format("Lucene", rb"\x3f\xd7\x6c\x17\x08segments", r"segments_\w+", 1),
    Format("DuckDB", rb".{8}DUCK[^a-zA-Z]\x00{7}"),
    Format("H2", rb"H:2,"),
    Format("Berkeley DB", rb".{12}(\x62\x31\x05|\x61\x15\x06)\x00"),
    Format("LiteDB", rb".{25,32}\*\* This is a LiteDB file \*\*"),
)
_ANY_HEAD = re.compile(b"|".join(one.head for one in FORMATS), re.DOTALL)
# These files are read first. The name only sets the order, and the content decides.
LIKELY_NAME = re.compile(
    r"\.(db3?|sqlite3?|rdb|aof|manifest|bolt|mdb|duckdb|ibd)$"
    r"|^(pg_control|ibdata1|WiredTiger|CURRENT|MANIFEST|segments_\w+)$"
)


def read_head(path: str) -> bytes:
    """Return a file's first bytes. A link or a pipe that has taken its place gives none."""
    try:
        descriptor = os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
    except OSError:
        return b""
    try:
        return os.pread(descriptor, HEAD_BYTES, 0)
    except OSError:
        return b""
    finally:
        os.close(descriptor)


def recognise(name: str, head: bytes) -> Format | None:
    """Return the format of the database that a file belongs to, if any."""
    if not _ANY_HEAD.match(head):
        return None
    for one in FORMATS:
        if re.match(one.head, head, re.DOTALL) and re.fullmatch(one.name, name, re.DOTALL):
            return one
    return None


def only_expiring_keys(head: bytes) -> bool:
    """Return whether a Redis snapshot is empty, or all keys of its first database expire.

    After its header fields (0xFA), the file ends (0xFF) or selects a database (0xFE), whose
    numbers of keys and of expiring keys follow 0xFB. See rdbSaveDb in Redis's rdb.c.
    """
    try:
        at = 9
        while head[at] == 0xFA:
            at = _after_string(head, _after_string(head, at + 1))
        if head[at] != 0xFE:
            return head[at] == 0xFF
        at = _length(head, at + 1)[1]
        keys, after = _length(head, at + 1)
        return head[at] == 0xFB and keys == _length(head, after)[0]
    except IndexError:
        return False


def _length(data: bytes, at: int) -> tuple[int, int]:
    """Return a length in Redis's encoding, and the position after it."""
    first = data[at]
    if first < 0x40:
        return first, at + 1
    if first < 0x80:
        return (first & 0x3F) << 8 | data[at + 1], at + 2
    end = at + (5 if first == 0x80 else 9)
    return int.from_bytes(data[at + 1 : end], "big"), end


def _after_string(data: bytes, at: int) -> int:
    if data[at] >= 0xC0:  # an integer of 1, 2 or 4 bytes
        return at + 1 + (1 << (data[at] & 3))
    return sum(_length(data, at))
