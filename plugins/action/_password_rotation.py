# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_password_rotation: see the module of that name for its documentation."""

from functools import partial
from typing import Any

from ansible.errors import AnsibleError

from ..module_utils.model.check_names import rejections
from ..plugin_utils.env import password_rotation, stack_vault
from ..plugin_utils.output import printing
from ..plugin_utils.preflight import stale_clone
from ..plugin_utils.preflight.context import Context
from ..plugin_utils.release import further_run
from ..plugin_utils.release.database_passwords import CHANGE
from . import _env_files

SPEC: dict[str, Any] = {"service": {"type": "str", "default": ""}}


class ActionModule(_env_files.ActionModule):
    """Stores the passwords before the server gets them, so that no interruption loses one."""

    spec = SPEC

    def work(self, args: dict[str, Any], variables: dict[str, Any]) -> dict[str, Any]:
        context = Context(self._loader, self._templar, variables)
        stack, show = context.run.stack, partial(printing.say, self._display)
        if not context.values["__stack_running"].get("current"):
            text = f"{stack} has no good release. Set its first passwords with `env set`."
            return printing.refuse(self, text)
        # The release would be rejected only after the vault has changed.
        if stale := list(filter(None, stale_clone.findings(self._display, context, True))):
            return printing.refuse(self, rejections(stale_clone.CHECK, stale))
        try:
            self._open(variables)
            with stack_vault.locked(self._vault.stored.root):
                change, accounts = password_rotation.plan(self._stack.values, args["service"])
                names = ", ".join(f"{one.user} of {one.service}" for one in accounts)
                if self._task.check_mode:
                    text = f"Would give {names} a new password, and release the values of {stack}."
                    return {**show(text), "changed": True}
                lines = self._write(change.texts)
        except (AnsibleError, OSError, ValueError) as problem:
            return printing.refuse(self, str(getattr(problem, "message", problem)).splitlines())
        commit = f"Commit and push {self._vault.stored.key(self._vault.path)}."
        resume = f"{CHANGE.format(stack)} -e values_only=true"
        show(
            [
                *lines,
                f"The vault has a new password for {names}. After an interruption, run: {resume}",
            ]
        )
        for warning in change.warnings:
            self._display.warning(warning)
        asked: dict[str, Any] = {"stack": stack, "values_only": "true", "change_password": "true"}
        quoted = partial(show, quoted=True)
        if further_run.run(
            "rolling_update", quoted, values=context.values, own=["service"], **asked
        ):
            return {**show(commit), "changed": True}
        text = f"The release has failed, and the vault keeps the new password. {commit}"
        return printing.refuse(self, [text, f"Fix the cause above, and run: {resume}"])
