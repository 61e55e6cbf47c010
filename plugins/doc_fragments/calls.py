# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The options of each module that serves typed functions: OPTIONS of engine/calls.py."""


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  call:
    description: The name of one of the module's functions.
    type: str
    required: true
  arguments:
    description: The keyword arguments of that function.
    type: dict
    default: {}
  lock_owner:
    description: The run whose locks the function renews. The module's action passes it.
    type: dict
"""
