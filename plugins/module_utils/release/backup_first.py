# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide whether a release backs up the stack's volumes before it changes them."""

from __future__ import annotations

from .comparison import Comparison
from .config import ReleaseRequest


def _is_wanted(request: ReleaseRequest, comparison: Comparison) -> bool:
    """The key spares a first release, a recovery and a rehearsal, whose data has a source."""
    config = request.config
    if config.recorded or not comparison.deploy_needed:
        return False
    if config.backup_asked is not None:
        return config.backup_asked
    runs_jobs = any(step["job"] for step in comparison.steps)
    has_own_data = request.state.current is not None and not config.repeats_jobs
    return config.backup_before_jobs and runs_jobs and has_own_data


def is_due(request: ReleaseRequest, comparison: Comparison) -> bool:
    has_data = any(service.get("has_data") for service in request.state.running.values())
    return has_data and _is_wanted(request, comparison)


def lines(request: ReleaseRequest, comparison: Comparison) -> list[str]:
    """Return the plan's line about the backup."""
    if is_due(request, comparison):
        return ["The volumes are backed up first."]
    # The stack postgres sets a restore point in every release.
    if _is_wanted(request, comparison) and not request.config.databases:
        return ["No backup is taken, because no running service writes to a volume."]
    return []


def rejections(request: ReleaseRequest, comparison: Comparison) -> list[str]:
    if request.config.has_backups or not is_due(request, comparison):
        return []
    return [
        f"{request.config.name} cannot be backed up first, because the cluster has no backups. "
        "Set them up with add_backups.yml. To release without a backup, run: "
        f"ansible-playbook rolling_update.yml -e stack={request.config.name} -e backup=false"
    ]
