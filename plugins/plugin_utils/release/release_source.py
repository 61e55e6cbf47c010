# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The commit and the changed variables that a release's record gets from the controller."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from ...module_utils.images.resolution import changed_sources
from ...module_utils.model.addresses import HOST_INFO
from ...module_utils.model.api import Api
from ...module_utils.model.codec import encode
from ...module_utils.records.source import Source
from ...module_utils.release import changes
from ...module_utils.release.comparison import Comparison
from ...module_utils.release.config import StackConfig
from ..runtime import git
from . import source_hashes

SUBJECT_LENGTH = 100


def record_options(
    config: StackConfig, comparison: Comparison, variables: Mapping[str, Any]
) -> dict[str, Any]:
    """Return the options of history.make_record about sources and variables, if they are known."""
    options: dict[str, Any] = {}
    if names := changes.changed_variables(comparison.plan):
        options["variables"] = names
    inputs = variables.get("preflight_inputs", {}).get("stacks", {}).get(config.name)
    if not inputs or config.values_only:
        return options
    source = checked_out(inputs["folder"]) or Source()
    if source.commit:
        options["commit"] = source.commit
    if not config.recorded:
        options["files_sha256"] = source_hashes.of_files(inputs)
    if "promoted_source" in inputs:
        options["source"] = inputs["promoted_source"]
    elif not (config.recorded or _keeps_older_builds(config, inputs, _host_facts(variables))):
        if "built_from" in inputs:
            source = checked_out(inputs["built_from"]) or Source()
        options["source"] = encode(replace(source, sha256=source_hashes.of_builds(inputs)))
    return options


def checked_out(stack_folder: str) -> Source | None:
    """Return the state of a stack's checkout, or None without a repository."""
    if not (commit := git.head(stack_folder)):
        return None
    subject = " ".join(git.subject(stack_folder).split())
    author = git.author(stack_folder)[:SUBJECT_LENGTH]
    return Source(commit, subject[:SUBJECT_LENGTH], git.has_edits(stack_folder), author=author)


def _host_facts(variables: Mapping[str, Any]) -> list[Api]:
    # The host of one of several stacks has its facts as a template, which hostvars cannot evaluate.
    groups = variables["groups"]
    nodes = [*groups["managers"], *groups.get("workers", ())]
    return [variables["hostvars"][name].get(HOST_INFO) or {} for name in nodes]


def _keeps_older_builds(
    config: StackConfig, inputs: Mapping[str, Any], facts: Sequence[Api]
) -> bool:
    """Return whether an image lacks the checkout's sources, as after site.yml or scale.yml."""
    seeds = [host["sources"] for host in facts if "sources" in host]
    folder = f"{inputs['folder']}/../.."
    stale = changed_sources(inputs["build"], config.images, seeds, folder, inputs["build_args"])
    return bool(stale)
