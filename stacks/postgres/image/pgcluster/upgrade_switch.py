"""Give a starting member the data of its major version, after upgrade_copy.py has made it.

The member that has the copy becomes the primary, and the others copy from it. Each keeps its old
data. Every step can be repeated.
"""

from __future__ import annotations

import json
import secrets
import shutil
import time
from collections.abc import Callable
from dataclasses import asdict, dataclass
from functools import partial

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
    """The one complete copy. Nothing was written to the old cluster after it.

    The version 0 stands for a copy that is unfinished or withdrawn.
    """

    version: int
    identifier: str

    def __str__(self) -> str:
        return json.dumps(asdict(self))


def begin() -> Offer:
    """Record that the databases are about to be closed for a copy."""
    etcd.put(_OFFER, str(unfinished := Offer(0, secrets.token_hex(8))))
    return unfinished


def publish(unfinished: Offer, offer: Offer) -> None:
    if not etcd.put_if({_OFFER: str(unfinished)}, _OFFER, str(offer)):
        raise ClusterError("The databases were opened again during the copy.")


def withdraw() -> bool:
    """Keep every member from taking the present copy. Return False if one has taken it."""
    while offer := recorded():
        if (identifier := etcd.value(_IDENTIFIER)) == offer.identifier:
            return offer.version < versions.of_image()  # that of an earlier upgrade
        expected = {_OFFER: str(offer), **({_IDENTIFIER: identifier} if identifier else {})}
        if etcd.put_if(expected, _OFFER, str(Offer(0, ""))):
            break
    return True


def forget() -> None:
    etcd.delete(_OFFER)


def recorded() -> Offer | None:
    text = etcd.value(_OFFER)
    return Offer(**json.loads(text)) if text else None


def _offer() -> Offer | None:
    offer = recorded()
    return offer if offer and offer.version == versions.of_image() else None


def is_accepted() -> bool:
    offer = _offer()
    return offer is not None and etcd.value(_IDENTIFIER) == offer.identifier


def switch() -> None:
    """Raise ClusterError if the data is of another version, and there is no copy to take."""
    stored = versions.of_folder(PGDATA) if PGDATA.exists() else 0
    if stored == versions.of_image() or not (stored or DATA.exists()):
        return
    while offer := _retried(_offer):
        if _retried(partial(_take, offer)):
            log(f"switched to PostgreSQL {offer.version}")
            shutil.rmtree(WORK, ignore_errors=True)
            return
        time.sleep(1)
    if stored:
        versions.require(stored, "This member's data")


def _take(offer: Offer) -> bool:
    """Replace this member's old data. Return False while it has to wait for another member."""
    if not (disk.is_complete(DATA) and disk.identifier(DATA) == offer.identifier):
        if is_done := is_accepted():
            system.set_aside(PGDATA)
        return is_done
    is_taken = etcd.put_if({_OFFER: str(offer)}, _IDENTIFIER, offer.identifier)
    if not is_taken or etcd.value(_LEADER):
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
