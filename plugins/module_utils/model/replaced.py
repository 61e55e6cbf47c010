# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The labels by which a stack's database proxy names the services that its databases replace."""

from __future__ import annotations

from collections.abc import Mapping

# The service's name follows. The label's value is the key under `databases`.
LABEL = "monsterstack.swarm.replaces."


def replaced_in(labels: Mapping[str, str]) -> dict[str, str]:
    """Return the databases' keys by the name of the replaced service."""
    return {name.removeprefix(LABEL): key for name, key in labels.items() if name.startswith(LABEL)}
