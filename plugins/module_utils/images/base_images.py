# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keep a build on the base images of the running release. Each image lists its own in a label."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping

from ..model.api import Api
from ..model.references import familiar, parse_reference


def context_name(base: str) -> str:
    """Return the name under which BuildKit looks for a replacement of a base image."""
    return familiar(base).removesuffix(":latest")


def floating(bases: Iterable[str], stages: Collection[str]) -> dict[str, list[str]]:
    """Return a build plan's entry for bases that cannot be kept, as in `FROM node AS node`.

    BuildKit would replace the whole stage of that name with the base image.
    """
    found = [base for base in bases if context_name(base) in stages]
    return {"floating": found} if found else {}


def movable(plan: Api) -> list[str]:
    """Return the bases of a planned build that can be kept, and have no digest of their own."""
    return [one for one in plan["bases"] if "@" not in one and one not in plan.get("floating", ())]


def pins_of(plan: Api, digests: Mapping[str, str]) -> dict[str, str]:
    """Return the digests that apply to a planned build, by base."""
    return {base: digests[base] for base in movable(plan) if digests.get(base)}


def label(pins: Mapping[str, str]) -> str:
    return " ".join(f"{base}@{digest}" for base, digest in sorted(pins.items()))


def contexts(pins: Mapping[str, str], newest: Mapping[str, str]) -> dict[str, dict[str, str]]:
    """Return the bake target's entry that replaces the bases whose tags may have moved."""
    found = {
        context_name(base): f"docker-image://{base}@{digest}"
        for base, digest in pins.items()
        if newest.get(base) != digest
    }
    return {"contexts": found} if found else {}


def listed(reference: str) -> str:
    """Return an image's key in the facts `sources` and `bases`."""
    name, tag, digest = parse_reference(reference)
    return f"{familiar(name)}@{digest}" if digest else f"{familiar(name)}:{tag}"


def of_image(reference: str, facts: Iterable[Api]) -> dict[str, str]:
    """Return {base: digest} of a built image; empty if none of the hosts' `facts` knows it."""
    labels = (host.get("bases", {}).get(listed(reference)) for host in facts)
    words = next(filter(None, labels), "").split()
    return {base: digest for base, _at, digest in (word.partition("@") for word in words)}
