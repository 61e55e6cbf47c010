# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The labels that mark a service as a run of a scheduled job."""

from __future__ import annotations

from collections.abc import Mapping

from .api import Api

# The service of a run has no stack label, so that no release sees it. It has these instead.
RUN_OF = "monsterstack.swarm.job.service"
RUN_STACK = "monsterstack.swarm.job.stack"
RUN_NUMBER = "monsterstack.swarm.job.run"


def labels_of(item: Api) -> Mapping[str, str]:
    """Return the labels of an entry of /services or /configs."""
    return item["Spec"].get("Labels") or {}
