# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the hosts on which roles have work, so that a host without any costs no task.

Each role has `ROLE_needs` in its vars/main.yml: a dictionary with `work`, and where they apply
`lock`, `turn`, `kept` and `refusals`.
"""

from collections.abc import Iterable
from typing import Any

from ansible.plugins.action import ActionBase

from ...module_utils.model.check_names import rejections
from .. import _compat
from ..output import printing
from ..release.plays import SEVERAL
from ..runtime.tags import selects
from ..runtime.variables import Variables
from ..runtime.vocabulary import COLLECTION
from ..stackfile.selection import content_of

# Results that are the same for all hosts, and that the calling task may not have stored yet.
SHARED = ("__cluster", "__run", "preflight_credentials_plan", "preflight_plan")

KEPT = (
    "The engines of {} keep their existing settings. To apply the inventory's, which drains and "
    "restarts one engine at a time, run: ansible-playbook playbooks/maintenance.yml -e do=engine"
)


def make(action: ActionBase, wanted: Iterable[str], values: Variables) -> dict[str, Any]:
    """Plan the roles for each host of the play. The result is a failure if a role rejects one."""
    task_vars = values.raw
    roles = [role for role in wanted if selects(role, action._task.tags, task_vars)]
    shared = {name: task_vars[name] for name in SHARED if name in task_vars}
    # Ansible adds the hosts that stand for stacks to the play, and a second plan sees them.
    stacks = task_vars["groups"].get(SEVERAL, ())
    needs = [
        (host, role, needs_of(action, role, variables))
        for host in task_vars["ansible_play_hosts"]
        if host not in stacks
        for variables in [_compat.task_variables(action._task, host) | shared]
        for role in roles
    ]
    if refusals := [line for *_of, one in needs for line in one.get("refusals", ())]:
        return printing.refuse(action, rejections("node-settings", dict.fromkeys(refusals)))
    if kept := [host for host, _role, one in needs if one.get("kept")]:
        # Print this first: a pull may fail later because these engines lack new mirrors.
        printing.say(action._display, KEPT.format(", ".join(kept)))
    work: dict[str, list[str]] = {}
    for host, role, need in needs:
        if need["work"]:
            work.setdefault(role, []).append(host)
    turns = [host for host, _role, one in needs if one.get("turn")]
    lock = bool(turns) or any(one.get("lock") for *_of, one in needs)
    return {"changed": False, "work": work, "turns": turns, "lock": lock}


def needs_of(action: ActionBase, role: str, variables: dict[str, Any]) -> dict[str, Any]:
    """Evaluate the role's variable ROLE_needs, with its defaults and variables."""
    path = COLLECTION / "roles" / role
    defaults, own = (
        content_of(action._loader, str(path / part / "main.yml")) for part in ("defaults", "vars")
    )
    templar = action._templar.copy_with_new_env(
        available_variables={**defaults, **variables, **own, "role_path": str(path)}
    )
    return dict(templar.template(own[f"{role}_needs"]))
