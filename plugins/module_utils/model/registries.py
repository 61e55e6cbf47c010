# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Validate the inventory's registry logins, and find out when their passwords expire."""

from __future__ import annotations

import base64
import binascii
import json
import re
import time
from collections.abc import Iterable, Mapping
from typing import Any

from .findings import Finding, error
from .references import HUB, REFERENCE

KEYS = ("address", "username", "password")
DAY = 86400
# Names of Docker Hub that people write, since `docker login` and the Hub's own pages show them.
HUB_NAMES = (HUB, "index.docker.io", "registry-1.docker.io", "registry.hub.docker.com")
# User names and password prefixes of tokens that expire within hours, according to their providers'
# documentation. These tokens encode no expiry time.
SHORT_USERS = {
    "gitlab-ci-token": "it is the token of a GitLab job and expires with the job",
    "oauth2accesstoken": "it is an access token of Google and expires after an hour",
}
SHORT_TOKENS = {
    "glcbt-": SHORT_USERS["gitlab-ci-token"],
    "ghs_": "it is the token of a GitHub job and expires with the job",
}
# Registries that many accounts share: an image without a namespace would be a stranger's.
HOSTED = (HUB, "ghcr.io", "registry.gitlab.com")
HTTPS_PORT, OWN_PORT = 443, 5443
ECR = re.compile(r"\.dkr\.ecr[.-]")


def address_of(host: str, port: Any = None, path: str = "") -> str:
    """The registry for built images, as image names and logins have it.

    With a namespace (`path`), port 443 is the default and is left out, and `host` may end with a
    port. Without one the port is always written: existing clusters have their logins and
    certificates under that name.
    """
    if not path:
        return f"{host}:{port or OWN_PORT}"
    address = host_of(host)
    if port and not re.search(r":\d+$", address):
        address = f"{address}:{port}"
    return host_of(address.removesuffix(f":{HTTPS_PORT}"))


def image_in(registry: str, repository: str) -> str:
    """An image's name in a registry, which may end with a namespace: `ghcr.io/acme`."""
    address, _slash, namespace = registry.partition("/")
    namespace = namespace.strip("/").lower()
    if not namespace:
        return f"{address}/{repository}"
    below = repository.removeprefix(f"{namespace}/")
    # Docker Hub has one level below an account.
    return f"{address}/{namespace}/{below.replace('/', '-') if address == HUB else below}"


def check_own_registry(given: Mapping[str, Any]) -> list[Finding]:
    """Validate images_mode and the registry_* variables that the inventory sets."""
    external = given.get("registry_mode") == "external"
    host, path = host_of(str(given.get("registry_host") or "")), given.get("registry_path") or ""
    findings: list[Finding] = []
    if bool(given.get("registry_push_user")) != bool(given.get("registry_push_password")):
        text = "only one of it and registry_push_password has a value"
        findings.append(error("registry_push_user", text, "Set both or neither."))
    if not path:
        if external and host in HOSTED and not given.get("registry_port"):
            remedy = "Set it to your account, group or project, such as acme/shop."
            findings.append(error("registry_path", f"{host} needs a namespace", remedy))
        return findings
    if not isinstance(path, str) or not REFERENCE.fullmatch(image_in(f"a.b/{path}", "c")):
        remedy = "Write the part of an image name between the host and the image: acme/shop."
        findings.append(error("registry_path", f"{path!r} is not a namespace", remedy))
    elif not (external and host):
        remedy = "Set registry_mode: external and registry_host too, or remove registry_path."
        findings.append(error("registry_path", "it applies to an external registry only", remedy))
    elif path.lower().startswith(f"{host}/"):
        remedy = f"Remove {host}/ from it."
        findings.append(error("registry_path", "it begins with the registry's host", remedy))
    elif host == HUB and "/" in path.strip("/"):
        remedy = "Write only the user or organization."
        findings.append(error("registry_path", "Docker Hub has no nested namespaces", remedy))
    elif given.get("images_mode") == "load":
        remedy = "Load them into the cluster's own registry, or use images_mode: build or pull."
        findings.append(error("registry_path", "archives are not loaded into a namespace", remedy))
    return findings


