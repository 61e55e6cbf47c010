# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Name the files that a release reads, and that a clone gets from neither git nor the vault."""

import glob
import os
from collections.abc import Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from ...module_utils.images.dockerignore import ignore_patterns, is_ignored
from ...module_utils.stackfile.definition import FILE
from ...module_utils.stackfile.schema import as_mapping
from ..applications import image as application_image
from ..stackfile import env_files
from ..stackfile.env_files import Stored
from ..stackfile.plain_stacks import PlainStack
from .project import text_or_empty

# From this number on, a folder stands for its files.
MANY = 4


def report(stack: str, plain: PlainStack, stored: Stored) -> list[str]:
    """Return the lines about a stack for export_credentials.yml. `stored` is the new vault."""
    lines = []
    if lacking := lacking_files(stack, plain, stored):
        lines.append(
            f"Warning: a clone also needs these files of {stack}, which git ignores and a release "
            f"cannot take from the vault: {', '.join(lacking)}. Keep a copy, make them in each "
            "clone, or commit those without secrets."
        )
    if plain.read.findings:
        lines.append(
            f"Warning: the stack {stack} has errors, so some of its files may be left out. Run "
            f"this again once it passes: ansible-playbook playbooks/lint.yml -e stack={stack}"
        )
    return lines


def of_instance(stack: str, plain: PlainStack, stored: Stored) -> list[str]:
    """Return the line about the ignored files that an instance reads from the disk."""
    paths = [
        one.path for one in plain.value_files if one.path.is_file() and not stored.has(one.path)
    ]
    if not (keys := list(map(stored.key, env_files.kept_from_git(paths, stored.root)))):
        return []
    return [
        f"Warning: {stack} has no copy of {', '.join(keys)} in the vault, so a clone lacks that. "
        "Keep a copy. add_staging.yml gives the instance its own copy of a text file."
    ]


def lacking_files(stack: str, plain: PlainStack, stored: Stored) -> list[str]:
    """Return their paths from the project's root."""
    configs = map(as_mapping, as_mapping(plain.read.document.get("configs")).values())
    read = [file.path for file in plain.value_files]
    read += [plain.beside / str(one["file"]) for one in configs if one.get("file")]
    paths = [*(path for path in read if not stored.has(path)), *plain.sources]
    paths += filter(Path.is_file, (stored.root / "stacks" / stack).glob(FILE))
    for build in plain.read.builds.values():
        paths += _built_from(plain.beside, build)
    present = {Path(os.path.normpath(path)) for path in paths if os.path.exists(path)}
    by_folder: dict[str, list[str]] = {}
    for key in sorted(map(stored.key, env_files.kept_from_git(present, stored.root))):
        by_folder.setdefault(os.path.dirname(key), []).append(key)
    return [
        name
        for folder, keys in by_folder.items()
        for name in ([f"{len(keys)} in {folder}/"] if folder and len(keys) >= MANY else keys)
    ]


def _built_from(beside: Path, build: Mapping[str, Any]) -> Iterator[Path]:
    """Yield the Dockerfile, the paths that it names, and the env files in a copied folder."""
    context = beside / build["context"]
    dockerfile = context / build["dockerfile"]
    yield dockerfile
    with suppress(OSError, ValueError):
        text = build.get("dockerfile_inline") or text_or_empty(dockerfile)
        patterns = ignore_patterns(text_or_empty(context / ".dockerignore"))
        for source in application_image.read(text, build.get("target") or "", {}).sources:
            for pattern in (source, f"{source}/.env*", f"{source}/*.env"):
                names = map(os.path.normpath, glob.glob(pattern, root_dir=context))
                yield from (context / n for n in names if n != "." and not is_ignored(n, patterns))
