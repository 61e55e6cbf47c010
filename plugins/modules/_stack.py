#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _stack
short_description: "[PRIVATE] Prepare a stack's services and mounted folders for a release"
description: Runs on a manager, except for the mount points, which each node removes itself.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import errno
import os
import stat
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.calls import Calls, Changed
from ..module_utils.engine.client import Engine, EngineError, short_name, stack_filter
from ..module_utils.engine.signatures import EMPTY
from ..module_utils.engine.specs import update
from ..module_utils.engine.transient import retried
from ..module_utils.model.held import Hold, held_spec, resumed
from ..module_utils.rollout.exits import forced
from ..module_utils.stackfile.mounts import Mount

calls = Calls()


@dataclass(frozen=True)
class Versions:
    changed: bool
    versions: dict[str, int]  # by short service name


@calls.add(failure="the replicas of the stack {stack}: {error}. Repeat the run.")
def hold(engine: Engine, *, stack: str, holds: Mapping[str, Hold] = EMPTY) -> Versions:
    """Give services their settings for an outage. Without `holds`, all get their own back."""
    return retried(partial(_apply_holds, engine, stack, holds))


def _apply_holds(engine: Engine, stack: str, holds: Mapping[str, Hold]) -> Versions:
    before = _read_versions(engine, stack)
    for name in before:
        path = f"/services/{stack}_{name}"
        if name in holds:
            # No pending task may stay: it would take the capacity that the release needs.
            replicas = min(holds[name].replicas, _count_placed(engine, f"{stack}_{name}"))
            update(engine, path, partial(held_spec, hold=replace(holds[name], replicas=replicas)))
        elif not holds:
            # This must be the release's last write: Swarm never schedules a pending task of an
            # earlier spec (swarmkit, manager/scheduler: noSuitableNode).
            update(engine, path, resumed)
    after = _read_versions(engine, stack)
    return Versions(after != before, after)


def _read_versions(engine: Engine, stack: str) -> dict[str, int]:
    return {
        short_name(stack, service["Spec"]["Name"]): service["Version"]["Index"]
        for service in engine.get("/services", filters=stack_filter(stack))
    }


def _count_placed(engine: Engine, service: str) -> int:
    filters = {"service": [service], "desired-state": ["ready", "running"]}
    return sum(bool(task.get("NodeID")) for task in engine.get("/tasks", filters=filters))


@calls.add(failure="the workers of the stack {stack}: {error}. Repeat the run.")
def start_workers(
    engine: Engine, *, stack: str, services: Sequence[str] = (), tasks: Sequence[str] = ()
) -> Changed:
    """Start services again whose tasks have exited with 0, or lack a file.

    `services` are short names. `tasks` are IDs: the service of each one that is still meant to run
    is started too. The call does not wait, because the release's verdict covers the new tasks.
    """
    names = [f"{stack}_{name}" for name in services]
    if tasks:
        wanted = engine.get("/tasks", filters={**stack_filter(stack), "desired-state": ["running"]})
        names += sorted({task["ServiceID"] for task in wanted if task["ID"] in tasks})
    for name in names:
        retried(partial(update, engine, f"/services/{name}", forced))
    return Changed(bool(names))


@calls.add(supports_check_mode=True)
def remove_mount_points(module: AnsibleModule, *, volumes: Mapping[str, Sequence[str]]) -> Changed:
    """Remove the empty files that configs have left. `volumes` has relative paths by volume.

    A running task loses the config that is mounted on a removed file. A problem is a warning, so
    that it stops no rollback.
    """
    changed = False
    for name, paths in volumes.items():
        try:
            folder = folder_of(Engine(module.params["docker_host"]), name)
            for path in paths if folder else ():
                changed |= remove_empty_file(folder, path, module.check_mode)
        except (EngineError, OSError) as problem:
            module.warn(f"the volume {name} keeps an empty file for each deleted one: {problem}")
    return Changed(changed)


def remove_empty_file(folder: str, path: str, dry: bool, above: int | None = None) -> bool:
    """Remove an empty file below a folder, and the subfolders that it leaves empty.

    A service can write there, so no link below the folder is followed. Raises OSError.
    """
    name, _slash, rest = path.partition("/")
    flags = os.O_RDONLY | os.O_DIRECTORY | (0 if above is None else os.O_NOFOLLOW)
    try:
        opened = os.open(folder, flags, dir_fd=above)
    except OSError as problem:
        if problem.errno in (errno.ENOENT, errno.ENOTDIR, errno.ELOOP):
            return False
        raise
    try:
        if rest:
            is_removed = remove_empty_file(name, rest, dry, opened)
            if is_removed and not dry:
                with suppress(OSError):  # it has other files
                    os.rmdir(name, dir_fd=opened)
            return is_removed
        status = os.lstat(name, dir_fd=opened)
        is_empty = stat.S_ISREG(status.st_mode) and not status.st_size
        if is_empty and not dry:
            os.unlink(name, dir_fd=opened)
        return is_empty
    except FileNotFoundError:
        return False
    finally:
        os.close(opened)


def folder_of(engine: Engine, name: str) -> str:
    """Return the folder with a volume's files, or "" if this node lacks it. Raises EngineError."""
    if not (found := engine.find(f"/volumes/{name}")):
        return ""
    mount = Mount("volume", name, "", driver=found["Driver"], options=found.get("Options") or {})
    return mount.path or str(found["Mountpoint"])


main = calls.serve

if __name__ == "__main__":
    main()
