# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_replacement: see the module of that name for its documentation."""

import time
from collections.abc import Mapping, Sequence
from dataclasses import asdict, replace
from functools import partial
from typing import Any

from ansible.errors import AnsibleError

from ..module_utils.backup.releases import Release
from ..module_utils.engine.git_command import GitError
from ..module_utils.engine.replacement_record import DeadNode, Replacement
from ..module_utils.model.addresses import reached_at
from ..module_utils.model.api import Api
from ..module_utils.model.check_names import rejections
from ..module_utils.model.codec import decode
from ..module_utils.nodes.plan import make_plan
from ..module_utils.nodes.plan_types import Host, Wishes, inventory_hosts
from ..module_utils.records.history import short_image
from ..module_utils.recovery import code
from ..module_utils.recovery.plan import RECOVERY
from ..module_utils.volumes import lost_data, lost_report
from ..plugin_utils.output import printing, questions
from ..plugin_utils.preflight import recovered_code, replacements
from ..plugin_utils.preflight.context import Context
from ..plugin_utils.preflight.projects import Projects
from ..plugin_utils.preflight.skip_checks import RECOVERS
from ..plugin_utils.release import further_run, returns
from ..plugin_utils.runtime.controller_action import ControllerAction

STEPS = ("replace", "remove", "consent", "join", "build", "targets", "check", "report")
SPEC: dict[str, Any] = {
    "step": {"type": "str", "choices": list(STEPS), "required": True},
    "results": {"type": "dict", "default": {}},
}
# A further run gets all extra variables of this one, and site.yml does not read these.
PASSED_ON = ("node", "dead", "snapshot", "from_cluster", code.VARIABLE, RECOVERS, RECOVERY)
AGAIN = "Not everything is back yet. Fix the cause above, and run the same command again."
# A further run needs the lock itself, so another run may get it between two steps. Work that has
# begun waits this many seconds for that run.
LOCK_WAIT = 300


