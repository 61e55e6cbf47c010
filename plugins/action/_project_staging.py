# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_project_staging: see the module of that name for its documentation."""

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..module_utils.stackfile.definition import inventory_variable
from ..plugin_utils.env.instance_files import Production
from ..plugin_utils.preflight.context import Context
from ..plugin_utils.release.stack_reader import (
    derivation_key,
    of_inventory,
    read_stack,
    stored_files,
)
from ..plugin_utils.scaffold.addition import Home
from ..plugin_utils.scaffold.compose_project import Plan
from ..plugin_utils.stackfile import plain_stacks
from ..plugin_utils.stackfile.selection import listed_stacks
from ..plugin_utils.staging_env import plan as staging
from . import _project_add

SPEC: dict[str, Any] = {
    **{name: {"type": "str", "default": ""} for name in ("name", "domain")},
    "public": {"type": "bool", "default": False},
}


class ActionModule(_project_add.ActionModule):
    """Write a staging instance's entry and values on the controller."""

    spec = SPEC

    def _added(self, context: Context, home: Home, args: Mapping[str, Any]) -> tuple[Path, Plan]:
        origin, templar = context.run.stack, context.values.templar
        listed = {one.name: one for one in listed_stacks(context.values.raw, templar)}
        stack = context.locate(origin)
        is_own = Path(stack["folder"]).resolve() == (home.root / "stacks" / origin).resolve()
        if origin not in listed or not is_own or not plain_stacks.is_plain(stack["folder"]):
            raise ValueError(
                f"stack: {origin} is no listed stack with plain files in stacks/{origin}. "
                "Name the one for production: -e stack=NAME"
            )
        plain = read_stack(self._loader, templar, stack)
        if plain.read.findings:
            raise ValueError("\n".join(map(str, plain.read.findings)))
        env = of_inventory(templar, origin, ("env",))[0].get("env", {})
        given = plain_stacks.given_values(env, inventory_variable(origin, "env"))[0]
        production = Production(origin, plain, given, stored_files(templar, stack))
        name = args["name"] or f"{origin}-staging"
        key = derivation_key(templar, production.stored)
        return home.root, staging.plan(
            home, production, name, args["domain"], listed.get(name), key, args["public"]
        )
