# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lists the Compose options that Swarm drops."""

from __future__ import annotations

import re
from collections.abc import Iterable

# `docker stack deploy` accepts and drops these options. A service is likely to depend on those in
# NEEDED, and may on those in MISSED. Swarm has its own mechanism for those in REPLACED.
NEEDED = ("devices", "privileged", "network_mode", "pid", "security_opt", "tmpfs", "shm_size")
MISSED = ("ipc", "userns_mode")
HARMLESS = ("cgroup_parent", "mac_address")
REPLACED = ("restart", "links", "external_links", "depends_on", "container_name", "domainname")
IGNORED = (*NEEDED, *MISSED, *HARMLESS, *REPLACED)
# These entries of `security_opt` lift a restriction, or ask for one that our engines apply anyway.
_NOT_MISSED = re.compile(r".*[:=](?:unconfined|disable|spc_t)|no-new-privileges.*")


def restricts(security_options: Iterable[object]) -> bool:
    """Return whether a container may have more rights without its `security_opt`."""
    return not all(_NOT_MISSED.fullmatch(str(option)) for option in security_options)
