# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter compose_document; plugin_utils/stackfile/documents.py implements it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: compose_document
version_added: 0.1.0
short_description: "[INTERNAL] A compose file's text as data"
description:
  - Takes plain words as the Docker client does, not as YAML 1.1 does. C(1e3) is a number, and C(=),
    C(yes) and C(12:30) are texts.
  - Leaves out C(version), which says nothing any more.
positional: _input
options:
  _input:
    description: The text of a compose file.
    type: str
    required: true
"""

RETURN = r"""
_value:
  description: The document.
  type: dict
"""

from collections.abc import Callable
from typing import Any

from ..plugin_utils.stackfile.documents import compose_document


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"compose_document": compose_document}
