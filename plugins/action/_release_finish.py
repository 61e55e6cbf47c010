# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_release_finish: see the module of that name for its documentation."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import asdict, replace
from typing import Any

from ..module_utils.engine import lock
from ..module_utils.release import ended
from ..module_utils.release.outcome import (
    KEEP_SPREAD,
    LEFTOVER_JOBS,
    USUAL_PACE,
    ReleaseOutcome,
    hook_failure,
)
from ..module_utils.release.release_plan import ReleasePlan, file_head
from ..plugin_utils import printing, progress
from ..plugin_utils._compat import controller_pid
from ..plugin_utils.run_locks import RunLocks
from ..plugin_utils.stack_role import StackAction


class ActionModule(StackAction):
    """Makes the outcome, and lets the manager do what follows from it."""

    def work(self) -> dict[str, Any]:
        after = self._task.args.get("after", "smoke")
        plan, compared = self.planned()
        if after in ("verdict", "smoke"):
            results = ("__stack_deployed", "__stack_watched", "stack_result")
            deployed, canary, judged = map(self.registered, results)
            smoke = self.registered("__stack_smoked") if after == "smoke" else {}
            outcome = ReleaseOutcome.of(plan, compared, deployed, canary, judged, smoke)
            printing.say(self._display, outcome.remarks)
            return self._finish(plan, compared, outcome, "", {})
        if after == "step":
            step, result = map(self.registered, ("__stack_step", "ansible_failed_result"))
            outcome = ReleaseOutcome.of_step(plan, compared, step, result, _secrets(compared))
            return {
                "changed": False,
                "outcome": asdict(outcome),
                "to_explain": [*result.get("ended", ()), *result.get("unpulled", ())],
                **self._rollback(plan, outcome),
            }
        earlier = self.registered("stack_record")
        if after == "hook":
            hook = self._templar.template(self.variables["__stack_hook"])
            # Not evaluated: its arguments may be what failed.
            task = (self.variables.get("ansible_failed_task") or {}).get("name") or "an include"
            why = self.registered("ansible_failed_result").get("msg", "")
            verdict = earlier.get("outcome", {}).get("verdict", "failed")
            return printing.refuse(self, hook_failure(plan, hook, task, why, verdict))
        outcome = ReleaseOutcome(**earlier["outcome"])
        if after == "rollback":
            causes = ended.explain(self.registered("__stack_ended").get("results", ()))
            last, restored = map(self.registered, ("__stack_last", "__stack_restored"))
            outcome = outcome.explained(plan, causes, last, restored)
            return {**earlier, "changed": False, "outcome": asdict(outcome)}
        if after == KEEP_SPREAD:
            outcome = outcome.respread(plan, self.registered("__stack_spread"))
        return self._finish(plan, compared, outcome, after, earlier)

    def _finish(
        self,
        plan: ReleasePlan,
        compared: Mapping[str, Any],
        outcome: ReleaseOutcome,
        after: str,
        earlier: Mapping[str, Any],
    ) -> dict[str, Any]:
        following = outcome.next_step(plan, after)
        call: dict[str, Any] = {}
        # The record has the services' specs, so it waits until they are final.
        if following not in (KEEP_SPREAD, USUAL_PACE) and after != LEFTOVER_JOBS:
            if plan.deploys:
                call["record"] = self._record(compared, outcome)
                call["folder"] = compared["request"]["folder"]
            # Also when there was nothing to deploy: an older pipeline would bring other files.
            if plan.pipeline and (plan.dry or outcome.good):
                call["pipeline"] = plan.pipeline
        # Only after convergence: until then the old release may come back and need what it used.
        if (
            plan.prunes
            and (plan.dry or outcome.good)
            and following not in (KEEP_SPREAD, USUAL_PACE, LEFTOVER_JOBS)
        ):
            call |= {"leaving": plan.leaving, "keep": _secrets(compared)}
        locks, name = RunLocks(controller_pid()), lock.config_name(plan.stack)
        if plan.unlocks and not following and name in locks.names:
            call["lock_owner"] = locks.owner()

        answer = self.call({**call, "stack": plan.stack}) if call else {"changed": False}
        if answer.get("failed"):
            return printing.told(self, answer, self.variables)
        if answer.pop("unlocked", False):
            locks.released(name)
        if "number" in answer:
            outcome = replace(outcome, record={**outcome.record, "number": answer["number"]})
        more = self._rollback(plan, outcome)
        return {**earlier, **answer, **more, "next": following, "outcome": asdict(outcome)}

    def _rollback(self, plan: ReleasePlan, outcome: ReleaseOutcome) -> dict[str, Any]:
        """For rollback.yml: whether it runs, and the first lines of the file that it leaves."""
        if plan.current and outcome.rolls_back(plan):
            progress.event(self._display, f"rolling back to release {plan.current['number']}")
        return {"rolls_back": outcome.rolls_back(plan), "head": file_head(plan.stack)}

    def _record(self, compared: Mapping[str, Any], outcome: ReleaseOutcome) -> dict[str, Any]:
        """The options of stack_release."""
        return {
            "stack": outcome.stack,
            "tag": outcome.tag,
            "verdict": outcome.verdict,
            "compose": compared["compose"],
            "given_sha256": compared["given_sha256"],
            "secrets": _secrets(compared),
            "restores": compared["request"]["recorded"],
            "who": str(self.given("who")),
            "keep": self.number("releases_kept"),
            **{name: self.given(name) for name in ("tag_from", "scale")},
        }


def _secrets(compared: Mapping[str, Any]) -> list[str]:
    return list(compared["request"]["secret_names"].values())
