# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _held; module_utils/release/outage.py implements it."""

DOCUMENTATION = r"""
name: _held
short_description: "[PRIVATE] A stack file with the temporary settings for an outage"
description:
  - Takes the text of a normalised stack file, and the release plan's settings by service.
"""

from collections.abc import Callable, Mapping
from typing import Any

from ..module_utils.model.held import Hold
from ..module_utils.release.outage import held_text


def held(text: str, holds: Mapping[str, Mapping[str, Any]]) -> str:
    return held_text(text, {name: Hold(**hold) for name, hold in holds.items()})


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_held": held}
