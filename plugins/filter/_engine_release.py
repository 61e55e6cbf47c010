# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _engine_release; module_utils/hosts/packages.py implements it."""

DOCUMENTATION = r"""
name: _engine_release
short_description: "[PRIVATE] The version of Docker Engine to install"
description:
  - Chooses the newest version that matches the pin and has no bug that breaks a Swarm.
  - Takes the lines of C(apt-cache madison), or of C(dnf repoquery) with one version each. The
    engine is the first of C(names). No version older than C(installed) is chosen in its place.
  - Returns C(version) and C(packages), or a C(problem). C(older) is true for a downgrade.
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.hosts import packages


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_engine_release": packages.engine_release}
