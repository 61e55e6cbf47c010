"""Start this node's etcd, and add it to the others if it is new."""

from __future__ import annotations

import base64
import contextlib
import http.client
import json
import os
import secrets
import socket
import subprocess
import time
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any, NoReturn

from . import system, tls
from .system import CREATE_ETCD, ETCD_TASKS, VOLUME, ClusterError, log

DATA = VOLUME / "etcd"
CLIENT_PORT, PEER_PORT = 2379, 2380
MOST_VOTERS = 3
PATRONI = "/service/postgres/"  # the prefix of Patroni's keys


@dataclass(frozen=True)
class Peer:
    id: str
    host: str
    started: bool
    learner: bool


def _peer_url(host: str) -> str:
    return f"https://{host}:{PEER_PORT}"


def _post(host: str, path: str, **body: Any) -> Any:
    context = tls.client_context()
    connection = http.client.HTTPSConnection(host, CLIENT_PORT, timeout=4, context=context)
    try:
        with contextlib.closing(connection):
            connection.request("POST", f"/v3/{path}", json.dumps(body))
            response = connection.getresponse()
            answer = json.load(response)
    except (OSError, ValueError, http.client.HTTPException) as error:
        raise ClusterError(f"etcd at {host}: {error}") from error
    if response.status != http.client.OK:
        raise ClusterError(f"etcd at {host}: {answer.get('message')}")
    return answer


def _peers(answer: Any) -> list[Peer]:
    return [
        Peer(
            id=member["ID"],
            host=member["peerURLs"][0].removeprefix("https://").rpartition(":")[0],
            started="name" in member,
            learner=member.get("isLearner", False),
        )
        for member in answer["members"]
    ]


def quorum() -> tuple[str, list[Peer]]:
    """Return the address of an etcd that has a quorum, and its members. Raises ClusterError."""
    for address in system.resolve(ETCD_TASKS):
        with contextlib.suppress(ClusterError):
            return address, _peers(_post(address, "cluster/member/list", linearizable=True))
    raise ClusterError("etcd has no quorum")


def wait_for_quorum() -> None:
    while True:
        with contextlib.suppress(ClusterError):
            quorum()
            return
        log("waiting for etcd's quorum")
        time.sleep(3)


def voters() -> list[Peer]:
    return [peer for peer in quorum()[1] if not peer.learner]


def _encoded(**texts: str) -> dict[str, str]:
    return {name: base64.b64encode(text.encode()).decode() for name, text in texts.items()}


def _on_keys(operation: str, **texts: str) -> Any:
    return _post(quorum()[0], f"kv/{operation}", **_encoded(**texts))


def value(key: str) -> str | None:
    entries = _on_keys("range", key=key).get("kvs")
    return base64.b64decode(entries[0].get("value", "")).decode() if entries else None


def put(key: str, text: str) -> None:
    _on_keys("put", key=key, value=text)


def put_if(expected: Mapping[str, str], key: str, text: str) -> bool:
    """Write a key only if these keys have these values, in one step. Return whether they do."""
    compare = [{"target": "VALUE", **_encoded(key=k, value=v)} for k, v in expected.items()]
    success = [{"request_put": _encoded(key=key, value=text)}]
    return bool(_post(quorum()[0], "kv/txn", compare=compare, success=success).get("succeeded"))


def delete(key: str) -> None:
    _on_keys("deleterange", key=key)


def local_values(prefix: str) -> dict[str, str]:
    """Return the keys below a prefix and their values, from this task's etcd without a quorum."""
    first, end = (base64.b64encode(prefix.encode() + tail).decode() for tail in (b"", b"\xff"))
    answer = _post("127.0.0.1", "kv/range", key=first, range_end=end, serializable=True)
    values = {}
    for entry in answer.get("kvs", ()):
        key, text = (base64.b64decode(entry.get(part, "")).decode() for part in ("key", "value"))
        values[key.removeprefix(prefix)] = text
    return values


