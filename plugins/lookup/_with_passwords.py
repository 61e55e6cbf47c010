# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A stack file with the passwords of its databases; see module_utils/model/passwords.py."""

DOCUMENTATION = r"""
name: _with_passwords
short_description: "[PRIVATE] A stack file with the passwords of its databases"
description:
  - Reads C(stack_name) and C(stack_secret_key) of the role stack, but only if the file needs a
    password. Nothing may register or print the result.
options:
  _terms:
    description: The text of the stack file.
    type: list
    elements: str
    required: true
  as_variables:
    description: Whether to write variables for Docker's client in place of the passwords.
    type: bool
    default: false
  verify:
    description: Whether the result is empty if the file's secrets come from another key.
    type: bool
    default: false
"""

from collections.abc import Mapping
from typing import Any

from ansible.plugins.lookup import LookupBase

from ..module_utils.model import passwords
from ..module_utils.stackfile import databases
from ..plugin_utils.release.inputs import RoleInputs


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(
        self, terms: list[str], variables: Mapping[str, Any] | None = None, **kwargs: Any
    ) -> list[str]:
        self.set_options(var_options=variables, direct=kwargs)
        (text,) = terms
        if not passwords.PLACEHOLDER.search(text):
            return [text]
        if self.get_option("as_variables"):
            return [passwords.as_variables(text)]
        inputs = RoleInputs(self._templar)
        stack, key = str(inputs.value("name")), str(inputs.value("secret_key"))
        if self.get_option("verify") and not databases.is_key_of(text, stack, key):
            return [""]
        return [databases.with_passwords(text, stack, key)]