class ActionModule(ControllerAction):
    """Each step is a method. It raises ValueError or returns the task's result."""

    spec = SPEC

    def work(self, args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        self._context = Context(self._loader, self._templar, task_vars)
        self._values, self._results = self._context.values, args["results"]
        self._hosts = inventory_hosts(task_vars, {"managers": None, "workers": None})
        steps = {
            "replace": self._step_replace,
            "remove": self._step_remove,
            "consent": self._step_consent,
            "join": self._step_join,
            "build": self._step_build,
            "targets": self._step_targets,
            "check": self._step_check,
            "report": self._step_report,
        }
        try:
            return {"changed": False, **steps[args["step"]]()}
        except (AnsibleError, GitError, OSError, ValueError) as problem:
            return printing.refuse(self, str(problem))

    def _step_replace(self) -> dict[str, Any]:
        """Find the nodes of reinstalled machines, before site.yml changes anything."""
        context = self._context
        if Projects(context).is_guest:
            return {"primary": ""}  # site.yml names the project that owns the nodes
        pins, named = list(context.cluster.pins), context.run.named_nodes
        plan = make_plan(self._hosts, Wishes(pins=pins, replace=named, restores=True))
        if plan.errors:
            raise ValueError("\n".join(rejections("cluster-plan", plan.errors)))
        reinstalled = [entry["name"] for entry in plan.replace]
        disks = (context.hosts.facts(name).get("volumes") or () for name in reinstalled)
        return {
            **self._work(str(plan.primary), plan.replace, is_replaced=True),
            "kept": sorted({volume for volumes in disks for volume in volumes}),
            "hosts": [host.name for host in self._hosts if host.usable],
        }

    def _step_remove(self) -> dict[str, Any]:
        context = self._context
        plan, named = context.hosts.plan, context.run.named_nodes
        dead = [entry for entry in plan["remove"] if not entry["alive"]]
        return {
            **self._work(plan["primary"], dead, is_replaced=False),
            "kept": [],
            "hosts": [name for name in context.cluster.present if name not in named],
        }

    def _work(self, primary: str, dead: Sequence[Api], is_replaced: bool) -> dict[str, Any]:
        """Return the dead nodes, and whether the run has work for them or for earlier ones."""
        context = self._context
        listed = context.hosts.facts(primary)["swarm"]["nodes"]
        addresses = {node["id"]: node["addr"] for node in listed}
        nodes = [
            DeadNode(entry["name"], entry["id"], addresses[entry["id"]], is_replaced)
            for entry in dead
        ]
        record = replacements.record_of(context)
        is_named = any(node.name in context.run.named_nodes for node in record.nodes)
        # A half-replaced manager may be the primary, and has no backup program yet.
        able = (
            host.name
            for host in self._hosts
            if host.member and context.hosts.facts(host.name).get("backups")
        )
        return {
            "primary": primary,
            "lister": next(able, primary),
            "joins": is_replaced,
            "has_loss": bool(nodes or record.undecided),
            "lock_wait": self._lock_wait,
            "nodes": list(map(asdict, nodes)),
            "is_due": bool(nodes) or is_named,
            "record": asdict(record),
        }

    def _step_consent(self) -> dict[str, Any]:
        """Return the loss with its backups, if the user has allowed all that starts empty."""
        loss, listed = Replacement.of(self._results["loss"]), self._results["listed"]
        snapshots = listed.get("snapshots") or ()
        loss = replace(loss, data=lost_data.with_backups(loss.data, snapshots))
        loss = replace(loss, lacks_images=loss.lacks_images and self._context.run.managed_registry)
        printing.say(self._display, lost_report.announcement(loss, snapshots, time.time()))
        unreadable, gives_up = listed.get("error", ""), self._values.get("data") == "lost"
        # A reinstalled disk is empty anyway, but a node that is to be removed may still come back.
        if unreadable and not gives_up and all(node.is_replaced for node in loss.nodes):
            printing.say(self._display, lost_report.postponement(loss.data, unreadable))
            return {"loss": asdict(replace(loss, data=lost_data.postponed(loss.data)))}
        danger = lost_report.danger(loss.data, unreadable)
        printing.say(self._display, danger)
        is_allowed = not danger or gives_up
        may_ask = not self._task.check_mode
        if not (is_allowed or (may_ask and questions.is_confirmed(self._display, "Continue?"))):
            names = ", ".join(item.name for item in loss.data if not item.has_backup)
            text = (
                f"no backup of {names} can be restored, so nothing was changed. Only to give that "
                "data up, run the same command again with -e data=lost added."
            )
            raise ValueError("\n".join(rejections("cluster-plan", [text])))
        return {"loss": asdict(loss)}

    def _step_join(self) -> dict[str, Any]:
        """Set up the engine, the swarm, the registry and the backups, and release nothing."""
        record = self._record
        # Setting up the backups fails while their repository is down, so it waits unless needed.
        restores = any(item.has_backup for item in record.data) and not record.undecided
        return self._run(f"--skip-tags={'stack' if restores else 'stack,volume_backup'}")

    def _step_build(self) -> dict[str, Any]:
        """Build only the stacks that lack an image. Another project has to build its own."""
        context, is_narrowed = self._context, "stack" in self._values
        ours = [context.run.stack] if is_narrowed or not context.listed else context.listed
        releases = [decode(Release, one) for one in self._results["releases"]]
        if not (releases := [release for release in releases if release.stack in ours]):
            return {}
        stacks = [release.stack for release in releases]
        names = ", ".join(short_image(image["reference"]) for image in self._results["images"])
        printing.say(self._display, f"No node has {names}, so it has to be built again.")
        typed = code.Choice(self._results[code.VARIABLE])
        answered = {stack: code.Choice(word) for stack, word in self._results["answers"].items()}
        decided, choices = recovered_code.for_rebuilds(
            self._display, context, releases, typed, answered
        )
        answers = {stack: choice.value for stack, choice in choices.items()}
        with recovered_code.provided(context, decided) as provided:
            part = {"waves": [stacks], returns.KEY: provided}
            return {**self._run("--tags=images", **{RECOVERY: part}), "answers": answers}

    def _step_targets(self) -> dict[str, Any]:
        """Return the restores, as the inventory's host for each volume. Raises ValueError."""
        record, facts = self._record, self._context.hosts.facts
        hosts = {facts(name).get("hostname"): name for name in self._results["hosts"]}
        is_replaced = any(node.is_replaced for node in record.nodes)
        restores: dict[str, dict[str, str]] = {}
        for item in record.data:
            if item.has_backup and (hostname := self._results["onto"].get(item.name)):
                if hostname not in hosts:
                    raise ValueError(
                        f"{item.name} belongs on {hostname}, which was not reached. {AGAIN}"
                    )
                # A folder may have survived on another disk. A volume here is an older copy.
                existing = "keep" if item.is_folder and is_replaced else "replace"
                restores.setdefault(existing, {})[item.name] = hosts[hostname]
        return {"restores": [{"existing": key, "onto": onto} for key, onto in restores.items()]}

    def _step_check(self) -> dict[str, Any]:
        """Report what is not back, and return the started services' short names by stack."""
        if self._record.lacks_images:
            raise ValueError(
                "The registry gets its images once all dead nodes have left the swarm. "
                f"Continue with: {self._record.command}"
            )
        pushes, homes = self._results["pushes"], self._results["homes"]
        problems = {key: why for push in pushes for key, why in push["problems"].items()}
        lines = [
            lost_report.lost_image(image, problems.get(image["reference"], ""))
            for image in self._results["lost"]
        ]
        printing.say(self._display, lines)
        if waiting := homes["waiting"]:
            raise ValueError(lost_report.waiting(self._record, waiting))
        # A stack that lacks an image is another project's, which has to deploy it.
        lacking = {image["stack"] for image in self._results["lost"] if image["build_tags"]}
        services: dict[str, list[str]] = {}
        for item in self._record.data:
            own = [name for name in item.services if name.startswith(f"{item.stack}_")]
            if item.stack not in lacking and (started := set(own) & set(homes["starting"])):
                short = {name.removeprefix(f"{item.stack}_") for name in started}
                services[item.stack] = sorted({*services.get(item.stack, ()), *short})
        return {"services": services}

    def _step_report(self) -> dict[str, Any]:
        context, record = self._context, self._record
        names = [] if context.run.virtual_addresses else self._route_hosts()
        lines = [
            *lost_report.ages(record, time.time()),
            *lost_report.dns(record, names, self._edge_addresses(self._hosts)),
        ]
        return {**printing.say(self._display, lines), "ages": dict(record.ages)}

    def _route_hosts(self) -> list[str]:
        try:
            return list(dict.fromkeys(self._context.route_hosts()))
        except AnsibleError:  # a stack's files are broken, which a removal does not mind
            return ["the site"]

    def _edge_addresses(self, hosts: Sequence[Host]) -> Mapping[str, tuple[str, str]]:
        known = self._context.hosts
        return {
            host.name: (reached_at(host.name, known.variables[host.name]), host.address)
            for host in hosts
            if host.name in known.edge
        }

    def _run(self, tags: str, **variables: Any) -> dict[str, Any]:
        show = partial(printing.say, self._display, quoted=True)
        variables |= {RECOVERS: True, "dead": False, "lock_wait": self._lock_wait}
        if not further_run.run("site", show, [tags], None, self._values, PASSED_ON, **variables):
            raise ValueError(AGAIN)
        return {"changed": True}

    @property
    def _lock_wait(self) -> int:
        return max(self._context.run.lock_wait, LOCK_WAIT)

    @property
    def _record(self) -> Replacement:
        return Replacement.of(self._results["record"])
