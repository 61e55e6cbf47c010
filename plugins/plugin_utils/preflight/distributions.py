# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The distributions that nodes may run: one file each in roles/docker_engine/vars."""

from collections.abc import Mapping
from functools import cache
from pathlib import Path
from typing import Any

import yaml

FOLDER = Path(__file__).resolve().parents[3] / "roles/docker_engine/vars"
# An unlisted system with its own engine gets its Python libraries like these distributions.
_RELATIVES = {"apt": "debian", "dnf": "rocky"}


@cache
def _known() -> dict[str, dict[str, Any]]:
    loader = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
    return {
        file.stem: yaml.load(file.read_text("utf-8"), loader)["__docker_engine_distribution"]
        for file in sorted(FOLDER.glob("*.yml"))
        if file.stem != "main"
    }


def _release(system: Mapping[str, Any]) -> str | None:
    """Return a release's key in its distribution's file: 24.04 for 24.04, and 9 for 9.6."""
    version = str(system.get("version_id"))
    releases = _known().get(str(system.get("id")), {}).get("releases", {})
    return next((key for key in (version, version.partition(".")[0]) if key in releases), None)


def is_supported(system: Mapping[str, Any]) -> bool:
    """Whether a file lists this release; `system` is `os` of host_info."""
    return _release(system) is not None


def distribution(system: Mapping[str, Any]) -> dict[str, Any]:
    """Return a distribution's settings, overridden by its release's, whose key is `release`.

    The result is empty for a system without apt or dnf.
    """
    if release := _release(system):
        entry = _known()[system["id"]]
        return {**entry, **entry["releases"][release], "release": release}
    relative = _known().get(_RELATIVES.get(str(system.get("package_manager")), ""))
    if not relative:
        return {}
    kept = {k: v for k, v in relative.items() if k in ("package_manager", "python", "pip")}
    return {**kept, "source": "distribution"}
