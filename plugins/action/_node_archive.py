# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""node_archive: see the module of that name for its documentation.

Files go through the connection itself, so they never have to fit into memory.
"""

import hashlib
import os
from pathlib import Path
from typing import Any

from ansible.plugins.action import ActionBase

from ..module_utils.model.units import size_text
from ..plugin_utils.backup.zipped_program import zipped_program
from ..plugin_utils.output import progress
from ..plugin_utils.output.printing import told
from ..plugin_utils.runtime import ignored_folders

# The folder on the node for files in transit.
FOLDER = Path("/var/lib/monsterstack-swarm-archive")


class ActionModule(ActionBase):
    """Downloads the files that the module packs, and uploads those that it unpacks."""

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        super().run(tmp, task_vars)
        return told(self, self._work(task_vars or {}), task_vars)

    def _work(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        args = {k: v for k, v in self._task.args.items() if k not in ("files", "done")}
        args["folder"] = str(FOLDER)
        state, local = args.get("state"), Path(str(args.get("local_dir") or "."))
        if state not in ("looked", "found") and not args.get("local_dir"):
            return {"failed": True, "msg": "local_dir is needed to pack and to unpack."}
        if self._task.check_mode or state not in ("packed", "unpacked"):
            return dict(self._execute_module(module_args=args, task_vars=task_vars))
        args["program"] = zipped_program() if args.get("volumes") else ""
        if state == "unpacked":
            return self._unpack(args, local, task_vars)
        return self._pack(args, local, task_vars)

    def _pack(
        self, args: dict[str, Any], local: Path, task_vars: dict[str, Any] | None
    ) -> dict[str, Any]:
        host = str((task_vars or {})["inventory_hostname"])
        with progress.following(self, task_vars, f"{host}: "):
            result: dict[str, Any] = self._execute_module(module_args=args, task_vars=task_vars)
        if result.get("failed"):
            return result
        packed = [*result["volumes"], *([result["swarm"]] if result["swarm"] else [])]
        here = local / host
        try:
            ignored_folders.ensure(local)
            here.mkdir(parents=True, exist_ok=True, mode=0o700)
            for copy in packed:
                target, size = here / copy["file"], size_text(copy["bytes"])
                progress.event(self._display, f"{host}: downloading {target.name} ({size})")
                with open(target, "wb", opener=lambda name, flags: os.open(name, flags, 0o600)):
                    self._connection.fetch_file(str(FOLDER / copy["file"]), str(target))
                if _sha256(target) != copy["sha256"]:
                    problem = (
                        f"{copy['file']} was corrupted on its way to the controller: try again."
                    )
                    return {"failed": True, "msg": problem}
        finally:
            if packed:
                done = {
                    **args,
                    "program": "",
                    "done": [str(FOLDER / one["file"]) for one in packed],
                }
                self._execute_module(module_args=done, task_vars=task_vars)
        for copy in packed:
            copy["file"] = f"{host}/{copy['file']}"
        return result

    def _unpack(
        self, args: dict[str, Any], local: Path, task_vars: dict[str, Any] | None
    ) -> dict[str, Any]:
        names = [str(volume["file"]) for volume in args.get("volumes") or []]
        if args.get("swarm"):
            names.append(str(args.get("swarm_file") or "swarm.tar"))
        if not names:
            return {"changed": False, "volumes": [], "swarm": None}
        folder, host = self._make_tmp_path(), (task_vars or {})["inventory_hostname"]
        try:
            args["files"] = {}
            for name in names:
                remote = self._connection._shell.join_path(folder, name.replace("/", "_"))
                progress.event(self._display, f"{host}: uploading {name}")
                self._connection.put_file(str(local / name), remote)
                args["files"][name] = remote
            with progress.following(self, task_vars, f"{host}: "):
                return dict(self._execute_module(module_args=args, task_vars=task_vars))
        finally:
            self._remove_tmp_path(folder, force=True)


def _sha256(path: Path) -> str:
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()
