# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Report the running stacks whose last release failed."""

from __future__ import annotations

from ..model.api import Api
from ..model.findings import Finding, notice, warning
from ..records.stored import current_record

CHECK = "release-failed"  # listed in model/check_names.py


def findings(status: Api) -> list[Finding]:
    """Return a finding for each such stack in swarm_info's result.

    A failed release stays only if the stack has no good one, and only that is a warning.
    """
    deployed = {service["stack"] for service in status.get("services", ())}
    found = []
    for stack, records in (status.get("releases") or {}).items():
        good = current_record(records)
        if stack not in deployed or good is records[0]:
            continue
        problem = f"its last release, {records[0]['number']} ({records[0]['tag']}), failed"
        if good:
            problem += f"; the last good one is {good['number']} ({good['tag']})"
            found.append(notice(f"stack {stack}", problem, CHECK))
        else:
            remedy = (
                "Its services run, although no release has passed the checks. Correct the cause, "
                f"and run: ansible-playbook rolling_update.yml -e stack={stack}"
            )
            found.append(warning(f"stack {stack}", problem, remedy, CHECK))
    return found
