# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse image references, find a registry's login, and classify registry errors."""

from __future__ import annotations

import base64
import binascii
import json
import re
from collections.abc import Callable, Iterable, Mapping
from typing import Any, NamedTuple
from urllib.parse import urlencode

# The tag of an OCI reference (distribution specification, "Pulling manifests").
TAG_PATTERN = re.compile(r"[a-zA-Z0-9_][a-zA-Z0-9._-]{0,127}")
# An image reference has a registry with its port, a lower-case path, a tag and a digest
# (distribution/reference, "Grammar").
_WORD = r"[a-z0-9]+(?:(?:\.|_|__|-+)[a-z0-9]+)*"
REFERENCE = re.compile(
    rf"(?:(?:[a-zA-Z0-9][a-zA-Z0-9.-]*|\[[0-9a-fA-F:]+\])(?::[0-9]+)?/)?{_WORD}(?:/{_WORD})*"
    rf"(?::{TAG_PATTERN.pattern})?(?:@[a-z0-9]+(?:[+._-][a-z0-9]+)*:[0-9a-fA-F]{{32,}})?"
)

HUB = "docker.io"
# `docker login` stores the login for Docker Hub under this key.
HUB_KEY = "https://index.docker.io/v1/"
# This maps the kernel's architecture names to those of registries.
ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64", "armv7l": "arm", "armv6l": "arm"}
# The label of a built image that has the hash of its sources.
SOURCES = "monsterstack.swarm.sources"
# Without `auto_pull`, this label lists the references of the base images, with their digests.
BASES = "monsterstack.swarm.bases"
ADD_BUILD = "If a Dockerfile of the project makes it, add `build: .` to its service."


class Reference(NamedTuple):
    """`name:tag@digest`; tag and digest are empty when they are not given."""

    name: str
    tag: str = ""
    digest: str = ""

    def __str__(self) -> str:
        tag = f":{self.tag}" if self.tag else ""
        digest = f"@{self.digest}" if self.digest else ""
        return f"{self.name}{tag}{digest}"


def parse_reference(text: str) -> Reference:
    """An image reference in its parts; a colon before the last slash is a registry's port."""
    rest, _at, digest = text.partition("@")
    head, colon, tag = rest.rpartition(":")
    if not colon or "/" in tag:
        return Reference(rest, "", digest)
    return Reference(head, tag, digest)


def sources_of(images: Iterable[Mapping[str, Any]], label: str = SOURCES) -> dict[str, str]:
    """{name:tag or name@digest: the label's value} of the engine's /images/json."""
    return {
        name: seed
        for image in images
        if (seed := (image.get("Labels") or {}).get(label))
        for name in [*(image.get("RepoTags") or ()), *(image.get("RepoDigests") or ())]
    }


def image_name(image: str) -> str:
    """Return the last part of an image's name: `postgres` for `library/postgres:16`."""
    return parse_reference(image).name.rpartition("/")[2]


def familiar(name: str) -> str:
    """Shorten an image name as Docker's client does in a service spec: `docker.io/library/redis`
    becomes `redis` (distribution/reference, FamiliarName)."""
    for prefix in (f"{HUB}/", f"index.{HUB}/", "library/"):
        name = name.removeprefix(prefix)
    return name


def registry_of(name: str) -> str:
    """The registry of an image name, as Docker finds it: the part before the first slash if it
    looks like a host."""
    first, slash, _rest = name.partition("/")
    if slash and ("." in first or ":" in first or first == "localhost"):
        return first
    return HUB


def login_key(registry: str) -> str:
    """The name by which the Docker command keeps a registry's login."""
    return HUB_KEY if registry == HUB else registry


