# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Pack a node's volumes for an archive while their services run, with the databases first."""

from __future__ import annotations

import platform
import shutil
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ..backup import archive_dumps
from ..backup.tar_files import AS_IT_IS, ArchiveError, Substitutes, pack, pack_at_rest
from ..engine import progress
from ..engine.client import Engine
from .users import as_mounted, users_of

REGISTRY_VOLUME = "registry_data"
OWN_DUMP = "dump the database with `before` under `backup` in definition.yml"


def execute(engine: Engine, container: str, command: list[str], why: str) -> None:
    """Run a command in a container. Raises ArchiveError unless it exits with 0."""
    body = {"Cmd": command, "AttachStdout": True, "AttachStderr": True}
    made = engine.post(f"/containers/{container}/exec", body)
    output = engine.raw("POST", f"/exec/{made['Id']}/start", body={"Detach": False}, timeout=600)
    code = engine.get(f"/exec/{made['Id']}/json")["ExitCode"]
    if code:
        # Frames of the engine's stream: eight bytes before each piece of text.
        text = "".join(c if c.isprintable() else " " for c in output.decode("utf-8", "replace"))
        raise ArchiveError(f"{why} ended with {code}: {' '.join(text.split())[-300:]}")


@dataclass
class Packer:
    """Writes a tar file for each volume into `folder`. `program` is that of archive_dumps.py."""

    engine: Engine
    folder: Path
    program: str
    warnings: list[str] = field(default_factory=list)

    def pack_all(self, volumes: Sequence[dict[str, Any]]) -> list[dict[str, Any]]:
        """Pack the volumes that a running task uses here, and describe their files."""
        used = [volume for volume in volumes if self._containers(volume)]
        staging = self.folder / "substitutes"
        shutil.rmtree(staging, ignore_errors=True)  # an interrupted run may have left it
        staging.mkdir(mode=0o700)
        try:
            # A restored row must not name a file that was uploaded after the files' copy.
            named = {volume["name"]: volume for volume in used if not volume["before"]}
            substitutes = {name: self._substitutes(named[name], staging) for name in named}
            ordered = sorted(used, key=lambda volume: not volume["before"])
            return [
                self.pack(volume, substitutes.get(volume["name"], AS_IT_IS)) for volume in ordered
            ]
        finally:
            shutil.rmtree(staging)

    def _containers(self, volume: dict[str, Any]) -> list[str]:
        return users_of(self.engine, as_mounted(self.engine, volume))

    def _inspect(self, volume: dict[str, Any]) -> Any:
        return self.engine.get(f"/volumes/{as_mounted(self.engine, volume)['name']}")

    def _substitutes(self, volume: dict[str, Any], staging: Path) -> Substitutes:
        name = volume["name"]
        if name == REGISTRY_VOLUME:
            return AS_IT_IS
        progress.event(f"dumping any database in {name}")
        root = Path(self._inspect(volume)["Mountpoint"])
        return archive_dumps.substitutes(self.program, name, root, staging / name)

    def pack(self, volume: dict[str, Any], substitutes: Substitutes) -> dict[str, Any]:
        """Pack one volume, between its commands `before` and `after`."""
        name, inspected = volume["name"], self._inspect(volume)
        progress.event(f"copying the volume {name}")
        source, target = Path(inspected["Mountpoint"]), self.folder / f"{name}.tar"
        try:
            if volume["before"]:
                self._run_command(volume, "before")
                packed = pack(source, target)
            else:
                packed, was_at_rest = pack_at_rest(source, target, substitutes)
                self._judge(name, substitutes.problems, was_at_rest)
        finally:
            if volume["after"]:
                self._run_command(volume, "after")
        labels = inspected.get("Labels") or {}
        dump = {"dump": True} if substitutes.dump and not volume["before"] else {}
        return {"name": name, "labels": labels, "hostname": platform.node(), **packed, **dump}

    def _run_command(self, volume: dict[str, Any], when: str) -> None:
        why = f"the command {when} the copy of {volume['name']}"
        if not (containers := self._containers(volume)):
            raise ArchiveError(f"{why} cannot run, because its task has ended: run this again")
        execute(self.engine, containers[0], volume[when], why)

    def _judge(self, name: str, problems: Sequence[str], was_at_rest: bool) -> None:
        """Raise ArchiveError if a database has neither a dump nor a copy of one moment."""
        causes = " ".join(f"{problem.rstrip('.')}." for problem in problems)
        if problems and not was_at_rest:
            raise ArchiveError(
                f"{name}: {causes} Its files changed during their copy. Fix that cause, or "
                f"{OWN_DUMP}."
            )
        if problems:
            self.warnings.append(f"{name}: {causes} The archive has its files, which were at rest.")
        elif not was_at_rest:
            self.warnings.append(
                f"{name} changed during its copy. If it has a database that gets no automatic "
                f"dump, that copy may not open: {OWN_DUMP}."
            )
