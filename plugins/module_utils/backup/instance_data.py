# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan the copy of a stack's data into a further instance of it, such as staging.

A volume gets the data that the same service of the original has at the same path.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from ..model import times
from ..model.api import Api
from ..stackfile import mounts
from . import parts, restores
from .restores import Node, Plan, Request, plain_name
from .snapshot_choice import Source


@dataclass
class LoadPlan(Plan):
    """`databases` has the requests for the stack postgres."""

    databases: list[Api] = field(default_factory=list)


@dataclass(frozen=True)
class Origin:
    """The original stack, the keys of the databases in the stack postgres, and all names there."""

    stack: str
    keys: Sequence[str] = ()
    existing: Sequence[str] = ()


def _is_shared(stack: str, volume: Api, volumes: Mapping[str, Api]) -> bool:
    """Return whether another stack reaches a volume's data, under any name."""
    same = [one for one in volumes.values() if one["place"] == volume["place"]]
    users = [*same, *restores.users_of_path(volume["path"], volumes)]
    return any(set(user["stacks"]) != {stack} for user in users)


def _twin(stack: str, origin: str, volume: Api, volumes: Mapping[str, Api]) -> str:
    """Return the original's volume that corresponds to one of the instance, or an empty text."""
    wanted = [
        ([origin + user["services"][0].removeprefix(stack)], user["target"])
        for user in volume["users"]
    ]
    twins = (
        name
        for name, other in volumes.items()
        if any((user["services"], user["target"]) in wanted for user in other["users"])
    )
    return next(twins, "")


def _written_by(stack: str, asked: str, volumes: Mapping[str, Api]) -> list[str]:
    names = {plain_name(mounts.normal(asked)), plain_name(f"{stack}_{asked}")}
    return [
        name
        for name, volume in sorted(volumes.items())
        if any(stack in user["stacks"] and not user["read_only"] for user in volume["users"])
        if not (mounts.SYSTEM.fullmatch(volume["path"]) or "{{" in name)
        if not asked or plain_name(name) in names
    ]


def plan(
    origin: Origin,
    request: Request,
    volumes: Mapping[str, Api],
    nodes: Sequence[Node],
    sources: Sequence[Source],
) -> LoadPlan:
    """Plan a load into `request.stack`; `volumes` is the result of restores.mounted."""
    stack, notes = request.stack, []
    if request.snapshot in times.NOW:
        request = replace(request, snapshot="")
    copies: dict[str, Source] = {}
    moments: list[int] = []
    for name in _written_by(stack, request.volume, volumes):
        if _is_shared(stack, volumes[name], volumes):
            notes.append(f"{name} stays as it is, because another stack uses it.")
        elif not (twin := _twin(stack, origin.stack, volumes[name], volumes)):
            notes.append(f"{name} stays as it is, because {origin.stack} has no such volume.")
        else:
            try:
                source = parts.candidates(twin, sources, request, fits_dumps=True)[0]
            except parts.NoSnapshotError:
                notes.append(f"{name} stays as it is, because {twin} has no such backup.")
            except parts.PartError as problem:
                return LoadPlan(errors=[str(problem)])
            else:
                copies[name] = replace(source, volume=name, stack=stack, path="")
                moments.append(_last_backup(source, restores.selected(request, sources)))
    keys = [] if request.volume else origin.keys
    if not (copies or keys):
        text = f"{stack} has no volume {request.volume or 'or database'} that can get such data."
        remedy = "Deploy both stacks. To back production up first, add -e snapshot=now."
        return LoadPlan(errors=[*notes, f"{text} {remedy}"])
    result = _volumes_plan(request, {name: volumes[name] for name in copies}, nodes, copies)
    if result.hosts or not copies:
        _add_databases(result, stack, replace(origin, keys=keys), _moment(request, moments))
        result.lines.append(
            f"The copy is not anonymised: everyone who can use {stack} sees production's data. "
            "Of earlier copies of production, only the last is kept."
        )
    result.lines[:0] = notes
    return result


def _volumes_plan(
    request: Request,
    volumes: Mapping[str, Api],
    nodes: Sequence[Node],
    copies: Mapping[str, Source],
) -> LoadPlan:
    if not copies:
        return LoadPlan()
    # The snapshots are chosen already, also if they are another cluster's.
    own = replace(request, is_copy=True, volume="", snapshot="", from_cluster="", joined=0)
    return LoadPlan(**vars(restores.plan(own, volumes, nodes, list(copies.values()))))


def _last_backup(source: Source, allowed: Sequence[Source]) -> int:
    """Return until when a snapshot has all of its volume's files. An empty volume has none."""
    own = (one for one in allowed if (one.volume, one.cluster) == (source.volume, source.cluster))
    return max([source.time, *(one.time for one in own if one.empty)])


def _moment(request: Request, moments: Sequence[int]) -> str:
    """Return the time for the databases. No row may name a file that the snapshots lack."""
    moment = min(moments) if moments else times.last_second(request.snapshot)
    return times.shown_time(moment) if moment else "now"


def _add_databases(result: LoadPlan, stack: str, origin: Origin, moment: str) -> None:
    for key in origin.keys:
        name, original = f"{stack}_{key}", f"{origin.stack}_{key}"
        if original not in origin.existing:
            result.lines.append(f"{name} stays as it is, because there is no {original}.")
            continue
        result.databases.append(
            {"database": name, "from_database": original, "time": moment, "is_sample": True}
        )
