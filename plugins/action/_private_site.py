# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_private_site: see the module of that name for its documentation."""

from functools import cached_property, partial
from typing import Any

from ..module_utils.model.findings import Finding
from ..module_utils.stackfile.gate import Privacy
from ..plugin_utils.output import printing, questions
from ..plugin_utils.preflight.context import OURS, Context
from ..plugin_utils.preflight.skip_checks import skip_checks
from ..plugin_utils.release import opening
from ..plugin_utils.release.further_run import FurtherRun
from ..plugin_utils.release.stack_role import StackAction
from ..plugin_utils.stackfile.selection import entry_of

# A further run gets this run's options, and these would make it more than an opening.
PLAIN: dict[str, Any] = dict.fromkeys(("pull", "canary", "values_only", "close"), "false")
UNCHECKED = (
    "The checks find nothing. They cannot see an unfinished installer, a default login such as "
    "admin/admin, or a key in the code: finish or replace those first."
)


class ModuleError(Exception):
    """The manager could not read the site."""


class ActionModule(StackAction):
    """No result of this action has the link, which only the screen gets."""

    def work(self) -> dict[str, Any]:
        self._stack = str(self._task.args["arguments"]["stack"])
        steps = {"link": self._link, "offer": self._offer, "check": self._check}
        step = self._task.args["call"]
        try:
            return {"changed": False, **steps[step]()}
        except (ModuleError, OSError, ValueError) as problem:
            return printing.refuse(self, str(problem))

    @cached_property
    def _context(self) -> Context:
        return Context(self._loader, self._templar, self.variables)

    def _read(self, **arguments: object) -> dict[str, Any]:
        # With -vvv, Ansible would print the module's output.
        self._task.no_log, was_hidden = True, self._task.no_log
        self._play_context.no_log = True
        try:
            result = self.call(
                call=self._task.args["call"], arguments={"stack": self._stack, **arguments}
            )
        finally:
            self._task.no_log = self._play_context.no_log = was_hidden
        if result.get("failed"):
            raise ModuleError(f"stack {self._stack}: {result.get('msg')}")
        return result

    def _print_links(self, links: list[str]) -> None:
        for link in links:
            self._display.display(link, screen_only=True)

    def _link(self) -> dict[str, Any]:
        site = self._read()
        if site["privacy"] == Privacy.OPEN:
            return printing.say(
                self._display, f"The site of {self._stack} is open: it has no link."
            )
        if not site["links"]:
            raise ValueError(self._unrouted)
        self._print_links(site["links"])
        return {}

    def _offer(self) -> dict[str, Any]:
        printing.say(self._display, f"This link lets a browser into {self._stack}:")
        self._print_links(self._read()["links"])
        entry = entry_of(self._stack, self._templar)
        is_clean = self._task.args["arguments"].get("is_clean") and entry.name == entry.folder
        if not is_clean:
            return {}
        if not questions.is_confirmed(self._display, f"{UNCHECKED}\nOpen it to everybody?"):
            return {}
        typed = self.variables["hostvars"]["localhost"]["preflight_command_line"]["typed"]
        show = partial(printing.say, self._display, quoted=True)
        variables = {"stack": self._stack, **PLAIN}
        if not FurtherRun("open", self._context.values, variables, [*typed, *PLAIN]).succeeds(show):
            raise ValueError(f"The release is good, but the site of {self._stack} has not opened.")
        return {"changed": True}

    def _check(self) -> dict[str, Any]:
        stack = self._context.stack
        (ca,) = self._context.lookup(f"{OURS}_edge_trust")
        accepts = "route-debugger" in (stack.lint.get("ignore") or ())
        site = self._read(ca=str(ca), accepts_debug_page=accepts)
        if site["privacy"] == Privacy.UNROUTED:
            raise ValueError(self._unrouted)
        if site["privacy"] == Privacy.OPEN:
            printing.say(self._display, f"The site of {self._stack} is open already.")
            # The mark is still there if an earlier run was interrupted, maybe before its record.
            return {"releases": stack.definition.private}
        seen = map(Finding.from_json, site["problems"])
        if lines := opening.obstacles(stack, seen, skip_checks(self._templar, self.variables)):
            return printing.refuse(self, lines)
        printing.say(self._display, UNCHECKED)
        if not self._task.check_mode and questions.is_declined(self._display, "Open the site?"):
            raise ValueError(f"The site of {self._stack} stays private.")
        return {"releases": True}

    @property
    def _unrouted(self) -> str:
        command = f"ansible-playbook rolling_update.yml -e stack={self._stack}"
        return f"The edge has no route to {self._stack}. Release it first: {command}"
