# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Turn the inputs of the role images into an Order, and explain why images are missing."""

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any

from ansible.module_utils.common.text.formatters import human_to_bytes

from ...module_utils.images import resolution as images
from ...module_utils.images.supply_order import Attachment, Order
from ...module_utils.model.api import Api
from ...module_utils.model.references import is_absent
from ...module_utils.stackfile.objects import content_bytes
from .build_sources import Sources


@dataclass(frozen=True)
class ImageInputs:
    """The variables images_NAME, apart from the builds' secrets."""

    registry: str
    sources_dir: str
    build_dir: str
    tag: str = "latest"
    mode: str = "build"
    build: dict[str, Any] = field(default_factory=dict)
    build_args: dict[str, Any] = field(default_factory=dict)
    build_missing: bool = True
    build_cache_limit: str = ""
    context_limit: str = ""
    architectures: list[str] = field(default_factory=list)
    upstream: dict[str, str] = field(default_factory=dict)
    known: dict[str, str] = field(default_factory=dict)
    bases: dict[str, dict[str, str]] = field(default_factory=dict)
    expired: list[str] = field(default_factory=list)
    stack: str = ""
    builder: str = ""
    logins: list[dict[str, str]] = field(default_factory=list, repr=False)
    push_login: dict[str, str] = field(default_factory=dict, repr=False)


class ImageRequest:
    """`secrets` returns images_build_secrets, and is called only if a build has some."""

    def __init__(
        self, inputs: ImageInputs, secrets: Callable[[], Mapping[str, object]], dry: bool
    ) -> None:
        self.inputs, self._secrets, self._dry = inputs, secrets, dry
        self._problems: dict[str, str] = {}  # why an image cannot be built, by key
        place = (inputs.registry, inputs.tag, inputs.sources_dir)
        self.wanted = images.wanted_images(
            inputs.build, inputs.upstream, inputs.known, *place, inputs.mode == "load"
        )
        built = [one for one in self.wanted if one["built"] and inputs.mode == "build"]
        self._with_sources, self._buildable = built, built if inputs.build_missing else []

    @cached_property
    def sources(self) -> Sources:
        inputs = self.inputs
        every = images.wanted_images(inputs.build, {}, {}, "", inputs.tag, inputs.sources_dir)
        return Sources(every if self._buildable else (), inputs.stack)

    def order(self, checks_logins: bool = False, has_plans: bool = True) -> Order:
        """Return the order. Raises ValueError for an invalid input.

        It is not known yet which images are missing, so all are planned. Sources that cannot be
        built are an error only if their image turns out to be missing.
        """
        inputs = self.inputs
        if inputs.stack and not re.fullmatch(r"\w[\w.-]*", inputs.stack):
            raise ValueError(f"images_stack is {inputs.stack!r}. Set it to a stack's name.")
        plans, attachments = self._plan(self._buildable if has_plans and not self._dry else ())
        return Order(
            folder=inputs.build_dir,
            images=[one["image"] for one in self.wanted],
            plans=plans,
            bases=inputs.bases,
            list_tags=not self._buildable,
            logins=[{key: str(text) for key, text in one.items()} for one in inputs.logins],
            checks_logins=checks_logins and not self._dry,
            push_login=inputs.push_login,
            stack=inputs.stack,
            cache_limit=_bytes("images_build_cache_limit", inputs.build_cache_limit),
            context_limit=_bytes("images_context_limit", inputs.context_limit),
            attachments=attachments,
            returns_builds=bool(inputs.builder),
        )

    def _plan(self, builds: Sequence[Api]) -> tuple[list[dict[str, Any]], dict[str, Attachment]]:
        inputs, plans, attachments = self.inputs, [], {}
        trees: dict[tuple[str, ...], str] = {}
        has_secrets = any(one.get("secrets") for one in inputs.build.values())
        for build in builds:
            if (key := build["key"]) in inputs.expired:
                continue
            try:
                (plan,) = images.planned_builds(
                    [build], inputs.build_args, inputs.architectures, trees
                )
                if not self._dry:
                    secrets = self._secrets() if has_secrets else {}
                    self.sources.hide(map(content_bytes, secrets.values()))
                    attachments[key] = self.sources.attach(plan, plan["image"]["name"], secrets)
                plans.append(plan)
            except (OSError, ValueError) as problem:
                self._problems[key] = f"The image cannot be built: {str(problem).rstrip('.')}."
        return plans, attachments

    def missing(self, answers: Sequence[Api]) -> list[Api]:
        """Return the images that may be built and that the registry lacks."""
        absent = [_image(one) for one in answers if not one["exists"]]
        return [one for one in self._buildable if _image(one["image"]) in absent]

    def rejection(self, answers: Sequence[Api], pushed: bool, host: str) -> list[str]:
        """Return why the release cannot have its images, or []. `answers` are from `host`."""
        inputs, missing = self.inputs, self.missing(answers)
        if self._dry and inputs.mode == "load":  # a dry run has loaded nothing
            return []
        # After a push, the login that the nodes pull with may still be unable to read an image.
        due = [] if pushed else [_image(one["image"]) for one in missing]
        others = [one for one in answers if not (_image(one) in due and is_absent(one))]
        with_sources = [one["image"]["name"] for one in self._with_sources if not self._buildable]
        if lines := images.refusals(others, [], host, with_sources):
            return lines
        # A tag never moves: changed sources get a new tag, not the old one once more.
        if expired := [one["key"] for one in missing if one["key"] in inputs.expired]:
            return [
                f"The tag {inputs.tag} of {', '.join(expired)} has expired from the registry, and "
                "today's sources may differ from its own. Choose a new tag for today's sources. "
                f"To build {inputs.tag} again, check out its sources and add -e force=true."
            ]
        if self._dry:
            self._plan(missing)
        problems = [self._problems[one["key"]] for one in missing if one["key"] in self._problems]
        return problems or ([] if self._dry else images.refusals(answers, [], host))

    def resolved(self, answers: Sequence[Api]) -> dict[str, str]:
        return self.inputs.known | images.image_references(self.wanted, answers)


def _image(image: Api) -> tuple[str, str]:
    return image["name"], image["tag"]


def _bytes(name: str, size: str) -> int | None:
    try:
        return int(human_to_bytes(size)) if size else None
    except ValueError:
        raise ValueError(f"{name} is {size!r}. Write a size such as 2GB.") from None
