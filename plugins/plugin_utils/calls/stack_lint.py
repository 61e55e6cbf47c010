# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lint a stack file before there is a swarm, against the one that the inventory describes."""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Any

from ansible.errors import AnsibleOptionsError

from ...module_utils.engine.signatures import EMPTY
from ...module_utils.lint import runner as lint
from ...module_utils.lint import swarmkit
from ...module_utils.model.api import Api
from ...module_utils.model.check_names import rejections
from ...module_utils.preflight.definition_keys import check_lint
from ...module_utils.release.jobs import split
from ...module_utils.stackfile.compose import parse
from ...module_utils.stackfile.compose_values import ComposeError
from ..output import lint_report, printing
from ..preflight.skip_checks import skip_checks
from ..runtime.controller_calls import Controller
from ..stackfile.selection import listed_stacks


def check(
    controller: Controller,
    *,
    stack: str,
    compose: Api,
    pins: Api = EMPTY,
    jobs: Sequence[str] = (),
    volumes: Api | None = None,
    strict: bool = False,
    errors: Sequence[str] = (),
    ignore: Api = EMPTY,
    remarks: Sequence[Api] = (),
    force: bool = False,
    report: str = "",
) -> Mapping[str, object]:
    """Fail if the file has errors. The findings go to the file `report` first.

    `pins` are labels that one node each will get, with the hosts for it. `jobs` run before a
    release. `volumes` is that of definition.yml. lint.judge describes the other arguments.
    """
    variables, templar = controller.variables, controller.templar
    wishes = {"strict": strict, "errors": list(errors), "ignore": dict(ignore)}
    if wrong := rejections("stack-files", check_lint("lint", wishes)):
        return printing.refuse(controller, wrong)
    swarm = lint.of_inventory(variables, pins)
    with suppress(AnsibleOptionsError):  # preflight reports an invalid list
        listed = listed_stacks(variables, templar)
        swarm = replace(swarm, stacks=frozenset(entry.name for entry in listed))
    try:
        if volumes is None:
            found = lint.lint(parse(compose), stack, swarm)
        else:
            found = lint.planned_findings(stack, compose, swarm, volumes, jobs)
        lasting, before = split(compose, jobs)
        whole = {**lasting, "services": {**lasting["services"], **before}}
        found += swarmkit.check(stack, whole, swarm.free, subnet_size=_subnet_size(variables))
    except ComposeError as problem:
        text = f"the stack {stack} cannot be checked: {problem}"
        return printing.refuse(controller, rejections("stack-files", [text]))
    skip = skip_checks(templar, variables)
    result = lint.outcome(lint.judge(found, wishes, remarks, skip, force=force))
    subject = {"stack": stack, "compose": compose, "report": report}
    if unwritten := lint_report.publish(controller.display, subject, True, result):
        return printing.refuse(controller, unwritten)
    if result["errors"]:
        # Return only what Ansible itself prints; the rest has been printed already.
        return printing.refuse(controller, result["errors"], warnings=result["warnings"])
    return {"room": [], **result}


def _subnet_size(task_vars: Mapping[str, Any]) -> int | None:
    """Return the inventory's prefix length for new networks; None unless it is a number."""
    size = str(task_vars.get("swarm_subnet_size", 24))
    return int(size) if size.isdecimal() and int(size) <= 32 else None


CALLS = (check,)
