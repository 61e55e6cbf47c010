# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Derive a run's context from the inventory and extra variables, before any host is contacted."""

from __future__ import annotations

import os
from collections.abc import Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from .registries import OWN_PORT, address_of
from .text import listed_in

# Ansible's variables by name, each evaluated when it is read.
Values = Mapping[str, Any]

REGISTRY_HOST = "registry.swarm.internal"


@dataclass(frozen=True)
class Folders:
    """The controller's folders for one inventory.

    `credentials` is the folder in use. `stored_credentials` has them before preflight: it is
    `earlier_credentials`, where an earlier version kept them ("" with credentials_dir), until
    credential_migration.py has copied those to `own_credentials`. A dry run copies nothing.
    """

    credentials: str
    own_credentials: str
    earlier_credentials: str
    stored_credentials: str
    backups: str


@dataclass(frozen=True)
class RunContext:
    """The values that plays read as `__run`. Paths are absolute, and nothing here is secret.

    `here` is the working directory. `stack` is the stack that the run is about; with
    `several_stacks` it is about all of the inventory's list. `registry` is the address for built
    images and `image_prefix` the same with its namespace; `loads` says that images come from
    archives. `node_ports` are published ports that are for the nodes alone. Probes and smoke tests
    are sent from `asked_from` (controller or host), to the addresses that `asked_by` (controller or
    nodes) knows.
    """

    here: str
    managers: list[str]
    workers: list[str]
    nodes: list[str]
    named_nodes: list[str]
    stack: str
    several_stacks: bool
    services: list[str]
    force: bool
    skipped: list[str]
    lock_wait: int
    fail_on_loss: bool
    loads: bool
    registry: str
    image_prefix: str
    managed_registry: bool
    node_ports: list[int]
    virtual_addresses: list[str]
    asked_from: str
    asked_by: str
    folders: Folders
    lint_report: str
    backup_keep: int
    backup_identity_file: str
    backup_key_file: str


def folders(values: Values, here: str, inventory_dir: str) -> Folders:
    """Return the folders, which lie beside the inventory's: Ansible reads all files in that."""
    source = str(next(iter(values.get("ansible_inventory_sources") or ()), ""))
    beside, earlier = os.path.split(inventory_dir)
    # A file (prod.ini) goes by its own name, because its folder may hold other inventories.
    stem = Path(source).stem
    name = stem if os.path.isfile(source) and stem not in ("hosts", "inventory") else earlier
    own = path_of(here, values.get("credentials_dir", f"{beside}/credentials/{name}"))
    shared = "" if "credentials_dir" in values else f"{beside}/credentials/{earlier}"
    return Folders(
        credentials=str(values.get("preflight_credentials_plan", {}).get("folder", own)),
        own_credentials=own,
        earlier_credentials=shared,
        stored_credentials=shared if os.path.isdir(shared) and not os.path.isdir(own) else own,
        backups=f"{beside}/backups/{name}",
    )


def run_context(
    values: Values, here: str, kept: Folders, stack: str, listed: int, probe_from: str
) -> RunContext:
    """Build the context. `listed` counts the stacks; `probe_from` is the managers' or ""."""
    managers, workers = (list(values["groups"].get(name, ())) for name in ("managers", "workers"))
    port, namespace = values.get("registry_port"), values.get("registry_path") or ""
    registry = address_of(values.get("registry_host", REGISTRY_HOST), port, namespace)
    managed = values.get("registry_mode", "managed") == "managed"
    from_manager = values.get("probe_from", probe_from) == "manager"

    def path(variable: str, default: str) -> str:
        return path_of(here, values.get(variable, default))

    return RunContext(
        here=here,
        managers=managers,
        workers=workers,
        nodes=managers + workers,
        named_nodes=names_in(values.get("node", "")),
        stack=stack,
        several_stacks=flag(values, "preflight_stacks") and "stack" not in values and listed > 1,
        services=names_in(values.get("services", "")),
        force=flag(values, "force"),
        skipped=[name for text in listed_in(values.get("skip_checks")) for name in names_in(text)],
        lock_wait=whole(values.get("lock_wait", 0)),
        fail_on_loss=flag(values, "fail_on_loss"),
        loads=values.get("images_mode") == "load",
        registry=registry,
        image_prefix=f"{registry}/{namespace}" if namespace else registry,
        managed_registry=managed,
        node_ports=[whole(values.get("registry_port", OWN_PORT))] if managed else [],
        virtual_addresses=[str(one) for one in listed_in(values.get("virtual_address"))],
        asked_from="host" if from_manager else "controller",
        asked_by="nodes" if from_manager else "controller",
        folders=replace(kept, backups=path("backup_dir", kept.backups)),
        lint_report=path("report", "artifacts/lint.json"),
        backup_keep=whole(values.get("backup_keep", 7)),
        backup_identity_file=path("backup_identity_file", f"{kept.credentials}/backup_identity"),
        backup_key_file=path("backup_key_file", f"{kept.credentials}/backup_key"),
    )


def path_of(here: str, path: Any) -> str:
    """Resolve a path from the working directory; Ansible's own rule differs by plugin."""
    return os.path.join(here, os.path.expanduser(str(path)))


def flag(values: Values, name: str, default: bool = False) -> bool:
    """Read a boolean variable, which may be given as a string."""
    return bool(boolean(values.get(name, default), strict=False))


def whole(value: Any) -> int:
    """Convert a number or a numeric string to an integer; return 0 for anything else."""
    try:
        return int(float(value))
    except (TypeError, ValueError, OverflowError):
        return 0


def names_in(text: Any) -> list[str]:
    """Split a comma-separated list of names, such as `w1,w2`."""
    return [name for part in str(text).split(",") if (name := part.strip())]
