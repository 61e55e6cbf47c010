# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_database_password: see the module of that name for its documentation."""

import json
from contextlib import suppress
from typing import Any

from ansible.errors import AnsibleConnectionFailure, AnsibleError

from ..module_utils.engine import envelope
from ..module_utils.model.api import Api
from ..module_utils.model.run import flag
from ..module_utils.recovery import mounted
from ..module_utils.stackfile import objects
from ..plugin_utils.backup.zipped_program import zipped_program
from ..plugin_utils.calls.database_passwords import PlannedRelease
from ..plugin_utils.env.database_accounts import accounts_of, texts_of
from ..plugin_utils.preflight.context import Context
from ..plugin_utils.release import database_passwords as passwords
from ..plugin_utils.release.database_passwords import Verdict
from ..plugin_utils.release.stack_role import StackAction

PATIENCE = 90  # the seconds between a new password and the deployment, without jobs


class ActionModule(StackAction):
    """Keeps the passwords out of the tasks' arguments and printed results."""

    def work(self) -> dict[str, Any]:
        args = self._task.args.get("arguments", {})
        if self._task.args["call"] == "describe":
            requests = self._described(args.get("planned"))  # they have the passwords
            text = json.dumps(requests) if requests else ""
            return {"changed": False, "volumes": text, "_ansible_no_log": True}
        return self._on_node(args["step"], args["service"], flag(args, "may_change"))

    def _on_node(self, step: str, service: str, may_change: bool) -> dict[str, Any]:
        """Return the node's `verdict`, or the `problem`. The task does not fail."""
        release = PlannedRelease(self._templar, self.variables)
        stack, due = release.request.config.name, release.due[service]
        find = passwords.usable if release.returns else accounts_of
        change = passwords.change_of(stack, due, find(release.document, release.contents, stack))
        jobs = [planned for planned in release.plan["steps"] if planned["job"]]
        change["patience"] = PATIENCE + sum(job["seconds"] for job in jobs)
        request = {"step": step, "change": change, "may_change": release.returns or may_change}
        result: dict[str, Any] = {"failed": True, "msg": "it has no task on a node that responds"}
        try:
            if due.host:
                arguments = {"request": json.dumps(request), "program": zipped_program()}
                result = self.call(call="take_step", arguments=arguments)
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

    def _described(self, stack: str | None) -> dict[str, Any]:
        """Return the nodes' requests for a restore, by volume."""
        if stack:
            release = PlannedRelease(self._templar, self.variables)
            specs = mounted.specs_of(stack, release.document, release.plan["jobs"])
            return passwords.for_restore(stack, specs, release.document, release.contents)
        key = envelope.new_key()
        result = self.call(call="describe", arguments={"key": key})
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
