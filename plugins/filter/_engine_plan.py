# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _engine_plan; module_utils/hosts/engine_plan.py implements it."""

DOCUMENTATION = r"""
name: _engine_plan
short_description: "[PRIVATE] What the Docker Engine needs on a host"
description:
  - Compares what C(_host_info) saw with the inputs of the role
    C(docker_engine).
  - What the host has in C(daemon.json) stays. Defaults fill what is missing, inputs are added, and
    C(config) is laid over all of it. Options of a log driver other than json-file are left alone.
"""

from collections.abc import Callable, Mapping
from typing import Any

from ..module_utils.hosts.engine_plan import Wanted, make_plan
from ..plugin_utils.preflight.distributions import distribution


def engine_plan(seen: Mapping[str, Any], host: str, **wanted: Any) -> dict[str, Any]:
    return vars(make_plan(seen, host, Wanted(**wanted), distribution(seen.get("os") or {})))


class FilterModule:
    def filters(self) -> dict[str, Callable[..., dict[str, Any]]]:
        return {"_engine_plan": engine_plan}
