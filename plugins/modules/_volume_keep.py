#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _volume_keep
short_description: "[PRIVATE] Merge the data of tasks and saved copies into volumes"
description:
  - V(found) returns the node's C(sources) and the C(node) itself, as
    module_utils/volumes/keep_model.py defines them. A manager adds the task C(history) limit, the
    volumes that are C(mounted) by service, the C(halted) services and the C(jobs).
  - V(listed) returns the C(listings) of the node's sources, by volume.
  - V(saved) makes saved copies of the node's ended tasks.
  - V(placed) returns the C(merges) with the nodes that have the volumes' pins, all C(nodes) that
    take part, and the C(transfers) between them.
  - V(exported) copies the node's sources into scratch volumes, and V(merged) moves those into the
    volumes. V(cleaned) removes the scratch volumes and the merged saved copies.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  state:
    description: V(placed) and V(halted) run on a manager. With V(halted), the tasks of O(services)
      end, and their containers stay.
    type: str
    choices: [found, listed, saved, placed, halted, exported, merged, cleaned]
    required: true
  stack:
    description: Name of the stack.
    type: str
    default: ""
  services:
    description: Short names. With V(found), the service that has O(paths); by default any.
    type: list
    elements: str
    default: []
  paths:
    description: Paths that count as data, besides those that the scan finds.
    type: list
    elements: str
    default: []
  to_folder:
    description: The folder for files that lie among the sources.
    type: str
    default: ""
  node:
    description: This node's name in the inventory.
    type: str
    default: ""
  merges:
    description: Each is a C(Merge).
    type: list
    elements: dict
    default: []
  hosts:
    description: With V(placed), the nodes' names in the inventory by those in Swarm.
    type: dict
    default: {}
  lock_owner:
    description: The run whose locks are renewed meanwhile. Filled in by the action plugin.
    type: dict
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import tarfile
import time
from dataclasses import asdict, replace
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.backup.node_program import BackupError
from ..module_utils.engine import progress
from ..module_utils.engine.client import (
    ENGINE_OPTIONS,
    Engine,
    EngineError,
    short_name,
    stack_filter,
)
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
from ..module_utils.volumes.keep_model import Merge, RejectedError
from ..module_utils.volumes.saved_copies import SavedPath

STOP_SECONDS = 900
STATES = ["found", "listed", "saved", "placed", "halted", "exported", "merged", "cleaned"]


def services_of(engine: Engine, stack: str) -> dict[str, Api]:
    services = engine.get("/services", filters=stack_filter(stack))
    return {short_name(stack, one["Spec"]["Name"]): one for one in services}


def find(engine: Engine, params: Api) -> dict[str, Any]:
    stack, service = params["stack"], next(iter(params["services"]), "")
    paths = [mounts.normal(path) for path in params["paths"]]
    to_folder = mounts.normal(params["to_folder"])
    search = keep_facts.Search(stack, params["node"], service, paths, to_folder)
    sources = keep_facts.sources_of(engine, search)
    found = {"sources": list(map(asdict, sources)), "node": asdict(keep_facts.node_of(engine))}
    if not (swarm := engine.get("/info")["Swarm"].get("Cluster")):
        return found
    specs = {name: one["Spec"] for name, one in services_of(engine, stack).items()}
    mounted = {name: [one.name for one in mounts.of_spec(spec)] for name, spec in specs.items()}
    halted = [name for name, spec in specs.items() if stopped.is_halted(spec)]
    history = swarm["Spec"]["Orchestration"].get("TaskHistoryRetentionLimit", 0)
    jobs = [name for name, spec in specs.items() if any("Job" in mode for mode in spec["Mode"])]
    return {**found, "mounted": mounted, "halted": halted, "jobs": jobs, "history": history}


