# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_recovery: see the module of that name for its documentation."""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence
from dataclasses import asdict
from functools import partial
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError

from ..module_utils.credential.plan import CLUSTER_FILE, REGISTRY
from ..module_utils.engine.recovery_record import Record
from ..module_utils.model.api import Api
from ..module_utils.model.codec import decode
from ..module_utils.model.run import flag, names_in
from ..module_utils.recovery import data as recovery_data
from ..module_utils.recovery import plan as recovery_plan
from ..module_utils.recovery import report as recovery_report
from ..module_utils.recovery.data import Existing, Seen, Volume
from ..module_utils.recovery.plan import PLACEHOLDERS, Plan, RecoveryError, Request, Swarm
from ..module_utils.recovery.report import NOT_RESTORED, RESTORED, Item
from ..module_utils.stackfile.postgres_proxy import POSTGRES
from ..module_utils.stackfile.routes import EDGE
from ..module_utils.volumes import saved_restore
from ..plugin_utils.databases import postgres
from ..plugin_utils.output import printing, questions
from ..plugin_utils.preflight import recoveries
from ..plugin_utils.preflight.context import Context
from ..plugin_utils.preflight.projects import Projects
from ..plugin_utils.preflight.skip_checks import RECOVERS
from ..plugin_utils.release import stack_reader
from ..plugin_utils.runtime.controller_action import ControllerAction
from ..plugin_utils.scaffold import further_run

STEPS = (
    *("plan", "cluster", "repository", "postgres", "check_postgres", "placeholders"),
    *("volumes", "choose", "restore", "release", "report"),
)
SPEC: dict[str, Any] = {
    "step": {"type": "str", "choices": list(STEPS), "required": True},
    "results": {"type": "dict", "default": {}},
}
# A further run gets all extra variables of this one, and reads only some of them.
PASSED_ON = ("data", "existing", "from_cluster", "rehearsal", "release_do", "snapshot", "without")
AGAIN = "The recovery is not complete. Fix the cause above, and run the same command again."


