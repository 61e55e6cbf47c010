# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keep the open incidents from one minute to the next, also while a disk is full."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import asdict, dataclass
from pathlib import Path

from .incidents import Incident

EMPTY = "{}"


@dataclass(frozen=True)
class Store:
    """`stored` is the text that a file or the swarm holds, and `write` replaces it.

    What `write` rejects goes to `spare`, a file in memory. That copy counts only as long as the
    stored text stays the same, because another leader may have written a newer one.
    """

    stored: str
    write: Callable[[str], None]
    spare: Path

    def load(self) -> dict[str, Incident]:
        """Return the incidents. A damaged text has none."""
        text = self.stored
        with suppress(OSError, ValueError):
            text = json.loads(self.spare.read_text("utf-8")).get(self.stored, text)
        with suppress(ValueError, TypeError, AttributeError):
            return {key: Incident(**fields) for key, fields in json.loads(text).items()}
        return {}

    def save(self, incidents: Mapping[str, Incident]) -> None:
        """Raises what `write` raises, and OSError."""
        text = json.dumps({key: asdict(one) for key, one in incidents.items()}, sort_keys=True)
        try:
            if text != self.stored:
                self.write(text)
        except Exception:
            self.spare.write_text(json.dumps({self.stored: text}), "utf-8")
            raise
        self.spare.unlink(missing_ok=True)
