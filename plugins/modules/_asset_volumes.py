#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _asset_volumes
short_description: "[PRIVATE] Give two releases each other's assets on a node"
description:
  - Each image has a volume with its folder of assets. It gets hard links to the files that only the
    other release has. Volumes of earlier releases are removed.
  - A problem of the node is a warning, because a task fills a missing volume from its image.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import json
import os
import platform
import shutil
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import image_files, private_files
from ..module_utils.engine.calls import Calls, Changed
from ..module_utils.engine.client import Engine, EngineError
from ..module_utils.engine.pulls import Login, pull_image
from ..module_utils.engine.signatures import CallError
from ..module_utils.model.asset_exchange import AssetExchange
from ..module_utils.stackfile import mounts

STACK = "com.docker.stack.namespace"
COPY_SECONDS = 300

calls = Calls()


class UnfitError(Exception):
    """The folder cannot be kept. The text is for the user."""


@dataclass(frozen=True)
class Assets:
    """A volume's folder on this node, and the relative paths of the files that its image has."""

    root: Path
    own: frozenset[str]

    @classmethod
    def at(cls, root: Path) -> Assets:
        """Note the own files beside the folder, before it gets any others. Raises OSError."""
        note = _note_of(root)
        if not note.exists():
            private_files.write(note, json.dumps(sorted(_files(root))))
        return cls(root, frozenset(json.loads(note.read_text())))

    def take(self, other: Assets) -> None:
        """Link the other release's own files, except where this image has the name."""
        for name in other.own - self.own:
            # An image's file or link may have a folder's name. A link could lead out of the volume.
            if self.own.isdisjoint(map(str, Path(name).parents)) and self._has_folders(other, name):
                link = self.root.with_name("link")
                link.unlink(missing_ok=True)
                os.link(other.root / name, link, follow_symlinks=False)
                link.replace(self.root / name)

    def _has_folders(self, other: Assets, name: str) -> bool:
        """Create a file's folders as `other` has them. Return whether the file has a place."""
        for folder in reversed(Path(name).parents):
            made = self.root / folder
            if not os.path.lexists(made):
                made.mkdir()
                status = (other.root / folder).stat()
                os.chown(made, status.st_uid, status.st_gid)
                shutil.copymode(other.root / folder, made)
            if made.is_symlink() or not made.is_dir():
                return False
        return not (self.root / name).is_dir()


def _note_of(root: Path) -> Path:
    return root.with_name("own-files.json")


def _files(root: Path) -> Iterator[str]:
    """Yield the files and links below a folder. No link is followed."""
    for above, folders, files in os.walk(root):
        links = [name for name in folders if Path(above, name).is_symlink()]
        yield from (str(Path(above, name).relative_to(root)) for name in (*files, *links))


def share(new: Assets, old: Sequence[Assets]) -> None:
    """Leave `new` with its own files and those of `old`, and add its own to these."""
    for name in set(_files(new.root)).difference(new.own, *(earlier.own for earlier in old)):
        (new.root / name).unlink()
    for earlier in reversed(old):
        new.take(earlier)
        earlier.take(new)


class Node:
    """This node's volumes for one service. Its methods raise EngineError and OSError."""

    def __init__(
        self, engine: Engine, stack: str, exchange: AssetExchange, logins: Sequence[Login]
    ) -> None:
        self._engine, self._exchange, self._logins = engine, exchange, logins
        self._service = f"{stack}_{exchange.service}"
        self._labels = {STACK: stack, mounts.ASSETS: exchange.service}

    def run(self) -> None:
        """Raises UnfitError too."""
        exchange = self._exchange
        self._check_writes()
        if not (new := self._open(exchange.volume, exchange.image)).own:
            self._engine.delete(f"/volumes/{exchange.volume}")
            raise UnfitError("its image has no files there")
        share(new, [self._open(volume, image) for volume, image in exchange.old.items()])
        wanted = {*exchange.kept, *exchange.old, exchange.volume}
        mine = {"label": [f"{key}={value}" for key, value in self._labels.items()]}
        for volume in self._engine.get("/volumes", filters=mine)["Volumes"] or ():
            if volume["Name"] not in wanted:
                with suppress(EngineError):  # Swarm keeps the containers of a few ended tasks
                    self._engine.delete(f"/volumes/{volume['Name']}")

    def _check_writes(self) -> None:
        """Raise UnfitError if a task has written to the folder, which is about to be read-only."""
        tasks = {"label": [f"com.docker.swarm.service.name={self._service}"]}
        for task in self._engine.get("/containers/json", filters=tasks)[:1]:
            if not any(mount["Destination"] == self._exchange.folder for mount in task["Mounts"]):
                for change in self._engine.find(f"/containers/{task['Id']}/changes") or ():
                    if change["Path"].startswith(f"{self._exchange.folder}/"):
                        raise UnfitError("its tasks write there")

    def _open(self, volume: str, image: str) -> Assets:
        """Return a volume, which the engine fills from the image when it creates a container."""
        engine, path = self._engine, f"/volumes/{volume}"
        if not ((found := engine.find(path)) and any(Path(found["Mountpoint"]).iterdir())):
            if not engine.find(f"/images/{image}/json"):
                pull_image(engine, image, self._logins)
            found = engine.post("/volumes/create", {"Name": volume, "Labels": self._labels})
            mount = {"Type": "volume", "Source": volume, "Target": self._exchange.folder}
            try:
                with image_files.unstarted(engine, image, [mount]):
                    pass
            except EngineError:
                engine.delete(path)  # no task may start with a part of the files
                raise
        return Assets.at(Path(found["Mountpoint"]))


@calls.add()
def exchange_assets(
    module: AnsibleModule,
    *,
    stack: str,
    exchanges: Sequence[AssetExchange],
    is_return: bool = False,
    logins: Sequence[Login] = (),
) -> Changed:
    """`is_return` marks a recorded release, which an unfit folder does not stop."""
    for exchange in exchanges:
        service = exchange.service
        try:
            engine = Engine(module.params["docker_host"], COPY_SECONDS)
            Node(engine, stack, exchange, logins).run()
        except (UnfitError, EngineError, OSError) as problem:
            if isinstance(problem, UnfitError) and not is_return:
                raise CallError(
                    f"`assets` in definition.yml names {exchange.folder} for {service}, but "
                    f"{problem}. Name a folder that the build fills, or take the entry out."
                ) from problem
            module.warn(
                f"open pages may lose the assets of {service} on {platform.node()}: {problem}"
            )
    return Changed(True)


main = calls.serve

if __name__ == "__main__":
    main()
