# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The checkout, the vault's revision and the changed variables that a release's record gets."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cache, partial
from pathlib import Path
from typing import Any

from ...module_utils.engine.git_command import GitError
from ...module_utils.images.build_contexts import ignore_file
from ...module_utils.images.dockerignore import ignore_patterns, is_ignored
from ...module_utils.images.resolution import changed_sources
from ...module_utils.model.api import Api
from ...module_utils.model.codec import encode
from ...module_utils.records.source import Source
from ...module_utils.release import changes
from ...module_utils.release.comparison import Comparison
from ...module_utils.release.config import StackConfig
from ...module_utils.stackfile.relay import RELAY
from ..runtime import git
from ..runtime.released_work import Clone
from ..runtime.variables import facts_of_nodes
from . import source_hashes

SUBJECT_LENGTH = 100


def record_options(
    config: StackConfig, comparison: Comparison, variables: Mapping[str, Any]
) -> dict[str, Any]:
    """Return the options of history.make_record about sources and variables, if they are known."""
    options: dict[str, Any] = {}
    own = {name: entry for name, entry in comparison.plan.items() if name != RELAY}
    if names := changes.changed_variables(own):
        options["variables"] = names
    inputs = variables.get("preflight_inputs", {}).get("stacks", {}).get(config.name)
    if not inputs or config.scaled:
        return options
    clone = cache(partial(Clone.of, inputs["folder"], "revision" in inputs))
    if not config.recorded:
        options["revision"] = inputs.get("revision", {})
        options |= _work("files_work", clone, inputs, _value_paths(inputs, variables))
    if config.values_only:
        return options
    source = checked_out(inputs["folder"]) or Source()
    if source.commit:
        options["commit"] = source.commit
    if not config.recorded:
        options["files_sha256"] = source_hashes.of_files(inputs)
    if "promoted_source" in inputs:
        options["source"] = inputs["promoted_source"]
    elif not (config.recorded or _keeps_older_builds(config, inputs, facts_of_nodes(variables))):
        if "built_from" in inputs:
            source = checked_out(inputs["built_from"]) or Source()
        options["source"] = encode(replace(source, sha256=source_hashes.of_builds(inputs)))
    if not config.recorded:
        is_built = "source" in options and "promoted_source" not in inputs
        builds = inputs["build"].values() if is_built else ()
        options |= _work("code_work", clone, inputs, builds=builds)
    return options


def _value_paths(inputs: Mapping[str, Any], variables: Mapping[str, Any]) -> list[Path]:
    """Return the stack's files and the inventory, which a release of only the values reads too."""
    paths = [Path(inputs["folder"], name) for name in inputs["read_files"]]
    for source in map(Path, variables.get("ansible_inventory_sources") or ()):
        beside = [source.parent / name for name in ("group_vars", "host_vars")]
        paths += [source] if source.is_dir() else [source, *beside]
    return [path.resolve() for path in paths]


def _work(
    key: str,
    clone: Callable[[], Clone],
    inputs: Mapping[str, Any],
    paths: Sequence[Path] = (),
    builds: Iterable[Api] = (),
) -> dict[str, Any]:
    """Return the option `key` with the checkout's work on these paths or builds, if git has it."""
    with suppress(GitError, OSError, ValueError):
        tests = [_sent_to(Path(inputs["folder"], "../..", one["context"]), one) for one in builds]

        def counts(file: Path) -> bool:
            return any(map(file.is_relative_to, paths)) or any(is_sent(file) for is_sent in tests)

        return {key: encode(clone().work(counts, paths))}
    return {}


def _sent_to(context: Path, build: Api) -> Callable[[Path], bool]:
    """Return a test of whether a build gets a file, which may be deleted. Raises OSError."""
    context = context.resolve()
    dockerfile = context / (build.get("dockerfile") or "Dockerfile")
    withheld = [context / name for name in build.get("withheld", ())]
    listing, recipe = ignore_file(context, dockerfile), dockerfile.resolve()
    text = listing.read_text("utf-8-sig", "replace") if listing.is_file() else ""
    patterns = ignore_patterns(text)

    def is_sent(file: Path) -> bool:
        if not file.is_relative_to(context) or any(map(file.is_relative_to, withheld)):
            return False
        return not is_ignored(file.relative_to(context).as_posix(), patterns)

    return lambda file: file == recipe or is_sent(file)


def checked_out(stack_folder: str) -> Source | None:
    """Return the state of a stack's checkout, or None without a repository."""
    commit, author, subject = git.describe_head(stack_folder)
    if not commit:
        return None
    subject, author = " ".join(subject.split())[:SUBJECT_LENGTH], author[:SUBJECT_LENGTH]
    return Source(commit, subject, git.has_edits(stack_folder), author=author)


def _keeps_older_builds(
    config: StackConfig, inputs: Mapping[str, Any], facts: Sequence[Api]
) -> bool:
    """Return whether an image lacks the checkout's sources, as after site.yml or scale.yml."""
    seeds = [host["sources"] for host in facts if "sources" in host]
    folder = f"{inputs['folder']}/../.."
    stale = changed_sources(inputs["build"], config.images, seeds, folder, inputs["build_args"])
    return bool(stale)
