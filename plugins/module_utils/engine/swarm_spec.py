# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Change single settings in a swarm's Spec, and repair settings that were reset to 0.

The engine treats a posted Spec as complete, so a partial one sets the rest to 0.
`community.docker.docker_swarm` does that.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

HISTORY = "Orchestration.TaskHistoryRetentionLimit"
HEARTBEAT = "Dispatcher.HeartbeatPeriod"
# These are the defaults of `docker swarm init` (observed with Docker 26.1; swarmkit's
# raft.DefaultRaftConfig, dispatcher.DefaultHeartBeatPeriod, ca.DefaultNodeCertExpiration).
# KeepOldSnapshots, labels and the log driver are empty by default, so they cannot show a reset.
DEFAULTS: dict[str, int] = {
    HISTORY: 5,
    "Raft.SnapshotInterval": 10000,
    "Raft.LogEntriesForSlowFollowers": 500,
    "Raft.ElectionTick": 10,
    "Raft.HeartbeatTick": 1,
    "Dispatcher.HeartbeatPeriod": 5 * 10**9,
    "CAConfig.NodeCertExpiry": 90 * 86400 * 10**9,
}
_HARM = {
    HISTORY: "a failed task is forgotten at once, so a verdict sees no errors",
    "Raft.SnapshotInterval": "the managers' Raft log grows forever",
}
# Go stores these times in nanoseconds; messages show seconds and days.
_UNITS = {
    "Dispatcher.HeartbeatPeriod": (10**9, "seconds"),
    "CAConfig.NodeCertExpiry": (86400 * 10**9, "days"),
}


def value_of(spec: Mapping[str, Any], key: str) -> Any:
    """Return a setting such as `Raft.SnapshotInterval`, or None if the engine omits its 0."""
    section, name = key.split(".")
    return (spec.get(section) or {}).get(name)


def with_value(spec: Mapping[str, Any], key: str, value: Any) -> dict[str, Any]:
    """The whole Spec with one setting changed; equal to the given one when it has that value."""
    section, name = key.split(".")
    if not value and not value_of(spec, key):
        return dict(spec)  # the engine leaves out what is 0 or false
    return {**spec, section: {**(spec.get(section) or {}), name: value}}


def autolocked(spec: Mapping[str, Any], wanted: bool) -> dict[str, Any]:
    """The whole Spec with the managers' keys encrypted at rest, or not."""
    return with_value(spec, "EncryptionConfig.AutoLockManagers", wanted)


def heartbeat(spec: Mapping[str, Any]) -> int:
    """Whole seconds between two heartbeats of a node; 0 where the Spec has none."""
    return int(value_of(spec, HEARTBEAT) or 0) // 10**9


def with_heartbeat(spec: Mapping[str, Any], seconds: int) -> dict[str, Any]:
    """The whole Spec with this heartbeat period; 0 keeps the one that it has."""
    return with_value(spec, HEARTBEAT, seconds * 10**9) if seconds else dict(spec)


def zeros(spec: Mapping[str, Any] | None) -> list[str]:
    """Return the settings that were reset to 0 by accident, or [] without a Spec.

    A task history of 0 may be intended. It counts as a reset only if another setting is 0 too.
    """
    if not spec:
        return []
    found = [key for key in DEFAULTS if not value_of(spec, key)]
    return [] if found == [HISTORY] else found


def repaired(spec: Mapping[str, Any]) -> dict[str, Any]:
    """Return the Spec with the default restored for each setting in `zeros`."""
    result = dict(spec)
    for key in zeros(spec):
        result = with_value(result, key, DEFAULTS[key])
    return result


def in_words(key: str, value: Any) -> str:
    """Format a setting's value for messages: `5`, `90 days`, `false`."""
    if isinstance(value, bool):
        return str(value).lower()
    if key in DEFAULTS:
        size, unit = _UNITS.get(key, (1, ""))
        return f"{(value or 0) // size} {unit}".strip()
    return "none" if value is None else str(value)


def complaint(keys: Sequence[str]) -> str:
    """Return the problem and the remedy for settings that were reset to 0."""
    harm = [text for key, text in _HARM.items() if key in keys]
    defaults = ", ".join(f"{key} {in_words(key, DEFAULTS[key])}" for key in keys)
    return (
        f"settings of the swarm are 0 ({', '.join(keys)}), as an update of only some settings "
        f"leaves them{': ' if harm else ''}{' and '.join(harm)}. site.yml "
        f"restores the defaults: {defaults}."
    )


def differences(before: Mapping[str, Any], after: Mapping[str, Any]) -> dict[str, tuple[Any, Any]]:
    """What differs between two Specs, as {section.key: (before, after)}; labels and names too."""
    found: dict[str, tuple[Any, Any]] = {}
    for section in sorted({*before, *after}):
        old, new = before.get(section), after.get(section)
        if isinstance(old or new, Mapping):
            for name in sorted({*(old or {}), *(new or {})}):
                pair = ((old or {}).get(name), (new or {}).get(name))
                if pair[0] != pair[1]:
                    found[f"{section}.{name}"] = pair
        elif old != new:
            found[section] = (old, new)
    return found
