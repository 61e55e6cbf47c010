# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_release_finish: see the module of that name for its documentation."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from ..module_utils.engine import lock
from ..module_utils.model.codec import decode, encode
from ..module_utils.model.redaction import masked_lines
from ..module_utils.records import job_runs
from ..module_utils.records.stored import WATCHED
from ..module_utils.registry.expiry import Expiry
from ..module_utils.registry.retention import KEEP_DAYS
from ..module_utils.release import reminders, unjudged
from ..module_utils.release.comparison import Comparison
from ..module_utils.release.config import RecordId, ReleaseRequest
from ..module_utils.release.database_move import Writes
from ..module_utils.release.finishing import FinishCall
from ..module_utils.release.outcome import FollowUp, ReleaseOutcome, TaskResults, hook_failure
from ..module_utils.release.plan import ReleasePlan, file_head
from ..module_utils.rollout import ended
from ..module_utils.rollout.convergence import Verdict
from ..module_utils.rollout.route_result import RouteResult
from ..module_utils.stackfile.databases import full_name
from ..plugin_utils._compat import controller_pid
from ..plugin_utils.output import printing, progress
from ..plugin_utils.release import release_source
from ..plugin_utils.release.import_question import Answers
from ..plugin_utils.release.run_locks import RunLocks
from ..plugin_utils.release.secret_mask import SecretMask
from ..plugin_utils.release.stack_role import StackAction


