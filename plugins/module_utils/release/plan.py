# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What deploying a compose file would do to each service, as data and as lines."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..model import compose
from .history import (
    Record,
    config_hashes,
    configurations,
    drift,
    recorded_hashes,
    same_image,
    short_image,
)

Api = Mapping[str, Any]

# Mappings whose entries are named one by one.
NAMED = ("environment", "labels", "deploy.labels", "networks", "sysctls", "ulimits")
# Lists whose entries are named one by one, with the key that has the name.
LISTED = {"configs": "source", "secrets": "source", "volumes": "target"}
# Changes that one line names.
MOST_NAMED = 12


def entries_of(
    document: Api, running: Mapping[str, Api], record: Record | None
) -> dict[str, dict[str, Any]]:
    """What deploying a compose file would do to each service.

    `record` is the newest release that converged. Each entry: {action: new, changed, unchanged or
    removed; reasons: of image, replicas, config, drift; image_from, image_to, replicas_from,
    replicas_to; unjudged: whether its image came with an update that no run saw to its end;
    changes: see the function of that name}.
    """
    hashes, recorded = config_hashes(document), recorded_hashes(record)
    named = _changes_since(record, document) if hashes != recorded else {}
    result: dict[str, dict[str, Any]] = {}
    for name, service in compose.parse(document).services.items():
        there = running.get(name)
        wanted_replicas = service.replicas if service.mode == "replicated" else None
        reasons: list[str] = []
        differs = drift(name, there, record) if there else []
        if there:
            if not same_image(service.image, there["image"]):
                reasons.append("image")
            if wanted_replicas != there["replicas"]:
                reasons.append("replicas")
            if recorded.get(name) != hashes[name]:
                reasons.append("config")
            if differs:
                reasons.append("drift")
        result[name] = {
            "action": "new" if not there else "changed" if reasons else "unchanged",
            "reasons": reasons,
            "changes": named.get(name, []) if "config" in reasons else [],
            "image_from": there["image"] if there else None,
            "image_to": service.image,
            "replicas_from": there["replicas"] if there else None,
            "replicas_to": wanted_replicas,
            "unjudged": "image" in differs,
        }
    for name, there in running.items():
        if name not in result:
            result[name] = {
                "action": "removed",
                "reasons": [],
                "changes": [],
                "image_from": there["image"],
                "image_to": None,
                "replicas_from": there["replicas"],
                "replicas_to": None,
                "unjudged": False,
            }
    return dict(sorted(result.items()))


def changes(before: Api, after: Api) -> dict[str, list[str]]:
    """What differs in each service that both compose files have: keys and the names of entries,
    such as `environment LOG_LEVEL`. Never a value, which may be a password."""
    old, new = configurations(before), configurations(after)
    found: dict[str, list[str]] = {}
    for name in old.keys() & new.keys():
        one, other = _parts(*old[name]), _parts(*new[name])
        found[name] = sorted(key for key in {*one, *other} if one.get(key) != other.get(key))
    return found


def _parts(body: Api, definitions: Api) -> dict[str, list[Any]]:
    """What a service's configuration says under each name that `changes` uses."""
    flat = {key: value for key, value in body.items() if key != "deploy"}
    flat |= {f"deploy.{key}": value for key, value in (body.get("deploy") or {}).items()}
    said: list[tuple[str, Any]] = []
    for key, value in flat.items():
        if key in NAMED and isinstance(value, Mapping):
            said += [(f"{key} {name}", entry) for name, entry in value.items()]
        elif key in LISTED and value and all(isinstance(entry, Mapping) for entry in value):
            said += [(f"{key} {entry.get(LISTED[key])}", entry) for entry in value]
        else:
            said.append((key, value))
    for section, bodies in definitions.items():
        said += [(f"{section} {name}", one) for name, one in bodies.items() if one is not None]
    parts: dict[str, list[Any]] = {}
    for name, value in said:
        parts.setdefault(name, []).append(value)
    return parts


def _changes_since(record: Record | None, document: Api) -> dict[str, list[str]]:
    try:
        return changes((record or {}).get("compose") or {}, document)
    except compose.ComposeError:  # no file was recorded, or one that Docker refused
        return {}


def lines(entries: Mapping[str, Api]) -> list[str]:
    """The plan for people, one line per service that changes."""
    lines: list[str] = []
    for name, entry in entries.items():
        if entry["action"] == "unchanged":
            continue
        parts: list[str] = []
        if entry["action"] == "new":
            parts.append(short_image(entry["image_to"]))
        if "image" in entry["reasons"]:
            parts.append(
                f"image {short_image(entry['image_from'])} -> {short_image(entry['image_to'])}"
            )
        # Only a replicated service has a number.
        if "replicas" in entry["reasons"] and None not in (
            entry["replicas_from"],
            entry["replicas_to"],
        ):
            parts.append(f"replicas {entry['replicas_from']} -> {entry['replicas_to']}")
        if "config" in entry["reasons"]:
            parts += _named(entry["changes"]) or ["configuration"]
        if entry["unjudged"]:
            update = f"the update to {short_image(entry['image_from'])}"
            parts.append(f"{update} was interrupted, or made by hand")
        elif "drift" in entry["reasons"]:
            parts.append("does not run as the last good release left it")
        lines.append(f"{name}: {entry['action']}" + (f" ({', '.join(parts)})" if parts else ""))
        lines += [f"  by hand since then: {one}" for one in entry.get("by_hand", ())]
    return lines


def _named(names: list[str]) -> list[str]:
    more = len(names) - MOST_NAMED
    return [*names[:MOST_NAMED], *([f"{more} more"] if more > 0 else [])]
