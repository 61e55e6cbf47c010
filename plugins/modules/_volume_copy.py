#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _volume_copy
short_description: "[PRIVATE] Copy volumes to this node or to the shared storage"
description:
  - Copies into a folder beside the target. Only a verified copy takes the target's place, and data
    that was there is kept under another name. A source is never changed.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import json
import os
import shutil
import time
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from ..module_utils.engine import progress
from ..module_utils.engine.calls import Calls, Changed, Report
from ..module_utils.engine.client import Engine, EngineError
from ..module_utils.engine.host import STACK_LABEL
from ..module_utils.hosts import system
from ..module_utils.model.units import size_text
from ..module_utils.volumes import folders, transfer
from ..module_utils.volumes.data_folders import MARK
from ..module_utils.volumes.transfer import TransferError

calls = Calls()
call = calls.add(supports_check_mode=True, errors=(TransferError, EngineError, OSError))


@dataclass(frozen=True)
class Copy:
    """Both are a volume's name or a shared folder."""

    source: str
    target: str


@dataclass(frozen=True)
class Measured:
    size: int  # bytes
    installer: str  # the package manager if rsync is missing, else empty


@dataclass(frozen=True)
class Served:
    changed: bool
    address: str


def folder_of(engine: Engine, name: str, labels: dict[str, str] | None = None) -> str:
    """Return the folder of a volume or shared path; with `labels`, create a missing one."""
    if name.startswith("/"):
        if why := folders.why_unmounted():
            raise TransferError(f"{why}. Set shared_storage_type and run site.yml.")
        if labels is not None:
            os.makedirs(name, exist_ok=True)
        return name
    found = engine.find(f"/volumes/{name}")
    if not found and labels is None:
        raise TransferError(f"this node has no volume {name}.")
    found = found or engine.post("/volumes/create", {"Name": name, "Labels": labels})
    if found["Driver"] != "local" or found.get("Options"):
        raise TransferError(f"the volume {name} on this node has a driver or options of its own.")
    return str(found["Mountpoint"])


@call
def measure(engine: Engine, *, copies: Sequence[Copy] = ()) -> Measured:
    size = sum(folders.size_of(folder_of(engine, copy.source)) for copy in copies)
    for copy in copies:
        if copy.target.startswith("/"):
            folder_of(engine, copy.target)
    return Measured(size, "" if os.path.exists("/usr/bin/rsync") else system.package_manager())


@call
def serve(engine: Engine, check_mode: bool, *, copies: Sequence[Copy]) -> Served | Changed:
    """Offer the sources to another node."""
    if check_mode:
        return Changed(True)
    sources = {copy.source: folder_of(engine, copy.source) for copy in copies}
    return Served(True, transfer.serve(sources))


def passes(engine: Engine, copies: Sequence[Copy], address: str) -> list[tuple[str, str, str]]:
    """Return (rsync's source, the staging folder, the target) for each copy.

    Another node serves the sources at `address`. Without one, they are this node's own.
    """
    return [
        (
            f"rsync://{address}/data/{copy.source}" if address else folder_of(engine, copy.source),
            folder_of(engine, f"{copy.target}-moving", {}),
            copy.target,
        )
        for copy in copies
    ]


@call
def begin(
    engine: Engine, check_mode: bool, *, copies: Sequence[Copy], address: str = "", size: int = 0
) -> Changed:
    """Copy while services write, if there is room for the `size` bytes of the sources."""
    if check_mode:
        return Changed(True)
    if address:
        transfer.clean()
        transfer.make_image()
    found = passes(engine, copies, address)
    needed = size - sum(folders.size_of(staging) for _source, staging, _target in found)
    free = shutil.disk_usage(found[0][1]).free
    if needed + folders.SPARE_BYTES > free:
        raise TransferError(
            f"the copy needs {size_text(needed + folders.SPARE_BYTES)}, and the target has "
            f"{size_text(free)} free. Free space there."
        )
    for source, staging, target in found:
        progress.event(f"copying to {target}")
        transfer.copy(source, staging, live=True)
    return Changed(True)


@call
def complete(
    engine: Engine, check_mode: bool, *, copies: Sequence[Copy], address: str = "", stack: str = ""
) -> Report | Changed:
    """Copy the rest, verify it, and put the copy in place. New volumes get the `stack`'s label."""
    if check_mode:
        return Changed(True)
    found, lines = passes(engine, copies, address), []
    for source, staging, target in found:
        progress.event(f"copying the last changes to {target}")
        transfer.complete(source, staging)
    os.sync()
    for _source, staging, target in found:
        folder = folder_of(engine, target, {STACK_LABEL: stack})
        if not folders.is_empty(folder):
            aside = f"{target}-replaced-{time.strftime('%Y%m%dT%H%M%S', time.gmtime())}"
            os.rename(folder, folder_of(engine, aside, {}))
            lines.append(f"What {target} had there before is kept as {aside}.")
        os.rename(staging, folder)
        if not target.startswith("/"):
            # The backups read this mark: the volume continues the data of its source.
            mark = {"name": target, "source": "move", "time": time.time()}
            Path(folder).with_name(MARK).write_text(json.dumps(mark), "utf-8")
            os.mkdir(staging)
            engine.delete(f"/volumes/{target}-moving")
    os.sync()
    return Report(True, lines)


@call
def clean(check_mode: bool) -> Changed:
    """Remove the container that did the work."""
    if not check_mode:
        transfer.clean()
    return Changed(True)


main = calls.serve

if __name__ == "__main__":
    main()
