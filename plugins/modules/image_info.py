#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: image_info
short_description: Ask the registries which digests some image tags have
version_added: 0.1.0
description:
  - Asks through the engine, with its certificates and proxies and the login of the user that the
    task becomes, all images at the same time. Pulls nothing and changes nothing.
  - A missing image is an answer, not a failure.
author: The monsterstack.swarm contributors (@monsterstack)
extends_documentation_fragment:
  - monsterstack.swarm.engine
  - monsterstack.swarm.attributes
  - monsterstack.swarm.attributes.reads
options:
  images:
    description: The images to ask for.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name with the registry, without a tag.
        type: str
        required: true
      tag:
        description: The tag.
        type: str
        required: true
      digest:
        description: Ask for this digest instead of the tag's.
        type: str
      source_hash:
        description:
          - Hash of what the image is built from, sources, arguments and base images.
          - Whoever builds pushes the image as C(src-<source_hash>) too. If both tags have one
            digest, RV(images[].current) is true and nothing needs to be built.
        type: str
  references:
    description: More images, as a compose file names them, C(name:tag@digest).
    type: list
    elements: str
    default: []
  logins:
    description:
      - Logins that come before those of the user that the task becomes. With them a dry run can ask
        too, though it logs nobody in.
    type: list
    elements: dict
    default: []
    suboptions:
      address:
        description: The registry as it stands at the beginning of images' names.
        type: str
        required: true
      username:
        description: The user.
        type: str
        required: true
      password:
        description: The password or token.
        type: str
        required: true
  list_tags:
    description: Return RV(images[].tags) too.
    type: bool
    default: false
  within:
    description:
      - Seconds after which the module ends. Registries that have not answered count as unreachable.
      - Without it each image may take half a minute.
    type: int
  docker_config:
    description:
      - Directory of the C(config.json) with the logins, instead of C(~/.docker).
      - Deprecated. Use O(logins).
    type: path
  timeout:
    description:
      - How many seconds a registry may take, instead of 30.
      - Deprecated. Use O(within).
    type: int
"""

EXAMPLES = r"""
- name: See what the registry has
  monsterstack.swarm.image_info:
    images:
      - name: registry.example.org:5000/shop/web
        tag: "2.0"
        source_hash: 3f786850e387
  become: true
  register: __digests
"""

RETURN = r"""
images:
  description: One entry per image, in the order asked.
  returned: always
  type: list
  elements: dict
  contains:
    name:
      description: As asked.
      returned: always
      type: str
    tag:
      description: As asked.
      returned: always
      type: str
    reference:
      description: As asked in O(references), or null.
      returned: always
      type: str
    ref:
      description: C(name:tag@digest), or null.
      returned: always
      type: str
    by_digest:
      description: Whether this digest was asked for, and not what the tag means now.
      returned: always
      type: bool
    exists:
      description: Whether the registry has the tag.
      returned: always
      type: bool
    platforms:
      description: What the image is made for, such as C(linux/amd64). Empty where nobody says.
      returned: always
      type: list
      elements: str
    digest:
      description: The digest, or null.
      returned: always
      type: str
    error:
      description: Null, C(not_found), C(unauthorized), C(rate_limited) or C(unreachable).
      returned: always
      type: str
    message:
      description: What the engine said, or null.
      returned: always
      type: str
    source_hash:
      description: As asked, or null.
      returned: always
      type: str
    source_digest:
      description: Digest of the tag C(src-<source_hash>), or null.
      returned: always
      type: str
    tags:
      description:
        - With O(list_tags) and for an image that was not found, the tags that its registry has of
          it, without C(src-…). Null where it does not tell; a registry with TLS does.
      returned: always
      type: list
      elements: str
    current:
      description: Whether both tags exist with one digest. Null without a source hash.
      returned: always
      type: bool
by_name:
  description: Deprecated. RV(images) by image name; of several tags of one name, the last.
  returned: always
  type: dict
