#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _kernel_settings
short_description: "[PRIVATE] Set the sysctls that a host accepts, and keep them over a reboot"
description:
  - A setting that the kernel lacks or protects, as in a container, is skipped and named.
  - An upper limit that the host has set higher is not lowered.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  settings:
    description: Values by the names that C(sysctl) knows.
    type: dict
    required: true
  path:
    description: The file that sets them at each boot.
    type: path
    default: /etc/sysctl.d/90-monsterstack-swarm.conf
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
kept:
  description: The limits that the host has set higher, with their values.
  returned: success
  type: dict
unavailable:
  description: The settings that cannot be set, each with the reason.
  returned: success
  type: dict
"""

import errno
import os
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import private_files
from ..module_utils.engine.host import SYSCTL_FILE
from ..module_utils.hosts import sysctl
from ..module_utils.hosts.system import read


def unavailable(name: str, value: object, dry: bool) -> str | None:
    """Set a sysctl; return why the host forbids it, or None. Raises OSError for a bad value."""
    try:
        descriptor = os.open(sysctl.place(name), os.O_WRONLY)
        try:
            if not dry:
                os.write(descriptor, str(value).encode())
        finally:
            os.close(descriptor)
    except OSError as error:
        if error.errno == errno.ENOENT:
            return "this kernel does not have it"
        if error.errno in (errno.EROFS, errno.EPERM, errno.EACCES):
            return "it is read-only here"
        raise
    return None


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "settings": {"type": "dict", "required": True},
            "path": {"type": "path", "default": SYSCTL_FILE},
        },
        supports_check_mode=True,
    )
    wanted, path = module.params["settings"], Path(module.params["path"])
    now = {name: " ".join((read(sysctl.place(name)) or "").split()) for name in wanted}
    before = read(path) or ""
    kept = sysctl.higher(wanted, now, before)
    differing = {
        name: value
        for name, value in wanted.items()
        if name not in kept and now[name] != str(value)
    }
    skipped = {}
    for name, value in differing.items():
        try:
            if reason := unavailable(name, value, module.check_mode):
                skipped[name] = reason
        except OSError as error:
            module.fail_json(
                msg=f"the kernel rejects {name} = {value} ({error.strerror}). Correct "
                "docker_engine_sysctl."
            )
    after = sysctl.file_for(wanted, kept, skipped)
    # Write the file last, because it tells the next run that nothing is left to do.
    if after != before and not module.check_mode:
        path.parent.mkdir(parents=True, exist_ok=True)
        private_files.write(path, after, private_files.PUBLIC)
    module.exit_json(
        changed=after != before or len(differing) > len(skipped),
        diff={"before": before, "after": after, "after_header": str(path)},
        kept=kept,
        unavailable=skipped,
        lines=[f"skipped the sysctl {name}: {why}." for name, why in skipped.items()]
        + [
            f"kept the sysctl {name} at {value}, above {wanted[name]}."
            for name, value in kept.items()
        ],
    )


if __name__ == "__main__":
    main()
