#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _text_files
short_description: "[PRIVATE] Write several text files in one call"
version_added: 0.2.0
description:
  - B(This module is private to the collection.) It can change or go at any time. Do not use it in
    your own playbooks.
  - M(ansible.builtin.copy) needs two modules and an upload for each file.
  - Missing folders are created.
author: The monsterstack.swarm contributors (@monsterstack)
extends_documentation_fragment:
  - monsterstack.swarm.attributes
options:
  files:
    description: The contents by path. The files get the mode V(0644), so pass no secrets.
    type: dict
    required: true
attributes:
  check_mode:
    support: full
  diff_mode:
    support: full
"""

EXAMPLES = r"""
- name: Write the message of the day
  monsterstack.swarm._text_files:
    files: {/etc/motd: "Hello\n"}
"""

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule


def main() -> None:
    module = AnsibleModule(
        argument_spec={"files": {"type": "dict", "required": True}}, supports_check_mode=True
    )
    diffs, changed = [], False
    for name, text in module.params["files"].items():
        path, partial = Path(name), Path(f"{name}.partial")
        try:
            before = path.read_text("utf-8", "replace") if path.exists() else None
            if before != text:
                diffs.append({"before": before or "", "after": text, "after_header": name})
                if module.check_mode:
                    continue
                path.parent.mkdir(0o755, parents=True, exist_ok=True)
                partial.write_text(text, encoding="utf-8")
                module.atomic_move(str(partial), name)
            changed = module.set_mode_if_different(name, "0644", changed)
        except OSError as error:
            module.fail_json(msg=f"{name} cannot be written: {error.strerror}")
    module.exit_json(changed=changed or bool(diffs), diff=diffs)


if __name__ == "__main__":
    main()