"""

import json
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from http.client import HTTPException
from pathlib import Path
from typing import Any
from urllib.error import HTTPError

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.docker_config import ask_helper, read_config
from ..module_utils.model import references
from ..module_utils.model.deprecation import DEPRECATED

# CERTIFICATES is the folder in which the engine keeps the registries' CAs.
TIMEOUT = 30  # seconds that a registry may take
CERTIFICATES = Path("/etc/docker/certs.d")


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


def look_up(
    module: AnsibleModule,
    engine: Engine,
    image: Mapping[str, Any],
    logins: Mapping[str, dict[str, str] | None],
) -> dict[str, Any]:
    """Look up one image in its registry, and return its entry of the result."""
    name, tag, source = image["name"], image["tag"], image["source_hash"]
    login = logins[references.registry_of(name)]
    header = references.login_header(login)
    answer, error, message = ask(engine, name, image["digest"] or tag, header)
    digest, source_digest = digest_of(answer), None
    if source and error in (None, "not_found"):
        source_digest = digest_of(ask(engine, name, f"src-{source}", header)[0])
    tags = None
    if error == "not_found" and module.params["list_tags"]:
        tags = list_tags(name, login, module.params.get("timeout") or TIMEOUT)
    return {
        "name": name,
        "tag": tag,
        "reference": image.get("reference"),
        "ref": str(references.Reference(name, tag, digest)) if digest else None,
        "by_digest": bool(image["digest"]),
        "exists": digest is not None,
        "platforms": platforms_of(answer),
        "digest": digest,
        "error": error,
        "message": message,
        "source_hash": source,
        "source_digest": source_digest,
        "tags": tags,
        "current": bool(digest and digest == source_digest) if source else None,
    }


def wanted(module: AnsibleModule) -> list[dict[str, Any]]:
    """Merge the options `images` and `references` into one list."""
    found: list[dict[str, Any]] = list(module.params["images"])
    for text in module.params["references"]:
        reference = references.parse_reference(text)
        found.append(
            {
                "name": reference.name,
                "tag": reference.tag or "latest",
                "digest": reference.digest or None,
                "source_hash": None,
                "reference": text,
            }
        )
    for image in found:
        if not references.TAG_PATTERN.fullmatch(image["tag"]):
            module.fail_json(msg=f"{image['tag']!r} of {image['name']} cannot be an image tag.")
    return found


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "images": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "name": {"type": "str", "required": True},
                    "tag": {"type": "str", "required": True},
                    "digest": {"type": "str"},
                    "source_hash": {"type": "str"},
                },
            },
            "references": {"type": "list", "elements": "str", "default": []},
            "logins": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "address": {"type": "str", "required": True},
                    "username": {"type": "str", "required": True},
                    "password": {"type": "str", "required": True, "no_log": True},
                },
            },
            "list_tags": {"type": "bool", "default": False},
            "within": {"type": "int"},
            "docker_config": {"type": "path", **DEPRECATED},
            "timeout": {"type": "int", **DEPRECATED},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    images = wanted(module)
    config = read_config(module, module.params["docker_config"])
    logins = {
        registry: references.login_for(registry, config, partial(ask_helper, module))
        for registry in {references.registry_of(image["name"]) for image in images}
    }
    for entry in module.params["logins"]:
        key = references.login_key(entry["address"])
        login = {"username": entry["username"], "password": entry["password"], "serveraddress": key}
        logins[entry["address"]] = login
    try:
        engine = Engine(
            module.params["docker_host"],
            timeout=module.params["timeout"] or TIMEOUT,
            within=module.params["within"],
        )
        with ThreadPoolExecutor(max_workers=8) as pool:
            found = list(pool.map(lambda image: look_up(module, engine, image, logins), images))
    except EngineError as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=False, images=found, by_name={one["name"]: one for one in found})


if __name__ == "__main__":
    main()
