# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_registry_expire: see the module of that name for its documentation."""

from ..plugin_utils.output.printing import Speaking


class ActionModule(Speaking):
    """Prints what the module has freed."""

    says_lines = True
