# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""images_build: see the module of that name for its documentation."""

from __future__ import annotations

import tempfile
from typing import Any

from ansible import constants
from ansible.plugins.action import ActionBase

from ..module_utils.release.bake import SPEC, image_names, pack, release_tags
from ..plugin_utils import printing, progress


class ActionModule(ActionBase):
    """Packs the sources, and sends them to the module."""

    TRANSFERS_FILES = True
    _supports_check_mode = False

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        super().run(tmp, task_vars)
        _validation, args = self.validate_argument_spec(argument_spec=SPEC)
        common = {key: args[key] for key in ("folder", "login") if args[key]}
        if args["tags"]:
            given = {**common, "tags": args["tags"]}
            result = self._execute_module(module_args=given, task_vars=task_vars)
            self._remove_tmp_path(self._connection._shell.tmpdir)
            return printing.told(self, result, task_vars)
        names = image_names({one["bake"]["name"]: one["bake"]["target"] for one in args["builds"]})
        progress.event(self._display, f"building {', '.join(names.values())}")
        shell = self._connection._shell
        remote = shell.join_path(shell.tmpdir, "sources.tar.gz")
        try:
            with tempfile.NamedTemporaryFile(dir=constants.DEFAULT_LOCAL_TMP) as local:
                try:
                    pack(args["builds"], local.name, args["secrets"])
                except (OSError, ValueError) as problem:
                    return printing.refuse(self, f"The sources cannot be packed: {problem}.")
                self._transfer_file(local.name, remote)
            self._fixup_perms2((shell.tmpdir, remote), execute=False)
            # Leave out `builds`, because a module's arguments are logged in the host's journal.
            given = {**common, "archive": remote, "cache_limit": args["cache_limit"]}
            with progress.following(self, task_vars):
                result = self._execute_module(module_args=given, task_vars=task_vars)
            # Push the release tags in a separate call, which an interrupted run never makes.
            if not result.get("failed") and (tags := release_tags(args["builds"])):
                given = {**common, "tags": tags}
                result |= self._execute_module(module_args=given, task_vars=task_vars)
        finally:
            self._remove_tmp_path(shell.tmpdir)
        return printing.told(self, result, task_vars)
