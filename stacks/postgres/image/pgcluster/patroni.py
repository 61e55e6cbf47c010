"""Patroni's configuration and its REST API."""

from __future__ import annotations

import base64
import contextlib
import http.client
import json
from dataclasses import dataclass
from enum import StrEnum
from typing import Any

from . import etcd, tls
from .settings import Settings, derived_secret
from .system import ETCD_TASKS, PGDATA, RUNTIME, ClusterError

PORT = 8008
_ARCHIVE = "pgbackrest --stanza=postgres archive-push %p || sh /srv/accept-superseded-wal $? %p"
OLDEST_SEGMENT = RUNTIME / "oldest-segment"  # the primary's, without its timeline
_FETCH = f"sh /srv/fetch-missed-wal {OLDEST_SEGMENT} %f %p"
# Patroni takes these parameters only from etcd, because the members must agree on them.
_SHARED_DEFAULTS = {
    "max_connections": "200",
    "max_locks_per_transaction": "64",
    "max_prepared_transactions": "0",
    "max_replication_slots": "10",
    "max_wal_senders": "10",
    "max_worker_processes": "8",
    "track_commit_timestamp": "off",
    "wal_keep_size": "256MB",
}
# Slots and the archive keep what a replica needs, and pg_rewind copies whatever else is kept.
_WITH_SMALL_SEGMENTS = {"wal_keep_size": "32MB"}
_USUAL_SEGMENT_BYTES = 2**24
# These shared parameters need a restart. Patroni ignores lower values.
LEAST_AT_START = {
    "max_connections": 25,
    "max_locks_per_transaction": 32,
    "max_prepared_transactions": 0,
    "max_replication_slots": 4,
    "max_wal_senders": 3,
    "max_worker_processes": 2,
    "track_commit_timestamp": 0,
}
_LOCAL_DEFAULTS = {
    "archive_timeout": "60s",
    "jit": "off",
    "max_slot_wal_keep_size": "4GB",  # a member that is down must not fill the others' disks
    "ssl": "on",
    "ssl_cert_file": str(tls.SERVER_CERTIFICATE),
    "ssl_key_file": str(tls.SERVER_KEY),
    # The sessions of a dead node release their locks after 25 s.
    "tcp_keepalives_idle": "10",
    "tcp_keepalives_interval": "5",
    "tcp_keepalives_count": "3",
    "wal_receiver_timeout": "15s",
    "wal_sender_timeout": "15s",
    "wal_retrieve_retry_interval": "1s",
}
DEFAULTS = _SHARED_DEFAULTS | _LOCAL_DEFAULTS


class Role(StrEnum):
    PRIMARY = "primary"
    SYNCHRONOUS = "synchronous"  # a replica that may become the primary
    REPLICA = "replica"


@dataclass(frozen=True)
class Member:
    """`state` is Patroni's, and `lag` is in bytes."""

    name: str
    host: str
    role: Role
    state: str
    lag: int | None
    pending_restart: bool
    parameters: str = ""  # the parameters_tag of its settings

    @property
    def in_service(self) -> bool:
        return (self.role, self.state) in (
            (Role.PRIMARY, "running"),
            (Role.SYNCHRONOUS, "streaming"),
        )


@dataclass(frozen=True)
class State:
    """What one Patroni says of itself. etcd has that only later."""

    name: str
    timeline: int | None
    paused: bool


def shared_parameters(
    settings: Settings, segment_bytes: int = _USUAL_SEGMENT_BYTES
) -> dict[str, str]:
    is_small = segment_bytes < _USUAL_SEGMENT_BYTES
    defaults = _SHARED_DEFAULTS | (_WITH_SMALL_SEGMENTS if is_small else {})
    return {name: settings.parameters.get(name, value) for name, value in defaults.items()}


def parameters_tag(settings: Settings) -> str:
    """Return a text that members have in common if they want the same shared parameters."""
    return ",".join(shared_parameters(settings).values())


def shared_configuration(
    settings: Settings, segment_bytes: int = _USUAL_SEGMENT_BYTES
) -> dict[str, Any]:
    """Return the configuration in etcd."""
    return {
        "ttl": 20,  # Patroni's minimum
        "loop_wait": 2,
        "retry_timeout": 9,
        "primary_start_timeout": 20,
        "failsafe_mode": True,
        "synchronous_mode": "quorum",
        "member_slots_ttl": "24h",
        "postgresql": {
            "use_pg_rewind": True,
            # An interrupted pg_rewind ruins the data, and Swarm stops a node's tasks just after a
            # partition has ended. The member then copies the primary, which has every commit.
            "remove_data_directory_on_rewind_failure": True,
            "parameters": shared_parameters(settings, segment_bytes),
        },
    }