class ActionModule(StackAction):
    """Decides the outcome, and lets the manager record, prune and unlock accordingly."""

    def work(self) -> dict[str, Any]:
        after, results = self._task.args.get("after", "verify"), self._task.args.get("results", {})
        planned = self.registered("stack_plan")
        self._plan = plan = decode(ReleasePlan, planned["work"])
        self._request = decode(ReleaseRequest, planned["request"])
        self._comparison = decode(Comparison, planned)
        self._secret_names = list(self._request.secret_names.values())
        if after == "verify":
            outcome = ReleaseOutcome.of(plan, self._comparison, decode(TaskResults, results))
            printing.say(self._display, outcome.remarks)
            return self._finish(outcome, FollowUp.NONE)
        if after == "step":
            return self._failed_step(**results)
        if after == "copy":
            outcome = ReleaseOutcome.of_copy(plan, results["failure"])
            return {"changed": False, "to_explain": [], **self._report(outcome)}
        earlier = self.registered("stack_record")
        if after == "hook":
            # The failed task is not an argument, because evaluating it may be what failed.
            task = (self.variables.get("ansible_failed_task") or {}).get("name") or "an include"
            verdict = Verdict(earlier.get("outcome", {}).get("verdict", Verdict.FAILED))
            lines = hook_failure(
                plan, results["hook"], task, self._masked(results["error"]), verdict
            )
            return printing.refuse(self, lines)
        outcome = decode(ReleaseOutcome, earlier["outcome"])
        if after == "writes":
            outcome = replace(outcome, writes=Writes.of(**results))
            return {**earlier, "changed": False, **self._report(outcome)}
        if after == "rollback":
            causes = ended.explain(results["causes"], self._request.config.nodes, self._masked)
            causes = [*causes, *reminders.about_values(self._request.config)]
            advice = self._about_jobs(earlier.get("record"))
            last, restored = results["record"], results["restored"]
            outcome = outcome.explained(plan, causes, last, restored, advice)
            return {**earlier, "changed": False, "outcome": encode(outcome)}
        if after == FollowUp.KEEP_SPREAD:
            outcome = outcome.respread(plan, results["spread"])
        if after == FollowUp.RESUME:
            outcome = outcome.resumed(plan, results["convergence"])
        result = self._finish(outcome, FollowUp(after))
        return result if result.get("failed") else {**earlier, **result}

    def _masked(self, text: str) -> str:
        """Return what a hook or a health check printed, without the stack's values and secrets."""
        mask = SecretMask(self._templar, self.variables, self._display)
        return mask(masked_lines([str(text)], self._comparison.variables)[0])

    def _failed_step(
        self, step: Mapping[str, Any], failure: Mapping[str, Any], early: Mapping[str, Any]
    ) -> dict[str, Any]:
        outcome = ReleaseOutcome.of_step(
            self._plan, self._comparison, step, failure, self._secret_names, early
        )
        tasks = [*failure.get("ended", ()), *failure.get("unpulled", ())]
        response = self._record_jobs(outcome)
        outcome = _numbered(outcome, response)
        return {"changed": False, **response, "to_explain": tasks, **self._report(outcome)}

    def _record_jobs(self, outcome: ReleaseOutcome) -> dict[str, Any]:
        """Record a release that ended in a step, because only its images can undo its jobs."""
        plan = self._plan
        has_way_back = plan.current or plan.prepare.backup
        if not (has_way_back and outcome.jobs_run(plan)) or RunLocks(controller_pid()).lost():
            return {}
        call = FinishCall(plan.stack, self._request.folder, self._record_options(outcome))
        response = self.call(call=encode(call))
        if response.get("failed"):  # the rollback and the job's log matter more
            self._display.warning(str(response.get("msg")))
            return {}
        return response

    def _about_jobs(self, record: Mapping[str, Any] | None) -> list[str]:
        """Return the advice on the jobs of this release, whose `record` it is, and earlier ones."""
        config, current = self._request.config, self._plan.current
        if not (current and current.number):
            return []
        records = [
            *([record] if record else []),
            *self.registered("stack_plan").get("releases", ()),
        ]
        newest_first = sorted(map(dict, records), key=lambda one: -one["number"])
        databases = [full_name(config.name, key) for key in config.databases]
        return job_runs.advice(config.name, current.number, newest_first, databases)

    def _finish(self, outcome: ReleaseOutcome, after: FollowUp) -> dict[str, Any]:
        plan, following = self._plan, outcome.next_step(self._plan, after)
        call = FinishCall(plan.stack, self._request.folder)
        call.withheld = outcome.withheld(plan)
        is_good = plan.dry or outcome.good
        # The record has the services' specs, so it waits until they are final.
        is_final = following not in (FollowUp.KEEP_SPREAD, FollowUp.USUAL_PACE, FollowUp.RESUME)
        if is_final and after is not FollowUp.LEFTOVER_JOBS:
            call.record = self._record_options(outcome) if plan.deploys else None
            call.unwatched = outcome.unwatched if plan.deploys else []
            # A pipeline counts without a deployment too: an older one would bring other files.
            call.pipeline = plan.finish.pipeline if is_good else 0
        # Until convergence the old release may come back and need its secrets and configs.
        if plan.finish.prunes and is_good and is_final and following is not FollowUp.LEFTOVER_JOBS:
            call.leaving, call.keep = plan.finish.leaving, self._secret_names
        locks, name = RunLocks(controller_pid()), lock.config_name(plan.stack)
        if plan.finish.unlocks and following is FollowUp.NONE and name in locks.names:
            call.lock_owner = locks.owner()

        response: dict[str, Any] = {"changed": False}
        if call.has_work:
            module = "monsterstack.swarm._release_unwatched" if call.unwatched else None
            response = self.call(module, call=encode(call), **self._clean_up(outcome))
        if response.get("failed"):
            return printing.told(self, response, self.variables)
        if outcome.good and is_final and not plan.dry:
            Answers.of(plan.stack, self.variables).forget()
        if response.pop("unlocked", False):
            locks.released(name)
        outcome = _numbered(outcome, response)
        if response.get("retired"):
            response["newly_retired"] = newly_retired(response)
        return {**response, "next": following.value, **self._report(outcome)}

    def _clean_up(self, outcome: ReleaseOutcome) -> dict[str, Any]:
        """Return the option that lets the manager remove old images without a further call."""
        registry = self._task.args.get("registry")
        if not registry or outcome.failure:
            return {}
        is_removing = boolean(registry.get("remove", True))
        days = int(registry.get("keep_days", KEEP_DAYS))
        return {"registry": encode(Expiry(registry["address"], days, is_removing))}

    def _report(self, outcome: ReleaseOutcome) -> dict[str, Any]:
        """Announce a rollback, and return the outcome with the values that rollback.yml needs."""
        plan, rolls_back = self._plan, outcome.rolls_back(self._plan)
        if plan.current and rolls_back:
            progress.event(self._display, f"rolling back to release {plan.current.number}")
        return {
            "outcome": encode(outcome),
            "rolls_back": rolls_back,
            "checks_writes": bool(plan.prepare.move) and outcome.needs_rollback(plan),
            "head": file_head(plan.stack),
            **({"attempt": self._attempt()} if outcome.in_step else {}),
        }

    def _attempt(self) -> dict[str, Any]:
        """Return the source of a release that has ended without a record, for its message."""
        known = release_source.record_options(
            self._request.config, self._comparison, self.variables
        )
        return {"source": known.get("source")}

    def _record_options(self, outcome: ReleaseOutcome) -> dict[str, Any]:
        request, plan, bodies = self._request, self._plan, self._comparison.jobs
        jobs = {name: body["image"] for name, body in bodies.items()}
        routes = [decode(RouteResult, route) for route in outcome.routes]
        faults, pages = unjudged.route_faults(routes), unjudged.pages(routes)
        return {
            **({"route_faults": faults} if faults else {}),
            **({unjudged.PAGES: pages} if pages else {}),
            **({WATCHED: False} if outcome.unwatched else {}),
            **({"debug_page": True} if outcome.hides_debug_page else {}),
            **release_source.record_options(request.config, self._comparison, self.variables),
            **({"job_images": jobs} if jobs else {}),
            **({"inherits": job_runs.BODIES} if request.config.scaled else {}),
            **({} if request.config.is_from_record else {"configured": request.config.configured}),
            **({"jobs": ran} if (ran := outcome.jobs_run(plan)) else {}),
            **({"backup": plan.prepare.backup} if plan.prepare.backup else {}),
            "stack": outcome.stack,
            "tag": outcome.tag,
            "verdict": outcome.verdict.value,
            "compose": {**self._comparison.compose, **({job_runs.BODIES: bodies} if jobs else {})},
            "given_sha256": self._comparison.given_sha256,
            "secrets": self._secret_names,
            "restores": request.config.recorded,
            "who": request.who,
            "keep": request.releases_kept,
            "tag_from": request.config.tag_from,
            "scale": request.config.scale,
        }


def _numbered(outcome: ReleaseOutcome, response: Mapping[str, Any]) -> ReleaseOutcome:
    """Return the outcome with its record's number, if the manager has recorded it."""
    if "number" not in response:
        return outcome
    return replace(outcome, record=RecordId(response["number"], outcome.tag))


def newly_retired(response: Mapping[str, Any]) -> list[str]:
    """Return the images that this release retired. Its record repeats those of earlier ones."""
    before = response["diff"]["before"].get("retired", ())
    return [image for image in response["retired"] if image not in before]
