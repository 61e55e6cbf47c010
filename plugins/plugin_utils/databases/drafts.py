# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Let a further run read the files of a database's move, which a dry run does not write."""

import json
import os
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import cast

import yaml

from ...module_utils.preflight.stacks import LIST
from ..stackfile.selection import PLANNED
from . import version


@dataclass(frozen=True)
class Drafts:
    """The further run's options and environment."""

    options: list[str]
    environment: dict[str, str]


def write(
    folder: Path, files: Mapping[Path, str], definition: Path, sources: Sequence[str]
) -> Drafts:
    """Write the planned `files` into a scratch folder. `sources` are the run's inventories."""
    overlay = folder / "inventory"
    (overlay / "group_vars").mkdir(parents=True)
    (overlay / "hosts.yml").write_text("managers: {}\n")
    draft, text = folder / definition.name, files.get(definition, "")
    for path, content in files.items():
        if path.parent != definition.parent:
            # The other variables in the list's file must keep their precedence.
            top = cast(yaml.MappingNode, yaml.compose(content))
            listed = [pair for pair in top.value if pair[0].value in (LIST, version.VARIABLE)]
            top.value = listed or top.value
            group = "all" if listed else "managers"
            (overlay / f"group_vars/{group}.yml").write_text(yaml.serialize(top), "utf-8")
        elif path != definition:
            (folder / path.name).write_text(content, "utf-8")
            text = text.replace(json.dumps(path.name), json.dumps(str(folder / path.name)))
    draft.write_text(text, "utf-8")
    planned = {PLANNED: json.dumps({os.path.realpath(definition): str(draft)})} if text else {}
    return Drafts([f"--inventory={source}" for source in (*sources, overlay)], planned)
