# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan a backup or a restore, and reject what would lose a quorum, overwrite data or omit a part.

Each host has its result of `_node_archive` in the variable that `looked_variable` names.
"""

import time
from collections.abc import Mapping, Sequence
from dataclasses import asdict
from pathlib import Path
from typing import Any

from ...module_utils.backup.archive import ArchiveError
from ...module_utils.backup.archive_plan import BackupPlan, plan_backup
from ...module_utils.backup.archive_restore import Archive, RestorePlan, plan_restore
from ...module_utils.engine.signatures import CallError
from ...module_utils.nodes.plan_types import Host, inventory_hosts
from ..output import printing
from ..runtime.controller_calls import Controller
from .archive import KeySources, Opened


def backup(
    controller: Controller,
    *,
    looked_variable: str,
    volumes: Sequence[Mapping[str, Any]],
    stack: str,
    stacks: Sequence[str],
    state: bool,
    keys: KeySources,
    force: bool,
) -> Mapping[str, object]:
    hosts, looked = _inspected(controller, looked_variable)
    at = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
    plan = plan_backup(hosts, looked, volumes, at, force, stack, stacks, state)
    if not plan.errors:
        try:
            keys.load().recipients(make=False)
        except ArchiveError as error:
            plan.errors.append(f"{error}.")
    return _announce(controller, plan)


def restore(
    controller: Controller,
    *,
    looked_variable: str,
    archives: Sequence[Opened],
    without: Sequence[str],
    aside: bool,
) -> Mapping[str, object]:
    hosts, looked = _inspected(controller, looked_variable)
    named = [
        Archive(Path(opened.path).name, Path(opened.folder).name, opened.manifest, opened.path)
        for opened in archives
    ]
    there = {name: found.get("volumes") or [] for name, found in looked.items()}
    states = {name: found.get("swarm") or {} for name, found in looked.items()}
    unfinished = [name for name, state in states.items() if state.get("unfinished")]
    return _announce(controller, plan_restore(hosts, named, there, without, aside, unfinished))


def _inspected(
    controller: Controller, variable: str
) -> tuple[list[Host], dict[str, Mapping[str, Any]]]:
    """Return the inventory's hosts, and each one's value of a variable."""
    hosts = inventory_hosts(controller.variables, {"managers": None, "workers": None})
    hostvars = controller.variables["hostvars"]
    return hosts, {host.name: hostvars[host.name].get(variable) or {} for host in hosts}


def _announce(controller: Controller, plan: BackupPlan | RestorePlan) -> Mapping[str, object]:
    if plan.errors:
        raise CallError(*plan.errors)
    return {**asdict(plan), **printing.say(controller.display, plan.steps + plan.notices)}


CALLS = (backup, restore)
