#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _volume_file
short_description: "[PRIVATE] Restore one file into a volume, while its services run"
description:
  - Without O(file), a manager finds the file in the snapshots. It returns C(file) and the
    C(hostname) of the node with the volume, which then writes it.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  stack:
    description: The stack.
    type: str
    required: true
  path:
    description: The file's path in the container.
    type: str
    required: true
  service:
    description: The service, if several have their own data at that path.
    type: str
    default: ""
  choice:
    description: The extra variables C(snapshot) and C(from_cluster).
    type: dict
    default: {}
  file:
    description: The result C(file) of the manager.
    type: dict
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import contextlib
import json
import subprocess
import tempfile
from collections.abc import Iterator, Sequence
from dataclasses import asdict
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.backup import node_program, parts, restores
from ..module_utils.backup.node_program import BackupError
from ..module_utils.backup.parts import PartError
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError, epoch
from ..module_utils.model.api import Api
from ..module_utils.stackfile import mounts
from ..module_utils.volumes import data_folders, file_restore
from ..module_utils.volumes.file_restore import Located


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


def locate(engine: Engine, params: Api) -> dict[str, Any]:
    services, tasks, nodes = map(engine.get, ("/services", "/tasks", "/nodes"))
    places = parts.places_of(services, params["stack"])
    place, inner = parts.locate(places, params["path"], params["service"])
    hostname = node_with(restores.mounted(services, tasks, nodes)[place.volume], nodes)
    listed = json.loads(node_program.program("snapshots"))
    listed["founded"] = epoch(engine.get("/swarm")["CreatedAt"])
    request = restores.request_of(listed, params["choice"])
    sources = parts.candidates(place.volume, restores.sources_of(listed["snapshots"]), request)
    whole = f"ansible-playbook playbooks/volume_restore.yml -e volume={place.volume}"
    is_unproven = any(
        one["id"] == sources[0].id and one.get("unproven") for one in listed["snapshots"]
    )
    if is_unproven or parts.is_dumped(pieces, listed["snapshots"], sources[0], inner):
        raise PartError(f"{place.target} has a database, which is only restored whole: {whole}")
    part = parts.find(pieces, sources, inner)
    entry = part.entry
    if entry.kind != "file" or not inner:
        raise PartError(f"{params['path']} is no single file in a volume. To restore all: {whole}")
    aside = f"{mounts.volume_stem(place.volume)}.before.{request.stamp}"
    wanted = asdict(file_restore.Wanted(inner, part.size, entry.mode, entry.owner))
    source, journals = part.source, list(part.journals)
    file = Located(place.volume, aside, source.id, str(source), entry.path, journals, wanted)
    return {"changed": False, "hostname": hostname, "file": asdict(file)}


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


def restore(engine: Engine, params: Api, dry: bool) -> dict[str, Any]:
    path, file = params["path"], Located(**params["file"])

    def aside() -> Path:
        return Path(engine.post("/volumes/create", {"Name": file.aside})["Mountpoint"])

    with file_restore.fetched(pieces, file) as found, root_of(engine, file.volume) as root:
        outcome = file_restore.restore(root, *found, aside, dry)
    return {"changed": outcome.changed, "lines": outcome.lines(params["stack"], path, file, dry)}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "stack": {"type": "str", "required": True},
            "path": {"type": "str", "required": True},
            "service": {"type": "str", "default": ""},
            "choice": {"type": "dict", "default": {}},
            "file": {"type": "dict"},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    params, engine = module.params, Engine(module.params["docker_host"])
    try:
        if params["file"] is None:
            module.exit_json(**locate(engine, params))
        module.exit_json(**restore(engine, params, module.check_mode))
    except (PartError, BackupError, EngineError, OSError) as error:
        module.fail_json(msg=str(error), findings=[str(error)])


if __name__ == "__main__":
    main()
