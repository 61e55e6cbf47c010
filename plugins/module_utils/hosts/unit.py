# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Start and stop the Docker Engine's systemd unit. Every start in this collection happens here."""

from __future__ import annotations

import contextlib
import signal
from collections.abc import Iterator
from pathlib import Path

from ..engine import commands

SERVICE = "docker.service"
UNITS = ["docker.socket", SERVICE]


class UnitError(Exception):
    """A call of systemctl failed."""


def systemctl(verb: str, *words: str) -> None:
    """Run systemctl, and clear the engine's start limit first unless the verb is `stop`.

    Docker's unit allows three starts a minute, and a restore on a fast machine needs more.
    Raises UnitError.
    """
    if verb != "stop":
        commands.run(["systemctl", "reset-failed", *UNITS])
    code, _output, errors = commands.run(["systemctl", verb, *words])
    if code:
        raise UnitError(f"systemctl {' '.join([verb, *words])} failed: {errors.strip()}")


def is_started_and_enabled() -> bool:
    """Return whether the engine runs, and starts with the machine."""
    checks = ("is-active", "is-enabled")
    return not any(commands.run(["systemctl", check, SERVICE])[0] for check in checks)


@contextlib.contextmanager
def outside_swarm(data_root: Path) -> Iterator[None]:
    """Restart the engine without its swarm node, and keep the swarm's data.

    If the block fails, the engine restarts as the member that it was.
    """
    for number in (signal.SIGHUP, signal.SIGINT, signal.SIGPIPE):
        signal.signal(number, signal.SIG_IGN)
    state = data_root / "swarm/docker-state.json"
    aside = state.with_name(f"{state.name}.aside")
    try:
        systemctl("stop", *UNITS)
        state.rename(aside)
        try:
            systemctl("start", SERVICE)
        finally:
            aside.rename(state)  # The engine reads this file only when it starts.
        yield
    except BaseException:
        systemctl("restart", SERVICE)
        raise
