# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Look up images in their registries, through the engine."""

from __future__ import annotations

import json
from collections.abc import Collection, Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import cached_property, partial
from http.client import HTTPException
from pathlib import Path
from typing import Any
from urllib.error import HTTPError

from ansible.module_utils.basic import AnsibleModule

from ..engine.client import Engine, EngineError
from ..model import references
from ..model.api import Api
from .docker_config import ask_helper, read_config
from .registry_api import OCI_MANIFEST, RegistryApi

# CERTIFICATES is the folder in which the engine keeps the registries' CAs.
TIMEOUT = 30  # seconds that a registry may take
CERTIFICATES = Path("/etc/docker/certs.d")
MISSING: tuple[dict[str, Any], str | None, str | None] = ({}, "not_found", "manifest unknown")


def list_tags(
    name: str, login: Mapping[str, str] | None, timeout: float = TIMEOUT
) -> list[str] | None:
    """Return an image's tags from the registry itself, because the engine cannot list them. They
    are only a hint for a mistyped tag, so a failed request returns None."""
    # This is imported here, because the import takes longer than the module's own work.
    from ansible.module_utils.urls import open_url

    registry = references.registry_of(name)
    authority = CERTIFICATES / registry / "ca.crt"

    def read(url: str, **how: Any) -> Any:
        ca = str(authority) if authority.is_file() else None
        return json.loads(open_url(url, timeout=timeout, ca_path=ca, **how).read(2**20))

    url = f"https://{registry}/v2/{name.removeprefix(f'{registry}/')}/tags/list?n=1000"
    own: dict[str, Any] = {}
    if login and "password" in login:
        own = {"url_username": login["username"], "url_password": login["password"]}
        own["force_basic_auth"] = True
    try:
        try:
            found = read(url, **own)
        except HTTPError as refusal:
            where = references.token_url(refusal.headers.get("WWW-Authenticate") or "")
            if refusal.code != 401 or not where:
                raise
            # Send the login to the token service, and its token to the registry.
            token = read(where, **own)
            bearer = token.get("token") or token["access_token"]
            found = read(url, headers={"Authorization": f"Bearer {bearer}"})
        return references.release_tags(found["tags"] or [])
    except HTTPError as refusal:
        return [] if refusal.code == 404 else None
    except (OSError, HTTPException, ValueError, KeyError, TypeError, AttributeError):
        return None


def ask(
    engine: Engine, name: str, tag: str, header: dict[str, str]
) -> tuple[dict[str, Any], str | None, str | None]:
    """Return (response, None, None), or ({}, kind of error, message). `tag` may be a digest.

    The response is that of the engine's /distribution, with Descriptor and Platforms.
    """
    try:
        path = f"/distribution/{name}{'@' if ':' in tag else ':'}{tag}/json"
        return json.loads(engine.raw("GET", path, headers=header)), None, None
    except EngineError as error:
        if error.status == 0 and "timed out" not in str(error):
            raise
        return {}, references.classify(error.status, str(error)), str(error)


def digest_of(answer: Mapping[str, Any]) -> str | None:
    """Return the digest in a registry's response, or None for an empty response."""
    return answer["Descriptor"]["digest"] if answer else None


def platforms_of(answer: Mapping[str, Any]) -> list[str]:
    """Return an image's platforms, without unknown/unknown entries such as signatures."""
    named = {f"{one.get('os')}/{one.get('architecture')}" for one in answer.get("Platforms") or []}
    return sorted(name for name in named if not {"None", "unknown", ""} & set(name.split("/")))


def local_platforms(engine: Engine, name: str, answer: Api) -> list[str]:
    """Return the platform of a single OCI manifest from the engine's copy, if it has one.

    The engine reads platforms only from lists and from Docker's manifests, and BuildKit writes
    OCI manifests from 0.31 on. Raises EngineError.
    """
    if answer.get("Descriptor", {}).get("mediaType") != OCI_MANIFEST:
        return []
    return platforms_in(engine.find(f"/images/{name}@{digest_of(answer)}/json") or {})


