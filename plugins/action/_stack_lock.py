# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""stack_lock: see the module of that name for its documentation.

Only the controller can see whether a playbook that took a lock here is still there, and only a
process of the controller can renew a lock while images are built.
"""

import os
import random
import time
from collections.abc import Mapping
from typing import Any

from ..module_utils.engine import envelope, lock
from ..module_utils.records import history
from ..module_utils.records.migration import read_migrated
from ..plugin_utils._compat import controller_pid
from ..plugin_utils.output import printing
from ..plugin_utils.release.run_locks import OwnedAction, RunLocks
from ..plugin_utils.runtime import node_cache

# The range of seconds between attempts. It is random so that two waiting runs stop colliding.
PAUSE = (3.0, 6.0)


def stack_state(stack: str, sealed: str, key: str) -> dict[str, Any]:
    """Return history.summary of the objects that the module has read."""
    configs, services, secrets = envelope.unseal(sealed, key)
    running = history.running_state(services, stack)
    return history.summary(read_migrated(configs), running, secrets)


class ActionModule(OwnedAction):
    """Runs the module on the manager, and handles waiting and takeovers on the controller."""

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        super(OwnedAction, self).run(tmp, task_vars)
        node_cache.use(self)
        args = {k: v for k, v in self._task.args.items() if k not in ("owner", "replace")}
        # The lock belongs to ansible-playbook, this worker's parent, for as long as it runs.
        self._run_locks = RunLocks(controller_pid())
        args["owner"] = self._run_locks.owner()
        cluster = args.get("scope") == "cluster"
        name = lock.config_name(None if cluster else str(args.get("stack") or "?"))
        state = args.get("state")
        if state == "taken":
            return self._take(args, name, task_vars)
        if state == "released":
            return self._release(args, name, task_vars)
        # Print the result only if the user named a lock to free.
        return self._run_module(args, task_vars, lines=bool(args.get("name")))

    def _run_module(
        self, args: Mapping[str, Any], task_vars: dict[str, Any] | None, lines: bool = False
    ) -> dict[str, Any]:
        if args.get("state") == "taken":
            args = {**args, "envelope_key": envelope.new_key()}
        answer = self._execute_module(module_args=args, task_vars=task_vars)
        if sealed := answer.pop("sealed", None):
            answer |= stack_state(str(args["stack"]), sealed, args["envelope_key"])
        return printing.told(self, answer, task_vars, lines)

    def _take(
        self, args: dict[str, Any], name: str, task_vars: dict[str, Any] | None
    ) -> dict[str, Any]:
        began, wait = time.monotonic(), int(args.get("wait") or 0)
        announced = False
        while True:
            result = self._try(args, task_vars)
            waited = round(time.monotonic() - began, 1) if announced else 0.0
            if result.get("failed"):
                return result
            if not result["others"]:
                break
            what = "cluster" if name == lock.CLUSTER else f"stack {args['stack']}"
            if all(held["holder"].get("playbook") == lock.CLEAN_UP for held in result["others"]):
                wait = max(wait, lock.CLEAN_UP_SECONDS)
            if time.monotonic() >= (deadline := began + wait):
                text = lock.refusal(what, result["others"], waited)
                return printing.refuse(self, text)
            if not announced:
                held = "; ".join(map(lock.held_by, result["others"]))
                self._display.display(f"waiting up to {wait} s: {held}")
            announced = True
            time.sleep(min(random.uniform(*PAUSE), max(0.0, deadline - time.monotonic())))
        if result["held"]:
            self._run_locks.hold(name, self, task_vars)
        worked = announced or bool(result.get("recovered"))
        return {**result, "waited": waited, "others_worked": worked}

    def _try(self, args: dict[str, Any], task_vars: dict[str, Any] | None) -> dict[str, Any]:
        """Try to take the lock, replacing locks of runs that have ended on this controller."""
        # Only the controller sees that an owner has ended, which spares the module's long watch.
        result = self._run_module({**args, "watch": False}, task_vars)
        if result.get("failed") or not (others := result["others"]):
            return result
        dead = self._dead_locks(others)
        # While another holder is alive, taking over the dead locks would not help.
        if any(held["id"] not in dead and held["ends"] > 0 for held in others):
            return result
        result = self._run_module({**args, "replace": list(dead)}, task_vars)
        if result.get("failed"):
            return result
        did = "would recover" if self._task.check_mode else "recovered"
        for held in (*result["recovered"], *(held for held in others if held["id"] in dead)):
            why = dead.get(held["id"], "it expired")
            self._display.warning(
                f"{did} the lock of the {held['scope']} from {held['owner']}: {why}."
            )
        return result

    def _dead_locks(self, others: list[dict[str, Any]]) -> dict[str, str]:
        """Return {lock id: why its owner is gone}, as far as this controller can tell."""
        here = lock.this_owner(os.getpid())
        dead = {}
        for other in others:
            try:
                owner = lock.owner_from(other["holder"])
            except ValueError:
                continue  # such a lock expires by itself
            why = lock.gone(owner, here, lock.runs(owner.pid, owner.begun))
            if why:
                dead[other["id"]] = why
        return dead

    def _release(
        self, args: dict[str, Any], name: str, task_vars: dict[str, Any] | None
    ) -> dict[str, Any]:
        if name not in self._run_locks.names:
            # This run does not hold the lock, so there is nothing to ask the manager.
            return {"changed": False, "held": False, "msg": "This run does not hold the lock."}
        result = self._run_module(args, task_vars)
        if not result.get("failed"):
            self._run_locks.released(name)
        return result
