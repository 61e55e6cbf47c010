#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _volume_file
short_description: "[PRIVATE] Restore one file into a volume, while its services run"
description: A manager finds the file in the snapshots, and the node with the volume writes it.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import contextlib
import json
import subprocess
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path

from ..module_utils.backup import node_program, parts, restores
from ..module_utils.backup.node_program import BackupError
from ..module_utils.backup.parts import PartError
from ..module_utils.engine.calls import Calls, Report
from ..module_utils.engine.client import Engine, EngineError, epoch
from ..module_utils.engine.signatures import EMPTY, CallError
from ..module_utils.model.api import Api
from ..module_utils.stackfile import mounts
from ..module_utils.volumes import data_folders, file_restore
from ..module_utils.volumes.file_restore import Located

calls = Calls()


@dataclass(frozen=True)
class Found:
    hostname: str  # of the node with the volume
    file: Located


@contextlib.contextmanager
def errors_as_findings() -> Iterator[None]:
    """A finding is printed without the host's name."""
    try:
        yield
    except (PartError, BackupError, EngineError, OSError) as error:
        raise CallError(str(error), findings=[str(error)]) from error


def pieces(arguments: Sequence[str]) -> Iterator[bytes]:
    """Run swarm-backup and yield its output. Raises BackupError after the last piece."""
    with tempfile.TemporaryFile() as errors:
        # run_command would keep the whole output in memory.
        with subprocess.Popen(  # pylint: disable=ansible-bad-function
            [node_program.PROGRAM, *arguments],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=errors,
        ) as process:
            while process.stdout and (piece := process.stdout.read(2**20)):
                yield piece
        if process.returncode:
            errors.seek(0)
            raise BackupError(" ".join(errors.read(1000).decode(errors="replace").split()))


@calls.add(supports_check_mode=True)
def locate(
    engine: Engine, *, stack: str, path: str, service: str = "", choice: Mapping[str, str] = EMPTY
) -> Found:
    """Find the file at a container's `path`. Several services may have their own data there.

    `choice` has the extra variables `snapshot` and `from_cluster`.
    """
    with errors_as_findings():
        return find(engine, stack, path, service, choice)


def find(engine: Engine, stack: str, path: str, service: str, choice: Mapping[str, str]) -> Found:
    services, tasks, nodes = map(engine.get, ("/services", "/tasks", "/nodes"))
    places = parts.places_of(services, stack)
    place, inner = parts.locate(places, path, service)
    hostname = node_with(restores.mounted(services, tasks, nodes)[place.volume], nodes)
    listed = json.loads(node_program.program("snapshots"))
    listed["founded"] = epoch(engine.get("/swarm")["CreatedAt"])
    request = restores.request_of(listed, choice)
    sources = parts.candidates(place.volume, restores.sources_of(listed["snapshots"]), request)
    whole = f"ansible-playbook playbooks/volume_restore.yml -e volume={place.volume}"
    is_unproven = any(
        snapshot["id"] == sources[0].id and snapshot.get("unproven")
        for snapshot in listed["snapshots"]
    )
    if is_unproven or parts.is_dumped(pieces, listed["snapshots"], sources[0], inner):
        raise PartError(f"{place.target} has a database, which is only restored whole: {whole}")
    part = parts.find(pieces, sources, inner)
    entry = part.entry
    if entry.kind != "file" or not inner:
        raise PartError(f"{path} is no single file in a volume. To restore all: {whole}")
    aside = f"{mounts.volume_stem(place.volume)}.before.{request.stamp}"
    wanted = asdict(file_restore.Wanted(inner, part.size, entry.mode, entry.owner))
    source, journals = part.source, list(part.journals)
    file = Located(place.volume, aside, source.id, str(source), entry.path, journals, wanted)
    return Found(hostname, file)


def node_with(volume: Api, nodes: list[Api]) -> str:
    """Return the host name of the node whose tasks use a volume of restores.mounted."""
    names = [node["Description"]["Hostname"] for node in nodes if node["ID"] in volume["running"]]
    if not names:
        raise PartError("No task uses the volume. Start the stack: start.yml.")
    if len(names) > 1 and not volume["remote"]:
        raise PartError(f"{' and '.join(names)} each have their own volume. Download the file.")
    return str(names[0])


@contextlib.contextmanager
def root_of(engine: Engine, name: str) -> Iterator[Path]:
    if restores.is_path(name):
        yield Path(name)
        return
    with data_folders.opened(engine.get(f"/volumes/{name}")) as folder:
        yield folder


@calls.add(supports_check_mode=True)
def restore(engine: Engine, check_mode: bool, *, stack: str, path: str, file: Located) -> Report:
    def aside() -> Path:
        return Path(engine.post("/volumes/create", {"Name": file.aside})["Mountpoint"])

    with errors_as_findings():
        with file_restore.fetched(pieces, file) as found, root_of(engine, file.volume) as root:
            outcome = file_restore.restore(root, *found, aside, check_mode)
        return Report(outcome.changed, outcome.lines(stack, path, file, check_mode))


main = calls.serve

if __name__ == "__main__":
    main()
