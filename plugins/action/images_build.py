# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""images_build: see the module of that name for its documentation."""

from __future__ import annotations

import json
from typing import Any

from ..module_utils.images.supply_order import Order
from ..plugin_utils.images.build_sources import Sources
from ..plugin_utils.images.supply_calls import SupplyAction, SupplyError

SPEC: dict[str, Any] = {
    "builds": {"type": "list", "elements": "dict", "default": []},
    # The builder expands this path, not the controller.
    "folder": {"type": "path", "required": True},
    "archive": {"type": "path"},
    "cache_limit": {"type": "bytes"},
    "tags": {"type": "dict", "default": {}},
    "secrets": {"type": "dict", "default": {}, "no_log": True},
    "login": {
        "type": "dict",
        "options": {
            "address": {"type": "str", "required": True},
            "username": {"type": "str", "required": True},
            "password": {"type": "str", "required": True, "no_log": True},
        },
    },
}


class ActionModule(SupplyAction):
    """Orders builds that are already identified, without looking up any image."""

    _supports_check_mode = False

    def supply(self) -> dict[str, Any]:
        _validation, given = self.validate_argument_spec(argument_spec=SPEC)
        args = json.loads(json.dumps(given, default=str))
        builds = [{**one, "key": one["bake"]["name"]} for one in args["builds"] if not args["tags"]]
        sources, attachments = Sources(builds), {}
        try:
            for build in builds:
                image = (build["bake"]["target"].get("tags") or [""])[0]
                attachments[build["key"]] = sources.attach(build, image, args["secrets"])
        except (OSError, ValueError) as problem:
            raise SupplyError.of(f"The sources cannot be packed: {problem}.") from problem
        order = Order(
            folder=args["folder"],
            builds=builds,
            tags=args["tags"],
            push_login=args["login"] or {},
            cache_limit=args["cache_limit"],
            attachments=attachments,
        )
        return {"changed": True, "log": self.send(order, sources).log}
