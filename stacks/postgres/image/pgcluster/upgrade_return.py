"""Open the databases again after an upgrade that has failed, or that nobody continues."""

from __future__ import annotations

import contextlib
import time

from . import databases, patroni, upgrade_switch, versions
from .sql import Session, quoted
from .system import RUNTIME, ClusterError, log
from .upgrade_switch import Offer

# The release restarts the members within this time after a complete copy.
SWITCH_SECONDS = 300


def reopen(primary: Session) -> None:
    """Open the old primary's databases, unless a member has taken their copy."""
    if upgrade_switch.withdraw():
        for name in databases.closed(primary):
            primary.run(f"ALTER DATABASE {quoted(name)} CONNECTION LIMIT -1")
        upgrade_switch.forget()
        log("the databases are open in their old version")


class Watch:
    """On the primary, reopens the databases after a killed job or an interrupted release."""

    def __init__(self) -> None:
        self._offer: Offer | None = None
        self._since = 0.0

    def run_due(self) -> None:
        if not patroni.passes("/primary"):
            return
        with Session(str(RUNTIME)) as primary:
            closed = databases.closed(primary)
            if closed and self._is_due(upgrade_switch.recorded()):
                with contextlib.suppress(ClusterError):  # a job that still copies has the locks
                    for name in closed:
                        databases.lock(primary, name)
                    if self._is_due(upgrade_switch.recorded()):  # it may just have finished
                        reopen(primary)

    def _is_due(self, offer: Offer | None) -> bool:
        if offer != self._offer:
            self._offer, self._since = offer, time.monotonic()
        if not offer or offer.version == versions.of_image():
            return False
        return not offer.version or time.monotonic() - self._since > SWITCH_SECONDS
