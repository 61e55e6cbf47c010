# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_recovery: see the module of that name for its documentation."""

import time
from collections.abc import Mapping, Sequence
from dataclasses import asdict, replace
from functools import partial
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError

from ..module_utils.backup import restores
from ..module_utils.backup.releases import Release
from ..module_utils.credential.plan import CLUSTER_FILE, REGISTRY
from ..module_utils.engine.git_command import GitError
from ..module_utils.engine.recovery_record import Record
from ..module_utils.model.api import Api
from ..module_utils.model.codec import decode, encode
from ..module_utils.model.run import flag, names_in
from ..module_utils.recovery import code
from ..module_utils.recovery import data as recovery_data
from ..module_utils.recovery import plan as recovery_plan
from ..module_utils.recovery import report as recovery_report
from ..module_utils.recovery.data import Seen, Volume
from ..module_utils.recovery.database import Member, Origin, origin_of
from ..module_utils.recovery.plan import RECOVERY, Plan, RecoveryError, Request, Swarm
from ..module_utils.recovery.report import NOT_RESTORED, RESTORED, Item
from ..module_utils.stackfile.postgres_proxy import POSTGRES
from ..module_utils.stackfile.routes import EDGE
from ..module_utils.volumes import saved_restore
from ..module_utils.volumes.restored_copies import backup_name
from ..plugin_utils.databases import postgres
from ..plugin_utils.output import printing, questions
from ..plugin_utils.preflight import recovered_code, recoveries
from ..plugin_utils.preflight.context import Context
from ..plugin_utils.preflight.projects import Projects
from ..plugin_utils.preflight.skip_checks import RECOVERS
from ..plugin_utils.release import further_run, returns, stack_reader
from ..plugin_utils.runtime.controller_action import ControllerAction
from ..plugin_utils.stackfile.selection import listed_stacks

STEPS = (
    *("plan", "sources", "cluster", "repository", "earlier_postgres", "postgres", "check_postgres"),
    *("release", "volumes", "copies", "report"),
)
SPEC: dict[str, Any] = {
    "step": {"type": "str", "choices": list(STEPS), "required": True},
    "results": {"type": "dict", "default": {}},
    "typed": {"type": "dict", "required": True},
}
# A further run gets all extra variables of this one, and reads only some of them.
PASSED_ON = ("data", "existing", "from_cluster", "rehearsal", "snapshot", "sources", "without")
AGAIN = "The recovery is not complete. Fix the cause above, and run the same command again."


