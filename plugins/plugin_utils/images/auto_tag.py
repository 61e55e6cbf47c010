# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Derive a release's tag from the sources of its images."""

import hashlib
import os
from collections.abc import Mapping

from ansible.errors import AnsibleOptionsError

from ...module_utils.images.base_images import label, pins_of
from ...module_utils.images.resolution import planned_builds, wanted_images
from ..release.resolved_stack import ResolvedStack
from .earlier_builds import EarlierBuilds

# Automatic tags start with this. It also replaces the tag in build arguments while they are hashed.
PREFIX = "auto"
# Runs and pipelines change these paths of a project. As sources, they would change the tag.
PROJECT_PATHS = (
    *("ansible.cfg", "artifacts", "inventory/hosts.yml", "inventory/group_vars", "known_hosts"),
    *("inventory/host_vars", "collections/ansible_collections", ".cache/pip"),
)


def project_paths(inputs: ResolvedStack, root: str) -> list[str]:
    """Return the project's own paths, if they stay out of this stack's build contexts."""
    if inputs.definition.auto_tag is False:
        return []
    return [inputs.file, *(os.path.join(root, path) for path in PROJECT_PATHS)]


def is_needed(inputs: ResolvedStack, earlier: EarlierBuilds) -> bool:
    """Return whether a release of the sources, for which nobody has named a tag, makes one.

    Raises AnsibleOptionsError if it needs one and must not make it, OSError and ValueError.
    """
    setting = inputs.definition.auto_tag
    if setting or (setting is None and str(inputs.tag).startswith(f"{PREFIX}-")):
        return True
    outdated = earlier.outdated(inputs)
    if outdated and setting is False:
        raise AnsibleOptionsError(
            f"stack {inputs.name}: the tag {inputs.tag} of {', '.join(outdated)} was not built "
            "from these sources, and the stack has `auto_tag: false`. Name a new tag with "
            "-e tag=NEW_TAG, or keep the images with -e build=false."
        )
    return bool(outdated)


def of_sources(inputs: ResolvedStack, bases: Mapping[str, Mapping[str, str]]) -> str:
    """Return the tag for inputs that were resolved with PREFIX. Raises OSError and ValueError.

    `bases` has the digests of each build's base images, if the stack keeps them.
    """
    wanted = wanted_images(inputs.build, {}, {}, "", PREFIX, f"{inputs.folder}/../..")
    plans = planned_builds(wanted, inputs.build_args)
    pins = {plan["key"]: label(pins_of(plan, bases.get(plan["key"], {}))) for plan in plans}
    seeds = " ".join(sorted(f"{plan['key']}={plan['seed']}{pins[plan['key']]}" for plan in plans))
    return f"{PREFIX}-{hashlib.sha256(seeds.encode()).hexdigest()[:12]}"
