# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _job_hosts."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _job_hosts
short_description: "[PRIVATE] The hosts for the role scheduled_jobs"
description:
  - The reachable managers, and workers that have the timer. Empty without schedules.
  - With C(swarm_repair_endpoints), all reachable nodes.
  - In another project's cluster, only managers that need the timer and lack it.
"""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from ..module_utils.jobs.endpoint_state import SWITCH
from ..module_utils.model.addresses import HOST_INFO
from ..module_utils.model.api import Api
from ..module_utils.stackfile.schedule import LABEL


def job_hosts(hostvars: Mapping[str, Api], groups: Mapping[str, Sequence[str]]) -> list[str]:
    primary = groups.get("swarm_primary") or ()
    nodes = [*groups.get("managers", ()), *groups.get("workers", ())]
    releasers = groups.get("several_stacks") or primary
    if "guest_project" in groups:
        # The timer has the owner's settings and logins, so a guest only adds a missing one.
        if not any(_released_schedule(hostvars[name]) for name in releasers):
            return []
        seen = {name: _facts(hostvars[name]) for name in groups["managers"]}
        return [
            name for name, one in seen.items() if "engine" in one and one.get("job_timer") is None
        ]
    if primary and boolean(hostvars[nodes[0]].get("swarm_repair_endpoints"), strict=False):
        return [name for name in nodes if "engine" in _facts(hostvars[name])]
    # A stack's host has its facts as a template, which cannot be evaluated through hostvars.
    had_schedules = any(_facts(hostvars[name]).get("has_schedules") for name in primary)
    if not had_schedules and not any(_released_schedule(hostvars[name]) for name in releasers):
        return [name for name in nodes if SWITCH in _facts(hostvars[name]).get("files", ())]
    managers = [name for name in groups["managers"] if "engine" in _facts(hostvars[name])]
    workers = groups.get("workers", ())
    demoted = [name for name in workers if _facts(hostvars[name]).get("job_timer") is not None]
    return managers + demoted


def _facts(host: Api) -> Api:
    return host.get(HOST_INFO) or {}


def _released_schedule(host: Api) -> bool:
    """Return whether this host's release has a scheduled service."""
    services = ((host.get("stack_plan") or {}).get("compose") or {}).get("services") or {}
    labels = ((body.get("deploy") or {}).get("labels") or () for body in services.values())
    return any(LABEL in own for own in labels)


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_job_hosts": job_hosts}
