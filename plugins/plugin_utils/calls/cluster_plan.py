# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide who starts the swarm and who joins it, or how it regains its quorum."""

from collections.abc import Mapping, Sequence
from dataclasses import asdict, replace
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from ...module_utils.engine.signatures import CallError
from ...module_utils.model.check_names import rejections
from ...module_utils.nodes.plan import make_plan
from ...module_utils.nodes.plan_types import Host, Wishes, inventory_hosts
from ...module_utils.nodes.quorum_recovery import plan_recovery
from ..output import printing
from ..runtime.controller_calls import Controller
from ..runtime.variables import NodeVariables, Variables
from ..stackfile.selection import read_all, stack_pins


def make(
    controller: Controller, *, managers: Sequence[str], workers: Sequence[str]
) -> Mapping[str, object]:
    values = Variables(controller.templar, controller.variables)
    return decide(controller, values, managers, workers, Wishes())


def decide(
    controller: Controller,
    values: Variables,
    managers: Sequence[str],
    workers: Sequence[str],
    wishes: Wishes,
    stacks_dir: str = "",
) -> dict[str, Any]:
    """Return a task's result: the plan, or a failure if a host would join the wrong swarm.

    The plan respects the pins of all stacks in `stacks_dir`.
    """
    hosts = _hosts(values.raw, managers, workers)
    texts, unread = read_all(stacks_dir) if stacks_dir else ({}, [])
    other_pins, wrong = stack_pins(texts)
    plan = make_plan(hosts, replace(wishes, other_pins=other_pins))
    purges = boolean(
        values.templar.template(values.raw.get("swarm_purge_labels", False)), strict=False
    )
    for name in unread + wrong:
        text = f"{name} cannot be read, so its pins are not known."
        # Only these operations move another stack's label, and so could cut off its data.
        if wishes.labels and (wishes.remove or plan.replace or purges):
            plan.errors.append(
                f"{text} They name the nodes whose disks are needed. Nothing was changed. "
                "Correct the file, or make it readable for the user of this run."
            )
        else:
            plan.notices.append(text)
    if plan.errors:
        return printing.refuse(controller, rejections("cluster-plan", plan.errors))
    result: dict[str, Any] = {"changed": False, **asdict(plan)}
    if plan.notices:
        result["warnings"] = plan.notices
    return result


def recover(
    controller: Controller, *, managers: Sequence[str], workers: Sequence[str], survivor: str
) -> Mapping[str, object]:
    """Print and return the steps that recover a swarm without quorum."""
    plan = plan_recovery(_hosts(controller.variables, managers, workers), survivor)
    if plan.errors:
        raise CallError(*rejections("cluster-plan", plan.errors))
    return {**asdict(plan), **printing.say(controller.display, plan.steps + plan.notices)}


def _hosts(
    variables: Mapping[str, Any], managers: Sequence[str], workers: Sequence[str]
) -> list[Host]:
    hostvars = NodeVariables(variables["hostvars"])
    return inventory_hosts({"hostvars": hostvars}, {"managers": managers, "workers": workers})


CALLS = (make, recover)
