# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _secret_names; plugin_utils/stackfile/secret_values.py implements it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _secret_names
version_added: 0.1.0
short_description: "[INTERNAL] The names that secrets have in Swarm"
description:
  - Makes the names under which P(monsterstack.swarm._stack_secrets#module) stores these secrets. So
    nothing needs to be sent to a manager where all of them are stored.
positional: _input, stack, key, adopted
options:
  _input:
    description: Values by short name.
    type: dict
    required: true
  stack:
    description: Name of the stack.
    type: str
    required: true
  key:
    description: Key of the hash, as for P(monsterstack.swarm._stack_secrets#module).
    type: str
    required: true
  adopted:
    description: As for P(monsterstack.swarm._stack_secrets#module).
    type: dict
    default: {}
  kind:
    description: Long names of configs are cut.
    type: str
    choices: [secret, config]
    default: secret
"""

RETURN = r"""
_value:
  description: Full name by short name.
  type: dict
"""

from collections.abc import Callable

from ..plugin_utils.stackfile.secret_values import secret_names


class FilterModule:
    def filters(self) -> dict[str, Callable[..., dict[str, str]]]:
        return {"_secret_names": secret_names}
