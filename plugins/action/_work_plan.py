# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""work_plan: see the module of that name for its documentation."""

from typing import Any

from ..module_utils.model.check_names import rejections
from ..plugin_utils import _compat
from ..plugin_utils.output import printing
from ..plugin_utils.release.plays import SEVERAL
from ..plugin_utils.runtime.controller_action import ControllerAction
from ..plugin_utils.runtime.tags import selects
from ..plugin_utils.runtime.vocabulary import COLLECTION
from ..plugin_utils.stackfile.selection import content_of

SPEC: dict[str, Any] = {"roles": {"type": "list", "elements": "str", "required": True}}

# Results that are the same for all hosts, and that the calling task may not have stored yet.
SHARED = ("__cluster", "__run", "preflight_credentials_plan", "preflight_plan")

KEPT = (
    "The engines of {} keep their existing settings. To apply the inventory's, which drains and "
    "restarts one engine at a time, run: ansible-playbook playbooks/maintenance.yml -e do=engine"
)


class ActionModule(ControllerAction):
    """Works on the controller alone, from what host_info registered on every host."""

    spec = SPEC

    def work(self, args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        roles = [role for role in args["roles"] if selects(role, self._task.tags, task_vars)]
        shared = {name: task_vars[name] for name in SHARED if name in task_vars}
        # Ansible adds the hosts that stand for stacks to the play, and a second plan sees them.
        stacks = task_vars["groups"].get(SEVERAL, ())
        needs = [
            (host, role, self._needs(role, variables))
            for host in task_vars["ansible_play_hosts"]
            if host not in stacks
            for variables in [_compat.task_variables(self._task, host) | shared]
            for role in roles
        ]
        if refusals := [line for *_of, one in needs for line in one.get("refusals", ())]:
            return printing.refuse(self, rejections("node-settings", dict.fromkeys(refusals)))
        if kept := [host for host, _role, one in needs if one.get("kept")]:
            # Print this first: a pull may fail later because these engines lack new mirrors.
            printing.say(self._display, KEPT.format(", ".join(kept)))
        work: dict[str, list[str]] = {}
        for host, role, need in needs:
            if need["work"]:
                work.setdefault(role, []).append(host)
        turns = [host for host, _role, one in needs if one.get("turn")]
        lock = bool(turns) or any(one.get("lock") for *_of, one in needs)
        return {"changed": False, "work": work, "turns": turns, "lock": lock}

    def _needs(self, role: str, variables: dict[str, Any]) -> dict[str, Any]:
        """Evaluate the role's variable ROLE_needs, with its defaults and variables."""
        path = COLLECTION / "roles" / role
        defaults, own = (
            content_of(self._loader, str(path / part / "main.yml")) for part in ("defaults", "vars")
        )
        templar = self._templar.copy_with_new_env(
            available_variables={**defaults, **variables, **own, "role_path": str(path)}
        )
        return dict(templar.template(own[f"{role}_needs"]))
