#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _registry_prune
short_description: "[PRIVATE] Remove images that no recorded release names from the registry"
description:
  - Does nothing on a manager that does not run the registry. Nobody may push meanwhile, so hold the
    cluster's lock.
  - Keeps the images of all recorded releases and of all services, and images that were pushed after
    the newest one in use. An unused repository loses only what this collection built.
  - After a removal the registry restarts once, because it caches which layers it has.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  address:
    description: The registry's host and port, as images name it.
    type: str
    required: true
  keep_days:
    description: Days for which a built image may wait for its repository's first release.
    type: int
    default: 7
  lock_owner:
    description: The run whose locks are renewed meanwhile. Filled in by the action plugin.
    type: dict
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.lock import LockLostError, Renewal
from ..module_utils.model.units import size_text
from ..module_utils.registry.garbage import LocalRegistry, RegistryError
from ..module_utils.registry.retention import KEEP_DAYS


def run(module: AnsibleModule, engine: Engine) -> dict[str, Any]:
    registry = LocalRegistry.find(engine)
    if not registry:
        return {"changed": False, "removed": [], "lines": []}
    dropped = registry.retention(module.params["address"], module.params["keep_days"]).unneeded()
    if not dropped and not registry.was_interrupted:
        return {"changed": False, "removed": [], "lines": ["registry: no image to remove"]}
    verb = "would remove" if module.check_mode else "removed"
    lines = [f"registry: {verb} {one.repository}:{tag}" for one in dropped for tag in one.tags]
    total = f"registry: {verb} {len(dropped)} manifest{'' if len(dropped) == 1 else 's'}"
    if not module.check_mode:
        freed = registry.remove(dropped, Renewal(engine, module.params["lock_owner"]))
        total += f", {size_text(freed)} freed"
    removed = [f"{one.repository}@{one.digest}" for one in dropped]
    return {"changed": True, "removed": removed, "lines": [*lines, total]}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "address": {"type": "str", "required": True},
            "keep_days": {"type": "int", "default": KEEP_DAYS},
            "lock_owner": {"type": "dict"},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    try:
        module.exit_json(**run(module, Engine(module.params["docker_host"], timeout=60)))
    except RegistryError as problem:
        module.fail_json(msg=f"{problem} backup.yml skips pruning with -e prune=false.")
    except (EngineError, LockLostError, OSError) as problem:
        module.fail_json(msg=str(problem))


if __name__ == "__main__":
    main()
