# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A service's mode, and the label that makes an ordinary service count as a job.

The collection's jobs avoid Swarm's job modes. A manager keeps its job orchestrator when it loses
the leadership, so it repeats each job once it leads again (swarmkit, manager/manager.go).
"""

from __future__ import annotations

from .api import Api

RUNS_ONCE = "monsterstack.swarm.runs-once"


def mode_name(spec: Api) -> str:
    """Return Replicated, Global, ReplicatedJob or GlobalJob for a service's spec."""
    name = str(next(iter(spec.get("Mode") or {"Replicated": {}})))
    return f"{name.removesuffix('Job')}Job" if RUNS_ONCE in (spec.get("Labels") or {}) else name
