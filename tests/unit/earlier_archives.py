"""Archives as versions before age wrote them, for the tests of those that still read them."""

import base64
import os

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup.sealed import (
    MAGIC,
    PIECE,
    SALT,
    _cipher,
    _nonce,
)

# Made by such a version with the key "key": the stack shop of the cluster A, a file `note`.
EARLIER = base64.b64decode("""
bW9uc3RlcnN0YWNrLnN3YXJtIHNlYWxlZCAxCr8EhRKEqVJM7kajV5R8PMD+UrPBuWd7khpY2W6QtzYc0kH+sb1T/BuPMHwn
X8tc8zHiy9wwyB5IR4Wrthvwmbt3nfjVtbpWnPe0Qv8wCBUIas2/711niCDllezZbvNZUOoBVt34+79XZVkP3Zjb397l5MFy
NbUNI5twz9dnd/b4wjr00lcfkzu/AabxNSgJDTV1U8WoHoQ57a2OKBfNL/QMu7nXNRzsybhaEnWqr3B9JngOJQM6oFe9j8Zj
CjW5IXxfiJTq1IwJ+QCU+7vTl4PsLEuB8kF5nfRj44S+Qe359+9UujcxJ3dfVEqHy9M3es6iN2NQabAWzr4DEUjl6zcJSaPn
7C0U14oqdNfzHyHGH0iGHIKTWPniHKnMlu2jQqTusHEJ/PICLKgQvuDYs5CYnM2MUqrKd4XSWLD6BLFeyuERebvJEku6weii
49PTbPnWYkXnwk5DJzrXw04rVwa80RU2
""")


def seal(data: bytes, key: str = "key") -> bytes:
    """Write the format, for the sizes and the damage that its real specimen does not have."""
    salt = os.urandom(SALT)
    cipher = _cipher(key, salt)
    pieces = [data[start : start + PIECE] for start in range(0, len(data) or 1, PIECE)]
    result = MAGIC + salt
    for number, piece in enumerate(pieces):
        result += cipher.encrypt(_nonce(number, last=number == len(pieces) - 1), piece, MAGIC)
    return result
