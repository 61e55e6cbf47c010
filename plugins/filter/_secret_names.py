# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _secret_names; plugin_utils/stackfile/secret_values.py implements it."""

DOCUMENTATION = r"""
name: _secret_names
short_description: "[PRIVATE] The names that secrets have in Swarm"
description:
  - Makes the names under which C(_stack_secrets) stores these secrets. So
    nothing needs to be sent to a manager where all of them are stored.
"""

from collections.abc import Callable

from ..plugin_utils.stackfile.secret_values import secret_names


class FilterModule:
    def filters(self) -> dict[str, Callable[..., dict[str, str]]]:
        return {"_secret_names": secret_names}
