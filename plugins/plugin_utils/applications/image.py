# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read from a Dockerfile what its image runs, and which files of the context it has."""

import posixpath
import re
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from fnmatch import fnmatchcase
from pathlib import PurePosixPath
from typing import Self

from ...module_utils.images.dockerfile import _expanded, _instructions
from ...module_utils.stackfile.mounts import is_within


@dataclass(frozen=True)
class Image:
    """One stage of a Dockerfile.

    `copies` has (a path in the context, its place in the image). `sources` are the context's paths
    that this stage or an earlier one copies, and `steps` are the lines FROM and RUN up to here.
    `variables` has the values of ARG and ENV up to this stage, in a build without arguments.
    `taken` has (an earlier stage, a path in it, its place in the image) for each `COPY --from`.
    """

    base: str = ""
    folder: str = "/"
    entrypoint: str = ""
    command: str = ""
    check: str = ""
    exposed: tuple[int, ...] = ()
    copies: tuple[tuple[str, str], ...] = ()
    sources: tuple[str, ...] = ()
    variables: Mapping[str, str] = field(default_factory=dict)
    user: str = ""
    volumes: tuple[str, ...] = ()
    steps: tuple[str, ...] = ()
    taken: tuple[tuple[Self, str, str], ...] = field(default=(), repr=False, compare=False)

    def all_places_of(self, path: str) -> list[str]:
        """Return where the image has a path of the context, also by a pattern or from a stage."""
        own = [place for source, place in self.copies if _is_in(path, source)]
        places = self.places_of(path) or [posixpath.join(place, path) for place in own]
        return places + [
            posixpath.normpath(posixpath.join(place, posixpath.relpath(inner, source)))
            for stage, source, place in self.taken
            for inner in stage.all_places_of(path)
            if _is_in(inner, source)
        ]

    def places_of(self, path: str) -> list[str]:
        """Return where the image has a path of the context."""
        return [
            posixpath.normpath(posixpath.join(place, posixpath.relpath(path, source)))
            for source, place in self.copies
            if source == "." or is_within(path, source)
        ]


def _is_in(path: str, pattern: str) -> bool:
    paths = (path, *map(str, PurePosixPath(path).parents))
    return any(fnmatchcase(one, pattern) for one in paths)


def read(text: str, target: str, arguments: Mapping[str, str]) -> Image:
    """Return the stage `target`, or else the last one."""
    return replace(_stage(text, target, arguments), variables=_stage(text, target, {}).variables)


def _stage(text: str, target: str, arguments: Mapping[str, str]) -> Image:
    stages: dict[str, Image] = {}
    name, image, values = "", Image(), dict(arguments)
    steps: tuple[str, ...] = ()
    number = -1
    for word, written in _instructions(text):
        rest = _expanded(written, values)
        words = [one for one in re.findall(r"[^\s\"',\[\]]+", rest) if not one.startswith("--")]
        line = " ".join(re.findall(r"[^\s\"',\[\]]+", rest))
        if word == "FROM" and words:
            name, number = words[2].lower() if len(words) > 2 else "", number + 1
            image = replace(stages.get(words[0].lower(), Image(words[0])), sources=image.sources)
        elif word in ("ARG", "ENV"):
            given = re.findall(r"(\w+)=[\"']?([^\s\"']*)", rest) or re.findall(
                r"^(\w+) +(\S+)", rest
            )
            values |= {k: v for k, v in given if word == "ENV" or k not in arguments}
        elif word == "WORKDIR" and words:
            image = replace(image, folder=posixpath.join(image.folder, words[0]))
        elif word == "USER" and words:
            image = replace(image, user=words[0])
        elif word == "VOLUME":
            image = replace(image, volumes=(*image.volumes, *words))
        elif word == "ENTRYPOINT":
            image = replace(image, entrypoint=line, command="")
        elif word == "CMD":
            image = replace(image, command=line)
        elif word == "HEALTHCHECK":
            image = replace(image, check=line)
        elif word == "EXPOSE":
            ports = [int(n) for one in words if (n := one.removesuffix("/tcp")).isdecimal()]
            image = replace(image, exposed=(*image.exposed, *ports))
        elif word in ("COPY", "ADD") and len(words) > 1 and "--from=" not in rest:
            place = posixpath.normpath(posixpath.join(image.folder, words[-1]))
            sources = [posixpath.normpath(one.lstrip("/") or ".") for one in words[:-1]]
            copies = (*image.copies, *((source, place) for source in sources))
            image = replace(image, copies=copies, sources=(*image.sources, *sources))
        elif word == "COPY" and len(words) > 1 and (origin := re.search(r"--from=(\S+)", rest)):
            stage = stages.get(origin[1].strip("\"'").lower(), Image())
            place = posixpath.join(image.folder, words[-1])
            paths = (posixpath.normpath(posixpath.join("/", one)) for one in words[:-1])
            image = replace(image, taken=(*image.taken, *((stage, one, place) for one in paths)))
        steps += (f"{word} {line}",) if word in ("FROM", "RUN") else ()
        stages[name] = image = replace(image, variables=dict(values), steps=steps)
        stages[str(number)] = image
    return stages.get(target.lower(), image) if target else image
