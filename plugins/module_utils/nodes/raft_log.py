# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the keys of the swarm's CA from a manager's Raft log. Nothing here writes to the log.

The formats are those of swarmkit's manager/deks.go and manager/state/raft/storage, and are the same
from Docker 26.1 to 29.8. The tuples below are paths of Protocol Buffers field numbers.
"""

from __future__ import annotations

import base64
import contextlib
import io
import re
from collections.abc import Iterator, Sequence
from pathlib import Path

from . import secretbox

_SNAPSHOT_RECORD = (2, 1)  # snappb.Snapshot.data, raftpb.Snapshot.data
_SNAPSHOT_CA = (3, 5, 4)  # Snapshot.store, .clusters, .root_ca
_ENTRY_RECORD = (3, 4)  # walpb.Record.data, raftpb.Entry.data
_ENTRY_CA = (2, 6, 4)  # InternalRaftRequest.action, .cluster, .root_ca
_CA_KEYS = ((1,), (5, 2))  # RootCA.ca_key, and .root_rotation.ca_key during a rotation
_DATA, _NONCE = (2,), (3,)  # MaybeEncryptedRecord


def log_keys(swarm: Path, unlock_keys: Sequence[str]) -> list[bytes]:
    """Return the keys that encrypt the log; none if it is locked and no unlock key fits."""
    outer = []
    for text in unlock_keys:
        with contextlib.suppress(ValueError):
            outer.append(base64.b64decode(text.strip().removeprefix("SWMKEY-1-") + "="))
    pem = (swarm / "certificates/swarm-node.key").read_text("ascii")
    headers = re.findall(r"^raft-dek(?:-pending)?: (\S+)$", pem, re.MULTILINE)
    return [key for header in headers if (key := _decrypt(base64.b64decode(header), outer))]


def ca_keys(swarm: Path, keys: Sequence[bytes]) -> Iterator[str]:
    """Yield each CA key in the log once, as PEM. Keys from before a rotation are among them."""
    seen: set[bytes] = set()
    for authority in _authorities(swarm / "raft", keys):
        found = {key for path in _CA_KEYS for key in _fields(authority, path)}
        yield from (key.decode("ascii") for key in found - seen)
        seen |= found


def _authorities(raft: Path, keys: Sequence[bytes]) -> Iterator[bytes]:
    for file in sorted(raft.glob("snap-v3-encrypted/*.snap"), reverse=True):
        for record in _fields(file.read_bytes(), _SNAPSHOT_RECORD):
            yield from _fields(_decrypt(record, keys), _SNAPSHOT_CA)
    for file in sorted(raft.glob("wal-v3-encrypted/*.wal"), reverse=True):
        for frame in _frames(file):
            for record in _fields(frame, _ENTRY_RECORD):
                yield from _fields(_decrypt(record, keys), _ENTRY_CA)


def _frames(file: Path) -> Iterator[bytes]:
    """Yield the records of etcd's write-ahead log, which are padded to eight bytes."""
    limit = file.stat().st_size
    with file.open("rb") as log:
        while 0 < (size := int.from_bytes(log.read(8)[:7], "little")) < limit:
            yield log.read(size + -size % 8)[:size]


def _decrypt(record: bytes, keys: Sequence[bytes]) -> bytes:
    """Return the content of a record, or nothing if no key fits."""
    data, nonce = next(_fields(record, _DATA), b""), next(_fields(record, _NONCE), b"")
    if not nonce:
        return data
    return next(filter(None, (secretbox.decrypt(data, nonce, key) for key in keys)), b"")


def _fields(message: bytes, path: Sequence[int]) -> Iterator[bytes]:
    """Yield the values at a path. A message that a power loss has cut off just ends."""
    reader = io.BytesIO(message)
    while tag := _varint(reader):
        number, kind = divmod(tag, 8)
        size = _varint(reader)
        if kind == 0:  # the field is a number
            continue
        if kind != 2 or size > len(message) - reader.tell():
            return
        value = reader.read(size)
        if number == path[0]:
            yield from _fields(value, path[1:]) if path[1:] else [value]


def _varint(reader: io.BytesIO) -> int:
    value = 0
    for shift in range(0, 70, 7):
        byte = ord(reader.read(1) or b"\0")
        value |= (byte & 0x7F) << shift
        if byte < 0x80:
            break
    return value
