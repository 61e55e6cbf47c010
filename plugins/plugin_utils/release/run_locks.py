# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Track and renew, on the controller, the locks that one run of ansible-playbook holds.

Every task is a separate process, so the shared state is in the run's temporary folder, which
Ansible removes on any orderly exit.
"""

import contextlib
import dataclasses
import os
import shutil
import signal
import time
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ...module_utils.engine import lock
from ...module_utils.engine.daemon import detach
from .._compat import cli_option, controller_pid, detach_display
from ..output.printing import told
from ..runtime import node_cache
from ..runtime.outliving import run_module

MODULE = "monsterstack.swarm._stack_lock"
LOOK_SECONDS = 0.5


class RunLocks:
    """Names of the locks of the run whose main process is `pid`."""

    def __init__(self, pid: int, folder: Path | None = None) -> None:
        self.pid = pid
        self.begun = lock.begun(pid)
        self.tmp = Path(constants.DEFAULT_LOCAL_TMP) if folder is None else folder
        # Each lock has its own file, because several tasks take locks at the same time.
        self._held = self.tmp / "monsterstack-locks"
        self._keeper = self.tmp / "monsterstack-locks.keeper"
        self._lost = self.tmp / "monsterstack-locks.lost"

    def owner(self) -> dict[str, Any]:
        played = ", ".join(Path(name).name for name in cli_option("args") or ())
        return dataclasses.asdict(lock.this_owner(self.pid, playbook=played))

    @property
    def names(self) -> set[str]:
        """The names of the locks that this run holds."""
        return {path.name for path in self._held.glob("*")}

    def taken(self, name: str) -> None:
        self._held.mkdir(exist_ok=True)
        (self._held / name).touch()
        if name in (missed := self._missed()):
            self.note_lost(missed - {name})

    def released(self, name: str) -> None:
        (self._held / name).unlink(missing_ok=True)
        if not self.names:
            self.end_keeper()

    def lost(self) -> bool:
        """Return whether another run has taken over one of this run's locks."""
        # A renewal also misses a lock that another stack's task is just releasing.
        return not self.names.isdisjoint(self._missed())

    def _missed(self) -> set[str]:
        try:
            return set(self._lost.read_text(encoding="utf-8").split())
        except OSError:
            return set()

    def note_lost(self, names: set[str]) -> None:
        with contextlib.suppress(OSError):
            self._lost.write_text(" ".join(names), encoding="utf-8")

    def runs(self) -> bool:
        """Return whether the run's main process is still alive."""
        return lock.runs(self.pid, self.begun)

    # The keeper is the background process that renews the locks.

    def hold(self, name: str, action: ActionBase, task_vars: dict[str, Any] | None) -> None:
        """Let a lock be renewed through the action's host until the run is over."""
        given = {key: value for key, value in action._task.args.items() if key == "docker_host"}
        given["owner"] = self.owner()

        def renew() -> list[str]:
            result = run_module(action, {**given, "state": "renewed"}, task_vars, MODULE)
            if "names" not in result:
                raise AnsibleActionFail(str(result.get("msg")))
            return list(result["names"])

        def give_back(held: str) -> None:
            is_cluster = held == lock.CLUSTER
            scope = {"scope": "cluster"} if is_cluster else {"stack": held.removesuffix("_lock")}
            run_module(action, {**given, **scope, "state": "released"}, task_vars, MODULE)

        self.taken(name)
        self.start_keeper(renew, give_back)

    def end_keeper(self) -> None:
        """Stop the keeper, if one is running."""
        try:
            pid, begun = self._keeper.read_text(encoding="utf-8").split()
        except OSError, ValueError:
            return
        # Compare the start time too, because the pid may have been reused.
        if lock.begun(int(pid)) == begun:
            with contextlib.suppress(ProcessLookupError):
                os.kill(int(pid), signal.SIGTERM)
        self._keeper.unlink(missing_ok=True)

    def start_keeper(
        self, renew: Callable[[], list[str]], give_back: Callable[[str], None]
    ) -> None:
        """Start a keeper that renews the locks until the run ends, replacing any earlier one.

        `renew` returns the renewed names. Both callbacks may raise any exception while no manager
        is reachable.
        """
        self.end_keeper()

        def work() -> None:
            detach_display()
            self.keep(renew, give_back)

        detach(work)

    def keep(self, renew: Callable[[], list[str]], give_back: Callable[[str], None]) -> None:
        """Renew the locks while the run is alive. This is the keeper's main loop.

        After an orderly exit, which removes the run's folder, the locks are released. A killed run
        may have left a task running, so its locks are left to expire.
        """
        me = os.getpid()
        self._keeper.write_text(f"{me} {lock.begun(me)}", encoding="utf-8")
        due = time.monotonic() + lock.RENEW_SECONDS
        names = self.names
        while self.runs():
            time.sleep(LOOK_SECONDS)
            names = self.names if self._held.exists() else names
            if time.monotonic() < due or not names:
                continue
            due = time.monotonic() + lock.RENEW_SECONDS
            with contextlib.suppress(Exception):  # no manager responds; retry in the next round
                renewed = set(renew())
                # Read again: a task may have released a lock meanwhile.
                if missed := (names & self.names) - renewed:
                    self.note_lost(missed)
        if self._held.exists():  # a late renewal recreates the run's folder, but not this one
            return
        # Recreate the folder, because Ansible builds the modules that it sends in it.
        self.tmp.mkdir(mode=0o700, exist_ok=True)
        try:
            for name in names:
                with contextlib.suppress(Exception):
                    give_back(name)
        finally:
            with contextlib.suppress(FileNotFoundError):
                shutil.rmtree(self.tmp)


class OwnedAction(ActionBase):
    """An action whose module may wait for long: it renews the run's locks meanwhile.

    The action fails at once if the run has lost a lock. With `says_lines` the `lines` of the
    module's result are printed.
    """

    says_lines = False

    def owned(self, args: Mapping[str, Any], task_vars: dict[str, Any] | None) -> dict[str, Any]:
        """Run the module of this name with the owner of the run's locks."""
        locks = RunLocks(controller_pid())
        if locks.lost() and not self._task.check_mode:
            raise AnsibleActionFail(lock.LOST)
        node_cache.use(self)
        given = {**args, "lock_owner": locks.owner() if locks.names else None}
        return dict(self._execute_module(module_args=given, task_vars=task_vars))

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        super().run(tmp, task_vars)
        return told(self, self.owned(self._task.args, task_vars), task_vars, self.says_lines)
