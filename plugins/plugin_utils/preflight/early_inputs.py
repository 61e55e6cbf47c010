# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Predict, during preflight, the inputs that a deploy will give the role images."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ...module_utils.model.api import Api
from ...module_utils.model.run import flag
from ..runtime import vocabulary
from .context import Context


def may_build(context: Context, host: str) -> bool:
    """Return whether this run is a deploy that may build new sources on `host`."""
    values, stack = context.values, context.stack
    return (
        values.get("preflight_operation") == "rolling_update"
        and bool(stack.build)
        and ("tag" in values or bool(stack.definition.auto_tag))
        and host == context.hosts.plan["primary"]
        and flag(values, "build", True)
        and not flag(values, "values_only")
        and not flag(values, "ansible_check_mode")
        and values.get("images_mode", "build") == "build"
        and not values.get("images_builder")
    )


def running_state(facts: Api, stack: str) -> dict[str, Any]:
    """Return what a manager's facts show of the state that the stack's lock will read."""
    services = facts.get("stacks", {}).get(stack, {}).get("services", {})
    images = {name: service["image"] for name, service in services.items()}
    return {"current": {"images": images}} if images else {}


def role_inputs(context: Context) -> Mapping[str, Any]:
    """Return the variables as playbooks/release.yml will set them, for the built images alone.

    There are none if the tag still depends on a base image that must be looked up.
    """
    name, facts = context.run.stack, context.hosts.facts(context.hosts.plan["primary"])
    stacks = context.resolve(running_state(facts, name))
    inputs = stacks[name]
    if "unknown_bases" in inputs:
        return {}
    plain = context.beside(preflight_inputs={"stacks": stacks}).plain
    given = {
        "registry": context.run.image_prefix,
        "stack": name,
        "sources_dir": f"{inputs['folder']}/../..",
        "build_secrets": plain.get("build_secrets", {}),
        "architectures": context.cluster.architectures,
        "bases": inputs.get("bases", {}),
        "expired": inputs.get("expired", []),
        **{key: inputs[key] for key in ("build", "build_args", "tag", "known")},
        "upstream": {},
        "logins": [],
        "push_login": {},
    }
    options = vocabulary.inputs_of("images").items()
    defaults = {key: one.get("default") for key, one in options if key not in context.values}
    return defaults | {f"images_{key}": value for key, value in given.items()}
