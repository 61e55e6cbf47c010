# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Deprecated options that several modules share: plugin_utils/runtime/deprecated.py."""

from __future__ import annotations


class ModuleDocFragment:
    """Where the facts of the hosts are."""

    DOCUMENTATION = r"""
options:
  info_variable:
    description:
      - Name of the variable in which every host has its M(monsterstack.swarm.host_info).
      - Deprecated. Register that result as C(survey_host).
    type: str
"""
