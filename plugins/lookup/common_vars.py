# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The variables that the playbooks share, as a file that Ansible reads once."""

from __future__ import annotations

DOCUMENTATION = r"""
name: common_vars
version_added: 0.1.0
short_description: "[INTERNAL] The file of variables that the playbooks share"
description:
  - Is the path of C(playbooks/vars/common.yml). Plays can name that file directly.
options:
  _terms:
    description: None.
    type: list
    elements: str
"""

RETURN = r"""
_raw:
  description: One path.
  type: list
  elements: path
"""

from collections.abc import Mapping
from typing import Any

from ansible.plugins.lookup import LookupBase


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(
        self, _terms: list[Any], variables: Mapping[str, Any] | None = None, **_kwargs: Any
    ) -> list[str]:
        return [f"{(variables or {})['playbook_dir']}/vars/common.yml"]
