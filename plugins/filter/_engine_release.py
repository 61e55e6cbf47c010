# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _engine_release; module_utils/engine/packages.py implements it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _engine_release
author: the monsterstack.swarm contributors
version_added: 0.1.0
short_description: "[PRIVATE] The version of Docker Engine to install"
description:
  - Private to the role C(docker_engine).
  - Chooses the newest version that matches the pin and has no bug that breaks a Swarm.
options:
  _input:
    description: The lines of C(apt-cache madison), or of C(dnf repoquery) with one version each.
    type: list
    elements: str
    required: true
  names:
    description: The packages to install, the engine first.
    type: list
    elements: str
    required: true
  manager:
    description: V(apt) or V(dnf).
    type: str
    required: true
  pin:
    description: A version or its beginning.
    type: str
  encrypted:
    description: Whether the cluster encrypts its overlay networks.
    type: bool
  installed:
    description: The version that runs. An older one is never chosen in its place.
    type: str
"""

RETURN = r"""
_value:
  description:
    - C(version), and the C(packages) as the package manager takes them.
    - Where none can be chosen, C(problem) says why. C(older) is true for a downgrade.
  type: dict
"""

from collections.abc import Callable
from typing import Any

from ..module_utils.engine import packages


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_engine_release": packages.engine_release}
