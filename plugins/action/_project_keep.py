# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_project_keep: see the module of that name for its documentation."""

import os
from collections.abc import Mapping, Sequence
from dataclasses import asdict, replace
from functools import partial
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError

from ..module_utils.engine import private_files
from ..module_utils.model.api import Api
from ..module_utils.model.check_names import VARIABLE as SKIP_CHECKS
from ..module_utils.model.text import did_you_mean
from ..module_utils.release import volumes
from ..module_utils.release.config import KeptData
from ..module_utils.stackfile import compose, compose_mounts, mounts
from ..module_utils.volumes import keep_choice, keep_plan
from ..module_utils.volumes.container_data import DATA_RULE, DATABASE_RULE, disposable_paths
from ..module_utils.volumes.keep_choice import Dispute
from ..module_utils.volumes.keep_conflicts import Listing
from ..module_utils.volumes.keep_model import Node, Plan, RejectedError, Service, Source
from ..module_utils.volumes.keep_plan import Facts, Request
from ..plugin_utils.applications import shared_folders
from ..plugin_utils.applications.data import CERTAIN, OVERRIDE
from ..plugin_utils.applications.shared_folders import ServiceMounts
from ..plugin_utils.output import printing, questions
from ..plugin_utils.preflight.context import Context
from ..plugin_utils.preflight.skip_checks import skip_checks
from ..plugin_utils.release import further_run
from ..plugin_utils.runtime.controller_action import ControllerAction
from ..plugin_utils.scaffold import override_volumes

WORDS = ("path", "service", "task", "to_folder")
STATES = ["planned", "decided", "released", "verified"]
SPEC: dict[str, Any] = {
    "state": {"type": "str", "choices": STATES, "required": True},
    "found": {"type": "dict", "default": {}},
    "task": {"type": "str", "default": ""},
    "path": {"type": "str", "default": ""},
    "listings": {"type": "list", "elements": "dict", "default": []},
    "plan": {"type": "dict", "default": {}},
}


