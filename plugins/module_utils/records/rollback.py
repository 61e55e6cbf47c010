# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose the recorded release that a rollback leads to."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .stored import late_failure

PREVIOUS = "previous"


class MissingReleaseError(ValueError):
    """The requested release is not recorded."""


def target(stack: str, summary: Mapping[str, Any], release: Any) -> dict[str, Any]:
    """Return the record that `-e release=` means: a number, or else the previous release.

    `summary` is history.summary's. Raises MissingReleaseError.
    """
    if release in (None, PREVIOUS):
        # Whoever was told that a release is live means to undo that one, even if Swarm has.
        has_failed = late_failure(summary.get("releases") or ())
        found = summary.get("current" if has_failed or is_beyond(summary) else "previous")
        text = (
            f"The stack {stack} has no earlier good release that differs in more than replica "
            "counts or secrets. Choose any release with -e release=N."
        )
    else:
        releases = summary.get("releases") or ()
        found = next((one for one in releases if str(one["number"]) == str(release)), None)
        text = f"The stack {stack} has no release {release}."
    if not found:
        history = ", ".join(_named(record) for record in summary.get("releases") or ()) or "none"
        raise MissingReleaseError(f"{text} Recorded releases: {history}.")
    return dict(found)


def _named(record: Mapping[str, Any]) -> str:
    return f"{record['number']} ({record['tag']}, {record['verdict']})"


def is_beyond(summary: Mapping[str, Any]) -> bool:
    """Return whether an interrupted release or a manual change came after the last good release. A
    rollback then returns to the last good release, not to the one before.

    `summary` comes from history.summary. An interrupted rollback to the previous release does not
    count. Nor do replicas, which a rollback keeps.
    """
    running = summary.get("running") or {}
    current, previous = (summary.get(key) or {} for key in ("current", "previous"))
    now, before = (record.get("images") or {} for record in (current, previous))
    images = {name: live["image"] for name, live in running.items() if "image" in live["drift"]}
    if images:
        return any(image != before.get(name) for name, image in images.items())
    specs = previous.get("spec_hashes") or {}
    return any(
        specs.get(name, "") not in (live["spec_hash"], live.get("other_spec_hash"))
        if "spec" in live["drift"]
        else name not in now and name not in before
        for name, live in running.items()
    ) or any(name not in running for name in now if running and name in before)
