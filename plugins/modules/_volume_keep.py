#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _volume_keep
short_description: "[PRIVATE] Merge the data of tasks and saved copies into volumes"
description: An argument C(node) is the node's own name in the inventory.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import tarfile
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.backup.node_program import BackupError
from ..module_utils.engine import progress
from ..module_utils.engine.calls import Calls, Changed, Report
from ..module_utils.engine.client import Engine, EngineError, short_name, stack_filter
from ..module_utils.engine.lock import LockLostError, Renewal
from ..module_utils.engine.specs import update
from ..module_utils.model import stopped
from ..module_utils.model.api import Api
from ..module_utils.model.task_presence import still_there
from ..module_utils.release import halt
from ..module_utils.release.services import wait
from ..module_utils.stackfile import mounts
from ..module_utils.volumes import container_save, keep_facts, keep_merge, keep_plan
from ..module_utils.volumes.container_writes import task_of
from ..module_utils.volumes.keep_model import Merge, RejectedError, Transfer
from ..module_utils.volumes.saved_copies import SavedPath

STOP_SECONDS = 900

calls = Calls()
call = calls.add(
    supports_check_mode=True,
    errors=(BackupError, EngineError, LockLostError, OSError, RejectedError, tarfile.TarError),
)


@dataclass(frozen=True)
class Listed:
    listings: dict[str, dict[str, str]]  # by volume and source


@dataclass(frozen=True)
class Placed:
    merges: list[Merge]
    nodes: list[str]  # all that take part
    transfers: Sequence[Transfer]


def engine_of(module: AnsibleModule) -> Engine:
    """Removing a volume takes as long as its files need."""
    return Engine(module.params["docker_host"], timeout=600)


def services_of(engine: Engine, stack: str) -> dict[str, Api]:
    services = engine.get("/services", filters=stack_filter(stack))
    return {short_name(stack, service["Spec"]["Name"]): service for service in services}


@call
def find(
    module: AnsibleModule,
    *,
    stack: str,
    node: str,
    services: Sequence[str] = (),
    paths: Sequence[str] = (),
    to_folder: str = "",
) -> Mapping[str, object]:
    """Return the node's sources. A manager adds what Swarm knows of the stack's services.

    Besides what the scan finds, `paths` count as data in the first of `services`, or in all.
    `to_folder` is the folder for files that lie among the sources.
    """
    engine, wanted = engine_of(module), [mounts.normal(path) for path in paths]
    search = keep_facts.Search(
        stack, node, next(iter(services), ""), wanted, mounts.normal(to_folder)
    )
    found = {"sources": keep_facts.sources_of(engine, search), "node": keep_facts.node_of(engine)}
    if not (swarm := engine.get("/info")["Swarm"].get("Cluster")):
        return found
    specs = {name: service["Spec"] for name, service in services_of(engine, stack).items()}
    mounted = {name: [mount.name for mount in mounts.of_spec(spec)] for name, spec in specs.items()}
    halted = [name for name, spec in specs.items() if stopped.is_halted(spec)]
    history = swarm["Spec"]["Orchestration"].get("TaskHistoryRetentionLimit", 0)
    jobs = [name for name, spec in specs.items() if any("Job" in mode for mode in spec["Mode"])]
    return {**found, "mounted": mounted, "halted": halted, "jobs": jobs, "history": history}


@call
def place(module: AnsibleModule, *, merges: Sequence[Merge], hosts: Mapping[str, str]) -> Placed:
    """Give each merge to the node with its volume's pin, on a manager.

    `hosts` has the nodes' names in the inventory by those in Swarm.
    """
    pinned = {
        label.removeprefix(mounts.PIN): node["Description"]["Hostname"]
        for node in engine_of(module).get("/nodes")
        for label in node["Spec"].get("Labels") or {}
        if label.startswith(mounts.PIN)
    }
    placed = []
    for merge in merges:
        holder = pinned.get(merge.volume)
        if holder and holder not in hosts:
            raise RejectedError(f"{holder} gets {merge.volume}, so it must be in the inventory.")
        placed.append(replace(merge, node=hosts[holder]) if holder else merge)
    nodes = sorted({node for merge in placed for node in (merge.node, *merge.senders)})
    return Placed(placed, nodes, keep_plan.transfers(placed))


@call
def list_sources(module: AnsibleModule, *, merges: Sequence[Merge], node: str) -> Listed:
    engine = engine_of(module)
    listings = {merge.volume: keep_merge.listings_of(engine, merge, node) for merge in merges}
    texts = {
        volume: {source: listing.to_text() for source, listing in own.items()}
        for volume, own in listings.items()
    }
    return Listed(texts)


@call
def save_ended(module: AnsibleModule, *, merges: Sequence[Merge], node: str) -> Changed:
    """Make a saved copy of each ended task that is a source."""
    if module.check_mode:
        return Changed(True)
    engine = engine_of(module)
    paths: dict[str, list[SavedPath]] = {}
    for part in (part for merge in merges for part in merge.parts if part.node == node):
        own = [SavedPath(entry, 1, 0, is_loose=True) for entry in part.entries]
        if part.copy_volume:
            paths.setdefault(part.container, []).extend(
                own or [SavedPath(part.folder, 1, part.size)]
            )
    for name, wanted in paths.items():
        container = engine.get(f"/containers/{name}/json")
        task = task_of(name, container["Config"]["Labels"], is_running=False)
        container_save.save(engine, container, task, wanted)
    return Changed(bool(paths))


@call
def stop(
    module: AnsibleModule, lock_owner: Api | None, *, stack: str, services: Sequence[str]
) -> Changed:
    """End the tasks of the services with these short names, on a manager. Their containers stay."""
    if module.check_mode:
        return Changed(True)
    engine = engine_of(module)
    present = services_of(engine, stack)
    named = [present[name] for name in services if name in present]
    for service in named:
        update(engine, f"/services/{service['ID']}", halt.halted)
    ids = [service["ID"] for service in named]

    def running() -> str:
        left = still_there(engine.get("/tasks"), engine.get("/nodes"), ids)
        return ", ".join(task["ID"] for task in left)

    renewal = Renewal(engine, lock_owner)
    if left := wait(running, time.monotonic() + STOP_SECONDS, renewal.keep):
        raise RejectedError(f"the tasks {left} still run after {STOP_SECONDS} s.")
    return Changed(not all(stopped.is_halted(service["Spec"]) for service in named))


@call
def export(module: AnsibleModule, *, merges: Sequence[Merge], node: str) -> Report | Changed:
    """Copy the node's sources into scratch volumes."""
    if module.check_mode:
        return Changed(True)
    engine = engine_of(module)
    for merge in merges:
        progress.event(f"copying the files for the volume {merge.volume}")
        keep_merge.export(engine, merge, node)
    return Report(True, [])


@call
def fill(module: AnsibleModule, *, stack: str, merges: Sequence[Merge]) -> Report | Changed:
    """Move the files of the scratch volumes into the volumes."""
    if module.check_mode:
        return Changed(True)
    engine = engine_of(module)
    lines = [line for merge in merges for line in keep_merge.fill(engine, stack, merge)]
    return Report(True, lines)


@call
def clean(module: AnsibleModule, *, merges: Sequence[Merge], node: str) -> Report | Changed:
    """Remove the scratch volumes and the merged saved copies."""
    if module.check_mode:
        return Changed(True)
    return Report(True, keep_merge.clean_up(engine_of(module), merges, node))


main = calls.serve

if __name__ == "__main__":
    main()
