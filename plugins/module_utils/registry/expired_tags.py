# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The list of tags that were removed from the cluster's registry. It lies in its volume."""

from __future__ import annotations

import json
from collections.abc import Iterable
from pathlib import Path

from ..engine import private_files

FILE = ".expired-tags.json"
KEPT = 1000  # tags for each repository


def read(storage: Path) -> dict[str, list[str]]:
    """Return the tags by repository, the oldest first."""
    try:
        return dict(json.loads((storage / FILE).read_bytes()))
    except (OSError, ValueError, TypeError):
        return {}


def of_node(data_root: str) -> dict[str, list[str]]:
    return read(Path(data_root, "volumes/registry_data/_data"))


def add(storage: Path, removed: Iterable[tuple[str, str]]) -> None:
    """Add pairs of a repository and a tag. Raises OSError."""
    found = read(storage)
    for repository, tag in removed:
        others = [one for one in found.get(repository, ()) if one != tag]
        found[repository] = [*others, tag][-KEPT:]
    private_files.write(storage / FILE, json.dumps(found), private_files.PUBLIC, is_shared=True)
