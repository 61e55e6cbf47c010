# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Derive values from secrets: htpasswd lines, and the names of Swarm secrets and configs."""

import base64
import functools
import hashlib
import re
from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleFilterError

from ...module_utils.stackfile import objects

# These are bcrypt's costs. OWASP's password storage cheat sheet asks for at least 10, to slow down
# guessing. A generated password has 190 bits, so nobody guesses it even at the lowest cost.
COST, LOWEST_COST = 10, 4
GENERATED = re.compile("[A-Za-z0-9]{32}")  # by the lookup `credential`
# About two in a thousand generated passwords have fewer of either, and then get the higher cost.
LEAST_RUNS, LEAST_DISTINCT = 13, 16
# bcrypt writes base64 with an alphabet of its own.
STANDARD = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"
BCRYPT = "./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"


@functools.lru_cache(maxsize=8)  # conditions ask for the same line again and again
def htpasswd(user: str, password: str, seed: str, cost: int = COST) -> str:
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
    setting = f"$2b${cost:02}${salt.translate(str.maketrans(STANDARD, BCRYPT))}"
    return f"{user}:{bcrypt.hashpw(password.encode(), setting.encode()).decode()}\n"


def looks_generated(password: str) -> bool:
    """Return whether a password has the length and the disorder of a generated one.

    Only the value can decide: a user may edit its file, or export it to the inventory, and all
    controllers must derive the same line. Words and hex digits do not pass.
    """
    runs = re.findall("[A-Z]+|[a-z]+|[0-9]+", password)
    has_both_cases = not (password.islower() or password.isupper())
    is_mixed = len(runs) >= LEAST_RUNS and len(set(password)) >= LEAST_DISTINCT
    return bool(GENERATED.fullmatch(password)) and has_both_cases and is_mixed


def registry_htpasswd(user: str, password: str, seed: str) -> str:
    """Return the registry's line. The registry computes its hash again for every request."""
    return htpasswd(user, password, seed, LOWEST_COST if looks_generated(password) else COST)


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
