# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan which data of a stack's tasks goes into which volume, and which services mount it."""

from __future__ import annotations

import posixpath
import re
import shlex
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from ..dialect.mounts import volume_key
from ..model.units import size_text
from ..release.halt import COMMAND
from ..stackfile.mounts import SYSTEM, Mount, is_within
from .container_data import DISPOSABLE, is_under, narrower_than
from .folders import SPARE_BYTES
from .keep_conflicts import VOLUME
from .keep_model import (
    NEW_FOLDERS,
    Addition,
    Merge,
    Node,
    Part,
    Plan,
    RejectedError,
    Service,
    Source,
    Transfer,
)
from .saved_copies import SavedPath, volume_name

MOST_NAMED = 6
# Ansible would evaluate such a path, which any client of the application may have chosen.
_TEMPLATE = re.compile(r"\{[{%#]")


@dataclass(frozen=True)
class Request:
    """The extra variables. `to` is the folder for what lies among the sources."""

    stack: str
    service: str = ""
    path: str = ""
    to: str = ""


@dataclass(frozen=True)
class Facts:
    """`keys` has each volume's name in the stack file, and `history` Swarm's task history limit."""

    services: Mapping[str, Service]
    sources: Sequence[Source]
    nodes: Mapping[str, Node]
    keys: Mapping[str, str] = field(default_factory=dict)
    history: int = 5


@dataclass(frozen=True)
class _Place:
    """A path in a service's containers."""

    service: str
    path: str
    read_only: bool = field(default=False, compare=False)


def _innermost(mounts: Iterable[Mount], path: str) -> Mount | None:
    above = (mount for mount in mounts if is_within(path, mount.target))
    return max(above, key=lambda mount: len(mount.target), default=None)


def _rebased(path: str, old: str, new: str) -> str:
    return posixpath.normpath(posixpath.join(new, posixpath.relpath(path, old)))


def _is_disposable(item: SavedPath, labelled: Sequence[str]) -> bool:
    covering = narrower_than(item.code_folder, labelled) if item.is_database else labelled
    return is_under(item.path, covering)


def _unkept(source: Source, facts: Facts) -> Source:
    """Return a source without its disposable data, and without what a volume has got from it."""
    service = facts.services[source.service]
    marks = [(name, mark) for node in facts.nodes.values() for name, mark in node.marks.items()]
    merged = [path for _name, mark in marks for path in mark.merged.get(source.id, ())]
    is_superseded = not (source.saved or service.is_halted) and any(
        mark.is_final and name in service.mounted and mark.time > source.created
        for name, mark in marks
    )
    items = [item for item in source.items if not _is_disposable(item, service.disposable)]
    if source.ended:
        items = [
            item
            for item in items
            if not (is_superseded or any(is_within(item.path, path) for path in merged))
        ]
    return replace(source, items=items)


