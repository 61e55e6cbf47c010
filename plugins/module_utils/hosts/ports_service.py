# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The files and the state of the service that loads the rules of closed_ports.py."""

from __future__ import annotations

import os

NAME = "monsterstack-swarm-ports"
SCRIPT = f"/etc/{NAME}.sh"
UNIT = f"/etc/systemd/system/{NAME}.service"
WRITTEN = (SCRIPT, UNIT)
# The service creates this file once the rules are loaded, and systemd removes it with the service.
LOADED = f"/run/{NAME}/loaded"
# This file exists while a new node refuses the edge's clients; see client_ports.py.
CLIENTS_REFUSED_FILE = "/run/monsterstack-swarm-refuses-clients"
ENABLED = f"/etc/systemd/system/docker.service.wants/{NAME}.service"


def are_closed() -> bool | None:
    """Return whether this host's rules are loaded and come back at boot; None without systemd."""
    if not os.path.isdir("/run/systemd/system"):
        return None
    return os.path.exists(LOADED) and os.path.exists(ENABLED)
