#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _stack_secrets
short_description: "[PRIVATE] Create secrets and configs named by content; prune old ones"
description:
  - Swarm's secrets and configs cannot be changed. A new value gets a new name, the service is
    updated to it, and the old one is removed once nothing uses it.
  - A config stays as long as a recorded release has it, since a rollback brings it back.
  - The name is C(<stack>_<name>_<hash>), where the hash is the first 12 hexadecimal digits of
    HMAC-SHA256(O(key), name NUL value). Without the key the value cannot be guessed from it.
  - Values are sent over the engine's socket. They never stand in a result, a diff or a command.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  stack:
    description: Name of the stack.
    type: str
    required: true
  state:
    description:
      - V(present) creates what is missing.
      - V(pruned) removes what no service uses and O(keep) does not name. Only objects that this
        module made are removed.
    type: str
    choices: [present, pruned]
    default: present
  secrets:
    description:
      - Values by short name. They are stored as they are, a trailing newline included.
      - A value may be a dictionary with C(base64), the encoded bytes, and optionally with
        C(template_driver), which Swarm uses to fill in the content for each task.
    type: dict
    default: {}
  configs:
    description: Contents of configs by short name, in the forms of O(secrets).
    type: dict
    default: {}
  key:
    description: The key of the hash. Keep it as secret as the values. Required for V(present).
    type: str
  adopted:
    description:
      - C(adopted) of C(_stack_release), names that somebody else gave to
        secrets and configs, by those that this module would give them.
    type: dict
    default: {}
  keep:
    description: Full names that are not to be removed.
    type: list
    elements: str
    default: []
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.release import cleanup, staging
from ..module_utils.stackfile import objects

KINDS = ("secret", "config")


class QuietModule(AnsibleModule):
    """Keeps its arguments out of the host's journal: configs can be large, and can hold keys."""

    def log(self, msg: str, log_args: Any = None) -> None:
        """Writes nothing."""


def create(module: AnsibleModule, engine: Engine) -> dict[str, Any]:
    """Create the missing secrets and configs."""
    stack = module.params["stack"]
    names: dict[str, str] = {}
    created: list[str] = []
    for kind in KINDS:
        values = module.params[f"{kind}s"]
        if not values:
            continue
        try:
            full_names = objects.full_names(
                stack, values, module.params["key"], module.params["adopted"], kind
            )
        except ValueError as error:
            module.fail_json(msg=f"{kind} of the stack {stack}: {error}")
        dry = module.check_mode
        created += staging.create_objects(engine, stack, kind, full_names, values, dry)
        names |= full_names
    return {"changed": bool(created), "names": names, "created": sorted(created)}


def prune(module: AnsibleModule, engine: Engine) -> dict[str, Any]:
    """Remove the secrets and configs that are no longer needed."""
    stack, keep = module.params["stack"], module.params["keep"]
    removed = cleanup.prune(engine, stack, KINDS, keep, module.check_mode)
    return {"changed": bool(removed), "removed": removed}


def main() -> None:
    module = QuietModule(
        argument_spec={
            "stack": {"type": "str", "required": True},
            "state": {"type": "str", "choices": ["present", "pruned"], "default": "present"},
            "secrets": {"type": "dict", "default": {}, "no_log": True},
            "configs": {"type": "dict", "default": {}},
            "key": {"type": "str", "no_log": True},
            "adopted": {"type": "dict", "default": {}, "no_log": False},
            "keep": {"type": "list", "elements": "str", "default": [], "no_log": False},
            **ENGINE_OPTIONS,
        },
        required_if=[("state", "present", ["key"])],
        supports_check_mode=True,
    )
    work = create if module.params["state"] == "present" else prune
    try:
        module.exit_json(**work(module, Engine(module.params["docker_host"])))
    except EngineError as error:
        module.fail_json(msg=f"the secrets and configs of the stack: {error}")


if __name__ == "__main__":
    main()
