# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The line that says where a release has gone live."""

from collections.abc import Mapping
from typing import Any

from ...module_utils.model.addresses import reached_at, with_port
from ...module_utils.stackfile.route_values import ANY


def line(stack: str, task_vars: Mapping[str, Any], watches: bool = True) -> str:
    inputs = task_vars.get("preflight_inputs", {}).get("stacks", {}).get(stack, {})
    manager = task_vars["inventory_hostname"]
    address = reached_at(manager, task_vars["hostvars"][manager])
    return f"{stack} is live{_place(inputs, address)}{'; watching for failures' if watches else ''}"


def _place(inputs: Mapping[str, Any], address: str) -> str:
    names = [name for name in inputs.get("hosts") or () if not name.startswith(ANY)]
    if names and inputs.get("routes"):
        return f" at https://[{names[0]}]/" if ":" in names[0] else f" at https://{names[0]}/"
    if not inputs.get("port"):
        return ""
    # The port of a plain stack file need not serve HTTP.
    is_http = not inputs.get("files") or inputs.get("probe") or inputs.get("smoke")
    endpoint = with_port(address, inputs["port"])
    return f" at http://{endpoint}/" if is_http else f" at {endpoint}"
