# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _registry_htpasswd; plugin_utils/stackfile/secret_values.py implements it."""

DOCUMENTATION = r"""
name: _registry_htpasswd
short_description: "[PRIVATE] The registry's htpasswd line"
description:
  - Like P(monsterstack.swarm.htpasswd#filter), with the cheapest hash for a generated password.
"""

from collections.abc import Callable

from ..plugin_utils.stackfile.secret_values import registry_htpasswd


class FilterModule:
    def filters(self) -> dict[str, Callable[..., str]]:
        return {"_registry_htpasswd": registry_htpasswd}
