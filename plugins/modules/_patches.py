#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _patches
short_description: "[PRIVATE] Download or install package updates, except the engine's"
description:
  - Keeps held packages and edited configuration files. It never reboots.
  - With apt, it removes old kernels and the installed downloads. dnf does that by itself.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  state:
    description:
      - V(downloaded) refreshes the lists, also in check mode, and fills the package cache.
    type: str
    choices: [downloaded, installed]
    required: true
  lock_timeout:
    description: Seconds to wait for another program that holds a lock of apt.
    type: int
    default: 600
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from dataclasses import asdict, replace

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.waiting import wait_until
from ..module_utils.hosts import patches, system, updates


def apply_state(module: AnsibleModule) -> tuple[bool, patches.Pending]:
    """Return whether packages change, and what is pending afterwards. Raises PackageError."""
    manager, state = patches.host_manager(), module.params["state"]
    wait_until(lambda: not system.package_lock(), module.params["lock_timeout"], 2)
    if state == "downloaded":
        manager.refresh()
    pending = manager.pending()
    if module.check_mode or not pending.packages:
        return state == "installed" and bool(pending.packages), pending
    if state == "downloaded":
        manager.download()
        return False, pending
    manager.install()
    return True, manager.pending()


def main() -> None:
    states = ["downloaded", "installed"]
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": states, "required": True},
            "lock_timeout": {"type": "int", "default": 600},
        },
        supports_check_mode=True,
    )
    try:
        changed, pending = apply_state(module)
    except patches.PackageError as error:
        module.fail_json(msg=str(error))
    pending = replace(pending, reboot=patches.reboot_reason())
    module.exit_json(changed=changed, pending=asdict(pending), summary=updates.summary(pending))


if __name__ == "__main__":
    main()
