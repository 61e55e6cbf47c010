"""An Ansible callback that writes each task's times to the TSV file named in TASK_TIMES.

`main` is the processor time of ansible-playbook itself, and `forks` that of its ended children.
A fork that ends late counts for the next task. The file named in TASK_STARTS gets each task's name
when the task starts. The first row begins at the monotonic time TASK_TIMES_START, if that is set.
"""

import os
import time
from pathlib import Path
from typing import Any

from ansible.plugins.callback import CallbackBase


def read_clocks() -> tuple[float, float, float]:
    """Return wall seconds, and the processor seconds of this process and of its children."""
    used = os.times()
    return time.monotonic(), used.user + used.system, used.children_user + used.children_system


class CallbackModule(CallbackBase):  # type: ignore[misc]  # ansible-core has no types
    """Appends a row when a task ends, so an interrupted run has a profile too."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "task_times"

    def __init__(self) -> None:
        super().__init__()
        self._path = Path(os.environ.get("TASK_TIMES", os.devnull))
        self._path.write_text("wall\tmain\tforks\thosts\tskipped\ttask\n", encoding="utf-8")
        self._begin("(start)")
        if start := os.environ.get("TASK_TIMES_START"):
            self._began = (float(start), 0.0, 0.0)

    def v2_playbook_on_task_start(self, task: Any, is_conditional: bool) -> None:
        del is_conditional
        self._write_row()
        self._begin(task.get_name())

    def v2_runner_on_start(self, host: Any, task: Any) -> None:
        del host, task
        self._hosts += 1

    def v2_runner_on_skipped(self, result: Any) -> None:
        del result
        self._skipped += 1

    def v2_playbook_on_stats(self, stats: Any) -> None:
        del stats
        self._write_row()

    def _begin(self, name: str) -> None:
        self._name, self._began = name, read_clocks()
        self._hosts = self._skipped = 0
        with Path(os.environ.get("TASK_STARTS", os.devnull)).open("a", encoding="utf-8") as file:
            print(name, file=file)

    def _write_row(self) -> None:
        spent = [f"{now - then:.2f}" for now, then in zip(read_clocks(), self._began, strict=True)]
        with self._path.open("a", encoding="utf-8") as file:
            print(*spent, self._hosts, self._skipped, self._name, sep="\t", file=file)
