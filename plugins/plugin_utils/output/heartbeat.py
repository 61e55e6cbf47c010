# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Prints what the run is waiting for whenever it has been silent for a while.

playbooks/callback_plugins loads it with any configuration. The callback `concise` inherits it, so
that it also covers playbooks of users.
"""

import atexit
import re
import sys
import textwrap
import threading
import time
from collections.abc import Sequence
from contextlib import suppress
from typing import Any

from ansible.plugins.callback import CallbackBase

from ..runtime.controller_calls import call_of
from . import printing, progress

SILENT_SECONDS, BRIEF_SILENT_SECONDS = 12.0, 30.0
TICK_SECONDS = 0.25
MOST_HOSTS = 8
STATUS_WIDTH = 160
# The name of a role's task starts with its file, as in "swarm: Join | Join the workers".
FILE_PREFIX = re.compile(r"^(\w+: )[\w ]+ \| ")
ASKING_CALLS = (
    "project_files.init",
    "project_additions.add",
    "project_backups.prepare",
    "project_backups.store",
)


def title(task: Any) -> str:
    """Return a task's name, prefixed with its role's short name."""
    return str(task.get_name()).strip().removeprefix("monsterstack.swarm.").replace(" : ", ": ", 1)


def short_title(task: Any) -> str:
    """Return the title for a progress line, without the name of the task's file."""
    return FILE_PREFIX.sub(r"\1", title(task))


def on_hosts(hosts: Sequence[str]) -> str:
    """Return a phrase such as ` on m1, m2`, or "" for the controller alone."""
    if list(hosts) == ["localhost"]:
        return ""
    more = f" and {len(hosts) - MOST_HOSTS} more" if len(hosts) > MOST_HOSTS else ""
    return f" on {', '.join(hosts[:MOST_HOSTS])}{more}"


class Heartbeat:
    """Knows which task each host runs. Times are seconds of time.monotonic()."""

    def __init__(self, display: Any, now: float) -> None:
        self.running: dict[str, tuple[str, float]] = {}  # by host: the task's title and start
        self.printed_at = now
        self._display = display
        self._printed = printing.last_printed()
        self._stopped = threading.Event()
        self._thread = threading.Thread(target=self._work, daemon=True)

    def start(self) -> None:
        """Start the thread. It may print, because Ansible locks stdout while it forks."""
        self._thread.start()
        atexit.register(self.stop)

    def stop(self) -> None:
        self._stopped.set()
        self._thread.join(1)

    def tick(self, now: float) -> None:
        """Print a line if one is due."""
        if (printed := printing.last_printed()) != self._printed:
            self._printed, self.printed_at = printed, now
        running = self.running.copy()
        patience = BRIEF_SILENT_SECONDS if printing.Output.brief else SILENT_SECONDS
        if not running or now - self.printed_at < patience:
            return
        name, since = min(running.values(), key=lambda one: one[1])
        hosts = [host for host, (task, _since) in running.items() if task == name]
        details = "; ".join(dict.fromkeys(filter(None, map(progress.status, hosts))))
        what = (
            textwrap.shorten(details, STATUS_WIDTH, placeholder=" …") or f"{name}{on_hosts(hosts)}"
        )
        # Many short tasks are silent too. The newest gets no name, because it may be skipped.
        is_long = now - since >= 3
        line = f"still waiting ({now - since:.0f} s): {what}" if is_long else "still working"
        progress.event(self._display, line)
        self._printed, self.printed_at = printing.last_printed(), now

    def _work(self) -> None:
        while not self._stopped.wait(TICK_SECONDS):
            with suppress(OSError, ValueError):  # stdout is closed
                self.tick(time.monotonic())
                # Ansible does not flush, so a CI log would get a task's lines when the task ends.
                sys.stdout.flush()


class CallbackModule(CallbackBase):
    """Tells the heartbeat when tasks start and end."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "notification"
    CALLBACK_NAME = "heartbeat"

    def __init__(self) -> None:
        super().__init__()
        self.disabled = printing.Output.concise  # that callback has its own heartbeat
        self._title = ""

    def v2_playbook_on_start(self, playbook: Any) -> None:
        del playbook
        self._heartbeat = Heartbeat(self._display, time.monotonic())
        self._heartbeat.start()

    def v2_playbook_on_task_start(self, task: Any, is_conditional: bool) -> None:
        del is_conditional
        self._title = short_title(task)  # only now is the name templated
        if not printing.Output.concise:  # other callbacks print each task
            self._heartbeat.printed_at = time.monotonic()

    def v2_playbook_on_handler_task_start(self, task: Any) -> None:
        self.v2_playbook_on_task_start(task, False)

    def v2_runner_on_start(self, host: Any, task: Any) -> None:
        progress.set_status(host.get_name(), "")
        # Ansible's prompt switches the terminal to raw mode.
        action = task.action.rpartition(".")[2]
        asks = call_of(task) in ASKING_CALLS
        if not (asks or (action == "pause" and "prompt" in task.args)):
            self._heartbeat.running[host.get_name()] = (self._title, time.monotonic())

    def v2_runner_on_ok(self, result: Any) -> None:
        self._ended(result)

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        del ignore_errors
        self._ended(result)

    def v2_runner_on_skipped(self, result: Any) -> None:
        self._ended(result)

    def v2_runner_on_unreachable(self, result: Any) -> None:
        self._ended(result)

    def v2_playbook_on_stats(self, stats: Any) -> None:
        del stats
        self._heartbeat.stop()

    def _ended(self, result: Any) -> None:
        self._heartbeat.running.pop(result.host.get_name(), None)
