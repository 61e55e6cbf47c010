# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_database_password: see the module of that name for its documentation."""

import json
from collections.abc import Mapping, Sequence
from contextlib import suppress
from functools import cached_property
from typing import Any

from ansible.errors import AnsibleConnectionFailure, AnsibleError

from ..module_utils.engine import envelope
from ..module_utils.lint import runner
from ..module_utils.model.api import Api
from ..module_utils.model.codec import decode
from ..module_utils.model.findings import Finding, Level
from ..module_utils.model.run import flag
from ..module_utils.recovery import mounted
from ..module_utils.release.config import ReleaseRequest
from ..module_utils.stackfile import objects
from ..plugin_utils.backup.zipped_program import zipped_program
from ..plugin_utils.env.database_accounts import accounts_of, texts_of
from ..plugin_utils.output import printing
from ..plugin_utils.output.advice import as_typed
from ..plugin_utils.preflight.context import Context
from ..plugin_utils.preflight.skip_checks import is_return, skip_checks
from ..plugin_utils.release import database_passwords as passwords
from ..plugin_utils.release.database_passwords import RULE, Due, Verdict
from ..plugin_utils.release.inputs import RoleInputs
from ..plugin_utils.release.stack_role import StackAction

PATIENCE = 90  # the seconds between a new password and the deployment, without jobs


class ActionModule(StackAction):
    """Keeps the passwords out of the tasks' arguments and printed results."""

    def work(self) -> dict[str, Any]:
        args = self._task.args
        if args["step"] == "described":
            requests = self._described()  # they have the passwords
            text = json.dumps(requests) if requests else ""
            return {"changed": False, "volumes": text, "_ansible_no_log": True}
        if args["step"] == "judged":
            return self._judge(args["results"])
        return self._on_node(args["step"], self._due[args["service"]])

    @cached_property
    def _request(self) -> ReleaseRequest:
        return decode(ReleaseRequest, self.registered("stack_plan")["request"])

    @cached_property
    def _due(self) -> dict[str, Due]:
        return {one["service"]: Due(**one) for one in self.registered("stack_plan")["passwords"]}

    @property
    def _document(self) -> Api:
        document: Api = self.registered("stack_plan")["compose"]
        return document

    @cached_property
    def _contents(self) -> dict[str, str]:
        return texts_of(RoleInputs(self._templar).secrets)

    @property
    def _returns(self) -> bool:
        return bool(self._request.config.recorded) or is_return(self.variables)

    @property
    def _may_change(self) -> bool:
        return self._returns or flag(self._task.args, "may_change")

    def _on_node(self, step: str, due: Due) -> dict[str, Any]:
        """Return the node's `verdict`, or the `problem`. The task does not fail."""
        stack = self._request.config.name
        find = passwords.usable if self._returns else accounts_of
        change = passwords.change_of(stack, due, find(self._document, self._contents, stack))
        jobs = [one for one in self.registered("stack_plan")["steps"] if one["job"]]
        change["patience"] = PATIENCE + sum(job["seconds"] for job in jobs)
        request = {"step": step, "change": change, "may_change": self._may_change}
        result: dict[str, Any] = {"failed": True, "msg": "it has no task on a node that responds"}
        try:
            if due.host:
                result = self.call(request=json.dumps(request), program=zipped_program())
        except AnsibleConnectionFailure:
            result["msg"] = f"{due.host} does not respond"
        verdict = Verdict.UNKNOWN if result.get("failed") else result["verdict"]
        if verdict is Verdict.UNKNOWN and step in ("undone", "ended"):
            text = f"{due.service}: its password could not be checked: {result['msg']}"
            self._display.warning(text)
        return {
            "changed": verdict == Verdict.CHANGED,
            "service": due.service,
            "verdict": str(verdict),
            "problem": result.get("msg", ""),
        }

    def _judge(self, results: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
        request, found, lines = self._request, list[Finding](), []
        for result in results:
            due, verdict = self._due[result["service"]], Verdict(result["verdict"])
            facts = self._document, self._contents, verdict, result["problem"], self._may_change
            found += (own := passwords.findings(request, due, *facts))
            what = f"the password of {', '.join(due.old)} in the server"
            if verdict is Verdict.CHANGED:
                lines.append(f"{due.service}: changed {what}.")
            elif verdict is Verdict.REJECTED and request.dry and not own:
                lines.append(f"{due.service}: would change {what}.")
        wishes = {"ignore": request.config.lint_rules.get("ignore") or {}}
        skipped = skip_checks(self._templar, self.variables)
        judged = runner.judge(found, wishes, (), skipped, returns=self._returns)
        judged = [one for one in judged if one.rule == RULE]
        if errors := [one.with_rule() for one in judged if one.level is Level.ERROR]:
            return printing.refuse(self, errors)
        for finding in judged:
            self._display.warning(as_typed(finding.with_rule()))
        return printing.say(self._display, lines)

    def _described(self) -> dict[str, Any]:
        """Return the nodes' requests for a restore, by volume."""
        if stack := self._task.args.get("planned"):
            specs = mounted.specs_of(stack, self._document, self.registered("stack_plan")["jobs"])
            return passwords.for_restore(stack, specs, self._document, self._contents)
        result = self.call(key=(key := envelope.new_key()))
        if result.get("failed"):
            self._display.warning(f"The databases keep their backups' passwords: {result['msg']}")
            return {}
        requests: dict[str, Any] = {}
        for name, own in passwords.by_stack(envelope.unseal(result["sealed"], key)).items():
            document = passwords.document_of(name, own)
            needs_files = any(one.secret for one in accounts_of(document, {}))
            contents = self._files_of(name, document) if needs_files else {}
            requests |= passwords.for_restore(name, own, document, contents)
        return requests

    def _files_of(self, stack: str, document: Api) -> dict[str, str]:
        """Return the project's secrets by their names in Swarm. A foreign stack has none."""
        texts: dict[str, str] = {}
        with suppress(AnsibleError, OSError, ValueError):
            context = Context(self._loader, self._templar, self.variables)
            texts = texts_of(context.read(context.locate(stack)).read.secrets)
        names = [one["source"] for body in document["services"].values() for one in body["secrets"]]
        keys = {name: objects.short_name(stack, name) for name in names}
        return {name: texts[key] for name, key in keys.items() if key in texts}
