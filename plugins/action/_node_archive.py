# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_node_archive: see the module of that name for its documentation.

Files go through the connection itself, so they never have to fit into memory.
"""

import hashlib
import os
from pathlib import Path
from typing import Any

from ansible.plugins.action import ActionBase

from ..module_utils.backup.tar_files import TRANSIT_FOLDER
from ..module_utils.engine.calls import with_arguments
from ..module_utils.model.units import size_text
from ..plugin_utils.backup.zipped_program import zipped_program
from ..plugin_utils.output import progress
from ..plugin_utils.output.printing import told
from ..plugin_utils.runtime import ignored_folders


class ActionModule(ActionBase):
    """Downloads the files that the module packs, and uploads those that it unpacks."""

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        super().run(tmp, task_vars)
        return told(self, self._work(task_vars or {}), task_vars)

    def _work(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        options = dict(self._task.args)
        if self._task.check_mode or options.get("call") not in ("pack", "unpack"):
            return dict(self._execute_module(module_args=options, task_vars=task_vars))
        arguments = options.get("arguments", {})
        if not arguments.get("local_dir"):
            return {"failed": True, "msg": "local_dir is needed to pack and to unpack."}
        local = Path(str(arguments["local_dir"]))
        program = zipped_program() if arguments.get("volumes") else ""
        transfer = self._unpack if options["call"] == "unpack" else self._pack
        return transfer(with_arguments(options, program=program), local, task_vars)

    def _pack(
        self, options: dict[str, Any], local: Path, task_vars: dict[str, Any]
    ) -> dict[str, Any]:
        host = str(task_vars["inventory_hostname"])
        with progress.following(self, task_vars, f"{host}: "):
            result: dict[str, Any] = self._execute_module(module_args=options, task_vars=task_vars)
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
                    self._connection.fetch_file(str(TRANSIT_FOLDER / copy["file"]), str(target))
                if _sha256(target) != copy["sha256"]:
                    problem = (
                        f"{copy['file']} was corrupted on its way to the controller: try again."
                    )
                    return {"failed": True, "msg": problem}
        finally:
            if packed:
                files = [copy["file"] for copy in packed]
                removal = {**options, "call": "remove", "arguments": {"files": files}}
                self._execute_module(module_args=removal, task_vars=task_vars)
        for copy in packed:
            copy["file"] = f"{host}/{copy['file']}"
        return result

    def _unpack(
        self, options: dict[str, Any], local: Path, task_vars: dict[str, Any]
    ) -> dict[str, Any]:
        arguments = options["arguments"]
        names = [str(volume["file"]) for volume in arguments.get("volumes") or []]
        if arguments.get("swarm"):
            names.append(str(arguments.get("swarm_file") or "swarm.tar"))
        if not names:
            return {"changed": False, "volumes": [], "swarm": None}
        folder, host = self._make_tmp_path(), task_vars["inventory_hostname"]
        try:
            files = {}
            for name in names:
                remote = self._connection._shell.join_path(folder, name.replace("/", "_"))
                progress.event(self._display, f"{host}: uploading {name}")
                self._connection.put_file(str(local / name), remote)
                files[name] = remote
            options = with_arguments(options, files=files)
            with progress.following(self, task_vars, f"{host}: "):
                return dict(self._execute_module(module_args=options, task_vars=task_vars))
        finally:
            self._remove_tmp_path(folder, force=True)


def _sha256(path: Path) -> str:
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()
