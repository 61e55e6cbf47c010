# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose what site.yml does before and after a node joins a cluster that is in use."""

from __future__ import annotations

from collections.abc import Collection, Mapping

from ..engine.replacement_record import Replacement
from ..hosts.ports_service import CLIENTS_REFUSED_FILE
from ..model.api import Api
from ..stackfile.routes import EDGE

NEW_MANAGERS = "new_managers"  # these get the timer first, as each may be elected at once
STARTS_EDGE = "starts_edge"  # these refuse clients from before their join
ADMITS_CLIENTS = "admits_clients"  # these open their ports once their proxies serve


def groups(
    plan: Api, facts: Mapping[str, Api], entrances: Collection[str], is_further_run: bool
) -> dict[str, list[str]]:
    """Return the hosts of each group. `entrances` are the nodes that clients choose from.

    The further runs of a replacement admit no client: the proxy may lack certificates until the
    registry has its images, and no stopped service should wait for it.
    """
    cluster = facts.get(plan["primary"]) or {}
    is_watched = cluster.get("job_timer") is not None
    # Clients gain from a refusal only if another node serves them.
    runs_edge = EDGE in (cluster.get("stacks") or ())
    has_choice = runs_edge and any(name in entrances for name in plan.get("already", ()))
    managers = plan.get("join_managers", ())
    joining = [*managers, *plan.get("join_workers", ())]
    starting = [name for name in joining if has_choice and name in entrances]
    closed = [name for name, seen in facts.items() if CLIENTS_REFUSED_FILE in seen.get("files", ())]
    is_early = is_further_run and not Replacement.in_facts(cluster).is_back
    return {
        NEW_MANAGERS: [*managers, *plan.get("promote", ())] if is_watched else [],
        STARTS_EDGE: starting,
        ADMITS_CLIENTS: [] if is_early else list(dict.fromkeys([*starting, *closed])),
    }