def place(engine: Engine, merges: list[Merge], hosts: Api) -> dict[str, Any]:
    pinned = {
        label.removeprefix(mounts.PIN): node["Description"]["Hostname"]
        for node in engine.get("/nodes")
        for label in node["Spec"].get("Labels") or {}
        if label.startswith(mounts.PIN)
    }
    placed = []
    for merge in merges:
        holder = pinned.get(merge.volume)
        if holder and holder not in hosts:
            raise RejectedError(f"{holder} gets {merge.volume}, so it must be in the inventory.")
        placed.append(replace(merge, node=hosts[holder]) if holder else merge)
    return {
        "merges": list(map(asdict, placed)),
        "nodes": sorted({node for merge in placed for node in (merge.node, *merge.senders)}),
        "transfers": list(map(asdict, keep_plan.transfers(placed))),
    }


def list_sources(engine: Engine, merges: list[Merge], node: str) -> dict[str, dict[str, str]]:
    listings = {merge.volume: keep_merge.listings_of(engine, merge, node) for merge in merges}
    return {
        volume: {source: listing.to_text() for source, listing in own.items()}
        for volume, own in listings.items()
    }


def save_ended(engine: Engine, merges: list[Merge], node: str) -> bool:
    """Make a saved copy of each ended task that is a source, and return whether there is any."""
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
    return bool(paths)


def stop(engine: Engine, params: Api) -> bool:
    """End the services' tasks, and return whether any of them was not halted yet."""
    services = services_of(engine, params["stack"])
    named = [services[name] for name in params["services"] if name in services]
    for service in named:
        update(engine, f"/services/{service['ID']}", halt.halted)

    def running() -> str:
        left = still_there(engine.get("/tasks"), engine.get("/nodes"), [one["ID"] for one in named])
        return ", ".join(task["ID"] for task in left)

    renewal = Renewal(engine, params["lock_owner"])
    if left := wait(running, time.monotonic() + STOP_SECONDS, renewal.keep):
        raise RejectedError(f"the tasks {left} still run after {STOP_SECONDS} s.")
    return not all(stopped.is_halted(one["Spec"]) for one in named)


def run(engine: Engine, params: Api, dry: bool) -> dict[str, Any]:
    state, node = params["state"], params["node"]
    merges = [Merge.from_json(merge) for merge in params["merges"]]
    if state == "found":
        return {"changed": False, **find(engine, params)}
    if state == "listed":
        return {"changed": False, "listings": list_sources(engine, merges, node)}
    if state == "placed":
        return {"changed": False, **place(engine, merges, params["hosts"])}
    if dry:
        return {"changed": True}
    if state == "saved":
        return {"changed": save_ended(engine, merges, node)}
    if state == "halted":
        return {"changed": stop(engine, params)}
    if state == "cleaned":
        return {"changed": True, "lines": keep_merge.clean_up(engine, merges, node)}
    lines = []
    for merge in merges:
        if state == "exported":
            progress.event(f"copying the files for the volume {merge.volume}")
            keep_merge.export(engine, merge, node)
        else:
            lines += keep_merge.fill(engine, params["stack"], merge)
    return {"changed": True, "lines": lines}


def main() -> None:
    names = {"type": "list", "elements": "str", "default": []}
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": STATES, "required": True},
            "stack": {"type": "str", "default": ""},
            "services": names,
            "paths": names,
            "to_folder": {"type": "str", "default": ""},
            "node": {"type": "str", "default": ""},
            "merges": {"type": "list", "elements": "dict", "default": []},
            "hosts": {"type": "dict", "default": {}},
            "lock_owner": {"type": "dict"},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    problems = (BackupError, EngineError, LockLostError, OSError, RejectedError, tarfile.TarError)
    try:
        # Removing a volume takes as long as its files need.
        engine = Engine(module.params["docker_host"], timeout=600)
        module.exit_json(**run(engine, module.params, module.check_mode))
    except problems as problem:
        module.fail_json(msg=str(problem))


if __name__ == "__main__":
    main()
