# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A password that is made once and kept on the controller, except in a dry run."""

DOCUMENTATION = r"""
name: credential
author: The monsterstack.swarm contributors (@monsterstack)
version_added: 0.1.0
short_description: Generate a secret once, and keep it on the controller
description:
  - Returns the value of a file in the folder. A missing file is created with a random value.
  - In check mode, a missing value is generated but not stored.
  - In the collection's playbooks, no new value is generated for a secret that the cluster already
    has. If a release needs that value and this controller lacks it, the lookup fails.
  - A stack's secret is stored as C(STACK.NAME). Outside those playbooks, the file is C(NAME).
options:
  _terms:
    description: Names of files in the folder.
    required: true
  folder:
    description: The folder on the controller.
    type: path
    required: true
  length:
    description: How many characters a new value gets.
    type: int
    default: 32
  chars:
    description: The characters to choose from, as in P(ansible.builtin.password#lookup).
    type: list
    elements: str
    default: [ascii_letters, digits]
  outgoing:
    description:
      - Return the old values that C(rotate_secrets.yml) is replacing, and create
        nothing.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: The secrets of a stack
  ansible.builtin.set_fact:
    my_secrets:
      db: "{{ lookup('monsterstack.swarm.credential', 'db', folder=credentials_folder) }}"
  no_log: true
"""

RETURN = r"""
_raw:
  description:
    - The values. With O(outgoing=true) the names, the earlier values and their files,
      C({name, value, file}).
  type: list
  elements: raw
"""

import os
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.loader import lookup_loader
from ansible.plugins.lookup import LookupBase

from ..module_utils.credential.plan import ABSENT, PREVIOUS, file_of
from ..plugin_utils.env.credential_migration import listed
from ..plugin_utils.runtime import ignored_folders


class LookupModule(LookupBase):
    """Wraps the builtin lookup `password`, and keeps it from writing files in check mode."""

    def run(
        self, terms: Sequence[str], variables: Mapping[str, Any] | None = None, **kwargs: Any
    ) -> list[Any]:
        """Return each name's value. Raises AnsibleError if a file cannot be read or written."""
        self.set_options(var_options=variables, direct=kwargs)
        if self.get_option("outgoing"):
            earlier = dict(zip(terms, self._files(terms, variables, PREVIOUS), strict=True))
            return [
                {"name": name, "value": Path(file).read_text("utf-8").rstrip(), "file": file}
                for name, file in earlier.items()
                if os.path.exists(file)
            ]
        state = (variables or {}).get("preflight_credentials_plan") or {}
        withheld = state.get("withheld") or []
        if missing := [name for name in terms if name in (state.get("missing") or [])]:
            raise AnsibleError(
                f"{', '.join(missing)}: the cluster has this credential, but this controller does "
                "not. Run site.yml, which lists the remedies."
            )
        made = self._made([name for name in terms if name not in withheld], variables)
        for name in withheld:
            # A kept secret gets two placeholders in turn, to reveal the secrets derived from it.
            other = state.get("stand_in") if name in (state.get("kept") or {}) else None
            made.setdefault(name, f"{ABSENT} {other or ''}".strip())
        return [made[name] for name in terms]

    def _made(self, terms: Sequence[str], variables: Mapping[str, Any] | None) -> dict[str, str]:
        """Return the values by name from their files, and create the missing files."""
        files = self._files(terms, variables)
        if (variables or {}).get("ansible_check_mode"):
            files = [name if os.path.exists(name) else os.devnull for name in files]
        elif not all(map(os.path.exists, files)):
            ignored_folders.ensure(Path(self.get_option("folder")))
        password = lookup_loader.get(
            "ansible.builtin.password", loader=self._loader, templar=self._templar
        )
        values = password.run(
            files,
            variables=variables,
            length=self.get_option("length"),
            chars=self.get_option("chars"),
        )
        return dict(zip(terms, values, strict=True))

    def _files(
        self, terms: Sequence[str], variables: Mapping[str, Any] | None, ending: str = ""
    ) -> list[str]:
        """Return the paths of the credentials' files."""
        variables, folder = variables or {}, self.get_option("folder")
        named = [f"{name}{ending}" for name in terms]
        stack = self._templar.template(variables.get("__stack", ""))
        files = [os.path.join(folder, file_of(name, stack)) for name in named]
        if all(map(os.path.exists, files)):
            return files  # avoid evaluating __instance, which is slow for so frequent a call
        instance = self._templar.template(variables.get("__instance", False))
        return list(map(listed(folder, stack, instance).path, named))