class ActionModule(ControllerAction):
    """Each step is a method. It raises RecoveryError or returns the task's result."""

    spec = SPEC

    def work(self, args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        self._context = Context(self._loader, self._templar, task_vars)
        self._values, self._results = self._context.values, args["results"]
        try:
            return {"changed": False, **getattr(self, f"_step_{args['step']}")()}
        except (AnsibleError, OSError, RecoveryError, ValueError) as problem:
            return printing.refuse(self, str(problem))

    def _step_plan(self) -> dict[str, Any]:
        context, values = self._context, self._values
        further_run.check_options()
        stacks = context.listed or [context.run.stack]
        if self._is_narrowed:
            shared = [name for name in (POSTGRES, EDGE) if name in stacks]
            stacks = list(dict.fromkeys([*shared, context.run.stack]))
        request = Request(
            stacks=stacks,
            is_guest=Projects(context).is_guest,
            has_repository=bool(values.get("volume_backup_repository")),
            postgres=self._postgres_repository() if POSTGRES in stacks else None,
            is_rehearsal=flag(values, "rehearsal"),
            discards=values.get("data") == "lost",
            without=self._without,
        )
        plan = recovery_plan.plan(self._swarm, request)
        printing.say(self._display, plan.lines)
        asks = (plan.creates or plan.discards) and not self._task.check_mode
        if asks and questions.is_declined(self._display, "Continue?"):
            raise RecoveryError("Nothing was changed.")
        has_work = bool(plan.releases or plan.postgres)
        return {**asdict(plan), "is_guest": request.is_guest, "changed": has_work}

    def _step_cluster(self) -> dict[str, Any]:
        """Set up engines, swarm and registry. A real recovery inherits the credentials folder."""
        run = self._context.run
        states = {self._context.hosts.facts(name)["swarm"]["state"] for name in run.nodes}
        if states == {"inactive"} and not flag(self._values, "rehearsal"):
            Path(run.folders.credentials, CLUSTER_FILE).unlink(missing_ok=True)
        return self._run("site", more=["--skip-tags=stack,volume_backup"])

    def _step_repository(self) -> dict[str, Any]:
        """Return the stacks that have snapshots."""
        stacks = {one["stack"] for one in self._snapshots} - {"", REGISTRY, POSTGRES}
        if not stacks and not self._plan.postgres and self._plan.restores:
            raise RecoveryError(
                "The repository has no snapshot of any stack. Check volume_backup_repository."
            )
        return {"stacks": sorted(stacks)}

    def _step_postgres(self) -> dict[str, Any]:
        confirmed = {} if flag(self._values, "rehearsal") else {"data": "lost"}
        return self._run("site", stack=POSTGRES, **confirmed)

    def _step_check_postgres(self) -> dict[str, Any]:
        has_data = any(one["is_recovered"] or self._has_survived(one) for one in self._members)
        if not has_data and POSTGRES not in self._without:
            raise RecoveryError(
                "PostgreSQL has started empty, because its repository has no backup. If "
                "postgres_env.REPOSITORY is wrong, correct it, reinstall the server, and run this "
                "again. Only to go on with empty databases, add -e without=postgres."
            )
        return {}

    def _step_placeholders(self) -> dict[str, Any]:
        """Build the images, pin the volumes, and deploy services that have no tasks."""
        for stack in self._plan.restores:
            self._run("rolling_update", stack=stack, release_do=PLACEHOLDERS, probe="false")
        return {"changed": True}

    def _step_volumes(self) -> dict[str, Any]:
        stacks, mounted = self._results["stacks"], self._results["listed"]["volumes"]
        found = recovery_data.volumes_of(stacks, mounted, self._snapshots)
        return {"volumes": [dict(vars(one)) for one in found]}

    def _step_choose(self) -> dict[str, Any]:
        existing = Existing(self._results["existing"])
        work = recovery_data.plan(self._record, self._volumes, self._seen, existing)
        printing.say(self._display, [f"{name} keeps the data that it has." for name in work.kept])
        volumes = [dict(vars(one)) for one in self._volumes if one.name not in work.kept]
        return {"runs": work.runs, "volumes": volumes}

    def _step_restore(self) -> dict[str, Any]:
        source = {name: str(value) for name, value in self._results["source"].items() if value}
        for variables in self._results["runs"]:
            self._run("volume_restore", **variables, **source)
        return {"changed": bool(self._results["runs"])}

    def _step_release(self) -> dict[str, Any]:
        if not (self._results["plan"]["is_guest"] or self._is_narrowed):
            return self._run("site")
        playbook = "rolling_update" if self._results["plan"]["is_guest"] else "site"
        for stack in self._plan.releases:
            self._run(playbook, stack=stack)
        return {"changed": True}

    def _step_report(self) -> dict[str, Any]:
        record, now, snapshots = self._record, time.time(), self._snapshots
        found = recovery_report.items(record, self._volumes, self._seen, snapshots)
        statuses = [one.get("status") or {} for one in self._results["statuses"]]
        databases = {name for one in statuses for name in one.get("database_names") or ()}
        for member in self._members[:1]:
            is_restored = member["is_recovered"] and not self._has_survived(member)
            state, at = (RESTORED, member["time"]) if is_restored else (NOT_RESTORED, None)
            found.insert(0, Item(POSTGRES, "all databases", state, at))
        others = recovery_report.waiting(record, self._swarm.running, snapshots, databases)
        printing.say(self._display, recovery_report.lines(record, found, others, now))
        backed_up = (snapshot["volume"] for snapshot in snapshots)
        printing.say(self._display, saved_restore.reminders(record.ready, backed_up))
        rows = [asdict(one) for one in found]
        return {"recovery": {"rehearsal": record.is_rehearsal, "data": rows, "waiting": [*others]}}

    def _run(self, playbook: str, **variables: Any) -> dict[str, Any]:
        show = partial(printing.say, self._display, quoted=True)
        variables[RECOVERS] = True
        own = [*PASSED_ON, RECOVERS]
        if not further_run.run(playbook, show, values=self._values, own=own, **variables):
            raise RecoveryError(AGAIN)
        return {"changed": True}

    def _postgres_repository(self) -> str | None:
        """Return where PostgreSQL restores from, or None for another stack of that name."""
        stack, templar = self._context.locate(POSTGRES), self._values.templar
        if not postgres.is_cluster(stack):
            return None
        env = stack_reader.of_inventory(templar, POSTGRES, ("env",))[0].get("env", {})
        env = postgres.completed_env(templar, stack, env)
        return str(env.get("REPOSITORY") or env.get("RESTORE_FROM") or "")

    def _has_survived(self, member: Api) -> bool:
        return bool(member["created"] < self._record.began)

    @property
    def _is_narrowed(self) -> bool:
        return bool(self._context.listed) and "stack" in self._values

    @property
    def _without(self) -> list[str]:
        return names_in(self._results["without"])

    @property
    def _swarm(self) -> Swarm:
        return recoveries.swarm_of(self._context)

    @property
    def _plan(self) -> Plan:
        return decode(Plan, self._results["plan"])

    @property
    def _record(self) -> Record:
        return Record.of(self._results["record"])

    @property
    def _snapshots(self) -> Sequence[Api]:
        return list(self._results["listed"]["snapshots"])

    @property
    def _volumes(self) -> list[Volume]:
        return [Volume(**one) for one in self._results["volumes"]]

    @property
    def _members(self) -> list[Api]:
        return [one["postgres"] for one in self._results["found"].values() if one["postgres"]]

    @property
    def _seen(self) -> Mapping[str, Mapping[str, Seen]]:
        seen: dict[str, dict[str, Seen]] = {}
        for host, found in self._results["found"].items():
            for name, one in found["seen"].items():
                seen.setdefault(name, {})[host] = Seen(**one)
        return seen
