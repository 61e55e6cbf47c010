# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the modules do with --check and --diff, and where they run."""


class ModuleDocFragment:
    """The attributes; a module that changes something says itself what it supports."""

    DOCUMENTATION = r"""
options: {}
attributes:
  check_mode:
    description: Can run in C(check_mode), and says what would change without changing it.
  diff_mode:
    description: Shows in C(diff_mode) what changes, before and after.
"""

    # Beside that, for modules that only read.
    READS = r"""
options: {}
attributes:
  check_mode:
    support: full
    details: It changes no host, so it does the same in check mode.
  diff_mode:
    support: N/A
    details: It changes no host.
"""

    # Beside that, for modules that are an action plugin alone.
    CONTROLLER = r"""
options: {}
attributes:
  action:
    description: Runs on the controller, as an action plugin of the same name.
    support: full
    details: It contacts no host.
"""
