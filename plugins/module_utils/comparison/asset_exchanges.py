# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide which releases share their assets before a deployment, and on which nodes."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ..model import placement
from ..model.api import Api
from ..model.asset_exchange import AssetExchange
from ..model.codec import encode
from ..model.references import parse_reference
from ..records.stored import Record
from ..stackfile import assets, compose


def by_node(
    stack: str,
    document: Api,
    records: Sequence[Record],
    running: Mapping[str, Api],
    nodes: Sequence[Api],
) -> dict[str, list[Api]]:
    """Return the encoded work for each node that may get a task. `records` are newest first."""
    files = [one.get("compose") or {} for one in records if one["verdict"] == "converged"]
    found: dict[str, list[Api]] = {}
    for name in assets.folders(document):
        if exchange := _exchange(stack, name, document, files, running):
            texts = compose.parse(document).services[name].constraints
            constraints = placement.read_constraints(texts)[0]
            for node in placement.eligible(map(placement.node_from_api, nodes), constraints):
                found.setdefault(node.name, []).append(encode(exchange))
    return found


def _exchange(
    stack: str, name: str, document: Api, files: Sequence[Api], running: Mapping[str, Api]
) -> AssetExchange | None:
    folder = assets.folders(document)[name]

    def with_volume(body: Api) -> tuple[str, str]:
        image = str(parse_reference(body["image"])._replace(tag=""))
        return assets.volume_name(stack, name, image, folder), image

    volume, image = with_volume(document["services"][name])
    # After an interrupted release, tasks of the last good one run beside those of the service.
    serving = [running.get(name), *((file.get("services") or {}).get(name) for file in files[:1])]
    old = dict(with_volume(body) for body in serving if body)
    # The volumes of the last good release and of the one before have each other's files.
    recent = list(dict.fromkeys(assets.volume_of(file, name) for file in files))[:2]
    if not volume or (volume in recent and list(old) == recent[:1]):
        return None
    others = {key: value for key, value in old.items() if key not in ("", volume)}
    return AssetExchange(name, folder, volume, image, others, recent)


def plan_lines(document: Api, entries: Mapping[str, Api]) -> list[str]:
    """Name the changing services whose assets cannot be kept."""
    return [
        f"{name}: its assets are not kept, because its image has no digest"
        for name in assets.folders(document)
        if not assets.volume_of(document, name) and entries.get(name, {}).get("action") == "changed"
    ]
