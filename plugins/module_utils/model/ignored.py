# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lists the Compose options that Swarm drops, and the lint rules that tie a service to its data."""

from __future__ import annotations

# `docker stack deploy` accepts and drops these options. A service may depend on those in MISSED;
# Swarm has its own mechanism for those in REPLACED.
MISSED = (
    "devices",
    "privileged",
    "network_mode",
    "pid",
    "ipc",
    "security_opt",
    "userns_mode",
    "cgroup_parent",
    "mac_address",
    "tmpfs",
    "shm_size",
)
REPLACED = ("restart", "links", "external_links", "depends_on", "container_name", "domainname")
IGNORED = (*MISSED, *REPLACED)
# Ignoring one of these lint rules allows a service to leave that kind of mount behind.
MOVES = {"volume-moves": "volume", "bind-moves": "bind"}
