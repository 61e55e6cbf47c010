# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide whether a release moves a service's data into the stack postgres.

The proxy's labels name the services that databases replace. A move is due while such a service
still exists, and the release that completes the move removes that service.

After the copy, one update stops the old service and labels it with the copy's fingerprint. From
then on no run copies again, and a failed release returns only if the copy still has that value.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import Enum

from ..model.api import Api
from ..model.replaced import replaced_in, switched, uses
from ..stackfile import compose, start_order
from ..stackfile.databases import full_name
from ..stackfile.postgres_proxy import PROXY
from ..stackfile.relay import labels_of
from ..stackfile.schema import as_list, as_mapping, source_of
from .config import StackConfig

Running = Mapping[str, Api]  # history.running_state


class Writes(str, Enum):
    """Whether a client has changed the copy."""

    NONE = "none"
    SOME = "some"
    UNKNOWN = "unknown"

    @classmethod
    def of(cls, is_copying: bool, answers: Collection[str]) -> Writes:
        """Only a primary gives an answer. While the run is copying, no client has the copy."""
        if is_copying or set(answers) == {cls.NONE}:
            return cls.NONE
        return cls.SOME if cls.SOME in answers else cls.UNKNOWN


@dataclass(frozen=True)
class Move:
    """The data of `service` goes into `database`, while the `writers` are stopped.

    With `is_switched`, an earlier run has handed the copy over, and version 1.1 left no
    `fingerprint` of it. Otherwise the copy precedes the step with the number `before`, and the
    `background` writers stop while the site still responds.
    """

    service: str
    database: str
    writers: list[str]
    is_switched: bool = False
    fingerprint: str = ""
    before: int = 0
    background: list[str] = field(default_factory=list)

    def describe(self) -> str:
        if self.is_switched:
            return f"{self.service}: its data is in {self.database}; this release ends that move."
        return (
            f"{self.service}: its data moves into the database {self.database}, and its volume is "
            f"kept. Stopped meanwhile: {', '.join(self.writers) or 'nothing else'}."
        )


def due(stack: str, document: Api, running: Running) -> list[Move]:
    """Return the moves that the release of a stack file needs."""
    services, moves = as_mapping(document.get("services")), []
    for service, key in replaced_in(labels_of(services.get(PROXY) or {})).items():
        if service not in running:
            continue
        database = full_name(stack, key)
        writers = sorted(name for name in running if _is_client(services.get(name), key))
        is_switched = service in switched(stack, running)
        fingerprint = running[service].get("copied", "") if is_switched else ""
        moves.append(Move(service, database, writers, is_switched, fingerprint))
    return moves


def _is_client(body: Api | None, key: str) -> bool:
    return f"{key}_url" in map(source_of, as_list(as_mapping(body).get("secrets")))


def ordered(
    move: Move, document: Api, steps: Sequence[Api], routed: Collection[str], running: Running
) -> Move:
    """Return the move with its pause as late as possible. The deployment follows the last step."""
    if move.is_switched:
        return move
    key = move.database.rpartition("_")[2]

    def starts_client(step: Api) -> bool:
        bodies = compose.load(step["text"])["services"].values() if step["text"] else ()
        return any(_is_client(body, key) for body in bodies)

    before = next((n for n, step in enumerate(steps, 1) if starts_client(step)), len(steps) + 1)
    # After a failed rollback, the proxy's step would give such a service the outdated copy.
    if any(uses(one, move.database) for one in running.values()):
        before = 1
    needed = {*routed, *(one.on for one in start_order.Order.of(document).dependencies)}
    services = document["services"]
    background = [n for n in move.writers if n not in needed and not services[n].get("ports")]
    # Behind a proxy of the stack's own, any writer may be the application.
    is_known = any(name in routed for name in move.writers)
    return replace(move, before=before, background=background if is_known else [])


def returns(config: StackConfig, document: Api, moved: Mapping[str, str]) -> list[str]:
    """Reject each service of a stack file that a database has replaced, unless it was asked for."""
    return [
        f"{service}: its data has moved into the database {database}, and this release would "
        "return to the outdated volume. Pull the commit with that move, or choose a later release. "
        'To go back on purpose, see "Move in from a container" in docs/postgres.md.'
        for service, database in moved.items()
        if service in as_mapping(document.get("services")) and service not in config.old_database
    ]


def rejections(config: StackConfig, document: Api, running: Running) -> list[str]:
    """Reject a return to a database that has moved, and a move that the run cannot make."""
    stack = config.name
    found = returns(config, document, switched(stack, running))
    moves = due(stack, document, running)
    names = ", ".join(move.service for move in moves)
    if moves and (config.recorded or config.keep_images):
        found.append(
            f"{names}: this release replaces it, so its data must move first: ansible-playbook "
            f"playbooks/move_database.yml -e from_service={moves[0].service}"
        )
    elif len(moves) > 1:
        found.append(f"{names}: a release moves one database. Release each move's commit in turn.")
    for move in (one for one in moves if one.is_switched):
        behind = [name for name in move.writers if not uses(running[name], move.database)]
        if started := [name for name in behind if not running[name]["stopped"]]:
            found.append(
                f"{', '.join(started)}: started on {move.service} after an interrupted move, while "
                f"other services use {move.database}. Both databases may have new data. Stop "
                f"{', '.join(started)}, save the new data of {move.service}, and run this again."
            )
    return found
