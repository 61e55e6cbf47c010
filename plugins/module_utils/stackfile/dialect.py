# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The key `dialect` of definition.yml, and what a translated stack file says about itself."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import asdict, dataclass, field
from typing import Any

SWARM, COMPOSE = "swarm", "compose"
ADVICE = "With `dialect: compose` in definition.yml it works as in Compose."
# This top-level key of a translated file has each service's Notes. Swarm never sees it.
KEY = "x-monsterstack-compose"


@dataclass(frozen=True)
class ImageConfig:
    """What an image declares. `has_shell` is None if nobody has looked."""

    reference: str
    volumes: list[str] = field(default_factory=list)
    has_check: bool = False
    start_seconds: int = 0  # the start period of its health check
    has_shell: bool | None = None


@dataclass
class Notes:
    """What the translation did to a service, and what it left until the image is known."""

    changes: list[str] = field(default_factory=list)  # phrases for the plan
    keeps_volumes: bool = False  # its anonymous volumes get names
    is_job: bool = False
    ready_port: int = 0  # the port that gets a route's requests, or 0
    image: ImageConfig | None = None
    renewed: list[str] = field(default_factory=list)  # the anonymous volumes of a built service
    upstreams: dict[str, int] = field(default_factory=dict)  # a routed proxy's ports, by service


def notes_of(document: Mapping[str, Any]) -> dict[str, Notes]:
    """Return a copy of the notes by service; none if the file is not translated."""
    return {
        name: Notes(
            list(entry.get("changes") or ()),
            bool(entry.get("keeps_volumes")),
            bool(entry.get("is_job")),
            int(entry.get("ready_port") or 0),
            ImageConfig(**entry["image"]) if entry.get("image") else None,
            renewed=list(entry.get("renewed") or ()),
            upstreams=dict(entry.get("upstreams") or {}),
        )
        for name, entry in (document.get(KEY) or {}).items()
    }


def with_notes(document: Mapping[str, Any], notes: Mapping[str, Notes]) -> dict[str, Any]:
    entries = {
        name: {key: value for key, value in asdict(entry).items() if value}
        for name, entry in notes.items()
    }
    return {**document, KEY: entries}


def plan_lines(document: Mapping[str, Any], actions: Mapping[str, str]) -> list[str]:
    """Return the translation of each service that a release creates or changes."""
    return [
        f"{name}, from Compose: {'; '.join(notes.changes)}"
        for name, notes in notes_of(document).items()
        if notes.changes and actions.get(name) in ("new", "changed")
    ]
