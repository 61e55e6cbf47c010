# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Changes of a stack file that wait until their service restarts for another reason.

A service lists them in the deploy label LABEL, separated by spaces. An entry is a path of keys such
as `deploy.resources.limits.pids`, `configs.NAME` for one config, or `command.PREFIX` for the
arguments that begin so. `PATH=VALUE` waits only while the key has that value, so a user's own value
is released at once. stackfile/deferrals.py defines the labels.
"""

from __future__ import annotations

import copy
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ..records import history
from ..records.stored import Record
from ..stackfile import deferrals

Document = Mapping[str, Any]

LABEL = deferrals.LABEL
# Swarm changes these keys of `deploy` without replacing tasks whose placement is still valid.
IN_PLACE = ("labels", "placement", "rollback_config", "update_config")
# A key in these sections, such as net.ipv4.tcp_retries2, is not split at its dots.
FLAT = ("environment", "labels", "sysctls")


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
    document: Document,
    record: Record | None,
    running: Mapping[str, Document],
    configs: Mapping[str, str] | None = None,
) -> Deferral:
    """Take the deferred changes out of a normalised compose file.

    `record` is the last good release, or None to defer nothing. `running` is history.running_state.
    `configs` are the texts of the stack's configs in Swarm, by full name.
    """
    recorded = (record or {}).get("compose") or {"services": {}}
    result = dict(document)
    waiting: dict[str, list[str]] = {}
    for name, body in document["services"].items():
        old = recorded["services"].get(name)
        if not old or name not in running or not (listed := _paths(body, old)):
            continue
        if not history.same_image(body["image"], running[name]["image"]):
            continue
        if not _has_values(recorded, name, body, configs or {}):
            continue
        kept = copy.deepcopy(result)
        paths = [path for path in listed if _revert(kept, recorded, name, path)]
        if paths and keeps_tasks(recorded, kept, name):
            for label in (LABEL, deferrals.WHILE):
                _restore(kept["services"][name], old, ["deploy", "labels", label])
            result, waiting[name] = kept, paths
    return Deferral(result, waiting)


def keeps_tasks(before: Document, after: Document, name: str) -> bool:
    """Return whether a service with the same image keeps its tasks from one file to the other."""
    return _task_spec(before, name) == _task_spec(after, name)


def _paths(body: Document, old: Document) -> list[str]:
    """Return the paths that may wait: those of the entries that the running service lacks."""
    paths: list[str] = []
    for entry in deferrals.entries_of(body):
        if entry in deferrals.entries_of(old):
            continue
        revised, equals, default = entry.partition("=")
        path = revised.partition("@")[0]
        if path == deferrals.EVERYTHING:
            paths += sorted({*body, *old} - {"image", "deploy"})
            deploy = {*body["deploy"], *old.get("deploy", ())} - {"labels"}
            paths += [f"deploy.{key}" for key in sorted(deploy)]
        elif not equals or str(_value(body, _keys(path))) == default:
            paths.append(path)
    return paths


def _has_values(recorded: Document, name: str, body: Document, configs: Mapping[str, str]) -> bool:
    """Return whether the running configs have every line of the label WHILE, as whole words."""
    mounts = recorded["services"][name].get("configs") or ()
    texts = [configs.get(recorded["configs"][one["source"]].get("name"), "") for one in mounts]
    words = f" {' '.join(' '.join(texts).split())} "
    lines = str(deferrals.labels_of(body).get(deferrals.WHILE) or "").splitlines()
    return all(f" {' '.join(line.split())} " in words for line in lines if line.strip())


def _keys(path: str) -> list[str]:
    return path.split(".", 1 if path.partition(".")[0] in FLAT else -1)


def _value(body: Any, keys: list[str]) -> Any:
    for key in keys:
        body = body.get(key) if isinstance(body, Mapping) else None
    return body


def _revert(document: dict[str, Any], recorded: Document, name: str, path: str) -> bool:
    """Reset one path of a service to its recorded value, and return whether it differed."""
    section, _dot, part = path.partition(".")
    body, old = document["services"][name], recorded["services"][name]
    if section == "configs" and part:
        return _revert_config(document, recorded, name, part)
    if section == "command" and part:
        now, then = (
            [word for word in one.get(section, ()) if not word.startswith(part)]
            for one in (body, old)
        )
        return now == then and _restore(body, old, [section])
    return _restore(body, old, _keys(path))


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
