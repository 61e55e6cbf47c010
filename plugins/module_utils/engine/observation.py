# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Record the engine's responses on a node, and replay them on the controller."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any, TypedDict

from .client import Engine, EngineError


class Response(TypedDict):
    """`text` is JSON if `status` is 200, or else the message of the EngineError."""

    status: int
    text: str


def request(path: str, **query: Any) -> str:
    """Return the name of a GET request. The arguments are those of Engine.get."""
    return json.dumps([path, query], sort_keys=True)


def snapshot_requests(filters: Mapping[str, Any]) -> list[str]:
    """Return the requests of Snapshot.read, in its order."""
    return [
        request("/tasks", filters={**filters, "_up-to-date": ["true"]}),
        request("/services", filters=filters),
        request("/tasks", filters=filters),
        request("/nodes"),
    ]


def respond(engine: Engine, name: str) -> Response:
    """Send the request with this name."""
    path, query = json.loads(name)
    try:
        return Response(status=200, text=json.dumps(engine.get(path, **query)))
    except EngineError as error:
        return Response(status=error.status, text=str(error))


class RecordedEngine(Engine):
    """Responds to `get` and `find` from a recording. `now` is the node's time of the recording."""

    def __init__(self, responses: Mapping[str, Response], now: float) -> None:
        super().__init__("unix://")  # no request may reach the controller's own engine
        self.responses, self.recorded_at = dict(responses), now

    def get(self, path: str, **query: Any) -> Any:
        """Return new objects each time. Raises EngineError, and KeyError for an unknown request."""
        response = self.responses[request(path, **query)]
        if response["status"] != 200:
            raise EngineError(response["status"], response["text"])
        return json.loads(response["text"])
