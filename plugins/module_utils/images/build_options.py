# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Handle a build's platforms, secrets and SSH keys, and reject unsupported options."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from pathlib import Path
from typing import Any

from ..model.references import ARCHITECTURES
from ..stackfile.objects import content_bytes

# These keys of `build` are ignored.
NO_EFFECT = ("cache_from", "extra_hosts", "network", "shm_size")
ELSEWHERE = "Build the image yourself, and name it under `image` instead of `build`."
# This matches a URL even after it was joined to a folder's path.
URL = re.compile(r"(?:^|/)(?:(?:https?|git|ssh):/|git@[^/]+:)")
_USES_SSH = re.compile(r"type=ssh|^\s*ADD\s.*(?:git@|ssh://)", re.IGNORECASE | re.MULTILINE)


def unsupported(build: Mapping[str, Any]) -> Iterator[str]:
    """Why an image cannot be built here."""
    if URL.search(build["context"]):
        yield "build.context is a URL, and only a folder can be sent to the builder"
    if build.get("additional_contexts"):
        yield "build.additional_contexts is not supported"


def chosen(build: Mapping[str, Any], text: str, architectures: Collection[str]) -> dict[str, Any]:
    """Return the `platforms` and `keys` ({SSH ID: path}) needed for the Dockerfile `text`.

    A builder can make several platforms only with emulation and the containerd image store, so
    those that no node has are left out. Raises ValueError.
    """
    result: dict[str, Any] = {}
    if platforms := build.get("platforms"):
        ours = {ARCHITECTURES.get(one, one) for one in architectures}
        result["platforms"] = [one for one in platforms if not ours or _architecture(one) in ours]
        if not result["platforms"]:
            raise ValueError(
                f"build.platforms has {', '.join(platforms)}, and the nodes are "
                f"{', '.join(f'linux/{one}' for one in sorted(ours))}. Add that, or take it out."
            )
    for entry in build.get("ssh", ()) if _USES_SSH.search(text) else ():
        name, _equals, given = entry.partition("=")
        path = Path(build.get("folder", ".")) / Path(given).expanduser()
        if not given or not path.is_file():
            raise ValueError(
                f"build.ssh: {name} names no key file, and the builder cannot use your SSH agent. "
                f"Write {name}=PATH, with a deploy key that has no passphrase."
            )
        result.setdefault("keys", {})[name] = str(path)
    return result


def _architecture(platform: str) -> str:
    """Return a platform's architecture: `arm` for linux/arm/v7. The OS part is optional."""
    name = platform.lower().removeprefix("linux/").partition("/")[0]
    return ARCHITECTURES.get(name, name)


def attestations(build: Mapping[str, Any]) -> dict[str, list[str]]:
    """Return `attest` of the bake target: no provenance, unless the stack file asks for it.

    GitLab's registry can reject it (moby/buildkit#7007). A build that asks for it gets BuildKit's
    default, because an explicit request fails without the containerd image store.
    """
    return {} if build.get("provenance") else {"attest": ["type=provenance,disabled=true"]}


def mounts(build: Mapping[str, Any], name: str) -> dict[str, list[str]]:
    """`secret` and `ssh` of the bake target `name`, with the paths of `private_files`."""
    secrets = enumerate(build.get("secrets", ()))
    found = {
        "secret": [f"id={one['id']},src={name}.secret{number}" for number, one in secrets],
        "ssh": [f"{key}={name}.key{number}" for number, key in enumerate(build.get("keys", ()))],
    }
    return {key: entries for key, entries in found.items() if entries}


def private_files(build: Mapping[str, Any], values: Mapping[str, Any]) -> dict[str, bytes]:
    """Return the contents of a build's secrets and keys, by their files' suffixes.

    `values` are the secrets by their names in the stack file. Raises OSError and ValueError.
    """
    files = {}
    for number, secret in enumerate(build.get("secrets", ())):
        if secret["source"] not in values:
            raise ValueError(f"the build secret {secret['source']} has no value")
        files[f"secret{number}"] = content_bytes(values[secret["source"]])
    for number, path in enumerate(build.get("keys", {}).values()):
        files[f"key{number}"] = Path(path).read_bytes()
    return files
