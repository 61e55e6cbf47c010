# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan volumes for the data in containers, add them to the stack's files, and release them.

`found` has each node's result of `_volume_keep`. The release stops the services to merge the data.
"""

import os
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from functools import partial
from pathlib import Path

from ansible.errors import AnsibleError
from ansible.utils.display import Display

from ...module_utils.engine import private_files
from ...module_utils.engine.calls import Changed
from ...module_utils.engine.signatures import CallError
from ...module_utils.model.check_names import VARIABLE as SKIP_CHECKS
from ...module_utils.model.text import did_you_mean
from ...module_utils.release import volumes
from ...module_utils.release.config import KeptData
from ...module_utils.stackfile import compose, compose_mounts, mounts
from ...module_utils.volumes import keep_choice, keep_plan
from ...module_utils.volumes.container_data import DATA_RULE, DATABASE_RULE, disposable_paths
from ...module_utils.volumes.keep_choice import Dispute
from ...module_utils.volumes.keep_conflicts import Listing
from ...module_utils.volumes.keep_model import Merge, Node, Plan, RejectedError, Service, Source
from ...module_utils.volumes.keep_plan import Facts, Request
from ..applications import shared_folders
from ..applications.data import CERTAIN, OVERRIDE
from ..applications.shared_folders import ServiceMounts
from ..output import printing, questions
from ..preflight.context import Context
from ..preflight.skip_checks import skip_checks
from ..release.further_run import FurtherRun
from ..runtime.controller_calls import Controller
from ..scaffold import override_volumes
from ._refusing import refusing

ERRORS = (AnsibleError, OSError, RejectedError, ValueError)
WORDS = ("path", "service", "task", "to_folder")


@dataclass(frozen=True)
class Found:
    """Only a manager has the fields after `node`. They name the stack's services."""

    sources: Sequence[Source]
    node: Node
    mounted: Mapping[str, Sequence[str]] = field(default_factory=dict)
    halted: Sequence[str] = ()
    jobs: Sequence[str] = ()
    history: int = 0


@dataclass(frozen=True)
class Planned:
    plan: Plan
    compared: list[Merge]  # `decide` needs the listings of their sources
    nodes: list[str]  # those that make the listings


@dataclass(frozen=True)
class Decided:
    plan: Plan


def plan_volumes(controller: Controller, *, found: Mapping[str, Found], path: str) -> Planned:
    """Reject what cannot work. `path` is empty unless the user has named one."""
    context = Context.of(controller)
    stack = context.run.stack
    with refusing(*ERRORS):
        path, facts, name = mounts.normal(path), _facts(context, found), _word(context, "service")
        if name and name not in facts.services:
            remedy = did_you_mean(name, facts.services) or f"It has {', '.join(facts.services)}."
            raise CallError(f"service {name}: the stack {stack} lacks it. {remedy}")
        request = Request(stack, name, path, mounts.normal(_word(context, "to_folder")))
        plan = keep_plan.plan(request, facts)
        if plan.releases:
            _new_file(context, plan)
        elif not plan.advice:
            subject = f"the service {name}" if name else stack
            plan.lines.append(f"No task of {subject} has data outside its volumes.")
    compared = [merge for merge in plan.merges if len(merge.parts) + merge.has_files > 1]
    nodes = {node for merge in compared for node in (merge.node, *merge.senders)}
    return Planned(plan, compared, sorted(nodes))


def decide(
    controller: Controller,
    *,
    plan: Plan,
    found: Mapping[str, Found],
    listings: Sequence[Mapping[str, Mapping[str, str]]],
    task: str,
) -> Decided:
    """Add the winners of the conflicts. `task` has the starts of their IDs, separated by commas.

    Each of `listings` is a node's, by volume and source.
    """
    sources, display = _sources(found), controller.display
    disputes: list[Dispute] = []
    with refusing(*ERRORS):
        for merge in plan.merges:
            texts = [pair for node in listings for pair in node.get(merge.volume, {}).items()]
            by_source = {source: Listing.from_text(text) for source, text in texts}
            disputes += keep_choice.disputes_of(merge, by_source)
        # A repeated command may name a source that is merged by now.
        words = filter(None, task.split(",")) if disputes else ()
        named = keep_choice.named_sources(words, sources)
        printing.say(display, plan.lines)
        chosen, unanswered = keep_choice.winners(disputes, named, partial(_ask, display, sources))
        if unanswered:
            raise CallError(*_undecided(unanswered, sources, chosen))
        merges = [keep_choice.decided(merge, chosen) for merge in plan.merges]
    return Decided(replace(plan, merges=merges))


def release(controller: Controller, *, plan: Plan) -> Changed:
    context, dry = Context.of(controller), controller.check_mode
    with refusing(*ERRORS):
        skipped = skip_checks(controller.templar, controller.variables)
        if plan.advice:
            raise CallError(*plan.advice, "The tasks are left as they are.")
        if edit := _new_file(context, plan):
            file, text = edit
            if not dry:
                private_files.rewrite(file, text)
            verb = "would change" if dry else "changed"
            printing.say(controller.display, f"{verb} {os.path.relpath(file)}")
        if not (dry or _run_release(controller.display, context, plan, skipped)):
            raise CallError(
                "The release failed, and no data is deleted. A service that was stopped stays so, "
                "or runs again without that data. Fix the cause above, and repeat this command. "
                "Do not deploy meanwhile."
            )
    return Changed(True)


