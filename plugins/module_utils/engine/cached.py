# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A Docker client for checks that read the same lists several times."""

from __future__ import annotations

import json
from typing import Any

from .client import Engine


class CachedEngine(Engine):
    """Sends each GET request only once, so it must not be used to watch or to make changes."""

    def __init__(self, docker_host: str) -> None:
        super().__init__(docker_host)
        self._responses: dict[str, bytes] = {}

    def get(self, path: str, **query: Any) -> Any:
        key = json.dumps([path, query], sort_keys=True)
        if key not in self._responses:
            self._responses[key] = self.raw("GET", path, query)
        # Each caller gets objects of its own, which it may modify.
        return json.loads(self._responses[key])
