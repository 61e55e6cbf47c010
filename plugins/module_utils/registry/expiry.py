# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Mark the registry's unused images, and remove those that are due."""

from __future__ import annotations

import os
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import asdict

from ansible.module_utils.basic import AnsibleModule

from ..engine import lock
from ..engine.client import Engine, EngineError
from ..model.units import size_text
from .garbage import LocalRegistry, RegistryError
from .storage import is_receiving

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


def expire(module: AnsibleModule) -> list[str]:
    """Return a line if the registry changes. A failure only warns."""
    try:
        return _expire(module, Engine(module.params["docker_host"], timeout=60))
    except (RegistryError, EngineError, lock.LockLostError, OSError) as problem:
        module.warn(f"The registry was not pruned: {problem}")
        return []


def _expire(module: AnsibleModule, engine: Engine) -> list[str]:
    registry = LocalRegistry.find(engine)
    if not registry:
        return []
    address, keep_days = module.params["address"], module.params["keep_days"]
    retention = registry.retention(address, keep_days)
    for image in module.params.get("torn_down", ()):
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
    return [f"registry: removed unused images, {size_text(freed)} freed"]
