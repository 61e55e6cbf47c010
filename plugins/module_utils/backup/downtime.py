# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Stop a manager's engine while its state is copied, and wait for the node to return."""

from __future__ import annotations

import contextlib
import platform
import signal
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NoReturn

from ..engine import progress
from ..engine.client import Engine, EngineError
from ..engine.host import summarise_node
from ..engine.waiting import attempts, wait_until
from ..hosts import unit
from ..model import quorum
from .tar_files import ArchiveError

# A manager's private key contains this while autolock is on.
LOCKED = b"-----BEGIN ENCRYPTED"


def systemctl(*words: str) -> None:
    """Start or stop the engine."""
    try:
        unit.systemctl(*words)
    except unit.UnitError as error:
        raise ArchiveError(str(error)) from error


def wait_for_engine(engine: Engine, seconds: float = 120) -> None:
    """Wait until the engine responds. Raises EngineError after the timeout."""
    for last in attempts(seconds, 0.5):
        try:
            engine.get("/info")
            return
        except EngineError:
            if last:
                raise


def wait_for_plain_key(swarm: Path, seconds: float = 60) -> None:
    """Wait until this node has decrypted its key, after autolock was turned off.

    A locked state could not be restored: Docker cannot force a new cluster from it
    (moby/moby#36852).
    """
    key = swarm / "certificates/swarm-node.key"
    if not wait_until(lambda: not key.exists() or LOCKED not in key.read_bytes(), seconds, 1):
        raise ArchiveError(
            f"{platform.node()} still has the key of a locked manager after {seconds:.0f} s, "
            "and a copy of it could not be restored: the engine is not stopped for it"
        )


def wait_for_quorum(engine: Engine, seconds: float = 120) -> None:
    """Wait until this node is a reachable manager again, and the swarm has a leader."""
    for last in attempts(seconds, 1):
        try:
            own = (engine.get("/info").get("Swarm") or {}).get("NodeID")
            nodes = [summarise_node(node) for node in engine.get("/nodes")]
        except EngineError:  # a manager without a leader cannot list nodes
            nodes = []
        if any(node["leader"] for node in nodes) and any(
            node["id"] == own and quorum.answers(node) for node in nodes
        ):
            return
        if last:
            raise ArchiveError(
                f"{platform.node()} is copied, but not one of the managers again after "
                f"{seconds:.0f} s: 'journalctl -u docker' there says why"
            )


def becomes_ready(engine: Engine, seconds: float = 60) -> bool:
    """Return whether the swarm lists this node as ready within `seconds`.

    Two samples in a row must agree, because the status can be stale right after a start.
    """
    end, before = time.monotonic() + seconds, False
    while True:
        try:
            own = engine.get("/info").get("Swarm") or {}
            node = summarise_node(engine.get(f"/nodes/{own.get('NodeID')}"))
            ready = own.get("LocalNodeState") == "active" and node["status"] == "ready"
        except EngineError:  # a manager without a leader cannot list nodes
            ready = False
        if ready and before:
            return True
        if not ready and time.monotonic() > end:
            return False
        before = ready
        time.sleep(1)


def _raise_on_signal(number: int, _frame: Any) -> NoReturn:
    """Turn a signal into an exception, so that the engine is started again."""
    raise ArchiveError(f"it was ended by signal {number}")


@contextlib.contextmanager
def engine_stopped(engine: Engine) -> Iterator[dict[str, float]]:
    """Stop the engine for the block, and start it afterwards even if the block fails."""
    for number in (signal.SIGTERM, signal.SIGHUP, signal.SIGINT):
        signal.signal(number, _raise_on_signal)
    took: dict[str, float] = {}
    began = time.monotonic()
    progress.event("stopping the Docker Engine")
    try:
        systemctl("stop", *unit.UNITS)
        yield took
    finally:
        systemctl("start", *unit.UNITS)
        wait_for_engine(engine)
        took["stopped_seconds"] = round(time.monotonic() - began, 1)
        progress.event(f"the Docker Engine runs again, after {took['stopped_seconds']:.0f} s")
