# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Delay smoke tests through the edge until the same run has released the edge.

Only independent stacks (independence.py) can be ahead of it. A task cannot see another host's
progress, so a callback keeps a file for as long as the edge's release lasts.
"""

from collections.abc import Mapping
from typing import Any

from ansible.plugins.callback import CallbackBase

from ...module_utils.engine.waiting import wait_until
from ...module_utils.stackfile.routes import EDGE
from .. import _compat
from ..output import progress
from ..output.printing import run_file
from ..runtime.controller_calls import call_of

HOST = f"stack {EDGE}"  # as the lookup stack_host names it
PENDING = "edge-pending"
LIMIT_SECONDS = 3600  # a killed run leaves the file, and its tasks must still end


def wait(task_vars: Mapping[str, Any]) -> None:
    """Return when the edge's release has ended, with whatever verdict."""
    if not task_vars.get("preflight_together", {}).get("independent"):
        return
    host = task_vars["inventory_hostname"]
    if host != HOST and HOST in task_vars["ansible_play_batch"]:
        progress.set_status(host, "a smoke test needs the release of the edge")
        wait_until(lambda: not run_file(PENDING).exists(), LIMIT_SECONDS, 0.25)
        progress.set_status(host, "")


class CallbackModule(CallbackBase):
    """Notes the end of the edge's release: its summary, a failure, or a lost connection."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "notification"
    CALLBACK_NAME = "edge_wait"

    def v2_playbook_on_play_start(self, play: Any) -> None:
        if play.strategy == "ansible.builtin.free":
            run_file(PENDING).touch()

    def v2_runner_on_ok(self, result: Any) -> None:
        if call_of(result.task) == "release_summary.print_summary":
            self._end(result)

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        if not (ignore_errors or _compat.is_rescued(result.task)):
            self._end(result)

    def v2_runner_on_unreachable(self, result: Any) -> None:
        self._end(result)

    def _end(self, result: Any) -> None:
        if result.host.get_name() == HOST:
            run_file(PENDING).unlink(missing_ok=True)
