# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The checkout whose code a release runs."""

from __future__ import annotations

from dataclasses import dataclass

from ..model.api import Api
from ..model.codec import decode


@dataclass(frozen=True)
class Source:
    """A record's `source`. Every field is empty if the checkout is unknown."""

    commit: str = ""
    subject: str = ""
    has_edits: bool | None = None  # whether files differed from the commit
    sha256: str = ""  # of the build contexts; see plugin_utils/release/source_hashes.py
    author: str = ""

    @classmethod
    def of(cls, record: Api) -> Source:
        """Return a record's source. Version 1 recorded only the commit."""
        return decode(cls, record.get("source") or {"commit": record.get("commit", "")})

    def __str__(self) -> str:
        subject = f' "{self.subject}"' if self.subject else ""
        edits = {True: " with uncommitted edits", False: "", None: ", edits unknown"}
        return f"commit {self.commit[:8]}{subject}{edits[self.has_edits]}"
