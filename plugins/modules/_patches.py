#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _patches
short_description: "[PRIVATE] List, download and install package updates, except the engine's"
description: It never reboots the host.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from dataclasses import dataclass, replace
from pathlib import Path
from typing import Literal

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.calls import Calls, Changed
from ..module_utils.engine.signatures import CallError
from ..module_utils.engine.waiting import wait_until
from ..module_utils.hosts import auto_updates, patches, system, updates

LOCK_SECONDS = 600  # to wait for another program that holds a lock of apt

calls = Calls()


@dataclass(frozen=True)
class Updates:
    changed: bool
    pending: patches.Pending
    summary: str


@calls.add(supports_check_mode=True)
def list_pending() -> Updates:
    """Read the package lists without refreshing them. An error is a part of the result."""
    try:
        pending = patches.host_manager().pending()
    except patches.PackageError as error:
        pending = patches.Pending(error=str(error))
    return _report(False, pending)


@calls.add(supports_check_mode=True, errors=(patches.PackageError,))
def download(check_mode: bool, *, lock_timeout: int = LOCK_SECONDS) -> Updates:
    """Refresh the lists, also in a dry run, and fill the package cache."""
    manager = patches.host_manager()
    _wait_for_lock(lock_timeout)
    manager.refresh()
    pending = manager.pending()
    if pending.packages and not check_mode:
        manager.download()
    return _report(False, pending)


@calls.add(supports_check_mode=True, errors=(patches.PackageError,))
def install(check_mode: bool, *, lock_timeout: int = LOCK_SECONDS) -> Updates:
    """Install the updates, and keep held packages and edited configuration files.

    With apt, this removes old kernels and the installed downloads. dnf does that by itself.
    """
    manager = patches.host_manager()
    _wait_for_lock(lock_timeout)
    pending = manager.pending()
    if check_mode or not pending.packages:
        return _report(bool(pending.packages), pending)
    manager.install()
    return _report(True, manager.pending())


def _wait_for_lock(seconds: int) -> None:
    wait_until(lambda: not system.package_lock(), seconds, 2)


def _report(changed: bool, pending: patches.Pending) -> Updates:
    pending = replace(pending, reboot=patches.reboot_reason())
    return Updates(changed, pending, updates.summary(pending))


@calls.add(supports_check_mode=True)
def configure_automatic(
    module: AnsibleModule, *, mode: Literal["unmanaged", "nightly", "never"]
) -> Changed:
    """Keep unattended-upgrades and needrestart, or dnf-automatic, from restarting Docker.

    This installs none of them. `mode` says whether they install security updates, and `unmanaged`
    keeps the host's setting.
    """
    files = auto_updates.outdated_files(system.package_manager(), mode)
    for name, text in () if module.check_mode else files.items():
        draft = Path(module.tmpdir, "config")
        try:
            Path(name).parent.mkdir(parents=True, exist_ok=True)
            draft.write_text(text, encoding="utf-8")
        except OSError as error:
            raise CallError(f"{name} cannot be written: {error.strerror}") from error
        module.atomic_move(str(draft), name)
    # There is no diff, because dnf-automatic's file can hold a mail password.
    return Changed(bool(files))


main = calls.serve

if __name__ == "__main__":
    main()
