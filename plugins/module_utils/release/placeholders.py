# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The stack file of a recovery: services without tasks, which tell a restore what they mount."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from ..engine.recovery_record import PLACEHOLDER
from ..model.api import Api
from ..stackfile import compose
from . import deployable

KEPT = ("image", "entrypoint", "command", "user", "volumes")
# The variables that shape a database's files. The program swarm-backup has the same pattern.
SHAPING = re.compile("PGDATA|POSTGRES_INITDB_ARGS|LANG|LC_[A-Z]+|TZ")
# A load into MySQL 9 needs these to give the accounts of mysql_native_password a new hash.
PASSWORDS = ("MYSQL_ROOT_PASSWORD", "MYSQL_PASSWORD")


def stack_text(document: Api, jobs: Mapping[str, Api]) -> str:
    """Return the file for a normalised one and its jobs, or "" if nothing mounts anything.

    It has no port, route, schedule or secret, and it creates no network.
    """
    bodies = {**document["services"], **jobs}
    services = {name: _placeholder(body) for name, body in bodies.items() if body.get("volumes")}
    result = {
        "services": services,
        "volumes": document.get("volumes") or {},
        "networks": {"default": {"external": True, "name": "host"}},
    }
    return compose.dump(deployable.redeployable(result)) if services else ""


def _placeholder(body: Api) -> dict[str, Any]:
    variables = body.get("environment") or {}
    needed = [name for name in variables if SHAPING.fullmatch(name) or name in PASSWORDS]
    placement = (body.get("deploy") or {}).get("placement") or {}
    return {
        **{key: body[key] for key in KEPT if key in body},
        "environment": {name: variables[name] for name in needed},
        "deploy": {
            "replicas": 0,
            "labels": {PLACEHOLDER: "true"},
            "placement": {"constraints": list(placement.get("constraints") or ())},
        },
    }
