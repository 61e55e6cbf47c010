# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the project's files at their paths in a container: copied, mounted, or given as configs."""

import glob
import os
import posixpath
import re
from collections.abc import Iterator
from dataclasses import dataclass
from fnmatch import fnmatchcase
from pathlib import Path

from ...module_utils.images.dockerfile import _instructions
from ...module_utils.stackfile.mounts import is_within
from ...module_utils.stackfile.schema import as_list, as_mapping, source_of
from . import image
from .model import Application, Service


@dataclass(frozen=True)
class Text:
    """A file's content, and the place in the project where its first line is."""

    content: str
    file: str
    first_line: int = 1

    def place(self, index: int) -> str:
        return f"{self.file}:{self.first_line + self.content.count(chr(10), 0, index)}"


@dataclass(frozen=True)
class _Layer:
    """What one COPY, mount or config puts at `target`. A `source` of None is not in the project.

    A mount `hides` all that the image has below its target.
    """

    target: str
    source: Path | Text | None
    hides: bool = False

    def holds(self, path: str) -> bool:
        return is_within(path, self.target.rstrip("/"))


class ContainerFiles:
    """The part of a service's file system that the project supplies."""

    def __init__(self, application: Application, service: Service) -> None:
        self.application, self.service = application, service
        inline = as_mapping(service.body.get("build")).get("dockerfile_inline")
        self._recipe = inline or (service.dockerfile and application.text(service.dockerfile)) or ""
        mounts = sorted([*self._mounts(), *self._configs()], key=lambda layer: len(layer.target))
        self._layers = [*self._copies(), *mounts]

    def text(self, path: str) -> Text | None:
        """Return the file at a path of the container, if the project has it."""
        for layer in reversed(self._layers):
            if not layer.holds(path):
                continue
            if isinstance(layer.source, Text):
                return layer.source
            if layer.source:
                file = layer.source / posixpath.relpath(path, layer.target)
                is_there = file in self.application.planned or os.path.isfile(file)
                if is_there and (layer.hides or not self._is_left_out(file)):
                    return Text(self.application.text(file), str(file))
            if layer.hides:
                break
        return None

    def matching(self, pattern: str) -> list[Text]:
        """Return the project's files at the paths that match a shell pattern, by their paths."""
        parts, paths = posixpath.normpath(pattern).split("/"), set()
        for layer in self._layers:
            own = layer.target.rstrip("/").split("/")
            if len(own) > len(parts) or not all(map(fnmatchcase, own, parts, strict=False)):
                continue
            if not (rest := "/".join(parts[len(own) :])):
                paths.add(layer.target)
            elif isinstance(layer.source, Path):
                names = glob.glob(rest, root_dir=layer.source)
                paths |= {posixpath.join(layer.target, name) for name in names}
        return [text for path in sorted(paths) if (text := self.text(path))]

    def is_foreign(self, pattern: str) -> bool:
        """Return whether a volume, the host or a step of the build may supply such a file."""
        folder = posixpath.dirname(re.split(r"[*?\[]", pattern)[0])
        steps = (rest for word, rest in _instructions(self._recipe) if word == "RUN")
        commands = (command.strip() for step in steps for command in re.split("&&|;", step))
        return any(folder in one and not one.startswith("rm ") for one in commands) or any(
            not layer.source and (layer.holds(folder) or fnmatchcase(layer.target, pattern))
            for layer in self._layers
        )

    def _is_left_out(self, file: Path) -> bool:
        name = os.path.relpath(file, self.service.context)
        return self.application.is_left_out(self.service, name)

    def _copies(self) -> Iterator[_Layer]:
        stage = self.service.built
        # Only the stage's last WORKDIR is known, so a relative target is not followed.
        for word, rest in _instructions(self._recipe):
            origin = re.search(r"--from=(\S+)", rest) if word == "COPY" else None
            words = [one for one in re.findall(r"[^\s\"',\[\]]+", rest) if one[:2] != "--"]
            if origin and len(words) == 2 and words[1].startswith("/"):
                earlier = image.read(self._recipe, origin[1], self.service.arguments)
                path = posixpath.normpath(posixpath.join("/", words[0]))
                yield from self._from_stage(earlier, path, posixpath.normpath(words[1]))
        for source, place in stage.copies:
            yield from self._copied(source, place)

    def _from_stage(self, stage: image.Image, path: str, target: str) -> Iterator[_Layer]:
        """Yield what `COPY --from` takes, as far as that stage has it from the context."""
        found = [
            layer.source / posixpath.relpath(path, layer.target)
            for source, place in stage.copies
            for layer in self._copied(source, place, stage.folder)
            if isinstance(layer.source, Path) and layer.holds(path)
        ]
        files = [file for file in found if os.path.exists(file)]
        yield self._placed(files[-1], target, stage.folder) if files else _Layer(target, None)

    def _copied(self, source: str, place: str, folder: str = "") -> Iterator[_Layer]:
        context = self.service.context or self.application.folder
        if not (names := sorted(glob.glob(source, root_dir=context))):
            yield _Layer(place, None)
        for name in names:
            yield self._placed(context / name, place, folder or self.service.built.folder)

    @staticmethod
    def _placed(source: Path, place: str, working_folder: str) -> _Layer:
        """Copy a file into `place` if that is a folder, such as conf.d, and else to that name."""
        name = posixpath.basename(place)
        is_folder = place == posixpath.normpath(working_folder) or name.endswith(".d")
        is_folder |= "." not in name and name not in ("Caddyfile", "default", source.name)
        if is_folder and os.path.isfile(source):
            return _Layer(posixpath.join(place, source.name), source)
        return _Layer(place, source)

    def _mounts(self) -> Iterator[_Layer]:
        for mount in self.service.mounts:
            path = self.application.path(mount.source)
            is_own = mount.source.startswith(".") or path.is_relative_to(self.application.folder)
            is_there = path in self.application.planned or os.path.exists(path)
            source = path if mount.kind == "bind" and is_own and is_there else None
            yield _Layer(posixpath.normpath(mount.target), source, hides=True)

    def _configs(self) -> Iterator[_Layer]:
        for entry in as_list(self.service.body.get("configs")):
            name = str(source_of(entry))
            body = self.application.document["configs"].get(name, {})
            source: Path | Text | None = None
            if body.get("file"):
                source = self.application.path(body["file"])
            elif body.get("content"):
                content = str(body["content"])
                source = self._inline(name, content)
            target = posixpath.join("/", str(as_mapping(entry).get("target") or name))
            yield _Layer(posixpath.normpath(target), source, hides=True)

    def _inline(self, name: str, content: str) -> Text:
        """Return a config's `content`, which begins below its key if it has several lines."""
        for path, node in self.application._nodes("configs", name, "content"):
            return Text(content, path, node.line + ("\n" in content))
        return Text(content, str(self.application.paths[0]))
