# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What deploying a compose file would do to each service, as data and as lines."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Literal, TypedDict

from ..model.api import Api
from ..model.private_site import is_gate_label
from ..model.references import parse_reference
from ..records.history import (
    config_hashes,
    configurations,
    drift,
    same_image,
    short_image,
)
from ..records.stored import Record
from ..stackfile import compose
from ..stackfile.compose_values import ComposeError
from ..stackfile.schedule import is_cronjob

# Mappings whose entries are named one by one.
NAMED = ("environment", "labels", "deploy.labels", "networks", "sysctls", "ulimits")
# Lists whose entries are named one by one, with the key that has the name.
LISTED = {"configs": "source", "secrets": "source", "volumes": "target"}
# Changes that one line names.
MOST_NAMED = 12
# The reason of a service whose task should run, and has exited with 0.
ENDED = "ended"
# The settings that hold values, as changed_settings begins their names.
VALUES = ("environment ", "secrets ")
# All labels of a private site count as this one setting.
GATE = "who may visit"


Action = Literal["new", "changed", "unchanged", "removed"]


class ServiceChange(TypedDict, total=False):
    """What a deployment does to one service. Hooks read these keys as `hook.plan`."""

    action: Action
    reasons: list[str]  # of image, replicas, config, drift and ended
    changes: list[str]  # the result of changed_settings
    image_from: str | None
    image_to: str | None
    replicas_from: int | None
    replicas_to: int | None
    unjudged: bool  # the running image came with an update that no run saw to its end
    by_hand: list[str]  # manual changes since the last good release


def entries_of(
    document: Api, running: Mapping[str, Api], record: Record | None
) -> dict[str, ServiceChange]:
    """Return what deploying `document` does to each service. `record` is the last good release."""
    hashes = config_hashes(document)
    recorded = record["config_hashes"] if record else {}
    named = _changes_since(record, document) if hashes != recorded else {}
    result: dict[str, ServiceChange] = {}
    for name, service in compose.parse(document).services.items():
        actual = running.get(name)
        wanted_replicas = service.replicas if service.mode == "replicated" else None
        if wanted_replicas and is_cronjob(service.labels):
            wanted_replicas = 0  # as history.running_state reports it
        reasons: list[str] = []
        differs = drift(name, actual, record) if actual else []
        if actual:
            if not same_image(service.image, actual["image"]):
                reasons.append("image")
            if wanted_replicas != actual["replicas"]:
                reasons.append("replicas")
            if recorded.get(name) != hashes[name]:
                reasons.append("config")
            if differs:
                reasons.append("drift")
        result[name] = {
            "action": "new" if not actual else "changed" if reasons else "unchanged",
            "reasons": reasons,
            "changes": named.get(name, []) if "config" in reasons else [],
            "image_from": actual["image"] if actual else None,
            "image_to": service.image,
            "replicas_from": actual["replicas"] if actual else None,
            "replicas_to": wanted_replicas,
            "unjudged": "image" in differs,
        }
    for name, actual in running.items():
        if name not in result:
            result[name] = {
                "action": "removed",
                "reasons": [],
                "changes": [],
                "image_from": actual["image"],
                "image_to": None,
                "replicas_from": actual["replicas"],
                "replicas_to": None,
                "unjudged": False,
            }
    return dict(sorted(result.items()))


def changed_settings(before: Api, after: Api) -> dict[str, list[str]]:
    """Return the names of the differing settings by service, such as `environment LOG_LEVEL`.

    Values are left out, because they may be passwords.
    """
    old, new = configurations(before), configurations(after)
    found: dict[str, list[str]] = {}
    for name in old.keys() & new.keys():
        was, now = _settings_by_name(*old[name]), _settings_by_name(*new[name])
        found[name] = sorted(
            {_setting(key) for key in {*was, *now} if was.get(key) != now.get(key)}
        )
    return found


def _setting(name: str) -> str:
    return GATE if is_gate_label(name.removeprefix("deploy.labels ")) else name


def changes_more_than_gate(entry: ServiceChange) -> bool:
    """Return whether a release does more to a service than to open or close its routes."""
    is_alike = entry["changes"] == [GATE] if "config" in entry["reasons"] else True
    is_kept = entry["action"] in ("changed", "unchanged") and not entry["unjudged"]
    return not (is_kept and is_alike and set(entry["reasons"]) <= {"config", "drift", ENDED})


