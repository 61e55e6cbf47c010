#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _mount_points
short_description: "[PRIVATE] Remove the empty files that configs have left in a node's volumes"
description:
  - A file with content stays. A running task loses the config that is mounted on a removed file.
  - A problem is a warning, so that it stops no rollback.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  volumes:
    description: Relative paths by the name of their volume.
    type: dict
    required: true
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import errno
import os
import stat
from contextlib import suppress

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.stackfile.mounts import Mount


def remove(folder: str, path: str, dry: bool, above: int | None = None) -> bool:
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
            is_removed = remove(name, rest, dry, opened)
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


def main() -> None:
    module = AnsibleModule(
        argument_spec={"volumes": {"type": "dict", "required": True}, **ENGINE_OPTIONS},
        supports_check_mode=True,
    )
    changed = False
    for name, paths in module.params["volumes"].items():
        try:
            folder = folder_of(Engine(module.params["docker_host"]), name)
            for path in paths if folder else ():
                changed |= remove(folder, path, module.check_mode)
        except (EngineError, OSError) as problem:
            module.warn(f"the volume {name} keeps an empty file for each deleted one: {problem}")
    module.exit_json(changed=changed)


if __name__ == "__main__":
    main()
