# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter planned_builds; module_utils/images/resolution.py implements it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: planned_builds
version_added: 0.1.0
short_description: "[INTERNAL] What building images needs"
description:
  - Reads the sources and the Dockerfile of each image on the controller.
positional: _input
options:
  _input:
    description: Entries of P(monsterstack.swarm.wanted_images#filter) that have to be built.
    type: list
    elements: dict
    required: true
  build_args:
    description:
      Build arguments of all of them; C(VERSION), the tag, is added unless the
      Dockerfile means another version by it.
    type: dict
    required: true
  architectures:
    description: Those of the nodes, such as C(x86_64). Other C(platforms) of a build are left out.
    type: list
    elements: str
    default: []
"""

RETURN = r"""
_value:
  description:
    - The entries with C(args), C(bases) (references of the images that the Dockerfile reads) and
      C(seed), a hash of the sources and of the arguments that the Dockerfile declares.
  type: list
  elements: dict
"""

from collections.abc import Callable, Collection, Iterable, Mapping
from typing import Any

from ansible.errors import AnsibleFilterError

from ..module_utils.images.resolution import planned_builds


def _planned_builds(
    missing: Iterable[Mapping[str, Any]],
    build_args: Mapping[str, Any],
    architectures: Collection[str] = (),
) -> list[dict[str, Any]]:
    try:
        return planned_builds(missing, build_args, architectures)
    except (ValueError, OSError) as error:
        raise AnsibleFilterError(str(error)) from error


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"planned_builds": _planned_builds}
