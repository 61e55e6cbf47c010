# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Marks routine lines. Once printed or encoded, they are plain text."""

from __future__ import annotations


class Detail(str):
    """A routine line, which the brief output of a release leaves to result.json."""
