#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _registry_prune
short_description: "[PRIVATE] Remove images that no recorded release names from the registry"
description: Does nothing on a manager that does not run the registry.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from dataclasses import dataclass

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine, EngineError
from ..module_utils.engine.lock import LockLostError, Renewal
from ..module_utils.engine.signatures import CallError
from ..module_utils.model.units import size_text
from ..module_utils.registry.garbage import LocalRegistry, RegistryError
from ..module_utils.registry.retention import KEEP_DAYS

calls = Calls()


@dataclass(frozen=True)
class Pruned:
    changed: bool
    removed: list[str]
    lines: list[str]


@calls.add(supports_check_mode=True, errors=(EngineError, LockLostError, OSError))
def prune(module: AnsibleModule, *, address: str, keep_days: int = KEEP_DAYS) -> Pruned:
    """Nobody may push meanwhile, so the caller holds the cluster's lock.

    The images of recorded releases and of services stay, and so do those pushed after the newest
    one in use. An unused repository loses only what this collection built, after `keep_days`.
    After a removal the registry restarts once, because it caches which layers it has.
    """
    engine = Engine(module.params["docker_host"], timeout=60)
    try:
        return _remove_unneeded(module, engine, address, keep_days)
    except RegistryError as problem:
        raise CallError(f"{problem} backup.yml skips pruning with -e prune=false.") from problem


def _remove_unneeded(module: AnsibleModule, engine: Engine, address: str, keep_days: int) -> Pruned:
    registry = LocalRegistry.find(engine)
    if not registry:
        return Pruned(False, [], [])
    dropped = registry.retention(address, keep_days).unneeded()
    if not dropped and not registry.was_interrupted:
        return Pruned(False, [], ["registry: no image to remove"])
    verb = "would remove" if module.check_mode else "removed"
    lines = [
        f"registry: {verb} {image.repository}:{tag}" for image in dropped for tag in image.tags
    ]
    total = f"registry: {verb} {len(dropped)} manifest{'' if len(dropped) == 1 else 's'}"
    if not module.check_mode:
        freed = registry.remove(dropped, Renewal(engine, module.params["lock_owner"]))
        total += f", {size_text(freed)} freed"
    removed = [f"{image.repository}@{image.digest}" for image in dropped]
    return Pruned(True, removed, [*lines, total])


main = calls.serve

if __name__ == "__main__":
    main()