class _Planner:
    def __init__(self, request: Request, facts: Facts) -> None:
        self.request, self.facts, self.services = request, facts, facts.services
        known = (source for source in facts.sources if source.service in facts.services)
        self.sources = sorted(
            (_unkept(source, facts) for source in known),
            key=lambda source: (bool(source.ended), -source.ended, -source.created),
        )
        self.result = Plan()

    def items(self, service: str, is_loose: bool) -> list[SavedPath]:
        own = (source for source in self.sources if source.service == service)
        return [item for source in own for item in source.items if item.is_loose == is_loose]

    def sharing(self, place: _Place) -> list[_Place]:
        """Return a place, and those at which other services had its folder under Compose."""
        if not (bind := _innermost(self.services[place.service].dropped, place.path)):
            return [place]
        on_host = _rebased(place.path, bind.target, bind.name)
        places = [place]
        for service in self.services.values():
            for mount in service.dropped if service.name != place.service else ():
                path = _rebased(on_host, mount.name, mount.target)
                if is_within(on_host, mount.name) and _innermost(service.dropped, path) == mount:
                    places.append(_Place(service.name, path, mount.read_only))
        return places

    def _folders(self, service: str) -> Iterator[_Place]:
        """Yield the folders that a service's data needs as volumes."""
        paths = [item.path for item in self.items(service, is_loose=False)]
        if service == self.request.service and self._is_new_folder(self.request.path):
            paths.append(self.request.path)
        for path in paths:
            mount = self._mount_over(service, path)
            yield _Place(service, mount.target if mount else path)

    def _is_new_folder(self, path: str) -> bool:
        """Whether a path that the user has named gets a volume although no task has data there."""
        own = [source for source in self.sources if source.service == self.request.service]
        paths = [item.path for source in own for item in source.items]
        has_code = any(path in source.used for source in own)
        is_file = bool(posixpath.splitext(path)[1])
        return bool(path) and not (path in paths or has_code or is_file or SYSTEM.fullmatch(path))

    def _mount_over(self, service: str, path: str) -> Mount | None:
        """Return the innermost mount that the stack file has at or above a path."""
        mount = _innermost(self.services[service].declared, path)
        if mount and (not mount.is_plain or mount.read_only):
            raise RejectedError(
                f"service {service}: {mount.target} is mounted from {mount.place}, and "
                "this command fills only writable local volumes. Take that mount out for now."
            )
        return mount

    def _mounting(self, places: Sequence[_Place]) -> list[_Place]:
        """Return the places that share the first one's volume, with those of the stack file."""
        mounts = {
            place: _innermost(self.services[place.service].declared, place.path) for place in places
        }
        exact = [m for place, m in mounts.items() if m and m.is_plain and m.target == place.path]
        free = [place for place, mount in mounts.items() if not mount]
        declared = [
            _Place(service.name, mount.target, mount.read_only)
            for service in self.services.values()
            for mount in service.declared
            if exact and mount.name == exact[0].name
        ]
        return list(dict.fromkeys([places[0], *free, *declared]))

    def groups(self, named: Sequence[str]) -> tuple[list[list[_Place]], list[str]]:
        """Return the places of each volume, and the services whose data is kept.

        A service that gets a mount gets new tasks too, so all its data must be kept.
        """
        groups: list[list[_Place]] = []
        services = list(named)
        for service in services:  # the list grows
            own = [self._mounting(self.sharing(place)) for place in self._folders(service)]
            groups += own
            reached = [place.service for group in own for place in group]
            reached += self._relatives(service)
            services += [name for name in dict.fromkeys(reached) if name not in services]
        outermost: list[list[_Place]] = []
        for group in groups:
            if not any(self._covers(other, group[0]) for other in outermost):
                outermost = [old for old in outermost if not self._covers(group, old[0])] + [group]
        return outermost, services

    @staticmethod
    def _covers(group: Sequence[_Place], inner: _Place) -> bool:
        return any(p.service == inner.service and is_within(inner.path, p.path) for p in group)

    def _relatives(self, service: str) -> list[str]:
        """Return the services that a changed path of the files among the sources reaches too."""
        loose = self.items(service, is_loose=True)
        places = [place for item in loose for place in self.sharing(_Place(service, item.path))]
        siblings = self.services[service].siblings if loose else ()
        return list(dict.fromkeys([*(place.service for place in places), *siblings]))

    def add_folder(self, places: Sequence[_Place]) -> None:
        parts = []
        for source in self.sources:
            place = next((place for place in places if place.service == source.service), None)
            if not place or any(is_within(place.path, point) for point in source.mounted):
                continue
            items = [item for item in source.items if is_within(item.path, place.path)]
            # A running task may write its first file before it stops.
            if items or not (source.ended or place.read_only):
                parts.append(self._part(source, place.path, (), items))
        self._add(places, parts)

    def add_loose(self, service: str, groups: Sequence[Sequence[_Place]]) -> list[str]:
        """Plan one volume for the files among the sources, and return the services that get it."""
        relatives = self._relatives(service)
        taken = [place for group in groups for place in group if place.service in relatives]
        loose = {
            source.id: [
                item
                for item in source.items
                if item.is_loose and not self._covers(taken, _Place(source.service, item.path))
            ]
            for source in self.sources
            if source.service in relatives
        }
        if not any(loose.values()):
            return []
        to = self._new_folder(service, [place.path for place in taken])
        parts = [
            self._part(source, to, [item.path for item in items], items)
            for source in self.sources
            if (items := loose.get(source.id))
        ]
        for part in parts:
            if len(set(map(posixpath.basename, part.entries))) < len(part.entries):
                raise RejectedError(
                    f"service {service}: two of {', '.join(part.entries)} have the same name, so "
                    f"no folder can take both. Add one that may be lost to the label {DISPOSABLE}."
                )
        entries = (entry for part in parts for entry in part.entries)
        moves = {entry: posixpath.join(to, posixpath.basename(entry)) for entry in entries}
        self.result.moved = self.result.moved or service
        self.result.moves |= moves
        if not self.request.to:
            self.result.advice.append(self._advice(service, moves, to))
        self._add(self._mounting([_Place(name, to) for name in relatives]), parts)
        return relatives

    def _new_folder(self, service: str, taken: Sequence[str]) -> str:
        used = [
            path for source in self.sources if source.service == service for path in source.used
        ]

        def is_free(path: str) -> bool:
            mount = _innermost(self.services[service].declared, path)
            is_shadowed = mount and (mount.target != path or not mount.is_plain)
            overlaps = any(is_within(path, other) or is_within(other, path) for other in taken)
            return not (path in used or SYSTEM.fullmatch(path) or overlaps or is_shadowed)

        to = self.request.to or next(filter(is_free, NEW_FOLDERS), NEW_FOLDERS[-1])
        if not is_free(to):
            raise RejectedError(
                f"service {service}: {to} has the image's programs or other data, or "
                "lies inside a mount. Name a new folder with -e to_folder=/PATH."
            )
        return to

    def _advice(self, service: str, moves: Mapping[str, str], to: str) -> str:
        words = f"-e stack={self.request.stack}"
        words += f" -e service={self.request.service}" if self.request.service else ""
        named = list(moves.items())[:MOST_NAMED]
        paths = ", and ".join(f"{new} instead of {old}" for old, new in named)
        return (
            f"service {service}: a volume at {posixpath.dirname(named[0][0])} "
            f"would hide the image's code. Make the application use {paths}. Do not deploy that "
            f"change yourself, but run: {COMMAND} {words} -e to_folder={shlex.quote(to)}"
        )

    def _add(self, places: Sequence[_Place], parts: Sequence[Part]) -> None:
        """Plan one volume's mounts and its merge."""
        result, first = self.result, places[0]
        mounts = {p: _innermost(self.services[p.service].declared, p.path) for p in places}
        key = volume_key(first.service, first.path)
        declared = (mount.name for mount in mounts.values() if mount)
        volume = next(declared, f"{self.request.stack}_{key}")
        key = self.facts.keys.get(volume, key)
        new = [place for place, mount in mounts.items() if not mount]
        result.added += [Addition(p.service, key, p.path, p.read_only) for p in new]
        result.lines += [f"service {p.service}: it gets {volume} at {p.path}." for p in new]
        if not parts:
            return
        holders = [name for name, node in self.facts.nodes.items() if volume in node.with_files]
        if len(holders) > 1:
            raise RejectedError(
                f"volume {volume}: {' and '.join(holders)} each have files in it, so no single "
                "node can take the tasks' files. Remove the copy that no service uses."
            )
        order = [VOLUME, *(part.source for part in parts)]
        result.merges.append(
            Merge(volume, [*holders, parts[0].node][0], parts, order, bool(holders))
        )
        by_id = {source.id: source for source in self.sources}
        for part in parts:
            source, paths = by_id[part.source], list(part.entries) or [part.folder]
            result.copied.setdefault(source.service, []).extend(paths)
            if part.size:
                data = f"{', '.join(paths[:MOST_NAMED])} ({part.size:,} bytes)"
                result.lines.append(f"{data} of {source.describe()} will go into {volume}.")
        running = {by_id[part.source].service for part in parts if not by_id[part.source].ended}
        result.services += [
            name
            for name, service in self.services.items()
            if name in running or (service.can_halt and volume in service.mounted)
        ]

    def _part(
        self, source: Source, folder: str, entries: Sequence[str], items: Iterable[SavedPath]
    ) -> Part:
        if odd := next(filter(_TEMPLATE.search, [folder, *entries]), None):
            raise RejectedError(
                f"service {source.service}: the braces in {odd!r} would start a template. Rename "
                f"it in the container, or add it to the label {DISPOSABLE}."
            )
        size = sum(item.size for item in items)
        part = Part(source.id, source.node, source.container, source.saved, folder, entries, size)
        copy = volume_name(self.request.stack, source.service, source.id)
        return replace(part, copy_volume=copy) if source.container and source.ended else part


