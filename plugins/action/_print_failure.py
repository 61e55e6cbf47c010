# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The action that meta/runtime.yml gives to modules without one of their own."""

from ..plugin_utils.output.printing import Speaking

SPEC: dict[str, object] = {}  # the options are those of the task's module


class ActionModule(Speaking):
    """Runs the task's module, and prints why it fails."""