class ActionModule(ControllerAction):
    """Each step is a method. It raises RecoveryError or returns the task's result."""

    spec = SPEC

    def work(self, args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        self._context = Context(self._loader, self._templar, task_vars)
        self._values, self._results = self._context.values, args["results"]
        self._typed = args["typed"]
        steps = {
            "plan": self._step_plan,
            "sources": self._step_sources,
            "cluster": self._step_cluster,
            "repository": self._step_repository,
            "earlier_postgres": self._step_earlier_postgres,
            "postgres": self._step_postgres,
            "check_postgres": self._step_check_postgres,
            "release": self._step_release,
            "volumes": self._step_volumes,
            "copies": self._step_copies,
            "report": self._step_report,
        }
        try:
            return {"changed": False, **steps[args["step"]]()}
        except (AnsibleError, GitError, OSError, RecoveryError, ValueError) as problem:
            return printing.refuse(self, str(problem))

    def _step_plan(self) -> dict[str, Any]:
        context, values = self._context, self._values
        stacks = context.listed or [context.run.stack]
        if self._is_narrowed:
            shared = [name for name in (POSTGRES, EDGE) if name in stacks]
            stacks = list(dict.fromkeys([*shared, context.run.stack]))
        listed = listed_stacks(values.raw, values.templar)
        request = Request(
            stacks=stacks,
            is_guest=Projects(context).is_guest,
            has_repository=bool(values.get("volume_backup_repository")),
            postgres=self._postgres_repository() if POSTGRES in stacks else None,
            is_rehearsal=self._is_rehearsal,
            discards=values.get("data") == "lost",
            without=self._without,
            instances=[stack.name for stack in listed if stack.folder != stack.name],
            choice=self._choice,
            writes_backups=not flag(values, "volume_backup_read_only"),
        )
        states = self._results["states"]
        running = {k: v for state in states for k, v in state.get("running", {}).items()}
        plan = recovery_plan.plan(replace(self._swarm, released=running), request)
        printing.say(self._display, plan.lines)
        asks = (plan.creates or plan.discards or plan.reopens) and not self._task.check_mode
        if asks and questions.is_declined(self._display, "Continue?"):
            raise RecoveryError("Nothing was changed.")
        has_work = bool(plan.releases or plan.postgres or plan.takes_over)
        more = {"is_guest": request.is_guest, "running": {} if plan.discards else running}
        return {**asdict(plan), **more, "changed": has_work}

    def _step_sources(self) -> dict[str, Any]:
        """Return each stack's Decision. One of an `earlier` step stays, if its release does."""
        plan, listed, earlier = self._plan, self._results["listed"], self._results["earlier"]
        if "error" in listed:
            return {"stacks": earlier}  # the repository is opened with today's settings later
        running, record = self._results["plan"]["running"], self._swarm.record or Record()
        releases: dict[str, Release | None] = {}
        for stack in (name for name in plan.releases if name not in (EDGE, *self._without)):
            choice = self._choice if stack in plan.restores else record.choice_of(stack)
            if stack in running:
                release: Release | None = decode(Release, running[stack])
            else:
                release = code.release_of_data(listed, stack, choice, POSTGRES not in self._without)
            if stack not in earlier or earlier[stack]["release"] != (release and encode(release)):
                releases[stack] = release
        typed, may_ask = code.Choice(self._typed[code.VARIABLE]), not self._task.check_mode
        try:
            found = recovered_code.decide(
                self._display, self._context, releases, list(running), typed, may_ask
            )
        except ValueError as problem:
            alone = " To decide for one stack, add -e stack=NAME." if len(releases) > 1 else ""
            raise RecoveryError(f"No data was restored or deleted. {problem}{alone}") from None
        return {"stacks": {**earlier, **{stack: encode(one) for stack, one in found.items()}}}

    def _step_cluster(self) -> dict[str, Any]:
        """Set up engines, swarm and registry. A real recovery inherits the credentials folder."""
        run = self._context.run
        states = {self._context.hosts.facts(name)["swarm"]["state"] for name in run.nodes}
        if states == {"inactive"} and not self._is_rehearsal:
            Path(run.folders.credentials, CLUSTER_FILE).unlink(missing_ok=True)
        # Only later runs find the record, which keeps a rehearsal from production's virtual IP.
        address: dict[str, Any] = {"virtual_address": []} if self._is_rehearsal else {}
        return self._run("site", more=["--skip-tags=stack,volume_backup"], **address)

    def _step_repository(self) -> dict[str, Any]:
        """Return the stacks that have snapshots."""
        stacks = {one["stack"] for one in self._snapshots} - {"", REGISTRY, POSTGRES}
        if not stacks and POSTGRES not in self._context.listed and self._plan.restores:
            raise RecoveryError(
                "The repository has no snapshot of any stack. Check volume_backup_repository."
            )
        return {"stacks": sorted(stacks)}

    def _step_earlier_postgres(self) -> dict[str, Any]:
        """Return whether this recovery has created PostgreSQL, and its primary has no database."""
        lists = [status.get("database_names") for status in self._statuses]
        is_unused = [] in lists and not any(lists)
        return {"is_empty": is_unused and self._postgres_origin is Origin.EMPTY}

    def _step_postgres(self) -> dict[str, Any]:
        confirmed = {} if self._is_rehearsal else {"data": "lost"}
        if not self._releases_together:
            return self._release("site", [[POSTGRES]], stack=POSTGRES, **confirmed)
        edge = [EDGE] if EDGE in self._plan.releases else []
        return self._release("site", [[POSTGRES, *edge]], **confirmed)

    def _step_check_postgres(self) -> dict[str, Any]:
        has_data = self._postgres_origin in (Origin.RESTORED, Origin.SURVIVED)
        if not has_data and POSTGRES not in self._without:
            raise RecoveryError(
                "PostgreSQL has started empty, because its repository has no backup from before "
                "this recovery. If postgres_env.REPOSITORY is wrong, correct it, and run this "
                "again. Only to go on with empty databases, add -e without=postgres."
            )
        return {}

    def _step_release(self) -> dict[str, Any]:
        plan = self._plan
        if not self._releases_together:
            playbook = "rolling_update" if self._results["plan"]["is_guest"] else "site"
            for stack in (stack for wave in plan.waves for stack in wave):
                self._release(playbook, [[stack]], stack=stack)
            return {"changed": True}
        if not (plan.postgres and plan.waves[0] == [EDGE]):
            return self._release("site", plan.waves)
        # The edge has come with PostgreSQL, but site.yml prints the URLs only in a run that has it.
        waves = plan.waves[1:]
        return self._release("site", [[EDGE, *waves[0]], *waves[1:]]) if waves else {}

    def _step_volumes(self) -> dict[str, Any]:
        plan, mounted = self._plan, self._results["listed"]["volumes"]
        volumes = recovery_data.volumes_of(plan.stacks, mounted, self._snapshots)
        saved = {snapshot["volume"] for snapshot in self._snapshots}
        due = [stack for stack in plan.releases if stack not in self._without]
        return {
            "volumes": [dict(vars(volume)) for volume in volumes],
            "with_copies": [stack for stack in due if backup_name(stack) in saved],
        }

    def _step_copies(self) -> dict[str, Any]:
        nodes = [restores.Node.of(host, found) for host, found in self._results["disks"].items()]
        sources = restores.sources_of(self._snapshots)
        request = restores.request_of(self._results["listed"], self._choice)
        hosts: dict[str, list[Api]] = {}
        lines = []
        for stack in self._results["stacks"]:
            # Without a snapshot of the chosen time, the plan has only an error.
            plan = saved_restore.plan_copies(replace(request, stack=stack), nodes, sources)
            lines += plan.lines
            for host, entries in plan.hosts.items():
                hosts.setdefault(host, []).extend(entries)
        return {"hosts": hosts, "lines": lines}

    def _step_report(self) -> dict[str, Any]:
        record, now, snapshots = self._record, time.time(), self._snapshots
        found = recovery_report.items(record, self._volumes, self._seen, snapshots)
        databases = {name for one in self._statuses for name in one.get("database_names") or ()}
        if members := self._members:
            is_restored = self._postgres_origin is Origin.RESTORED
            until = max(member.restored_until or 0 for member in members)
            state, at = (RESTORED, until) if is_restored else (NOT_RESTORED, None)
            found.insert(0, Item(POSTGRES, "all databases", state, at))
        others = recovery_report.waiting(record, self._swarm.running, snapshots, databases)
        printing.say(self._display, recovery_report.lines(record, found, others, now))
        printing.say(self._display, self._results["copies"])
        rows = [asdict(one) for one in found]
        return {"recovery": {"rehearsal": record.is_rehearsal, "data": rows, "waiting": [*others]}}

    def _release(self, playbook: str, waves: list[list[str]], **variables: Any) -> dict[str, Any]:
        """Release only these stacks. Each gets its data back first, unless it has it."""
        stacks = [stack for wave in waves for stack in wave]
        due = [stack for stack in stacks if stack in self._plan.restores]
        part = {"waves": waves, "restores": due, "choice": self._choice}
        decided = {k: v for k, v in self._results.get("sources", {}).items() if k in stacks}
        with recovered_code.provided(self._context, decided) as provided:
            return self._run(playbook, **variables, **{RECOVERY: {**part, returns.KEY: provided}})

    def _run(self, playbook: str, **variables: Any) -> dict[str, Any]:
        show = partial(printing.say, self._display, quoted=True)
        variables[RECOVERS] = True
        own = [*PASSED_ON, RECOVERS, RECOVERY, "virtual_address"]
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

    @property
    def _postgres_origin(self) -> Origin:
        return origin_of(self._members, self._record)

    @property
    def _is_rehearsal(self) -> bool:
        return flag(self._values, "rehearsal")

    @property
    def _releases_together(self) -> bool:
        """Whether one run of site.yml can release several stacks."""
        is_guest = self._results["plan"]["is_guest"]
        return len(self._context.listed) > 1 and not (is_guest or self._is_narrowed)

    @property
    def _is_narrowed(self) -> bool:
        return bool(self._context.listed) and "stack" in self._values

    @property
    def _without(self) -> list[str]:
        return names_in(self._typed["without"])

    @property
    def _choice(self) -> dict[str, str]:
        return recovery_plan.choice_of(self._typed)

    @property
    def _statuses(self) -> list[Api]:
        return [result.get("status") or {} for result in self._results["statuses"]]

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
    def _members(self) -> list[Member]:
        states = [result["postgres"] for result in self._results["found"].values()]
        return [Member(**state) for state in states if state]

    @property
    def _seen(self) -> Mapping[str, Mapping[str, Seen]]:
        return recovery_data.seen_by_volume(self._results["found"])
