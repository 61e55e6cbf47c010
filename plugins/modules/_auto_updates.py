#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _auto_updates
short_description: "[PRIVATE] Configure automatic updates so that they never restart Docker"
description:
  - Configures unattended-upgrades and needrestart, or dnf-automatic. It installs none of them.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  mode:
    description: Whether security updates are installed. V(unmanaged) keeps the host's setting.
    type: str
    choices: [unmanaged, nightly, never]
    required: true
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.hosts import auto_updates, system


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "mode": {"type": "str", "choices": list(auto_updates.MODES), "required": True}
        },
        supports_check_mode=True,
    )
    files = auto_updates.outdated_files(system.package_manager(), module.params["mode"])
    for name, text in () if module.check_mode else files.items():
        draft = Path(module.tmpdir, "config")
        try:
            Path(name).parent.mkdir(parents=True, exist_ok=True)
            draft.write_text(text, encoding="utf-8")
        except OSError as error:
            module.fail_json(msg=f"{name} cannot be written: {error.strerror}")
        module.atomic_move(str(draft), name)
    # There is no diff, because dnf-automatic's file can hold a mail password.
    module.exit_json(changed=bool(files))


if __name__ == "__main__":
    main()
