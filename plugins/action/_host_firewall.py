# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The action of _host_firewall: the rules are kept only when a new login succeeds.

The connection over which they were loaded proves nothing: established ones stay open.
"""

import time
from typing import Any

from ansible.errors import AnsibleConnectionFailure
from ansible.plugins.action import ActionBase

from ..module_utils.hosts.firewall import REVERT_SECONDS
from ..plugin_utils.output.printing import told

# Extra seconds to wait after the host should have reverted: for its timer, SSH and load.
GRACE = 45.0


class ActionModule(ActionBase):
    """Loads the rules, logs in over a new connection, and only then keeps the rules."""

    _requires_connection = True

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        super().run(tmp, task_vars)
        return told(self, self._work(task_vars or {}), task_vars)

    def _work(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        loaded: dict[str, Any] = self._execute_module(task_vars=task_vars)
        if loaded.get("failed") or not loaded.get("changed") or self._task.check_mode:
            return loaded
        began = time.monotonic()
        name = str(task_vars.get("inventory_hostname") or "the host")
        confirmation = {**self._task.args, "call": "confirm"}
        confirmed, why = self._reconnect(confirmation, task_vars, REVERT_SECONDS)
        if confirmed is not None and not confirmed.get("reverted"):
            return {**loaded, **{k: v for k, v in confirmed.items() if k != "reverted"}}
        if confirmed is None:
            left = REVERT_SECONDS + GRACE - (time.monotonic() - began)
            confirmed, why = self._reconnect({"call": "read_outcome"}, task_vars, left)
        if confirmed is None:
            text = (
                f"{name} accepts no new login since its firewall was loaded ({why}). It was set "
                f"to restore the earlier rules after {REVERT_SECONDS} s, and still does not "
                "respond: check its console."
            )
        elif confirmed.get("failed"):
            return confirmed
        else:
            text = (
                f"{name}: the new firewall would have locked the controller out. No new login "
                f"succeeded within {REVERT_SECONDS} s, so the host restored its earlier rules, "
                f"and responded again after {time.monotonic() - began:.0f} s. Check what comes "
                "before the rule for SSH (docker_engine_firewall_rules), and "
                "docker_engine_firewall_ssh_port; the rules that failed are kept on the host in "
                "/run/monsterstack-swarm-firewall/reverted.nft."
            )
        return {"changed": False, "failed": True, "msg": text}

    def _reconnect(
        self, options: dict[str, Any], task_vars: dict[str, Any], seconds: float
    ) -> tuple[dict[str, Any] | None, str]:
        """Run the module over a new connection, retrying for `seconds`. Return (its result, ""), or
        (None, the last connection error)."""
        deadline, why = time.monotonic() + seconds, "no time was left"
        while time.monotonic() < deadline:
            try:
                # A firewall cannot block a local connection.
                if self._connection.transport != "local":
                    self._connection.reset()
                answer: dict[str, Any] = self._execute_module(
                    module_args=options, task_vars=task_vars
                )
            except AnsibleConnectionFailure as error:
                why = " ".join(str(error).split())
                time.sleep(1)
                continue
            return answer, ""
        return None, why
