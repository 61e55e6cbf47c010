# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""swarm_ca: see the module of that name for its documentation.

The module waits on the manager, and renews the locks of this run meanwhile.
"""

from ..plugin_utils.release.run_locks import OwnedAction


class ActionModule(OwnedAction):
    """Passes the owner of the run's locks to the module."""

    says_lines = True
