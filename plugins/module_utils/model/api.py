# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The type of the Docker Engine API's JSON objects."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

Api = Mapping[str, Any]
