# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The placeholder for a database's password, and for the key of a private site's link.

Plans and records have the placeholder. The controller replaces it only in secrets, and in the
temporary file that `docker stack deploy` reads.
"""

from __future__ import annotations

import re

DIGITS = 48
PASSWORD = re.compile(rf"(?<![0-9a-f])[0-9a-f]{{{DIGITS}}}(?![0-9a-f])")
LINK = "private-link"  # no database has a hyphen in its key
# Release records keep this form. Its group is LINK, or the database's key in definition.yml.
PLACEHOLDER = re.compile(rf"\(monsterstack-password-of-([a-z0-9]+|{LINK})\)")
LINK_KEY = f"(monsterstack-password-of-{LINK})"


def placeholder(name: str) -> str:
    return f"(monsterstack-password-of-{name})"


def variable(name: str, part: str) -> str:
    return f"DATABASE_{name.upper()}_{part}"


def stands_for(written: str, running: str) -> bool:
    """Return whether `running` is `written` with a password for each placeholder."""
    literals = map(re.escape, PLACEHOLDER.split(written)[::2])
    return bool(re.fullmatch(f"[0-9a-f]{{{DIGITS}}}".join(literals), running))


def as_variables(text: str) -> str:
    """Return a stack file for a deployment by hand, which fails without the passwords."""
    text = text.replace(LINK_KEY, "${PRIVATE_LINK_KEY:?}")
    return PLACEHOLDER.sub(lambda found: f"${{{variable(found[1], 'PASSWORD')}:?}}", text)
