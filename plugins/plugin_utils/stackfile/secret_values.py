# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Derive values from secrets: htpasswd lines, and the names of Swarm secrets and configs."""

from __future__ import annotations

import base64
import functools
import hashlib
from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleFilterError

from ...module_utils.stackfile import objects

# 2**10, the least that OWASP's password storage cheat sheet asks for: the registry computes it
# again with every request, and one pull makes many.
ROUNDS = 10
# bcrypt writes base64 with an alphabet of its own.
STANDARD = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"
BCRYPT = "./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"


@functools.lru_cache(maxsize=8)  # conditions ask for the same line again and again
def htpasswd(user: str, password: str, seed: str) -> str:
    """Return the line `user:hash`. Raises AnsibleFilterError if the password is too long."""
    try:
        import bcrypt
    except ImportError as problem:
        raise AnsibleFilterError(
            "htpasswd needs the Python library bcrypt on the controller: pip install bcrypt."
        ) from problem
    if len(password.encode()) > 72:
        raise AnsibleFilterError(f"the password of {user} is longer than bcrypt's 72 bytes.")
    salt = base64.b64encode(hashlib.sha256(seed.encode()).digest()[:16]).decode().rstrip("=")
    setting = f"$2b${ROUNDS}${salt.translate(str.maketrans(STANDARD, BCRYPT))}"
    return f"{user}:{bcrypt.hashpw(password.encode(), setting.encode()).decode()}\n"


def secret_names(
    values: Mapping[str, Any],
    stack: str,
    key: str,
    adopted: Mapping[str, str] | None = None,
    kind: str = "secret",
) -> dict[str, str]:
    """Map short names to full names. Raises AnsibleFilterError if Swarm would reject an entry."""
    try:
        return objects.full_names(stack, values, key, adopted, kind)
    except ValueError as problem:
        raise AnsibleFilterError(f"{kind}s of the stack {stack}: {problem}") from problem
