# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run the module _stack_release, and keep its result out of the output."""

from typing import Any

from ..module_utils.engine import envelope
from ..module_utils.engine.calls import with_arguments
from ..plugin_utils.output.printing import UNSHOWN, Speaking


class ActionModule(Speaking):
    """Keeps the result out of the output, because a record has environment values."""

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        key = envelope.new_key()
        self._task.args.update(with_arguments(self._task.args, envelope_key=key))
        result = super().run(tmp, task_vars)
        if sealed := result.pop("sealed", None):
            result |= envelope.unseal(sealed, key)
        return {**result, **UNSHOWN}
