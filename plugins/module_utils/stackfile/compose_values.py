# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the numbers and durations of a compose file, without the rest of its parser."""

from __future__ import annotations

import math
import re
from typing import Any

# Go's time.ParseDuration takes the micro sign and the Greek letter.
SECONDS = {"h": 3600.0, "ms": 1e-3, "m": 60.0, "s": 1.0, "ns": 1e-9}
SECONDS |= dict.fromkeys(("us", "\u00b5s", "\u03bcs"), 1e-6)
DURATION = re.compile(rf"(\d+\.?\d*|\.\d+)({'|'.join(SECONDS)})")


class ComposeError(ValueError):
    """A compose file is invalid; the message names the place and the problem."""


def seconds(value: Any, where: str = "duration") -> float:
    """Convert '1m30s' to 90.0; a bare number counts as seconds. Raises ComposeError."""
    if isinstance(value, (int, float)):
        return finite_number(value, where)
    text = str(value).strip().removeprefix("+")
    if text == "0":
        return 0.0
    parts = DURATION.findall(text)
    if not parts or "".join(number + unit for number, unit in parts) != text:
        raise ComposeError(f"{where}: {value!r} is not a duration; write it like 90s or 1m30s.")
    return sum(finite_number(number, where) * SECONDS[unit] for number, unit in parts)


def finite_number(value: Any, where: str) -> float:
    """Return a finite, non-negative number. Raises ComposeError."""
    try:
        number = float(value)
    except (TypeError, ValueError, OverflowError):
        raise ComposeError(f"{where}: {value!r} is not a number.") from None
    # The number must fit the engine's 64 bits.
    if not (math.isfinite(number) and 0 <= number < 2**63):
        raise ComposeError(f"{where}: {value!r} is not a number of 0 or more that can be counted.")
    return number
