#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _private_file
short_description: "[PRIVATE] Leave a text on a host for its owner alone"
description:
  - Makes the file's folder too where it is missing, open to all.
  - One call does what M(ansible.builtin.file) and M(ansible.builtin.copy) need three for, which
    took three seconds of each release.
  - What the text was is not shown, since a compose file may hold passwords.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  path:
    description: Where the file is.
    type: path
    required: true
  text:
    description: What it holds, in UTF-8.
    type: str
    required: true
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.private_files import ensure


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "path": {"type": "path", "required": True},
            "text": {"type": "str", "required": True, "no_log": True},
        },
        supports_check_mode=True,
    )
    path, text = Path(module.params["path"]), module.params["text"]
    try:
        changed = ensure(path, text, module.check_mode)
    except OSError as problem:
        module.fail_json(msg=f"{path} cannot be written: {problem.strerror}")
    module.exit_json(changed=changed)


if __name__ == "__main__":
    main()