def _reject_lack_of_space(merges: Sequence[Merge], nodes: Mapping[str, Node]) -> None:
    for name, node in nodes.items():
        size = sum(p.size for merge in merges for p in merge.parts if name in (p.node, merge.node))
        if size and size + SPARE_BYTES > node.free:
            raise RejectedError(
                f"{name}: the copy needs {size_text(size + SPARE_BYTES)}, and "
                f"{size_text(node.free)} are free. Free space there, but remove no container."
            )


def _is_unfinished(service: Service, nodes: Mapping[str, Node]) -> bool:
    """Whether an earlier run has filled a volume that the service still waits for."""
    filled = {name for node in nodes.values() for name in node.marks}
    missing = {mount.name for mount in service.declared} - set(service.mounted)
    return service.is_halted or (service.can_halt and bool(missing & filled))


def plan(request: Request, facts: Facts) -> Plan:
    """Plan to keep all data of one service, or of all. Raises RejectedError."""
    planner = _Planner(request, facts)
    result = planner.result
    halted = [name for name, service in facts.services.items() if service.is_halted]
    with_data = [source.service for source in planner.sources if source.items]
    named = [request.service, *halted] if request.service else with_data
    groups, services = planner.groups(list(dict.fromkeys(named)))
    for group in groups:
        planner.add_folder(group)
    settled: list[str] = []
    for service in services:
        settled += [] if service in settled else planner.add_loose(service, groups)
    if result.advice:
        return Plan(advice=result.advice, services=services)
    running = {source.id for source in planner.sources if not source.ended}
    ends_tasks = any(part.source in running for merge in result.merges for part in merge.parts)
    if ends_tasks and 0 <= facts.history < 2:
        raise RejectedError(
            "swarm: it deletes a container as soon as its task ends, before any copy. On a "
            "manager, run: docker swarm update --task-history-limit 5"
        )
    _reject_lack_of_space(result.merges, facts.nodes)
    result.services = list(dict.fromkeys([*result.services, *halted]))
    is_unfinished = any(_is_unfinished(service, facts.nodes) for service in facts.services.values())
    result.releases = bool(result.merges or result.added or is_unfinished)
    result.is_first_release = not any(service.can_halt for service in facts.services.values())
    # Without a new mount, only the stop gives the release something to change.
    mounted = {name for service in facts.services.values() for name in service.mounted}
    is_mounted = all(merge.volume in mounted for merge in result.merges)
    result.halts_first = bool(result.merges) and is_mounted and not (ends_tasks or result.added)
    if result.services:
        result.lines.append(f"These services will stop for the copy: {', '.join(result.services)}.")
    return result


def transfers(merges: Sequence[Merge]) -> list[Transfer]:
    """Return what must cross the network for each volume's node to have all its sources."""
    return [
        Transfer(sender, merge.node, merge.scratch_of(sender), size)
        for merge in merges
        for sender in merge.senders
        for size in [sum(part.size for part in merge.parts if part.node == sender)]
        if sender != merge.node
    ]
