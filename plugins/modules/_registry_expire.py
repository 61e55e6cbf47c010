#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _registry_expire
short_description: "[PRIVATE] Remove built images that have long been unused from the registry"
description:
  - Marks the images that this collection built and that nothing names. Once a mark is twice
    O(keep_days) old, it takes the cluster's lock, removes images and restarts the registry.
  - While there is another lock or a push, it leaves that to a later call. A failure only warns.
extends_documentation_fragment:
  - monsterstack.swarm.internal.private
  - monsterstack.swarm.engine
options:
  address:
    description: The registry's host and port, as images name it.
    type: str
    required: true
  torn_down:
    description: The images of a stack that was just removed. They wait for no release.
    type: list
    elements: str
    default: []
  keep_days:
    description: Days for which an unused image stays at least.
    type: int
    default: 7
  remove:
    description: With V(false), only mark.
    type: bool
    default: true
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import os
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import asdict

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import lock
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.registry.garbage import LocalRegistry, RegistryError
from ..module_utils.registry.retention import KEEP_DAYS
from ..module_utils.registry.storage import is_receiving

ABANDONED = 3600  # seconds after which an unfinished push or an expired lock has no owner


@contextmanager
def idle_cluster(engine: Engine) -> Iterator[lock.Renewal | None]:
    """Hold the cluster's lock during the block. Yield None if another run has any lock."""
    owner = asdict(lock.this_owner(os.getpid(), playbook="the registry's clean-up"))

    def is_busy() -> bool:
        others = lock.in_the_way(lock.find_all(engine), None, owner)
        return any(other.end > time.time() - ABANDONED for other in others)

    if is_busy():
        yield None
        return
    made = engine.post("/configs/create", lock.new_config(None, owner))
    try:
        yield None if is_busy() else lock.Renewal(engine, owner)
    finally:
        lock.remove(engine, made["ID"])


def expire(module: AnsibleModule, engine: Engine) -> list[str]:
    """Update the marks and remove what is due. Return a line if the registry changes."""
    registry = LocalRegistry.find(engine)
    if not registry:
        return []
    address, keep_days = module.params["address"], module.params["keep_days"]
    retention = registry.retention(address, keep_days)
    for image in module.params["torn_down"]:
        retention.marks.torn_down[image.partition("@")[2]] = retention.now
    if not module.check_mode:
        retention.current_marks().write(registry.storage)
    if not module.params["remove"] or not (retention.expired() or registry.was_interrupted):
        return []
    if module.check_mode:
        return ["registry: would remove unused images"]
    with idle_cluster(engine) as renewal:
        if not renewal or is_receiving(registry.storage, time.time() - ABANDONED):
            return []
        # A release may have named one of the images before the lock was taken.
        freed = registry.remove(registry.retention(address, keep_days).expired(), renewal)
    return [f"registry: removed unused images, {freed / 2**20:.1f} MiB freed"]


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "address": {"type": "str", "required": True},
            "torn_down": {"type": "list", "elements": "str", "default": []},
            "keep_days": {"type": "int", "default": KEEP_DAYS},
            "remove": {"type": "bool", "default": True},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    lines = []
    try:
        lines = expire(module, Engine(module.params["docker_host"], timeout=60))
    except (RegistryError, EngineError, lock.LockLostError, OSError) as problem:
        module.warn(f"The registry was not pruned: {problem}")
    module.exit_json(changed=bool(lines), lines=lines)


if __name__ == "__main__":
    main()
