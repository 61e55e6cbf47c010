# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Judge what a stack's own databases have answered to the passwords of a release."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from ansible.template import Templar

from ...module_utils.lint import runner
from ...module_utils.model.api import Api
from ...module_utils.model.codec import decode
from ...module_utils.model.findings import Finding, Level
from ...module_utils.release.config import ReleaseRequest
from ..env.database_accounts import texts_of
from ..output import printing
from ..output.advice import as_typed
from ..preflight.skip_checks import is_return, skip_checks
from ..release.database_passwords import RULE, Due, Verdict, findings
from ..release.inputs import RoleInputs
from ..runtime.controller_calls import Controller


@dataclass(frozen=True)
class Answer:
    """The result of _database_password for one service."""

    service: str
    verdict: Verdict
    problem: str


class PlannedRelease:
    """The parts of `stack_plan` and of the role's inputs that concern passwords."""

    def __init__(self, templar: Templar, variables: Mapping[str, Any]) -> None:
        self._templar, self._variables = templar, variables
        self.plan: Api = variables["stack_plan"]
        self.document: Api = self.plan["compose"]

    @cached_property
    def request(self) -> ReleaseRequest:
        return decode(ReleaseRequest, self.plan["request"])

    @cached_property
    def due(self) -> dict[str, Due]:
        return {entry["service"]: Due(**entry) for entry in self.plan["passwords"]}

    @cached_property
    def contents(self) -> dict[str, str]:
        return texts_of(RoleInputs(self._templar).secrets)

    @property
    def returns(self) -> bool:
        """A return to an earlier release needs no consent to change a password."""
        return bool(self.request.config.recorded) or is_return(self._variables)


def judge(
    controller: Controller, *, results: Sequence[Answer], may_change: bool = False
) -> Mapping[str, object]:
    """Reject a password that a server lacks, and print the changes."""
    release = PlannedRelease(controller.templar, controller.variables)
    request, found, lines = release.request, list[Finding](), []
    may_change = may_change or release.returns
    for answer in results:
        due = release.due[answer.service]
        facts = release.document, release.contents, answer.verdict, answer.problem, may_change
        found += (own := findings(request, due, *facts))
        what = f"the password of {', '.join(due.old)} in the server"
        if answer.verdict is Verdict.CHANGED:
            lines.append(f"{due.service}: changed {what}.")
        elif answer.verdict is Verdict.REJECTED and request.dry and not own:
            lines.append(f"{due.service}: would change {what}.")
    wishes = {"ignore": request.config.lint_rules.get("ignore") or {}}
    skipped = skip_checks(controller.templar, controller.variables)
    judged = runner.judge(found, wishes, (), skipped, returns=release.returns)
    judged = [finding for finding in judged if finding.rule == RULE]
    if errors := [finding.with_rule() for finding in judged if finding.level is Level.ERROR]:
        return printing.refuse(controller, errors)
    for finding in judged:
        controller.display.warning(as_typed(finding.with_rule()))
    return printing.say(controller.display, lines)


CALLS = (judge,)