def verify(
    controller: Controller, *, plan: Plan, found: Mapping[str, Found]
) -> Mapping[str, object]:
    """Fail if a new task still writes to a path that has moved. Otherwise print the result."""
    context, sources = Context.of(controller), _sources(found)
    stack = context.run.stack
    new = [source for source in sources if not source.ended and source.service in plan.services]
    stale = [(task, item) for task in new for item in task.items if item.path in plan.moves]
    for task, item in stale:
        raise CallError(
            f"service {task.service}: it still writes to {item.path}, and does not use the "
            f"kept data in {plan.moves[item.path]}. Change that path in the application. Then "
            f"deploy with -e skip_checks={DATABASE_RULE},{DATA_RULE}, which discards what it "
            "writes until then."
        )
    kept = ", ".join(merge.volume for merge in plan.merges)
    lines = [f"stack {stack}: the data is in {kept}."] if kept else []
    lines.append("Commit the changed files: every later deploy needs them.")
    with refusing(*ERRORS):
        if not _builds(context, plan):
            command = f"ansible-playbook rolling_update.yml -e stack={stack}"
            lines.append(f"The images are the same. To release edited sources, run: {command}")
    return printing.say(controller.display, lines)


def _sources(found: Mapping[str, Found]) -> list[Source]:
    return [source for result in found.values() for source in result.sources]


def _word(context: Context, name: str) -> str:
    return str(context.values.get(name) or "")


def _under_compose(context: Context) -> dict[str, ServiceMounts]:
    """Return the mounts in the user's Compose files. Only an override file drops any."""
    files = override_volumes.stack_files(context.stack)
    return shared_folders.of_services(files) if OVERRIDE in [f.name for f in files[1:]] else {}


def _facts(context: Context, found: Mapping[str, Found]) -> Facts:
    stack, manager = context.run.stack, found[str(context.hosts.primary)]
    parsed = compose.parse(volumes.prepared(stack, context.draft, context.stack.volumes))
    images = {name: body.image for name, body in parsed.services.items()}
    under_compose = _under_compose(context)
    services = {
        name: Service(
            name,
            compose_mounts.of_service(stack, parsed, body),
            manager.mounted.get(name, ()),
            under_compose.get(name, ServiceMounts()).dropped,
            [other for other in images if other != name and images[other] == body.image],
            [*disposable_paths(body.labels), *disposable_paths(body.labels_inside)],
            can_halt=name in manager.mounted and name not in manager.jobs,
            is_halted=name in manager.halted,
        )
        for name, body in parsed.services.items()
    }
    # A service of another profile needs the volume when it is switched on.
    for name, resting in under_compose.items():
        declared = [mounts.Mount("bind", point, point) for point in resting.kept]
        services.setdefault(name, Service(name, declared, (), resting.dropped, can_halt=False))
    nodes = {name: result.node for name, result in found.items()}
    keys = {mounts.volume_name(stack, key, body): key for key, body in parsed.volumes.items()}
    released = [source for source in _sources(found) if source.service in parsed.services]
    return Facts(services, released, nodes, keys, manager.history)


def _ask(display: Display, sources: Sequence[Source], dispute: Dispute) -> str | None:
    numbered = {str(number): name for number, name in enumerate(dispute.sources, 1)}
    offers = [f"  {number}: {text}" for number, text in enumerate(dispute.offers(sources), 1)]
    question = f"Which goes into the volume? The others are set aside. [{'/'.join(numbered)}]"
    text = "\n".join([dispute.describe(), *offers, question])
    return numbered.get(questions.choose(display, text, numbered) or "")


def _undecided(
    disputes: Sequence[Dispute], sources: Sequence[Source], proposed: Sequence[str]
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


def _new_file(context: Context, plan: Plan) -> tuple[Path, str] | None:
    """Return the stack's file with the new volumes, or None if it needs none."""
    if not plan.added:
        return None
    try:
        file = override_volumes.file_to_edit(context.stack)
        return file, override_volumes.with_volumes(file.read_bytes().decode(), plan.added)
    except ValueError as problem:
        entries = "; ".join(f"{new.service}: {new.key}:{new.folder}" for new in plan.added)
        raise RejectedError(
            f"stack {context.run.stack}: this command cannot add the volumes to its file, because "
            f"{problem}. Add them yourself ({entries}). Do not deploy that, but run this "
            "command again."
        ) from problem


def _run_release(display: Display, context: Context, plan: Plan, skipped: Sequence[str]) -> bool:
    kept = KeptData(plan.moved, plan.services, plan.moves, list(map(asdict, plan.merges)))
    inputs = {"stack_kept": asdict(kept), "stack_copied_paths": plan.copied}
    builds = _builds(context, plan)
    # The running images lack the other dropped folders already.
    passed = [*skipped, *([] if builds else [CERTAIN])]
    variables = {
        "stack": context.run.stack,
        "build": str(builds).lower(),
        "pull": "false",
        "probe": "false",
        **({SKIP_CHECKS: ",".join(passed)} if passed else {}),
        **inputs,
    }
    run = FurtherRun("rolling_update", context.values, variables, own=[*WORDS, *inputs])
    return run.succeeds(partial(printing.say, display, quoted=True))


def _builds(context: Context, plan: Plan) -> bool:
    """A running stack needs the edited sources only for a changed path."""
    is_moved = plan.moves or _word(context, "to_folder")
    return bool(is_moved or _word(context, "tag") or plan.is_first_release)


CALLS = (plan_volumes, decide, release, verify)
