# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan which backups of an instance's original stack are restored into the instance."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import partial

from ...module_utils.backup import instance_data, restores
from ...module_utils.model.addresses import HOST_INFO
from ..runtime.controller_calls import Controller


def plan(
    controller: Controller,
    *,
    stack: str,
    original: str,
    keys: Sequence[str],
    volume: str,
    again: bool,
    choice: Mapping[str, str],
) -> Mapping[str, object]:
    """Return the fields of a LoadPlan, from the results that volume_load.yml has registered.

    `keys` name the instance's databases in the stack postgres. `choice` has the extra variables
    `snapshot` and `from_cluster`.
    """
    variables = controller.variables
    hosts = {name: variables["hostvars"][name] for name in variables["ansible_play_hosts"]}
    statuses = [host["__postgres"].get("status") or {} for host in hosts.values()]
    databases = {name for status in statuses for name in status.get("database_names") or ()}
    listed = variables["__listed"]
    request = replace(
        restores.request_of(listed, choice),
        stack=stack,
        volume=volume,
        again=again,
        active=listed["active"].get(stack, {}),
    )
    return restores.plan_from_results(
        vars(request),
        listed["volumes"],
        hosts={name: host[HOST_INFO] for name, host in hosts.items()},
        found={name: host["__found"] for name, host in hosts.items()},
        snapshots=listed["snapshots"],
        archives=[],
        planner=partial(
            instance_data.plan, instance_data.Origin(original, keys, sorted(databases))
        ),
    )


CALLS = (plan,)
