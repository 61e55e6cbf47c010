# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Writes result.json and junit.xml, and sends notifications, at the end of every playbook's run.

playbooks/callback_plugins imports this callback. Ansible loads that folder with any configuration,
whenever one of the playbooks is run or imported.
"""

import os
import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible.module_utils.secrets import mask_secrets
from ansible.plugins.callback import CallbackBase

from ...module_utils.model.text import as_lines
from ...module_utils.results import notifications
from ...module_utils.results.run_result import RunResult
from .. import _compat
from .._compat import cli_option
from ..runtime import controller_calls, left_out
from . import masks, notifier, printing, public_values, reports
from .interruption import OpenReleases

OURS = "monsterstack.swarm."


class CallbackModule(CallbackBase):
    """Collects every task's result. Ansible has already censored those with no_log."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "notification"
    CALLBACK_NAME = "result_file"

    def v2_playbook_on_start(self, playbook: Any) -> None:
        name = Path(playbook._file_name).name
        self._began = time.time()
        self._has_started = False
        self._masks = masks.apply()
        self._failed: list[str] = []
        self._unreachable: list[str] = []
        began = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(self._began))
        self._result = RunResult(name, began, dry_run=bool(cli_option("check")))
        self._file = reports.result_file(name)
        # An interrupted run must not leave the previous run's result behind.
        self._file.unlink(missing_ok=True)
        self._file.with_name("junit.xml").unlink(missing_ok=True)
        self._open_releases = OpenReleases(name, _compat.extra_variables())
        self._open_releases.print_when_interrupted()

    def v2_runner_on_start(self, host: Any, task: Any) -> None:
        if not self._has_started:  # by now Ansible has read the inventory's vault files
            self._has_started = True
            variables = _compat.task_variables(task, host.get_name())
            _compat.unmask(public_values.find(variables))
            self._masks.learn(variables)
        self._open_releases.note_start(host.get_name(), task.action.rpartition(".")[2])

    def v2_playbook_on_task_start(self, task: Any, is_conditional: bool) -> None:
        del is_conditional
        controller_calls.preload(task)
        # After clear_host_errors, Ansible continues as if nothing had failed.
        if task.args.get("_raw_params") == "clear_host_errors":
            printing.refused()
            self._result.left_out += self._unreachable
            self._failed, self._unreachable = [], []

    def v2_runner_on_ok(self, result: Any) -> None:
        self._collect(result)

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        self._collect(result)
        # An ignored or rescued failure does not fail the run.
        if ignore_errors or _compat.is_rescued(result.task):
            return
        if printed := printing.refused() or result.result.get("findings"):
            self._failed += printed
            return
        answers = [one for one in result.result.get("results", ()) if one.get("failed")]
        for answer in answers or [result.result]:
            why = answer.get("msg") or f"{result.task.get_name()}: failed"
            self._failed += as_lines(f"{result.host.get_name()}: {why}")

    def v2_runner_on_unreachable(self, result: Any) -> None:
        self._unreachable.append(result.host.get_name())

    def v2_playbook_on_stats(self, stats: Any) -> None:
        if self._result.playbook in ("help.yml", "init.yml"):  # these concern no cluster
            return
        # After a lost connection, a release has no verdict.
        unfinished = self._open_releases.take_lines()
        printing.print_lines(self._display, unfinished)
        self._failed += unfinished
        self._result.details = [*map(mask_secrets, printing.take_lines(printing.DETAILS))]
        errors = [*map(mask_secrets, self._failed)]
        document = self._result.document(
            time.time() - self._began, bool(stats.changed), errors, self._unreachable
        )
        if problem := reports.write_result(self._file, document):
            self._display.warning(problem)
        url = notifications.job_url(os.environ)
        events = notifications.events(document, self._result.announced, url)
        if events and (receivers := notifier.remembered()):
            for warning in notifier.send(receivers, events):
                self._display.warning(warning)

    def _collect(self, result: Any) -> None:
        action, answer = str(result.task.action), _compat.unmasked_result(result)
        if action.startswith(OURS) and isinstance(answer, Mapping):
            name = action.removeprefix(OURS)
            self._result.take(name, result.host.get_name(), result.task.args, answer)
            self._open_releases.note_result(result.host.get_name(), name, result.task.args, answer)
            # Printed here, so that it does not depend on the stdout callback or on action_warnings.
            for host, cause in left_out.of_result(answer).items():
                if host not in self._result.left_out:
                    self._result.left_out.append(host)
                    self._display.warning(f"{host} is unreachable: {cause}")