def configuration(settings: Settings, address: str) -> dict[str, Any]:
    """Return a member's configuration, with which it cannot create a cluster."""
    archive = _ARCHIVE if settings.repository else "/bin/true"
    return {
        "scope": "postgres",
        "name": settings.node,
        "log": {"traceback_level": "DEBUG"},
        "tags": {"parameters": parameters_tag(settings)},
        "watchdog": {"mode": "off"},
        "restapi": {
            "listen": f"0.0.0.0:{PORT}",
            "connect_address": f"{address}:{PORT}",
            "authentication": _login("patroni"),
            "request_queue_size": 128,
        },
        "etcd3": {
            "host": f"{ETCD_TASKS}:{etcd.CLIENT_PORT}",
            "protocol": "https",
            "cacert": str(tls.CA),
            "cert": str(tls.CERTIFICATE),
            "key": str(tls.KEY),
        },
        "postgresql": {
            "listen": "0.0.0.0:5432",
            "connect_address": f"{address}:5432",
            "data_dir": str(PGDATA),
            "pgpass": str(RUNTIME / "pgpass"),
            "use_unix_socket": True,
            "authentication": {
                # Encryption between the members is left to the overlay network.
                "superuser": {**_login("postgres"), "sslmode": "disable"},
                "replication": {**_login("replicator"), "sslmode": "disable"},
            },
            "basebackup": {"checkpoint": "fast"},
            "recovery_conf": {"restore_command": _FETCH} if settings.repository else {},
            "pg_hba": [
                "local all postgres peer",
                "host replication replicator all scram-sha-256",
                "host all postgres all scram-sha-256",
                # This line separates the stacks: a role reaches only the database of its name.
                "host sameuser all all scram-sha-256",
                # Ecto and other tools look for their database from here. access.py restricts it.
                "host postgres all all scram-sha-256",
            ],
            "parameters": {
                **_LOCAL_DEFAULTS,
                **settings.parameters,
                "archive_mode": "on",
                "archive_command": archive,
                "unix_socket_directories": str(RUNTIME),
            },
        },
    }


def _login(user: str) -> dict[str, str]:
    return {"username": user, "password": derived_secret(user)}


def request(
    method: str, path: str, body: Any = None, host: str = "127.0.0.1", timeout: float = 15
) -> str:
    """Return the body of a successful response. Raises ClusterError."""
    login = base64.b64encode(":".join(_login("patroni").values()).encode()).decode()
    payload = None if body is None else json.dumps(body)
    try:
        with contextlib.closing(http.client.HTTPConnection(host, PORT, timeout)) as connection:
            connection.request(method, path, payload, {"Authorization": f"Basic {login}"})
            response = connection.getresponse()
            text = response.read().decode()
    except (OSError, http.client.HTTPException) as error:
        raise ClusterError(f"Patroni does not respond, or cannot reach etcd: {error}") from error
    if response.status != http.client.OK:
        raise ClusterError(f"Patroni rejected {path}: {text}")
    return text


def passes(check: str, host: str = "127.0.0.1") -> bool:
    """Return the result of one of Patroni's health checks, such as /primary."""
    try:
        request("GET", check, host=host, timeout=5)
    except ClusterError:
        return False
    return True


def state(host: str = "127.0.0.1") -> State:
    found = json.loads(request("GET", "/patroni", host=host))
    return State(found["state"], found.get("timeline"), found.get("pause", False))


def is_paused() -> bool:
    return bool(json.loads(request("GET", "/config")).get("pause"))


def members(host: str = "127.0.0.1") -> list[Member]:
    """Return the members that have reported to etcd within the last 20 seconds."""
    roles = {"leader": Role.PRIMARY, "quorum_standby": Role.SYNCHRONOUS}
    return [
        Member(
            name=entry["name"],
            host=entry.get("host", ""),
            role=roles.get(entry["role"], Role.REPLICA),
            state=entry["state"],
            lag=entry["lag"] if isinstance(entry.get("lag"), int) else None,
            pending_restart=entry.get("pending_restart", False),
            parameters=entry.get("tags", {}).get("parameters", ""),
        )
        for entry in json.loads(request("GET", "/cluster", host=host))["members"]
    ]


def primary() -> Member:
    for member in members():
        if member.role is Role.PRIMARY:
            return member
    raise ClusterError("PostgreSQL has no primary")