def platforms_in(image: Api) -> list[str]:
    """Return the platform of an image that the engine has inspected."""
    platform = {"os": image.get("Os"), "architecture": image.get("Architecture")}
    return platforms_of({"Platforms": [platform]})


def image_of(text: str) -> dict[str, str]:
    """Return a reference as an image for `Registries.look_up`."""
    name, tag, digest = references.parse_reference(text)
    return {"name": name, "tag": tag or "latest", "digest": digest, "reference": text}


class Registries:
    """Uses `logins`, {address, username, password}, before those in Docker's config.json."""

    def __init__(
        self,
        module: AnsibleModule,
        engine: Engine,
        logins: Iterable[Mapping[str, str]],
    ) -> None:
        self.engine, self._module = engine, module
        self._logins: dict[str, dict[str, str] | None] = {
            login["address"]: for_engine(login) for login in logins
        }
        self._apis: dict[str, RegistryApi] = {}

    @cached_property
    def _config(self) -> dict[str, Any]:
        return read_config(self._module)

    def stored(self, registry: str) -> dict[str, str] | None:
        return references.login_for(registry, self._config, partial(ask_helper, self._module))

    def is_stored(self, login: Mapping[str, str]) -> bool:
        """Return whether Docker's commands on this host use that login."""
        return self.stored(login["address"]) == for_engine(login)

    def login_at(self, name: str) -> dict[str, str] | None:
        """Return the login with which an image is looked up and pulled."""
        if (registry := references.registry_of(name)) not in self._logins:
            self._logins[registry] = self.stored(registry)
        return self._logins[registry]

    def api(self, name: str, login: Mapping[str, str] | None = None) -> RegistryApi:
        """Return the connection to an image's registry, by default with `login_at`."""
        registry, login = references.registry_of(name), login or self.login_at(name)
        if (key := json.dumps([registry, login], sort_keys=True)) not in self._apis:
            self._apis[key] = RegistryApi(registry, CERTIFICATES / registry / "ca.crt", login)
        return self._apis[key]

    def look_up(
        self, images: Sequence[Api], lists_tags: bool = False, new: Collection[str] = ()
    ) -> list[dict[str, Any]]:
        """Return image_info's results for {name, tag}. Raises EngineError and ValueError.

        The tags of the names in `new` are probably missing, which one request can confirm.
        """
        for image in images:
            if not references.TAG_PATTERN.fullmatch(image["tag"]):
                raise ValueError(f"{image['tag']!r} of {image['name']} cannot be an image tag.")
            self.api(image["name"])  # the threads share it and its login
        with ThreadPoolExecutor(max_workers=8) as pool:
            return list(pool.map(partial(self._look_up, lists_tags, new), images))

    def _look_up(self, lists_tags: bool, new: Collection[str], image: Api) -> dict[str, Any]:
        name, tag, source = image["name"], image["tag"], image.get("source_hash")
        login, wanted = self.login_at(name), image.get("digest") or tag
        header = references.login_header(login)
        is_missing = name in new and self.api(name).digest(name, wanted) == ""
        answer, error, message = MISSING if is_missing else ask(self.engine, name, wanted, header)
        digest, source_digest = digest_of(answer), None
        if source and error in (None, "not_found"):
            source_digest = digest_of(ask(self.engine, name, f"src-{source}", header)[0])
        is_listed = lists_tags and error == "not_found"
        return {
            "name": name,
            "tag": tag,
            "reference": image.get("reference"),
            "ref": str(references.Reference(name, tag, digest)) if digest else None,
            "by_digest": bool(image.get("digest")),
            "exists": digest is not None,
            "platforms": platforms_of(answer) or local_platforms(self.engine, name, answer),
            "digest": digest,
            "error": error,
            "message": message,
            "source_hash": source,
            "source_digest": source_digest,
            "tags": list_tags(name, login, TIMEOUT) if is_listed else None,
            "current": bool(digest and digest == source_digest) if source else None,
        }


def for_engine(login: Mapping[str, str]) -> dict[str, str]:
    key = references.login_key(login["address"])
    return {"username": login["username"], "password": login["password"], "serveraddress": key}
