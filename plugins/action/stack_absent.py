# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""stack_absent: see the module of that name for its documentation.

meta/runtime.yml gives this action to every module that has none of its own.
"""

from __future__ import annotations

from ..plugin_utils.printing import Speaking


class ActionModule(Speaking):
    """Prints why the module fails."""
