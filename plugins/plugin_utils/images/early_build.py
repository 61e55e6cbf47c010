# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build a deploy's changed sources in the background, while preflight and the lock go on.

The builder keeps the images without a name (built_images.py), so a rejected run tags and pushes
nothing. The release still decides by itself which images it needs, so a wrong guess only costs
time. It reads the background process's messages from a file of the run.
"""

from __future__ import annotations

import json
import os
import signal
import sys
import threading
import time
from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ...module_utils.engine import lock
from ...module_utils.engine.daemon import detach
from ...module_utils.images import base_images
from ...module_utils.images.supply_order import Order
from ...module_utils.model.api import Api
from .. import _compat
from ..output import printing

# The kinds of messages, beside those of module_utils/engine/progress.py.
PROCESS, BUILDS, FAILURE = "process", "builds", "failure"
# BuildKit writes this when a step's command fails. Any other failure may be due to a login that
# the release has renewed since, and is quick to repeat.
STEP_FAILED = "did not complete successfully"
PAUSE_SECONDS = 0.05


def fingerprints(order: Order) -> list[str]:
    """Return a text for each planned build, which tells whether two orders have the same one."""
    return [
        f"{plan['image']['name']}:{plan['image']['tag']} {plan['seed']} "
        + base_images.label(base_images.pins_of(plan, order.bases.get(plan["key"], {})))
        for plan in order.plans
    ]


def changed_plans(plans: Sequence[Api], facts: Collection[Api]) -> list[dict[str, Any]]:
    """Return the plans whose sources are those of no image on any node."""
    seeds = {seed for host in facts for seed in host.get("sources", {}).values()}
    return [dict(plan) for plan in plans if plan["seed"] not in seeds]


@dataclass(frozen=True)
class EarlyBuild:
    """`file` has a line of JSON for each message: its kind and its content."""

    file: Path

    @classmethod
    def of_run(cls) -> EarlyBuild:
        return cls(printing.run_file("early-build"))

    def start(self, work: Callable[[], object], controller: int) -> None:
        """Do the work in a process that ends with the process `controller` at the latest."""
        begun = lock.begun(controller)

        def watch() -> None:
            while lock.runs(controller, begun):
                time.sleep(4 * PAUSE_SECONDS)
            os.kill(os.getpid(), signal.SIGTERM)

        def run() -> None:
            _compat.detach_display()
            # An exception releases Ansible's lock on its modules, which the tasks share.
            signal.signal(signal.SIGTERM, lambda *_args: sys.exit())
            try:
                self.write(PROCESS, [os.getpid(), lock.begun(os.getpid())])
                threading.Thread(target=watch, daemon=True).start()
                work()
            finally:
                # This ends the process and its ssh, and the module then cancels the build.
                signal.signal(signal.SIGTERM, signal.SIG_DFL)
                os.killpg(0, signal.SIGTERM)

        detach(run)

    def write(self, kind: str, content: object) -> None:
        with self.file.open("a", encoding="ascii") as file:
            file.write(f"{json.dumps([kind, content])}\n")

    def finish(self, needed: Collection[str], receive: Callable[[str, str], None]) -> list[str]:
        """Wait for the build and pass on its progress, or cancel it if it is not `needed`.

        Returns the error's lines if a step of a needed build has failed, else [].
        """
        failure: list[str] = []
        for kind, content in self._messages():
            if kind == PROCESS:
                pid, begun = content
            elif kind == BUILDS and not set(content) <= set(needed):
                if lock.runs(pid, begun):
                    with suppress(ProcessLookupError):
                        os.kill(pid, signal.SIGTERM)
                break
            elif kind == FAILURE:
                failure = content
            elif kind != BUILDS:
                receive(kind, content)
        self.file.unlink(missing_ok=True)
        return failure if any(STEP_FAILED in line for line in failure) else []

    def _messages(self) -> Iterator[tuple[str, Any]]:
        """Yield the messages until the process has ended. Without a process there are none."""
        process, rest = None, ""
        with suppress(FileNotFoundError), self.file.open(encoding="ascii") as file:
            while True:
                has_ended = process is not None and not lock.runs(*process)
                *lines, rest = (rest + file.read()).split("\n")
                for kind, content in map(json.loads, lines):
                    process = content if kind == PROCESS else process
                    yield kind, content
                if has_ended or process is None:
                    return
                time.sleep(PAUSE_SECONDS)
