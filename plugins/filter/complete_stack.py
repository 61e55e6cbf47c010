# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter complete_stack; plugin_utils/stackfile/documents.py implements it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: complete_stack
version_added: 0.1.0
short_description: "[INTERNAL] A stack file as it is deployed"
description:
  - Lays over a stack file what a release knows better, images by digest, replicas, and the names
    that secrets and configs have in Swarm.
positional: _input
options:
  _input:
    description: C(document) of P(monsterstack.swarm.plain_stack#lookup).
    type: dict
    required: true
  images:
    description: References by the names of the services.
    type: dict
    default: {}
  settings:
    description: Has C(replicas) under the names of the services.
    type: dict
    default: {}
  secrets:
    description: Full names in Swarm by short names.
    type: dict
    default: {}
  configs:
    description: Full names in Swarm by short names.
    type: dict
    default: {}
  routes:
    description:
      - Labels of routes by the names of the services, which join the network C(edge) for them. Null
        where no such network is.
    type: dict
  encryption:
    description: With V(false) no network of the stack is encrypted.
    type: bool
    default: true
  as_text:
    description: Gives the text of a file that Docker's client takes as it is.
    type: bool
    default: false
"""

RETURN = r"""
_value:
  description: The document, or its text.
  type: raw
"""

from collections.abc import Callable
from typing import Any

from ..plugin_utils.stackfile.documents import complete_stack


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"complete_stack": complete_stack}
