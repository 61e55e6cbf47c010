# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_container_save: see the module of that name for its documentation."""

from collections.abc import Mapping
from dataclasses import asdict
from functools import partial
from typing import Any

from ..module_utils.engine.calls import with_arguments
from ..module_utils.lint.container_data import stacks_of
from ..module_utils.model.check_names import VARIABLE
from ..module_utils.volumes.container_data import DATA_RULE, DATABASE_RULE, keep_command
from ..module_utils.volumes.container_save import Outcome
from ..plugin_utils.output import printing
from ..plugin_utils.output.advice import as_typed
from ..plugin_utils.preflight.container_data import ContainerData
from ..plugin_utils.runtime import left_out

RESULT = "saved_copies"  # the key of a task's result, and of result.json
STILL_THERE = "Swarm keeps the ended container for a while, so run volume_keep.yml next."


class ActionModule(left_out.Skipping):
    """Tells the module what may be lost, and prints its copies and its failures."""

    def may_skip(self, _task_vars: Mapping[str, Any]) -> bool:
        return not self._task.args.get("arguments", {}).get("required")

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        super().run(tmp, task_vars)
        variables = task_vars or {}
        node = printing.machine(self, variables)
        options = with_arguments(self._task.args, **_excuses(ContainerData(self, variables)))
        arguments = options["arguments"]
        call = partial(self._execute_module, module_args=options, task_vars=variables)
        result = self.unless_unreachable(call, {**variables, "inventory_hostname": node})
        outcomes = [Outcome(**entry) for entry in result.get(RESULT, ())]
        for outcome in (outcome for outcome in outcomes if outcome.volume):
            line = saved_line(outcome, node, self._task.check_mode, bool(arguments.get("leaves")))
            if outcome.is_guess:
                printing.say(self._display, line)
            else:
                self._display.warning(as_typed(line))
        failures = [failure_line(outcome, node) for outcome in outcomes if outcome.failure]
        if result.get("failed"):
            failures.append(f"{node}: no data outside volumes was saved: {result.get('msg')}")
        entries: dict[str, Any] = {
            RESULT: [{**asdict(outcome), "node": node} for outcome in outcomes]
        }
        if failures and arguments.get("required"):
            remedy = f"To delete the data, add -e {VARIABLE}={DATA_RULE},{DATABASE_RULE}"
            return printing.refuse(self, [*failures, f"No task was removed. {remedy}"], **entries)
        for failure in failures:
            self._display.warning(as_typed(f"{failure} {STILL_THERE}"))
        unreachable = {left_out.KEY: result[left_out.KEY]} if left_out.of_result(result) else {}
        return {"changed": bool(result.get("changed")), **entries, **unreachable}


def _excuses(data: ContainerData) -> dict[str, Any]:
    """Return the module's arguments that only a manager's facts and the project's files have."""
    stacks = stacks_of(data.facts)
    disposable = {
        f"{stack}_{name}": list(service["disposable"])
        for stack in stacks
        for name, service in stacks[stack]["services"].items()
        if service.get("disposable")
    }
    rules = {stack: data.excused_rules(stack) for stack in stacks}
    return {"disposable": disposable, "excused_rules": rules}


def saved_line(outcome: Outcome, node: str, dry: bool, node_leaves: bool) -> str:
    """Return the line that names a copy, and the command that brings its files back."""
    verb = "would be saved" if dry else "is saved"
    line = (
        f"service {_full_name(outcome)}: the data outside its volumes {verb} in the volume "
        f"{outcome.volume} on {node}: {outcome.content}."
    )
    if dry:
        return line
    if outcome.expired:
        line += f" Older copies of temporary databases were removed: {', '.join(outcome.expired)}."
    if not outcome.stack or (outcome.is_leftover and not node_leaves):
        return f"{line} It is in {outcome.folder} there."
    command = keep_command(outcome.stack, outcome.service)
    if node_leaves:
        return (
            f"{line} Copy {outcome.folder} from that machine before you delete it. Or let "
            f"site.yml join it again, and then run: {command}"
        )
    return f"{line} To bring it back once the service runs, run: {command}"


def failure_line(outcome: Outcome, node: str) -> str:
    data = outcome.content or "the data outside its volumes"
    extent = "only a part of" if outcome.volume else "no copy of"
    cause = outcome.failure.rstrip(".")
    return f"service {_full_name(outcome)}: {node} has saved {extent} {data}: {cause}."


def _full_name(outcome: Outcome) -> str:
    return f"{outcome.stack}_{outcome.service}" if outcome.stack else outcome.service
