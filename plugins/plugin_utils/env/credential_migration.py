# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find a stack's credentials, also where earlier versions have stored them.

All inventory files of a folder once shared one credentials folder, which preflight copies.

A secret's file once lacked the stack's name, and is read as it is. It cannot be renamed in advance:
any variable may look up a credential, so only that lookup knows which stack uses which file.
"""

import os
import shutil
from collections.abc import Collection
from pathlib import Path

from ...module_utils.credential import plan
from ...module_utils.credential.plan import (
    CLUSTER_FILE,
    HOSTS_FILE,
    KEY,
    PREVIOUS,
    REGISTRY,
    VARIABLES,
    Here,
    InUse,
)
from ..runtime import ignored_folders


def listed(folder: str | Path, stack: str, is_instance: bool) -> Here:
    """Return what a folder has for a stack. A further instance shares no secret with its origin."""
    files = set(os.listdir(folder)) if os.path.isdir(folder) else set()
    own = {name.removeprefix(f"{stack}.") for name in files if name.startswith(f"{stack}.")}
    if is_instance:
        shared = files & set(VARIABLES)
    else:
        shared = {name for name in files if name.removesuffix(PREVIOUS) not in own}
    return Here(str(folder), frozenset(own | shared), stack=stack, shared=frozenset(shared))


def migrated_folder(
    own: Path,
    stored: Path,
    stack: str,
    is_instance: bool,
    secrets: Collection[str],
    use: InUse,
    is_dry: bool,
) -> tuple[Path, list[str]]:
    """Return the folder to use, and a notice if `stored` was copied to the inventory's `own`.

    `stored` counts only if this cluster uses its values. It stays, as another cluster may need it.
    """
    if stored == own or own.exists() or not use:
        return own, []
    earlier = listed(stored, stack, is_instance)
    values = {
        REGISTRY: {"key": text_of(stored / "registry.key").rstrip() + "\n"},
        stack: {name: text_of(Path(earlier.path(name))).strip() for name in secrets},
    }
    if not plan.matches(values, text_of(stored / KEY).strip(), use):
        return own, []
    if is_dry:
        return stored, []
    _copy(stored, own)
    return own, [
        f"the credentials of this cluster were copied from {stored} to {own}: each inventory has a "
        f"folder of its own now. When every inventory beside this one has its copy, {stored} is "
        "not needed any more."
    ]


def _copy(source: Path, target: Path) -> None:
    part = target.with_name(f".{target.name}.part")
    if part.exists():  # an interrupted run left it
        shutil.rmtree(part)
    ignored_folders.ensure(part)
    for file in source.iterdir():
        if file.is_file() and file.name not in (CLUSTER_FILE, HOSTS_FILE):
            shutil.copy2(file, part)
    part.rename(target)


def text_of(path: Path) -> str:
    """Return a file's text, which is empty without the file."""
    return path.read_text(encoding="utf-8") if path.is_file() else ""
