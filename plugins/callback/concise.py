# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
name: concise
type: stdout
short_description: Print changes, events and the cause of a failure, and nothing else
version_added: 0.1.0
description:
  - Prints one line for each task that changes something, with its hosts. Plans, events, reports,
    warnings, diffs and the messages of M(ansible.builtin.debug) are printed as they come.
  - The run that creates a cluster lists its phases, and prints a heading when each begins.
  - A run ends with Ansible's recap, the total time and, if it failed, the cause. A read-only
    subcommand of C(monsterstack) gets no recap.
  - A deploy and a rollback print only what changes, when the site is live, warnings and the result.
    Their other lines are in C(result.json), and are printed with C(--check) and C(--diff).
  - With C(-v) it prints what P(ansible.builtin.default#callback) prints. The options apply to
    that output.
author: The monsterstack.swarm contributors (@monsterstack)
extends_documentation_fragment:
  - ansible.builtin.default_callback
  - ansible.builtin.result_format_callback
requirements:
  - C(stdout_callback = monsterstack.swarm.concise) in the section C([defaults]) of C(ansible.cfg)
"""

import atexit
import time
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.plugins.callback.default import CallbackModule as Default
from ansible.utils.display import Display

from ..module_utils.model.text import as_lines
from ..plugin_utils import _compat
from ..plugin_utils.output import failures, heartbeat, phases, printing, progress
from ..plugin_utils.output.advice import as_typed
from ..plugin_utils.output.closed_pipe import discard_output_once_closed
from ..plugin_utils.output.subcommand_advice import reworded
from ..plugin_utils.output.subcommands import Invocation
from ..plugin_utils.runtime import left_out
from ..plugin_utils.runtime.controller_calls import call_of

COUNTERS = ("ok", "changed", "unreachable", "failed", "skipped", "rescued", "ignored")
# The calls in these files run as a manager for its variables, but write only the project's files.
ON_CONTROLLER = ("project_additions.", "project_backups.", "credentials_export.")
BRIEF_PLAYBOOKS = ("deploy.yml", "rolling_update.yml", "rollback.yml", "open.yml")


class Concise(heartbeat.CallbackModule):
    """The output without -v."""

    def __init__(self) -> None:
        super().__init__()
        self.disabled, printing.Output.concise = False, True
        self._changed: dict[str, list[str]] = {}
        self._failures = failures.Failures()
        self._left_out: set[str] = set()
        self._phases = phases.Phases()
        self._invocation = Invocation.current()
        self._quiet = bool(self._invocation and self._invocation.quiet)
        # An interrupted run has no recap.
        atexit.register(lambda: self._print(self._take_failures()))

    def v2_playbook_on_start(self, playbook: Any) -> None:
        super().v2_playbook_on_start(playbook)
        self._began = time.monotonic()
        is_verbose = bool(self._invocation and self._invocation.verbose)
        wants_all = is_verbose or _compat.cli_option("check") or _compat.cli_option("diff")
        printing.Output.brief = Path(playbook._file_name).name in BRIEF_PLAYBOOKS and not wants_all

    def v2_playbook_on_task_start(self, task: Any, is_conditional: bool) -> None:
        super().v2_playbook_on_task_start(task, is_conditional)
        self._print_changes()
        if heading := self._phases.enter(task.tags):
            self._display.display("")
            self._print([progress.stamped(heading)], constants.COLOR_HIGHLIGHT)
        if task.args.get("_raw_params") == "clear_host_errors":  # the run continues
            self._print(self._take_failures())

    def v2_runner_on_ok(self, result: Any) -> None:
        super().v2_runner_on_ok(result)
        host, answer = result.host.get_name(), result.result
        self._print(failures.unprinted(answer))  # failed_when has overruled a refusal
        action = result.task.action.rpartition(".")[2]
        if result.task.action.startswith("monsterstack.swarm."):
            self._left_out.update(left_out.of_result(answer))
        if action == "say":
            self._failures.said(answer.get("lines") or [])
        elif action == "set_fact" and phases.FACT in answer.get("ansible_facts", ()):
            self._phases = phases.Phases(answer["ansible_facts"][phases.FACT])
            self._print([self._phases.overview()])
        elif action == "debug" and "censored" not in answer:
            for part in failures.parts(answer)[1:] or [answer]:
                text = part.get("msg") or part.get(str(result.task.args.get("var")))
                self._print([] if part.get("skipped") else as_lines(f"{host}: {text}"))
        elif answer.get("changed") and not self._quiet:
            verb = "would change" if result.task.check_mode else "changed"
            title = heartbeat.short_title(result.task)
            place = "localhost" if call_of(result.task).startswith(ON_CONTROLLER) else host
            self._changed.setdefault(f"{title}: {verb}", []).append(place)

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        super().v2_runner_on_failed(result, ignore_errors)
        host, task = result.host.get_name(), heartbeat.title(result.task)
        answer = result.result
        if self._invocation and isinstance(answer.get("msg"), str):
            answer = {**answer, "msg": reworded(answer["msg"], self._invocation)}
        if ignore_errors:
            self._print(failures.unprinted(answer))
        elif _compat.is_rescued(result.task):
            self._failures.rescued(host, task, answer)
        else:
            if not result.task.action.endswith(".say"):
                self._failures.forget_rescued(host)
            self._failures.failed(host, task, answer, result.task.get_path())
            if any(group.name == "several_stacks" for group in result.host.get_groups()):
                # The other stacks may run for minutes before the full cause is printed.
                first = (failures.unprinted(answer) or failures.cause(answer))[0]
                self._print([progress.stamped(f"{host} failed: {first}")], constants.COLOR_ERROR)

    def v2_runner_on_unreachable(self, result: Any) -> None:
        super().v2_runner_on_unreachable(result)
        if not result.task.ignore_unreachable:
            task = heartbeat.title(result.task)
            self._failures.unreachable(result.host.get_name(), task, result.result)

    def v2_on_file_diff(self, result: Any) -> None:
        for part in failures.parts(result.result):
            if part.get("changed") and part.get("diff") and (diff := self._get_diff(part["diff"])):
                where = heartbeat.on_hosts([result.host.get_name()])
                self._print([progress.stamped(f"{heartbeat.title(result.task)}{where}:")])
                self._display.display(diff)

    def v2_playbook_on_stats(self, stats: Any) -> None:
        super().v2_playbook_on_stats(stats)
        self._print_changes()
        if not self._quiet:
            self._print_recap(stats)
        seconds = time.monotonic() - self._began
        if lines := self._take_failures():
            self._print([f"Failed after {seconds:.0f} s:"], constants.COLOR_ERROR)
            self._print(lines)
        elif self._left_out:
            hosts = ", ".join(sorted(self._left_out))
            text = f"Finished in {seconds:.0f} s. Warning: unreachable nodes: {hosts}."
            self._print([text], constants.COLOR_WARN)
        elif not self._quiet:
            self._print([f"Finished in {seconds:.0f} s."], constants.COLOR_OK)

    def _take_failures(self) -> list[str]:
        lines = self._failures.take()
        return failures.without_logs(lines, printing.take_lines(printing.LOGS)) if lines else []

    def _print_recap(self, stats: Any) -> None:
        if not printing.Output.brief:
            self._display.display("")
        width = max(map(len, stats.processed), default=0)
        for host in sorted(stats.processed):
            counts = stats.summarize(host)
            counts["failed"] = counts["failures"]
            words = " ".join(f"{name}={counts[name]:<3}" for name in COUNTERS)
            printing.print_details(self._display, [f"{host:{width}} : {words}".rstrip()])

    def _ended(self, result: Any) -> None:
        super()._ended(result)
        for warning in result.result.pop("warnings", None) or ():
            self._display.warning(as_typed(str(warning)))
        self._handle_warnings(result.result)

    def _print_changes(self) -> None:
        for text, hosts in self._changed.items():
            line = progress.stamped(f"{text}{heartbeat.on_hosts(sorted(hosts))}")
            printing.print_details(self._display, as_lines(line), constants.COLOR_CHANGED)
        self._changed.clear()

    def _print(self, lines: list[str], color: str | None = None) -> None:
        if self._invocation:  # the command keeps the first -v for itself
            lines = [line.replace("Add -v for Ansible", "Add -vv for Ansible") for line in lines]
        printing.print_lines(self._display, as_lines(lines), color)


Base: Any = Default if Display().verbosity else Concise


class CallbackModule(Base):
    """Ansible's default callback with -v, and `Concise` without."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "stdout"
    CALLBACK_NAME = "monsterstack.swarm.concise"

    def __init__(self) -> None:
        super().__init__()
        discard_output_once_closed()
