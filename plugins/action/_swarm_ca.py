# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The action of the modules _swarm_ca and _swarm_members.

The module waits on the manager, and renews the locks of this run meanwhile.
"""

from ..plugin_utils.release.run_locks import OwnedAction


class ActionModule(OwnedAction):
    """Passes the owner of the run's locks to the module."""

    says_lines = True
