# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Derive the repository of the stack postgres from restic's, or say why there is none."""

import posixpath
import re
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace

from .setup import AWS_GLOBAL, REGION, Settings, for_postgres
from .sftp_server import LIBSSH2_ORDER, Address, LoginError, Server

Variable = Mapping[str, Mapping[str, str]]  # the result of for_postgres
OWN = 'Give it its own: "Backups" in docs/postgres.md.'


@dataclass(frozen=True)
class Default:
    """`problem` says why the variable is empty or may not work. The user can fix an `error`."""

    variable: Variable = field(default_factory=dict, repr=False)
    problem: str = ""
    is_error: bool = False


def derive(settings: Settings, stored: Variable | None = None) -> Default:
    """Return the default for a repository. A `stored` one changes only where it cannot work."""
    if settings.repository.startswith("sftp:"):
        return _over_sftp(settings, stored or {})
    variable = for_postgres(settings)
    if not variable:
        kind = "a path on the nodes" if settings.repository.startswith("/") else "this S3 address"
        return Default(stored or {}, "" if stored else _unfit(kind))
    at_global = re.sub(
        r"//[^/]+\.amazonaws\.com/", f"//{AWS_GLOBAL}/", variable["env"]["REPOSITORY"]
    )
    if stored and (stored["env"]["REPOSITORY"] != at_global or AWS_GLOBAL not in at_global):
        return Default(stored)
    if variable["env"]["REPOSITORY"].startswith(f"s3://{AWS_GLOBAL}/"):
        if settings.environment.get(REGION):
            return Default(stored or variable)
        problem = (
            f"PostgreSQL's backups can use {AWS_GLOBAL} only for a bucket in us-east-1. Name the "
            "bucket's region: s3:s3.REGION.amazonaws.com/BUCKET."
        )
        return Default(stored or {}, problem, True)
    return Default({**stored, "env": {**stored["env"], **variable["env"]}} if stored else variable)


def _unfit(what: str) -> str:
    return (
        f"If you run the bundled stack postgres, it cannot use {what}. It needs S3 with HTTPS and "
        "an access key, or SFTP with a key, and names with only letters, digits and ._- in them. "
        f"{OWN}"
    )


def _over_sftp(settings: Settings, stored: Variable) -> Default:
    address = Address.of(settings.repository)
    server = Server(address, settings.ssh_key)
    port = f":{address.port}" if address.port else ""
    url = f"sftp://{address.user}@{address.host}{port}/"
    if stored:
        if not stored["env"]["REPOSITORY"].lower().startswith(url.lower()):
            return Default(stored)
        with suppress(LoginError):
            if server.suits_libssh2(stored["login"]["known_hosts"]):
                return Default(stored)
    try:
        visit = server.visit(settings.known_hosts)
        is_complete = server.suits_libssh2(visit.known_hosts)
    except LoginError as error:
        variable = stored or for_postgres(settings)
        lack = "may lack one of its host keys" if variable else "lacks the folder's full path"
        return Default(
            variable,
            f"This computer cannot log in to {address.host} ({error}), so the stack postgres "
            f"{lack}. Run this again from a computer that can.",
        )
    if not is_complete:
        return Default(
            stored,
            f"PostgreSQL's backups need another host key of {address.host}, which does not send "
            "its keys after a login. Connect once, and compare the fingerprint: sftp -o "
            f"HostKeyAlgorithms={LIBSSH2_ORDER} -P {address.port or 22} "
            f"{address.user}@{address.host}",
            True,
        )
    if stored:
        return Default({**stored, "login": {**stored["login"], "known_hosts": visit.known_hosts}})
    path = posixpath.normpath(posixpath.join(visit.home, address.path)).lstrip("/")
    full = f"{url}/{path}"
    variable = for_postgres(replace(settings, repository=full, known_hosts=visit.known_hosts))
    return Default(variable, "" if variable else _unfit(full))
