"""Give a starting member the data of its major version, after upgrade_copy.py has made it.

The member that has the copy becomes the primary, and the others copy from it. Each keeps its old
data. Every step can be repeated.
"""

from __future__ import annotations

import json
import shutil
import time
from collections.abc import Callable
from dataclasses import asdict, dataclass

from . import disk, etcd, system, versions
from .system import PGDATA, VOLUME, ClusterError, log, run

WORK = VOLUME / "upgrading"
DATA = WORK / "postgres"
_OFFER = "/pgcluster/upgrade"
# Patroni ends if its data's system identifier differs from the first key.
_IDENTIFIER, _LEADER = etcd.PATRONI + "initialize", etcd.PATRONI + "leader"
_OLD_STATE = ("sync", "status", "history", "failsafe", "failover", "optime/leader")


@dataclass(frozen=True)
class Offer:
    """The one complete copy. Nothing was written to the old cluster after it."""

    version: int
    identifier: str


def publish(offer: Offer) -> None:
    etcd.put(_OFFER, json.dumps(asdict(offer)))


def withdraw() -> None:
    etcd.delete(_OFFER)


def _offer() -> Offer | None:
    text = etcd.value(_OFFER)
    offer = Offer(**json.loads(text)) if text else None
    return offer if offer and offer.version == versions.of_image() else None


def is_accepted() -> bool:
    offer = _offer()
    return offer is not None and etcd.value(_IDENTIFIER) == offer.identifier


def switch() -> None:
    """Raise ClusterError if the data is of another version, and there is no copy to take."""
    stored = versions.of_folder(PGDATA) if PGDATA.exists() else 0
    if stored == versions.of_image() or not (stored or DATA.exists()):
        return
    if offer := _retried(_offer):
        log(f"switching to PostgreSQL {offer.version}")
        while not _retried(lambda: _take(offer)):
            time.sleep(1)
        shutil.rmtree(WORK, ignore_errors=True)
    elif stored:
        versions.require(stored, "This member's data")


def _take(offer: Offer) -> bool:
    """Replace this member's old data. Return False while it has to wait for another member."""
    if not (disk.is_complete(DATA) and disk.identifier(DATA) == offer.identifier):
        if is_done := is_accepted():
            system.set_aside(PGDATA)
        return is_done
    etcd.put(_IDENTIFIER, offer.identifier)
    if etcd.value(_LEADER):
        return False
    for key in _OLD_STATE:
        etcd.delete(etcd.PATRONI + key)
    system.set_aside(PGDATA)
    DATA.rename(PGDATA)
    run("sync", VOLUME)
    return True


def _retried[Result](step: Callable[[], Result]) -> Result:
    """Repeat a step until it succeeds, because etcd restarts in the same release."""
    while True:
        try:
            return step()
        except ClusterError as error:
            log(f"waiting: {error}")
            time.sleep(3)