class ActionModule(ControllerAction):
    """Plan on the controller, add the volumes to the stack's files, and start their release."""

    spec = SPEC

    def work(self, args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        self._context = Context(self._loader, self._templar, task_vars)
        self._stack = self._context.run.stack
        results = args["found"].values()
        sources = [Source.from_json(source) for node in results for source in node["sources"]]
        try:
            if args["state"] == "planned":
                return self._planned(args["found"], sources, mounts.normal(args["path"]))
            plan = Plan.from_json(args["plan"])
            if args["state"] == "decided":
                return self._decided(plan, sources, args["listings"], args["task"])
            if args["state"] == "released":
                return self._released(plan, skip_checks(self._templar, task_vars))
            return self._verified(plan, sources)
        except (AnsibleError, OSError, RejectedError, ValueError) as problem:
            return printing.refuse(self, str(problem))

    def _word(self, name: str) -> str:
        return str(self._context.values.get(name) or "")

    def _under_compose(self) -> dict[str, ServiceMounts]:
        """Return the mounts in the user's Compose files. Only an override file drops any."""
        files = override_volumes.stack_files(self._context.stack)
        return shared_folders.of_services(files) if OVERRIDE in [f.name for f in files[1:]] else {}

    def _facts(self, found: Mapping[str, Api], sources: Sequence[Source]) -> Facts:
        stack, manager = self._context.stack, found[str(self._context.hosts.primary)]
        parsed = compose.parse(volumes.prepared(self._stack, self._context.draft, stack.volumes))
        images = {name: body.image for name, body in parsed.services.items()}
        under_compose = self._under_compose()
        services = {
            name: Service(
                name,
                compose_mounts.of_service(self._stack, parsed, body),
                manager["mounted"].get(name, ()),
                under_compose.get(name, ServiceMounts()).dropped,
                [other for other in images if other != name and images[other] == body.image],
                [*disposable_paths(body.labels), *disposable_paths(body.labels_inside)],
                can_halt=name in manager["mounted"] and name not in manager["jobs"],
                is_halted=name in manager["halted"],
            )
            for name, body in parsed.services.items()
        }
        # A service of another profile needs the volume when it is switched on.
        for name, resting in under_compose.items():
            declared = [mounts.Mount("bind", point, point) for point in resting.kept]
            services.setdefault(name, Service(name, declared, (), resting.dropped, can_halt=False))
        nodes = {name: Node.from_json(result["node"]) for name, result in found.items()}
        keys = {
            mounts.volume_name(self._stack, key, body): key for key, body in parsed.volumes.items()
        }
        released = [source for source in sources if source.service in parsed.services]
        return Facts(services, released, nodes, keys, manager["history"])

    def _planned(
        self, found: Mapping[str, Api], sources: Sequence[Source], path: str
    ) -> dict[str, Any]:
        facts, name = self._facts(found, sources), self._word("service")
        if name and name not in facts.services:
            remedy = did_you_mean(name, facts.services) or f"It has {', '.join(facts.services)}."
            raise RejectedError(f"service {name}: the stack {self._stack} lacks it. {remedy}")
        request = Request(self._stack, name, path, mounts.normal(self._word("to_folder")))
        plan = keep_plan.plan(request, facts)
        if plan.releases:
            self._new_file(plan)
        elif not plan.advice:
            subject = f"the service {name}" if name else self._stack
            plan.lines.append(f"No task of {subject} has data outside its volumes.")
        compared = [merge for merge in plan.merges if len(merge.parts) + merge.has_files > 1]
        return {
            "changed": False,
            "plan": asdict(plan),
            "compared": list(map(asdict, compared)),
            "nodes": sorted({node for merge in compared for node in (merge.node, *merge.senders)}),
        }

    def _decided(
        self, plan: Plan, sources: Sequence[Source], by_node: Sequence[Api], tasks: str
    ) -> dict[str, Any]:
        disputes: list[Dispute] = []
        for merge in plan.merges:
            texts = [pair for node in by_node for pair in node.get(merge.volume, {}).items()]
            listings = {source: Listing.from_text(text) for source, text in texts}
            disputes += keep_choice.disputes_of(merge, listings)
        # A repeated command may name a source that is merged by now.
        words = filter(None, tasks.split(",")) if disputes else ()
        named = keep_choice.named_sources(words, sources)
        printing.say(self._display, plan.lines)
        chosen, unanswered = keep_choice.winners(disputes, named, partial(self._ask, sources))
        if unanswered:
            raise RejectedError("\n".join(self._undecided(unanswered, sources, chosen)))
        merges = [keep_choice.decided(merge, chosen) for merge in plan.merges]
        return {"changed": False, "plan": asdict(replace(plan, merges=merges))}

    def _ask(self, sources: Sequence[Source], dispute: Dispute) -> str | None:
        numbered = {str(number): name for number, name in enumerate(dispute.sources, 1)}
        offers = [f"  {number}: {text}" for number, text in enumerate(dispute.offers(sources), 1)]
        question = f"Which goes into the volume? The others are set aside. [{'/'.join(numbered)}]"
        text = "\n".join([dispute.describe(), *offers, question])
        return numbered.get(questions.choose(self._display, text, numbered) or "")

    def _undecided(
        self, disputes: Sequence[Dispute], sources: Sequence[Source], proposed: Sequence[str]
    ) -> list[str]:
        lines = []
        for dispute in disputes:
            lines += [dispute.describe(), *(f"  {text}" for text in dispute.offers(sources))]
        return [
            *lines,
            "Nothing has changed. Name the source whose versions go into the volume. The others "
            "are set aside, and all other files are merged. For the first of each list, repeat "
            f"this command with -e task={','.join(proposed)}",
        ]

    def _new_file(self, plan: Plan) -> tuple[Path, str] | None:
        """Return the stack's file with the new volumes, or None if it needs none."""
        if not plan.added:
            return None
        try:
            file = override_volumes.file_to_edit(self._context.stack)
            return file, override_volumes.with_volumes(file.read_bytes().decode(), plan.added)
        except ValueError as problem:
            entries = "; ".join(f"{new.service}: {new.key}:{new.folder}" for new in plan.added)
            raise RejectedError(
                f"stack {self._stack}: this command cannot add the volumes to its file, because "
                f"{problem}. Add them yourself ({entries}). Do not deploy that, but run this "
                "command again."
            ) from problem

    def _released(self, plan: Plan, skipped: Sequence[str]) -> dict[str, Any]:
        dry = self._task.check_mode
        if plan.advice:
            return printing.refuse(self, [*plan.advice, "The tasks are left as they are."])
        if edit := self._new_file(plan):
            file, text = edit
            if not dry:
                private_files.rewrite(file, text)
            verb = "would change" if dry else "changed"
            printing.say(self._display, f"{verb} {os.path.relpath(file)}")
        if not (dry or self._release(plan, skipped)):
            raise RejectedError(
                "The release failed, and no data is deleted. A service that was stopped stays so, "
                "or runs again without that data. Fix the cause above, and repeat this command. "
                "Do not deploy meanwhile."
            )
        return {"changed": True}

    def _release(self, plan: Plan, skipped: Sequence[str]) -> bool:
        kept = KeptData(plan.moved, plan.services, plan.moves, list(map(asdict, plan.merges)))
        inputs: dict[str, Any] = {"stack_kept": asdict(kept), "stack_copied_paths": plan.copied}
        builds = self._builds(plan)
        # The running images lack the other dropped folders already.
        passed = [*skipped, *([] if builds else [CERTAIN])]
        checks: dict[str, Any] = {SKIP_CHECKS: ",".join(passed)} if passed else {}
        return further_run.run(
            "rolling_update",
            partial(printing.say, self._display, quoted=True),
            values=self._context.values,
            own=[*WORDS, *inputs],
            stack=self._stack,
            build=str(builds).lower(),
            pull="false",
            probe="false",
            **checks,
            **inputs,
        )

    def _verified(self, plan: Plan, sources: Sequence[Source]) -> dict[str, Any]:
        new = [source for source in sources if not source.ended and source.service in plan.services]
        stale = [(task, item) for task in new for item in task.items if item.path in plan.moves]
        for task, item in stale:
            raise RejectedError(
                f"service {task.service}: it still writes to {item.path}, and does not use the "
                f"kept data in {plan.moves[item.path]}. Change that path in the application. Then "
                f"deploy with -e skip_checks={DATABASE_RULE},{DATA_RULE}, which discards what it "
                "writes until then."
            )
        kept = ", ".join(merge.volume for merge in plan.merges)
        lines = [f"stack {self._stack}: the data is in {kept}."] if kept else []
        lines.append("Commit the changed files: every later deploy needs them.")
        if not self._builds(plan):
            command = f"ansible-playbook rolling_update.yml -e stack={self._stack}"
            lines.append(f"The images are the same. To release edited sources, run: {command}")
        return printing.say(self._display, lines)

    def _builds(self, plan: Plan) -> bool:
        """A running stack needs the edited sources only for a changed path."""
        is_moved = plan.moves or self._word("to_folder")
        return bool(is_moved or self._word("tag") or plan.is_first_release)
