# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Changes of a stack file that wait until their service restarts for another reason.

A service lists them in the deploy label LABEL, separated by spaces. An entry is a path of keys such
as `deploy.resources.limits.pids`, or `configs.NAME` for one config. `PATH=VALUE` waits only while
the key has that value, so a user's own value is released at once. Once a service runs with the
label, nothing on that list waits again.
"""

from __future__ import annotations

import copy
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from . import history

Document = Mapping[str, Any]

LABEL = "monsterstack.swarm.deferred"
# Swarm changes these keys of `deploy` without replacing tasks whose placement is still valid.
IN_PLACE = ("labels", "placement", "rollback_config", "update_config")


@dataclass(frozen=True)
class Deferral:
    """The compose file to deploy, and by service the paths whose changes are deferred."""

    document: dict[str, Any]
    waiting: dict[str, list[str]] = field(default_factory=dict)

    def lines(self, stack: str) -> list[str]:
        """The plan's lines about the waiting changes."""
        found = [
            f"{name}: waits for the service's next change ({', '.join(paths)})"
            for name, paths in sorted(self.waiting.items())
        ]
        advice = f"To apply the waiting changes: rolling_update.yml -e stack={stack}"
        return [*found, advice] if found else []


def defer(
    document: Document, record: history.Record | None, running: Mapping[str, Document]
) -> Deferral:
    """Take the deferred changes out of a normalised compose file.

    `record` is the last good release, or None to defer nothing. `running` is history.running_state.
    """
    recorded = (record or {}).get("compose") or {"services": {}}
    result = dict(document)
    waiting: dict[str, list[str]] = {}
    for name, body in document["services"].items():
        old = recorded["services"].get(name)
        if not old or name not in running or _label(body) in ("", _label(old)):
            continue
        if not history.same_image(body["image"], running[name]["image"]):
            continue
        kept = copy.deepcopy(result)
        paths = [path for path in _paths(body) if _revert(kept, recorded, name, path)]
        if paths and keeps_tasks(recorded, kept, name):
            _restore(kept["services"][name], old, ["deploy", "labels", LABEL])
            result, waiting[name] = kept, paths
    return Deferral(result, waiting)


def keeps_tasks(before: Document, after: Document, name: str) -> bool:
    """Return whether a service with the same image keeps its tasks from one file to the other."""
    return _task_spec(before, name) == _task_spec(after, name)


def _label(body: Document) -> str:
    return str(_value(body, ["deploy", "labels", LABEL]) or "")


def _paths(body: Document) -> list[str]:
    entries = (entry.partition("=") for entry in _label(body).split())
    return [
        path
        for path, equals, default in entries
        if not equals or str(_value(body, path.split("."))) == default
    ]


def _value(body: Any, keys: list[str]) -> Any:
    for key in keys:
        body = body.get(key) if isinstance(body, Mapping) else None
    return body


def _revert(document: dict[str, Any], recorded: Document, name: str, path: str) -> bool:
    """Reset one path of a service to its recorded value, and return whether it differed."""
    section, _dot, config = path.partition(".")
    if section == "configs" and config:
        return _revert_config(document, recorded, name, config)
    return _restore(document["services"][name], recorded["services"][name], path.split("."))


def _restore(body: dict[str, Any], old: Document, keys: list[str]) -> bool:
    """Copy a nested key from `old`, or remove it with the mappings that become empty."""
    if _value(body, keys) == _value(old, keys):
        return False
    key, *rest = keys
    if rest and isinstance(body.get(key), dict):
        _restore(body[key], old.get(key) or {}, rest)
        if not body[key] and key not in old:
            del body[key]
    elif key in old:
        body[key] = copy.deepcopy(old[key])
    else:
        del body[key]
    return True


def _revert_config(document: dict[str, Any], recorded: Document, name: str, config: str) -> bool:
    """Unmount a new config, or keep the earlier content of one that no other service mounts."""
    users = [
        other
        for other, body in document["services"].items()
        if _mounts(body, config) and not str(_value(body, ["deploy", "mode"])).endswith("-job")
    ]
    if name not in users:
        return False
    if _mounts(recorded["services"][name], config):
        return users == [name] and _restore(document, recorded, ["configs", config])
    body = document["services"][name]
    body["configs"] = [one for one in body["configs"] if one["source"] != config]
    if not body["configs"]:
        del body["configs"]
    return True


def _mounts(body: Document, config: str) -> bool:
    return any(one["source"] == config for one in body.get("configs") or ())


def _task_spec(document: Document, name: str) -> tuple[Document, Document, Document]:
    """Return the parts of a service, besides its image, whose change replaces its tasks."""
    body, definitions = history.configurations(document)[name]
    deploy = {
        key: value for key, value in (body.get("deploy") or {}).items() if key not in IN_PLACE
    }
    return {**body, "deploy": None}, deploy, definitions
