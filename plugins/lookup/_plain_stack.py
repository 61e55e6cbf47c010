# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A plain stack file with its variables filled in, and its secrets and configs."""

DOCUMENTATION = r"""
name: _plain_stack
short_description: "[PRIVATE] A plain stack file, with the files that it names"
description:
  - Reads C(docker-stack.yml), C(compose.yml) or one of their other names in the stack's folder,
    with C(.env) and the files that it names for environments, secrets and configs.
  - The contents of secrets are in the answer, so nothing may register or print it.
options:
  _terms:
    description: The stack's folder.
    type: list
    elements: path
    required: true
  name:
    description: The stack's name.
    type: str
    required: true
  file:
    description: The stack's C(definition.yml), for its C(files), C(profiles) and C(tag_variable).
    type: path
  tag:
    description: The value of the variable for the tag. Null leaves it to the files.
    type: str
"""

from collections.abc import Mapping
from dataclasses import asdict, replace
from pathlib import Path
from typing import Any

from ansible.plugins.lookup import LookupBase

from ..module_utils.model import bundled
from ..plugin_utils.release.stack_reader import read_stack, stored_files
from ..plugin_utils.stackfile import plain_stacks


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(
        self, terms: list[str], variables: Mapping[str, Any] | None = None, **kwargs: Any
    ) -> list[dict[str, Any]]:
        """Return one dictionary. Preflight reports errors in the files."""
        self.set_options(var_options=variables, direct=kwargs)
        folder, name = terms[0], self.get_option("name")
        if not plain_stacks.is_plain(folder):
            return [{}]
        stack = {"name": name, "folder": folder, "file": self.get_option("file") or ""}
        plain = read_stack(self._loader, self._templar, stack, self.get_option("tag"))
        result: dict[str, Any] = {
            "document": plain.read.document,
            "secrets": plain.read.secrets,
            "configs": plain.read.configs,
            "build_secrets": plain.read.build_secrets,
            "data_folders": plain.read.data_folders,
        }
        if plain.trace:
            names_used, outside = plain.trace()
            stored, document = stored_files(self._templar, stack), plain.read.document
            configs = stored.files_of(document, "configs", plain.beside)
            outside.places.configs.extend(name for name in configs if configs[name] in stored.texts)
            files = configs | stored.files_of(document, "secrets", plain.beside)
            derived = {name for names in stored.derived.values() for name in names}
            derived |= {name for name, key in files.items() if stored.derived.get(key)}
            names_used = replace(names_used, removed=stored.notes.removed, derived=sorted(derived))
            result["supplied"] = asdict(outside)
            # A bundled stack's own .env sets all of its variables.
            if Path(folder).name not in {one.name for one in bundled.STACKS}:
                result["document"] = names_used.noted_in(result["document"])
        return [result]
