# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation fragment that marks a module as private."""


class ModuleDocFragment:
    DOCUMENTATION = r"""
options: {}
author: The monsterstack.swarm contributors (@monsterstack)
notes:
  - B(This module is private to the collection.) It can change or go in any version. Do not use it
    in your own playbooks.
"""
