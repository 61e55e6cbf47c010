# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the parts of argument specs that announce the removal of a deprecated name."""

from __future__ import annotations

COLLECTION, REMOVAL = "monsterstack.swarm", "2.0.0"
# Part of the spec of a deprecated option; a module then prints the notice itself.
DEPRECATED = {"removed_in_version": REMOVAL, "removed_from_collection": COLLECTION}


def old_name(name: str) -> dict[str, object]:
    """Part of the spec of an option that was renamed."""
    notice = {"name": name, "version": REMOVAL, "collection_name": COLLECTION}
    return {"aliases": [name], "deprecated_aliases": [notice]}
