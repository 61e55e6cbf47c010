# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a release takes over from a stack's earlier builds, as the nodes' facts describe them."""

import os
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from ...module_utils.images import base_images
from ...module_utils.images.resolution import planned_builds, wanted_images
from ...module_utils.model.api import Api
from ...module_utils.model.references import parse_reference
from ...module_utils.model.registries import image_in
from ...module_utils.model.run import RunContext, flag
from ...module_utils.records.stored import LOST
from ..release.resolved_stack import ResolvedStack

# The role release registers image_info's result for `unknown_bases` under this name.
LOOKED_UP = "release_base_images"


@dataclass(frozen=True)
class EarlierBuilds:
    """`values` are the task's variables, `facts` the nodes', and `current` the last good record."""

    run: RunContext
    values: Mapping[str, Any]
    facts: Sequence[Api]
    current: Api

    def bases(self, stack: ResolvedStack) -> dict[str, dict[str, str]]:
        """Return the digests for each build's bases. With `auto_pull` there are none."""
        if stack.definition.auto_pull:
            return {}
        newest = {base: one["digest"] for base, one in self._answers.items() if one["exists"]}
        own = {key: self._bases_of(stack, key) for key in stack.build}
        # A new service gets the base that the stack's other images have.
        common = {base: digest for pins in own.values() for base, digest in pins.items()}
        return {key: newest if self._renews(key) else newest | common | own[key] for key in own}

    def inputs(self, stack: ResolvedStack, has_auto_tag: bool) -> dict[str, Any]:
        """Return further entries of a stack's inputs. Raises OSError and ValueError."""
        found: dict[str, Any] = {"bases": self.bases(stack)}
        if not has_auto_tag:
            found["expired"] = self._expired(stack)
        elif found["bases"]:
            sources = f"{stack.folder}/../.."
            wanted = wanted_images(stack.build, {}, {}, "", stack.tag, sources)
            plans = planned_builds(wanted, stack.build_args)
            known = stack.known | self._unedited(stack, plans, found["bases"])
            found["known"] = known
            found["unknown"] = [key for key in stack.unknown if key not in known]
            found["unknown_bases"] = self._unknown_bases(stack, plans, found["bases"])
        return {key: value for key, value in found.items() if value or key == "unknown"}

    def outdated(self, stack: ResolvedStack) -> list[str]:
        """Return the builds that would run other sources than the controller's under this tag.

        A running image counts if no node knows its sources. Raises OSError and ValueError.
        """
        keeps_tag = str(stack.tag) == str(self.current.get("tag"))
        running = self.current.get("images", {}) if keeps_tag else {}
        seeds = {
            name: seed for host in self.facts for name, seed in host.get("sources", {}).items()
        }
        outdated = []
        for key, build in stack.build.items():
            if self.run.services and key not in self.run.services:
                continue
            name = image_in(self.run.image_prefix, build["repository"])
            image = running.get(key) or f"{name}:{stack.tag}"
            seed = seeds.get(base_images.listed(image))
            if seed is None and key not in running:
                continue
            tag = parse_reference(image).tag
            wanted = wanted_images({key: build}, {}, {}, "", tag, f"{stack.folder}/../..")
            (plan,) = planned_builds(wanted, stack.build_args)
            if plan["seed"] != seed:
                outdated.append(key)
        return outdated

    @cached_property
    def _answers(self) -> dict[str, Api]:
        return {one["reference"]: one for one in self.values.get(LOOKED_UP, {}).get("images", ())}

    def _renews(self, key: str) -> bool:
        return flag(self.values, "pull") and key in (self.run.services or [key])

    def _bases_of(self, stack: ResolvedStack, key: str) -> dict[str, str]:
        # A record does not list the jobs, but the builder has their images under its tag.
        name = image_in(self.run.image_prefix, stack.build[key]["repository"])
        image = self.current.get("images", {}).get(key) or f"{name}:{self.current.get('tag')}"
        return base_images.of_image(image, self.facts)

    def _unknown_bases(
        self, stack: ResolvedStack, plans: Sequence[Api], bases: Mapping[str, Mapping[str, str]]
    ) -> list[str]:
        """Return the bases to look up. Raises ValueError if one cannot be renewed."""
        unknown = set()
        for plan in plans:
            for base in set(base_images.movable(plan)) - set(bases[plan["key"]]):
                if base not in self._answers:
                    unknown.add(base)
                elif base in self._bases_of(stack, plan["key"]):
                    why = self._answers[base]["message"]
                    raise ValueError(f"the base image {base} cannot be looked up ({why})")
        return sorted(unknown)

    def _unedited(
        self, stack: ResolvedStack, plans: Sequence[Api], bases: Mapping[str, Mapping[str, str]]
    ) -> dict[str, str]:
        """Return the running images that a build would repeat. A new tag would restart them."""
        running = self.current.get("images", {})
        found = {}
        for plan in plans:
            key, image = plan["key"], running.get(plan["key"], "")
            seeds = {host.get("sources", {}).get(base_images.listed(image)) for host in self.facts}
            name = image_in(self.run.image_prefix, stack.build[key]["repository"])
            same_bases = base_images.pins_of(plan, bases[key]) == self._bases_of(stack, key)
            is_same = plan["seed"] in seeds and same_bases and parse_reference(image).name == name
            if is_same and image not in self.current.get(LOST, ()):
                found[key] = image
        # Only a release that changes a service records its tag.
        is_all = found.keys() == running.keys() & stack.build.keys()
        return {} if is_all and stack.tag != self.current.get("tag") else found

    def _expired(self, stack: ResolvedStack) -> list[str]:
        """Return the builds whose tag the cluster's registry has removed."""
        # A removed stack starts again with its first tag, and a preview with its commit.
        is_preview = stack.name != os.path.basename(stack.folder)
        starts_anew = not self.current and (is_preview or "tag" not in self.values)
        if self.run.force or not self.run.managed_registry or starts_anew:
            return []
        return [
            key
            for key, build in stack.build.items()
            if any(
                str(stack.tag) in host.get("expired_tags", {}).get(build["repository"], ())
                for host in self.facts
            )
        ]
