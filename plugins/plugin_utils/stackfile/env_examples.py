# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The example of an env file, and the values that only hold the place of a secret."""

import os
import re
from pathlib import Path

PLACEHOLDER = re.compile(
    r"(?i).*(?:change.?(?:me|this|it)|replace.?(?:me|with)|insecure).*|example|admin|root|postgres"
    r"|(?:my|your|some|strong|super|not)?[a-z_-]{0,12}(?:password|secret|salt)(?:.?key)?\d{0,4}"
    r"|1234\d*|(.)\1{2,}|<.*>|(?:my|your|dev|test)[a-z_-]*(?:key|token|here)|dev|test|guest|\w+admin"
)
_WORDS = ("example", "sample", "template", "dist")


def example_of(file: Path) -> Path | None:
    """Return the example beside an env file, such as .env.example or .env.prod-sample."""
    stem = file.name.removesuffix(".env")
    names = [f"{file.name}{mark}{word}" for word in _WORDS for mark in ".-_"]
    for word in _WORDS:
        names += [f"{stem}.{word}.env", f"{stem}{word}.env", f"{file.name.lstrip('.')}.{word}"]
        names.append(f"{file.name.lstrip('.')}-{word}")
    return next((file.parent / name for name in names if os.path.isfile(file.parent / name)), None)
