# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a further run of a recovery or a node's replacement changes about one stack's inputs."""

import os
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any, Self

from ...module_utils.model.codec import decode
from ...module_utils.model.references import familiar, parse_reference, registry_of
from ...module_utils.model.run import REGISTRY_HOST, RunContext
from ...module_utils.recovery.plan import RECOVERY

KEY = "returns"  # in the variable RECOVERY, by stack


@dataclass(frozen=True)
class Return:
    """The defaults change nothing.

    `root` and `build_root` have the commits with the stack files and the build contexts, under the
    checkout's absolute paths. `folder` is the stack's there, and `copied` are files from the
    checkout that git lacks. The recorded `images` replace the files' tags, and those in `digests`
    only say what the same tag meant.
    """

    root: str = ""
    build_root: str = ""
    folder: str = ""
    copied: list[str] = field(default_factory=list)
    tag: str | None = None
    images: dict[str, str] = field(default_factory=dict)
    digests: dict[str, str] = field(default_factory=dict)
    skips_jobs: bool = False
    private: bool | None = None

    @classmethod
    def of(cls, variables: Mapping[str, Any], stack: str) -> Self:
        return decode(cls, variables.get(RECOVERY, {}).get(KEY, {}).get(stack, {}))

    def builds(self, builds: Mapping[str, Any], folder: str) -> dict[str, Any]:
        """Return the builds of the stack in `folder`, with their contexts in `build_root`."""
        result = dict(builds)
        for name, build in builds.items() if self.root else ():
            context = os.path.normpath(os.path.join(folder, "../..", build["context"]))
            result[name] = {**build, "context": self._in_builds(context)}
            if "folder" in build:  # SSH keys are in no commit
                result[name]["folder"] = build["folder"].removeprefix(self.root)
        return result

    def withheld(self, paths: Iterable[str]) -> list[str]:
        """Return where the commit's contexts have these paths, which stay out of an image."""
        real = map(os.path.realpath, (*paths, *self.copied))
        return [self.build_root + path.removeprefix(self.root) for path in real]

    def _in_builds(self, path: str) -> str:
        is_recorded = path.startswith(f"{self.root}/")
        return self.build_root + path.removeprefix(self.root) if is_recorded else path

    def known(self, inputs: Mapping[str, Any], run: RunContext) -> dict[str, str]:
        """Return the recorded images that the release takes. The lost registry's are built anew."""
        lost = {REGISTRY_HOST, *([_host(run.registry)] if run.managed_registry else [])}
        found = {}
        for key in inputs["build"].keys() & self.images.keys():
            if self.images[key].lower().startswith(f"{run.image_prefix.lower()}/"):
                found[key] = self.images[key]
        for key, wanted in inputs["upstream"].items():
            name, tag, _digest = parse_reference(wanted)
            same_tags = {
                service: image
                for service, image in self.digests.items()
                if "@" not in wanted
                and (parse_reference(image).tag or "latest") == (tag or "latest")
            }
            fitting = {
                service: image
                for service, image in (same_tags | self.images).items()
                if familiar(parse_reference(image).name) == familiar(name)
            }
            # A template may give an image to a service of another name.
            if key in fitting or (not inputs["files"] and len({*fitting.values()}) == 1):
                found[key] = fitting.get(key) or next(iter(fitting.values()))
        return {key: image for key, image in found.items() if _host(image) not in lost}

    def inputs(self, inputs: Mapping[str, Any], run: RunContext) -> dict[str, Any]:
        """Return the entries that replace those of a stack's inputs."""
        found: dict[str, Any] = {}
        if known := self.known(inputs, run):
            found["known"] = {**inputs["known"], **known}
            found["unknown"] = [key for key in inputs["unknown"] if key not in known]
        if self.build_root != self.root:
            found["built_from"] = self._in_builds(self.folder)
        if self.private is not None:
            found["private"] = self.private
        return {**found, "skips_jobs": True} if self.skips_jobs else found


def _host(reference: str) -> str:
    """Return the host of an image or a registry. Earlier releases may name another port."""
    return registry_of(f"{reference}/image").partition(":")[0]
