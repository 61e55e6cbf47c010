# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tell whether a change of a compose file replaces a service's tasks."""

from __future__ import annotations

from ..model.api import Api
from ..records import history

# Swarm changes these keys of `deploy` without replacing tasks whose placement is still valid.
IN_PLACE = ("labels", "placement", "rollback_config", "update_config")


def keeps_tasks(before: Api, after: Api, name: str) -> bool:
    """Return whether a service with the same image keeps its tasks from one file to the other."""
    return _task_spec(before, name) == _task_spec(after, name)


def _task_spec(document: Api, name: str) -> tuple[Api, Api, Api]:
    """Return the parts of a service, besides its image, whose change replaces its tasks."""
    body, definitions = history.configurations(document)[name]
    deploy = {
        key: value for key, value in (body.get("deploy") or {}).items() if key not in IN_PLACE
    }
    return {**body, "deploy": None}, deploy, definitions
