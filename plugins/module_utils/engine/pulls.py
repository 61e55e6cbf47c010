# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Pull an image on a node that is logged in nowhere."""

from __future__ import annotations

import json
from collections.abc import Sequence

from ..model import references
from ..model.api import Api
from .client import Engine, EngineError

LOGINS_OPTION = {
    "type": "list",
    "elements": "dict",
    "default": [],
    "options": {
        "address": {"type": "str", "required": True},
        "username": {"type": "str", "required": True},
        "password": {"type": "str", "required": True, "no_log": True},
    },
}
# A pull reports its progress, so this limits a stall and not the whole pull.
STALL_SECONDS = 120


def pull_image(engine: Engine, image: str, logins: Sequence[Api]) -> None:
    """`logins` have the form of LOGINS_OPTION. Raises EngineError."""
    registry = references.registry_of(image)
    own = [{**login, "serveraddress": registry} for login in logins if login["address"] == registry]
    headers = references.login_header(own[0] if own else None)
    progress = engine.raw(
        "POST", "/images/create", {"fromImage": image}, headers=headers, timeout=STALL_SECONDS
    )
    # Once a pull has begun, its status is 200 and an error is a line of the body.
    for event in map(json.loads, progress.splitlines()):
        if "errorDetail" in event:
            raise EngineError(500, f"{image}: {event['errorDetail'].get('message', '')}")
