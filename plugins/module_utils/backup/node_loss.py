# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Say what a node's loss would cost, from the `site` where that node has found its repository."""

from __future__ import annotations

OWN = "own"
# The sites that do not count as protection, or not for certain.
DOUBTS = {
    OWN: "its backups are on the server itself, so its loss would cost all of its data",
    "attached": (
        "its backups are on a further disk of the server, and survive its loss only if the "
        "provider keeps that disk"
    ),
    "unknown": "it is unknown whether its backups are outside the server, and survive its loss",
}
MOVE = (
    "Set volume_backup_repository to storage outside the cluster, keep the password, and run "
    "site.yml."
)


def cost(site: str, hours: int) -> str:
    """Return a sentence about a node that backs up every so many `hours`; 0 is another schedule."""
    if site in DOUBTS:
        return f"WARNING {DOUBTS[site]}. {MOVE}"
    if not hours:
        return "its loss would cost the writes since its last scheduled backup"
    span = "hour" if hours == 1 else f"{hours} hours"
    return f"it backs up every {span}, so its loss would cost the writes of the last {span}"