def _settings_by_name(body: Api, definitions: Api) -> dict[str, list[Any]]:
    """Return a service's settings by the names that changed_settings reports."""
    flat = {key: value for key, value in body.items() if key != "deploy"}
    flat |= {f"deploy.{key}": value for key, value in (body.get("deploy") or {}).items()}
    pairs: list[tuple[str, Any]] = []
    for key, value in flat.items():
        if key in NAMED and isinstance(value, Mapping):
            pairs += [(f"{key} {name}", entry) for name, entry in value.items()]
        elif key in LISTED and value and all(isinstance(entry, Mapping) for entry in value):
            pairs += [(f"{key} {entry.get(LISTED[key])}", entry) for entry in value]
        else:
            pairs.append((key, value))
    for section, bodies in definitions.items():
        pairs += [(f"{section} {name}", item) for name, item in bodies.items() if item is not None]
    parts: dict[str, list[Any]] = {}
    for name, value in pairs:
        parts.setdefault(name, []).append(value)
    return parts


def _changes_since(record: Record | None, document: Api) -> dict[str, list[str]]:
    try:
        return changed_settings((record or {}).get("compose") or {}, document)
    except ComposeError:  # no file was recorded, or one that Docker refused
        return {}


def lines(entries: Mapping[str, ServiceChange]) -> list[str]:
    """Return one line of text for each service that changes."""
    lines: list[str] = []
    for name, entry in entries.items():
        if entry["action"] == "unchanged":
            continue
        parts: list[str] = []
        image_from = short_image(entry["image_from"] or "")
        image_to = short_image(entry["image_to"] or "")
        if entry["action"] == "new":
            parts.append(image_to)
        if "image" in entry["reasons"]:
            parts.append(f"image {image_from} -> {image_to}")
        # Only a replicated service has a number.
        if "replicas" in entry["reasons"] and None not in (
            entry["replicas_from"],
            entry["replicas_to"],
        ):
            parts.append(f"replicas {entry['replicas_from']} -> {entry['replicas_to']}")
        if "config" in entry["reasons"]:
            parts += _abbreviated(entry["changes"]) or ["configuration"]
        if ENDED in entry["reasons"]:
            parts.append("a task has exited with 0, and is started again")
        if entry["unjudged"]:
            update = f"the update to {image_from}"
            parts.append(f"{update} was interrupted, or made by hand")
        elif "drift" in entry["reasons"]:
            parts.append("does not run as the last good release left it")
        lines.append(f"{name}: {entry['action']}" + (f" ({', '.join(parts)})" if parts else ""))
        lines += [f"  by hand since then: {line}" for line in entry.get("by_hand", ())]
    return lines


def is_ordinary(entry: ServiceChange) -> bool:
    """Return whether a service stays as it is, or gets only another image, values or gate."""
    reasons = set(entry.get("reasons", ()))
    if entry["action"] != "changed" or not reasons:
        return entry["action"] == "unchanged"
    has_only_values = all(name.startswith((*VALUES, GATE)) for name in entry["changes"])
    return reasons <= {"image", "config"} and has_only_values and not entry.get("by_hand")


def keeps_structure(entry: ServiceChange) -> bool:
    """Return whether a service's change is ordinary, apart from its number of replicas."""
    others = [reason for reason in entry.get("reasons", ()) if reason != "replicas"]
    if entry.get("reasons") and not others:
        return True
    return is_ordinary({**entry, "reasons": others})


def grouped_lines(entries: Mapping[str, ServiceChange]) -> list[str]:
    """Return one line for all services with the same ordinary changes."""
    groups: dict[str, list[str]] = {}
    for name, entry in entries.items():
        if entry["action"] == "unchanged":
            continue
        parts = [_image_change(entry)] if "image" in entry["reasons"] else []
        if "config" in entry["reasons"]:
            parts += _abbreviated(entry["changes"]) or ["configuration"]
        groups.setdefault(", ".join(parts), []).append(name)
    return [f"{', '.join(names)}: changed ({text})" for text, names in groups.items()]


def _image_change(entry: ServiceChange) -> str:
    """Name only the tags of two images, if that tells them apart."""
    images = entry["image_from"] or "", entry["image_to"] or ""
    old, new = map(parse_reference, images)
    if old.name == new.name and old.tag and new.tag and old.tag != new.tag:
        return f"image {old.tag} -> {new.tag}"
    return f"image {' -> '.join(map(short_image, images))}"


def changed_variables(entries: Mapping[str, ServiceChange]) -> list[str]:
    """Return the names of the variables and secrets that are added, changed or removed."""
    settings = [name for entry in entries.values() for name in entry.get("changes", ())]
    return sorted({name.partition(" ")[2] for name in settings if name.startswith(VALUES)})


def _abbreviated(names: list[str]) -> list[str]:
    more = len(names) - MOST_NAMED
    return [*names[:MOST_NAMED], *([f"{more} more"] if more > 0 else [])]
