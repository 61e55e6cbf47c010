# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Carry the engine's JSON from a module to its action plugin without exposing it in logs.

Services and release records hold environment variables, and Ansible prints a module's raw output
with -vvv. So the module masks the JSON with a random key that its action made for this one call.
The connection, not this mask, protects the data against tampering.
"""

from __future__ import annotations

import base64
import hashlib
import json
import os
import zlib
from typing import Any


def new_key() -> str:
    """Return a key for one value. The module's option for it must have no_log."""
    return os.urandom(32).hex()


def seal(value: object, key: str) -> str:
    """Return a JSON value as compressed and masked text."""
    return base64.b64encode(_mask(zlib.compress(json.dumps(value).encode(), 1), key)).decode()


def unseal(text: str, key: str) -> Any:
    """Return the value that `seal` was given."""
    return json.loads(zlib.decompress(_mask(base64.b64decode(text), key)))


def _mask(data: bytes, key: str) -> bytes:
    pad = hashlib.shake_256(key.encode()).digest(len(data))
    return (int.from_bytes(data, "big") ^ int.from_bytes(pad, "big")).to_bytes(len(data), "big")
