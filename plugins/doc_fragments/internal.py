# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation fragments that mark a module as internal or private."""

from __future__ import annotations


class ModuleDocFragment:
    """DOCUMENTATION is for internal modules, which stay compatible; PRIVATE for the others."""

    DOCUMENTATION = r"""
options: {}
author: The monsterstack.swarm contributors (@monsterstack)
notes:
  - B(This module is internal to the collection.) Run the collection's playbooks instead, which add
    preflight and locks. Its released options and results keep working.
"""

    PRIVATE = r"""
options: {}
author: The monsterstack.swarm contributors (@monsterstack)
notes:
  - B(This module is private to the collection.) It can change or go in any version. Do not use it
    in your own playbooks.
"""