def login_for(
    registry: str,
    config: Mapping[str, Any],
    ask_helper: Callable[[str, str], Mapping[str, Any] | None],
) -> dict[str, str] | None:
    """Return a registry's login from Docker's config.json in the engine's format, or None.

    `ask_helper(program suffix, registry)` calls a credential helper. The order is that of Docker's
    client: the registry's helper, the common store, the file.
    """
    key = login_key(registry)
    helper = (config.get("credHelpers") or {}).get(key) or config.get("credsStore")
    if helper:
        response = ask_helper(helper, key)
        if response:
            token = response.get("Username") == "<token>"
            secret = str(response.get("Secret", ""))
            if token:
                return {"identitytoken": secret, "serveraddress": key}
            return {
                "username": str(response.get("Username", "")),
                "password": secret,
                "serveraddress": key,
            }
    auths = config.get("auths") or {}
    names = [name for name in (key, f"https://{key}", f"http://{key}") if name in auths]
    entry: Mapping[str, Any] = auths[names[0]] if names else {}
    if entry.get("identitytoken"):
        return {"identitytoken": entry["identitytoken"], "serveraddress": key}
    try:
        user, colon, password = base64.b64decode(entry.get("auth") or "").decode().partition(":")
    except (binascii.Error, UnicodeDecodeError):
        return None
    if not colon:
        return None
    return {"username": user, "password": password.rstrip("\0"), "serveraddress": key}


def login_header(login: Mapping[str, str] | None) -> dict[str, str]:
    """The HTTP header that carries a login to the engine."""
    if not login:
        return {}
    return {"X-Registry-Auth": base64.urlsafe_b64encode(json.dumps(login).encode()).decode()}


def token_url(challenge: str) -> str:
    """Return the URL, with its query, that issues a registry's token; "" if none is needed.

    `challenge` is the WWW-Authenticate header, as in the distribution project's "Token
    Authentication Specification": Bearer
    realm="https://…",service="…",scope="repository:NAME:pull"."""
    scheme, _space, rest = challenge.partition(" ")
    if scheme.lower() != "bearer":
        return ""
    fields = dict(re.findall(r'(\w+)="([^"]*)"', rest))
    realm = fields.pop("realm", "")
    query = urlencode({key: fields[key] for key in ("service", "scope") if key in fields})
    return f"{realm}{'&' if '?' in realm else '?'}{query}" if realm else ""


def release_tags(tags: Iterable[str]) -> list[str]:
    """Return the tags in natural order (1.10 after 1.9), without source tags (`src-…`)."""
    given = {tag for tag in tags if not tag.startswith("src-")}
    return sorted(
        given,
        key=lambda tag: [
            (part.isdigit(), int(part) if part.isdigit() else 0, part)
            for part in re.split(r"(\d+)", tag)
        ],
    )


def is_absent(answer: Mapping[str, Any]) -> bool:
    """Return whether a result of image_info says that nobody has pushed the image yet."""
    kind, message = answer.get("error"), (answer.get("message") or "").lower()
    # Docker Hub and GHCR deny access to a repository that the first push has yet to create.
    # Artifactory responds "forbidden" for a missing image.
    is_hidden = (kind == "unauthorized" and "denied" in message) or "forbidden" in message
    return kind == "not_found" or is_hidden


def classify(status: int, message: str) -> str:
    """Classify a failed digest request: not_found, unauthorized, rate_limited or unreachable.

    The message is checked first: the engine forwards it from the registry, while the status depends
    on the engine's version. Registries that hide private images respond "denied" for both missing
    and forbidden ones.
    """
    lowered = message.lower()
    if status == 429 or re.search(r"too ?many ?requests|rate limit", lowered):
        return "rate_limited"
    if "manifest unknown" in lowered or "name unknown" in lowered or "not found" in lowered:
        return "not_found"
    if any(word in lowered for word in ("unauthorized", "authentication required", "denied")):
        return "unauthorized"
    if "no basic auth credentials" in lowered or "incorrect username or password" in lowered:
        return "unauthorized"
    return {404: "not_found", 401: "unauthorized", 403: "unauthorized"}.get(status, "unreachable")
