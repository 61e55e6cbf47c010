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
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import errno
import os
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

from ..module_utils.engine import private_files
from ..module_utils.engine.calls import Calls
from ..module_utils.engine.host import SYSCTL_FILE
from ..module_utils.engine.signatures import CallError
from ..module_utils.hosts import sysctl
from ..module_utils.hosts.system import read

calls = Calls()


@dataclass(frozen=True)
class Applied:
    changed: bool
    diff: dict[str, str]
    kept: dict[str, str]  # the limits that the host has set higher, with their values
    unavailable: dict[str, str]  # the settings that cannot be set, with the reasons
    lines: list[str]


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


@calls.add(supports_check_mode=True)
def apply(check_mode: bool, *, settings: Mapping[str, object]) -> Applied:
    path = Path(SYSCTL_FILE)
    now = {name: " ".join((read(sysctl.place(name)) or "").split()) for name in settings}
    before = read(path) or ""
    kept = sysctl.higher(settings, now, before)
    differing = {
        name: value
        for name, value in settings.items()
        if name not in kept and now[name] != str(value)
    }
    skipped = {}
    for name, value in differing.items():
        try:
            if reason := unavailable(name, value, check_mode):
                skipped[name] = reason
        except OSError as error:
            raise CallError(
                f"the kernel rejects {name} = {value} ({error.strerror}). Correct "
                "docker_engine_sysctl."
            ) from error
    after = sysctl.file_for(settings, kept, skipped)
    # Write the file last, because it tells the next run that nothing is left to do.
    if after != before and not check_mode:
        path.parent.mkdir(parents=True, exist_ok=True)
        private_files.write(path, after, private_files.PUBLIC)
    return Applied(
        changed=after != before or len(differing) > len(skipped),
        diff={"before": before, "after": after, "after_header": str(path)},
        kept=kept,
        unavailable=skipped,
        lines=[f"skipped the sysctl {name}: {why}." for name, why in skipped.items()]
        + [
            f"kept the sysctl {name} at {value}, above {settings[name]}."
            for name, value in kept.items()
        ],
    )


main = calls.serve

if __name__ == "__main__":
    main()
