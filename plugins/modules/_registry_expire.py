#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _registry_expire
short_description: "[PRIVATE] Remove unused images from a node and from its registry"
description:
  - C(address) is the registry's host and port, as images name it. An unused image stays there for
    at least C(keep_days). Without C(remove), the registry's images are only marked.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from collections.abc import Sequence

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import background
from ..module_utils.engine.calls import Calls, Changed, Report
from ..module_utils.engine.client import Engine
from ..module_utils.registry import clean_up
from ..module_utils.registry.expiry import ERRORS, Expiry
from ..module_utils.registry.garbage import LocalRegistry
from ..module_utils.registry.retention import KEEP_DAYS

calls = Calls()


@calls.add(supports_check_mode=True)
def expire(
    module: AnsibleModule,
    *,
    address: str,
    torn_down: Sequence[str] = (),
    keep_days: int = KEEP_DAYS,
    remove: bool = True,
) -> Report:
    """Mark the built images that nothing names, and remove images when that is due.

    It is due once a mark is twice `keep_days` old, takes the cluster's lock, and restarts the
    registry. `torn_down` are the images of a stack that was just removed, which wait for no
    release.
    """
    expiry, dry = Expiry(address, keep_days, remove, list(torn_down)), module.check_mode
    lines: list[str] = []
    try:
        registry = LocalRegistry.find(Engine(module.params["docker_host"], timeout=60))
        if registry and expiry.mark(registry, dry):
            lines = ["registry: would remove unused images"] if dry else expiry.remove_due(registry)
    except ERRORS as problem:
        module.warn(f"The registry was not pruned: {problem}")
    return Report(bool(lines), lines)


@calls.add(supports_check_mode=True)
def start_clean_up(
    module: AnsibleModule,
    *,
    images: Sequence[str] = (),
    address: str = "",
    keep_days: int = KEEP_DAYS,
    remove: bool = True,
) -> Changed:
    """Start a process that removes the node's old `images` (`name@digest`), and do not wait.

    An image that stays goes after a later release. With an `address`, the process also lets the
    registry's unused images expire.
    """
    if not module.check_mode:
        for failure in background.take_failures():
            module.warn(failure)
        clean_up.start(module.params["docker_host"], images, Expiry(address, keep_days, remove))
    return Changed(bool(images))


main = calls.serve

if __name__ == "__main__":
    main()
