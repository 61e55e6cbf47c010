#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _patches_info
short_description: "[PRIVATE] List pending package updates and reboots"
description:
  - Reads the host's package lists without refreshing them. An error is a part of the result.
extends_documentation_fragment:
  - monsterstack.swarm.private
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from dataclasses import asdict, replace

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.hosts import patches, updates


def main() -> None:
    module = AnsibleModule(argument_spec={}, supports_check_mode=True)
    try:
        pending = patches.host_manager().pending()
    except patches.PackageError as error:
        pending = patches.Pending(error=str(error))
    pending = replace(pending, reboot=patches.reboot_reason())
    module.exit_json(changed=False, pending=asdict(pending), summary=updates.summary(pending))


if __name__ == "__main__":
    main()
