# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Complete planned builds on the builder: their base images, source hashes and bake targets."""

from __future__ import annotations

import hashlib
import json
import re
from collections.abc import Iterable, Mapping
from typing import Any

from ..model.references import BASES, SOURCES, familiar, parse_reference
from . import base_images, build_options


def identified_builds(
    plans: Iterable[Mapping[str, Any]],
    answers: Iterable[Mapping[str, Any]],
    local: Iterable[Mapping[str, Any]],
    kept: Mapping[str, Mapping[str, str]] | None = None,
) -> list[dict[str, Any]]:
    """Extend the entries of planned_builds with {image{source_hash}, bake{name, target}}.

    `answers` are image_info's results for the base images. `local` is the builder's `docker image
    inspect` of those that no registry has. Bases are pulled, unless one exists only on the builder:
    then the builder's copy of each base is preferred. With an unknown base there is no source hash,
    so no earlier build is reused. `target` is the build in the JSON of `docker buildx bake`, with
    the folder `name` as its context. An image with an entry in `kept`, {base: digest}, is built on
    those digests, and gets a label with the digests of all its bases.
    """
    digests = {one["reference"]: one["digest"] for one in answers if one["exists"]}
    copies = {name: one["Id"] for one in local for name in one.get("RepoTags") or []}
    builds: list[dict[str, Any]] = []
    for plan in plans:
        bases, keeps = plan["bases"], plan["key"] in (kept or {})
        pins = base_images.pins_of(plan, (kept or {}).get(plan["key"], {}))
        pull = all(base in digests or base in pins for base in bases)
        found = {
            base: pins.get(base)
            or (digests[base] if pull else copies.get(_engine_name(base)) or digests.get(base, ""))
            for base in bases
        }
        label = base_images.label(base_images.pins_of(plan, found) if pull else pins)
        labels = {BASES: label} if keeps else {}
        identity = (
            short_hash([plan["seed"], found, *plan.get("platforms", ()), *labels])
            if all(found.values())
            else ""
        )
        image = {**plan["image"], **({"source_hash": identity} if identity else {})}
        # BuildKit's log shows this name. Targets allow fewer characters than service names.
        name = f"{re.sub('[^A-Za-z0-9]', '_', plan['key'])}-{len(builds) + 1}"
        target = _bake_target({**plan, "image": image}, name, pull)
        target["labels"] |= labels
        target |= base_images.contexts(pins, digests if pull else {})
        builds.append({**plan, "image": image, "bake": {"name": name, "target": target}})
    return builds


def _bake_target(build: Mapping[str, Any], context: str, pull: bool) -> dict[str, Any]:
    image = build["image"]
    source = f"src-{image['source_hash']}" if "source_hash" in image else ""
    labels = {"version": image["tag"], "revision": source}
    labels = {f"org.opencontainers.image.{key}": value for key, value in labels.items() if value}
    labels |= {**build.get("labels", {}), SOURCES: build["seed"]}
    inline = build.get("dockerfile_inline")
    return {
        "context": context,
        "args": {name: _literal(value) for name, value in build["args"].items()},
        "labels": {name: _literal(value) for name, value in labels.items()},
        "tags": [f"{image['name']}:{source or image['tag']}"],  # see bake.source_tags
        "pull": pull,  # an older copy on the builder must not take the base image's place
        **{key: build[key] for key in ("dockerfile", "target", "platforms") if build.get(key)},
        **({"dockerfile": "Dockerfile", "dockerfile-inline": _literal(inline)} if inline else {}),
        **({"no-cache": True} if build.get("no_cache") else {}),
        **build_options.attestations(build),
        **build_options.mounts(build, context),
    }


def _literal(text: str) -> str:
    """Escape bake's templates `${` and `%{` (https://docs.docker.com/build/bake/reference/)."""
    return re.sub(r"([$%])\{", r"\1\1{", text)


def _engine_name(reference: str) -> str:
    """Return a reference as the engine lists it: with a tag or digest, without docker.io."""
    name, tag, digest = parse_reference(reference)
    return familiar(name) + (f"@{digest}" if digest else f":{tag or 'latest'}")


def short_hash(value: Any) -> str:
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()[:12]
