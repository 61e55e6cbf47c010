# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ansible loads each callback beside a playbook by itself; this one writes result.json."""

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.result_file import (
    CallbackModule,
)

__all__ = ["CallbackModule"]