def host_of(address: str) -> str:
    """The registry of an address as images name it: `https://ghcr.io/me` is `ghcr.io`.

    The Docker command knows one login for each host, whatever path was named.
    """
    host = re.sub(r"^https?://", "", address.strip()).partition("/")[0].lower()
    return HUB if host in HUB_NAMES else host


def read_logins(given: Any, own: str = "") -> tuple[list[dict[str, str]], list[Finding]]:
    """Parse the inventory's `registries` into ([{address, username, password}], errors).

    Addresses are normalised and sorted, so that equal logins compare equal. `own` is the cluster's
    registry, whose login has its own variables. Invalid entries are left out, and errors never
    contain values.
    """
    if not isinstance(given, (list, tuple)):
        text = "it is not a list"
        remedy = "Write '- {address: ghcr.io, username: …, password: …}' for each registry."
        return [], [error("registries", text, remedy)]
    logins: dict[str, dict[str, str]] = {}
    findings: list[Finding] = []
    for number, entry in enumerate(given, 1):
        where = f"registries, entry {number}"
        if problem := _problem(entry):
            findings.append(error(where, *problem))
            continue
        host = host_of(entry["address"])
        where = f"registries, {host}"
        if host == own:
            text = "this is the cluster's own registry"
            remedy = "Its login is registry_user and registry_password: take it out of registries."
            findings.append(error(where, text, remedy))
        elif host in logins:
            text = "it has two logins, and Docker keeps one for each host, whatever the path"
            remedy = "Give one that may read all of your images there, such as a group's token."
            findings.append(error(where, text, remedy))
        else:
            logins[host] = {**entry, "address": host}
    return [logins[host] for host in sorted(logins)], findings


def _problem(entry: Any) -> tuple[str, str] | None:
    """Return (problem, remedy) if an entry is invalid."""
    keys = ", ".join(KEYS)
    if not isinstance(entry, Mapping):
        return "it is not a dictionary", f"Give {keys}."
    if strange := sorted(str(key) for key in entry if key not in KEYS):
        return f"nothing reads {', '.join(strange)}", f"The keys are {keys}."
    for key in KEYS:
        value = entry.get(key)
        if value is None or value == "":
            return f"{key} has no value", f"Give {keys}."
        if not isinstance(value, str):
            return f"{key} is not text", "Write its value in quotes."
    if not re.fullmatch(r"[\w.-]+(:\d+)?|\[[\da-f:]+\](:\d+)?", host_of(entry["address"])):
        return f"{entry['address']} names no registry", "Write it as images do, such as ghcr.io."
    return None


def ends_at(password: str) -> float | None:
    """Return the expiry time encoded in a token, in seconds since 1970, or None.

    JSON Web Tokens have `exp` (RFC 7519, 4.1.4), and Amazon's tokens `expiration`. The token is not
    verified.
    """
    parts = password.split(".")
    payload, key = (parts[1], "exp") if len(parts) == 3 else (password, "expiration")
    try:
        claims = json.loads(base64.urlsafe_b64decode(payload + "=" * (-len(payload) % 4)))
        return float(claims[key])
    except (binascii.Error, ValueError, KeyError, TypeError):
        return None


def ending(username: str, password: str, now: float, within: float = DAY) -> str:
    """Return why a login will expire, or "" if it seems permanent.

    A node pulls with the login that the service was deployed with, also when a task moves in weeks.
    """
    short = next((text for start, text in SHORT_TOKENS.items() if password.startswith(start)), "")
    short = short or SHORT_USERS.get(username, "")
    end = ends_at(password)
    if short or end is None or end - now > within:
        return short
    when = time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime(end))
    return f"its password {'ended' if end <= now else 'ends'} on {when}"


def check_lasting(logins: Iterable[Mapping[str, str]], now: float) -> list[Finding]:
    """Reject short-lived logins, with which nodes could soon no longer pull."""
    remedy = "Give one that lasts, such as a deploy token or a robot account that may only read."
    ecr = "Amazon ECR has no lasting password: copy these images to another registry."
    return [
        error(
            f"registries, {login['address']}",
            f"{why}, and nodes pull later too",
            ecr if ECR.search(login["address"]) else remedy,
        )
        for login in logins
        if (why := ending(login["username"], login["password"], now))
    ]
