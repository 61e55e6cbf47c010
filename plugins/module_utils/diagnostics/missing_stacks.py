# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Report the stacks that the inventory lists and the cluster lacks, as after a failed build."""

from __future__ import annotations

from collections.abc import Iterable

from ..model.api import Api
from ..model.findings import Finding, warning

CHECK = "stack-missing"


def findings(listed: Iterable[str], status: Api) -> list[Finding]:
    """Return a warning for each listed stack without a service. `status` is swarm_info's result."""
    if "services" not in status:
        return []
    deployed = {service["stack"] for service in status["services"]}
    return [
        warning(
            f"stack {name}",
            "the inventory lists it, but it is not deployed",
            f"To deploy it: ansible-playbook playbooks/site.yml -e stack={name}",
            CHECK,
        )
        for name in listed
        if name not in deployed
    ]
