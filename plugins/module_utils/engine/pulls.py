# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Pull an image on a node that is logged in nowhere."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import dataclass, field

from ..model import references
from .client import Engine, EngineError
from .signatures import Secret

# A pull reports its progress, so this limits a stall and not the whole pull.
STALL_SECONDS = 120


@dataclass(frozen=True)
class Login:
    """`address` is the registry as it stands at the beginning of images' names."""

    address: str
    username: str
    password: Secret[str] = field(repr=False)


def pull_image(engine: Engine, image: str, logins: Sequence[Login]) -> None:
    """Raises EngineError."""
    registry = references.registry_of(image)
    own = [
        {**vars(login), "serveraddress": registry} for login in logins if login.address == registry
    ]
    headers = references.login_header(own[0] if own else None)
    progress = engine.raw(
        "POST", "/images/create", {"fromImage": image}, headers=headers, timeout=STALL_SECONDS
    )
    # Once a pull has begun, its status is 200 and an error is a line of the body.
    for event in map(json.loads, progress.splitlines()):
        if "errorDetail" in event:
            raise EngineError(500, f"{image}: {event['errorDetail'].get('message', '')}")