def responds(peer: Peer) -> bool:
    try:
        _post(peer.host, "maintenance/status")
    except ClusterError:
        return False
    return True


def _superseded(host: str, peers: list[Peer]) -> list[Peer]:
    """Return the members that must make room for an empty etcd on `host`."""
    if former_self := [peer for peer in peers if peer.host == host]:
        return [peer for peer in former_self if peer.started]
    # At most three nodes have the label, so a fourth name replaces one whose task is gone.
    is_full = len(peers) >= MOST_VOTERS
    gone = [peer for peer in peers if (is_full or peer.learner) and not system.resolve(peer.host)]
    if is_full and len(gone) != 1:
        raise ClusterError(f"etcd has {len(peers)} members already")
    return gone


def _join(host: str) -> list[Peer]:
    """Register as a learner, which cannot cost the quorum, and return all members."""
    address, peers = quorum()
    for peer in _superseded(host, peers):
        peers = _peers(_post(address, "cluster/member/remove", ID=peer.id))
        log(f"{host} replaces {peer.host}")
    if any(peer.host == host for peer in peers):
        return peers
    if any(peer.learner for peer in peers):
        raise ClusterError("another member is joining")
    return _peers(_post(address, "cluster/member/add", peerURLs=[_peer_url(host)], isLearner=True))


def _was_replaced(host: str) -> bool:
    try:
        return all(peer.host != host for peer in quorum()[1])
    except ClusterError:
        return False


def _initial_options(host: str) -> dict[str, str]:
    """Wait until this etcd may start, and return the options that depend on its history."""
    while not CREATE_ETCD.exists():
        if (DATA / "member/wal").exists() and not _was_replaced(host):
            return {}
        system.set_aside(DATA)
        try:
            members = ",".join(f"{peer.host}={_peer_url(peer.host)}" for peer in _join(host))
        except ClusterError as error:
            log(f"waiting to join: {error}. Only site.yml creates a new cluster.")
            time.sleep(3)
        else:
            return {"initial-cluster": members, "initial-cluster-state": "existing"}
    system.set_aside(DATA)
    system.remove_durably(CREATE_ETCD)
    # With a new token, the members of an earlier cluster cannot talk to this one.
    return {"initial-cluster-token": secrets.token_hex()}


def promote() -> None:
    """Wait until this node's etcd has caught up and votes."""
    host = socket.gethostname()
    while True:
        time.sleep(2)
        with contextlib.suppress(ClusterError):
            address, peers = quorum()
            for peer in peers:
                if peer.host == host and peer.learner:
                    _post(address, "cluster/member/promote", ID=peer.id)
            return


def serve() -> NoReturn:
    system.lock_until_exit("etcd")
    host, address = socket.gethostname(), system.own_address()
    tls.issue(address)
    security = {
        "cert-file": tls.CERTIFICATE,
        "key-file": tls.KEY,
        "trusted-ca-file": tls.CA,
        "client-cert-auth": "true",
    }
    options = {
        "name": host,
        "data-dir": DATA,
        "listen-peer-urls": _peer_url("0.0.0.0"),
        "initial-advertise-peer-urls": _peer_url(host),
        "listen-client-urls": f"https://0.0.0.0:{CLIENT_PORT}",
        "advertise-client-urls": f"https://{address}:{CLIENT_PORT}",
        "heartbeat-interval": 250,
        "election-timeout": 1500,
        "auto-compaction-retention": "1h",
        "snapshot-count": 5000,  # the log since the last snapshot stays in memory
        "log-level": "error",
        **security,
        **{f"peer-{name}": text for name, text in security.items()},
        **_initial_options(host),
    }
    subprocess.run(["setsid", "--fork", "pgcluster", "beside-etcd"], check=True)
    os.execvp("etcd", ["etcd", *(f"--{name}={text}" for name, text in options.items())])
