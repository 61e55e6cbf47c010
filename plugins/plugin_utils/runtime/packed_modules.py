# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keep the packed modules of a release between runs.

Ansible parses and zips a module with all its imports once in each run, and keeps the result in the
run's temporary folder. If it ever keeps it elsewhere, nothing is found there and nothing changes.
"""

import atexit
import hashlib
import os
import shutil
from contextlib import suppress
from functools import cache, partial
from pathlib import Path

from ansible import constants, release

from ..bytecode import Cache
from ..controller_cache import cache_folder

MODULES = ("_host_info", "_release_begin", "_release_step", "_release_act", "stack_verdict")
MOST_VERSIONS = 8


@cache
def reuse() -> None:
    """Give this run the modules of earlier ones, and keep its own when it ends."""
    plugins, root = Path(__file__).parents[2], Path(cache_folder("modules"))
    packed = Path(constants.DEFAULT_LOCAL_TMP, "ansiballz_cache")
    version = version_of(plugins)
    exchange(root / version, packed)

    def keep() -> None:
        if version_of(plugins) == version:  # else a file was edited during the run
            exchange(root / version, packed)
        _remove_old(root)

    atexit.register(keep)


def version_of(plugins: Path) -> str:
    """Return a name that changes with Ansible, and with any file that a module may import."""
    parts = [release.__version__, release.__file__]
    for top in ("modules", "module_utils"):
        for folder, _folders, names in os.walk(plugins / top):
            for name in names:
                if name.endswith(".py"):
                    with suppress(OSError):
                        status = os.stat(f"{folder}/{name}")
                        parts.append(f"{folder}/{name} {status.st_size} {status.st_ctime_ns}")
    return hashlib.sha256(os.fsencode("\n".join(sorted(parts)))).hexdigest()[:32]


def exchange(kept: Path, packed: Path) -> None:
    """Copy each module into the folder that lacks it."""
    store = Cache(str(kept))
    for module in MODULES:
        with suppress(OSError):
            files = store.get("module", module.encode(), partial(_read, packed, module))
            packed.mkdir(exist_ok=True)
            for name, content in files.items():
                if not (packed / name).exists():
                    (part := packed / f"{name}-part").write_bytes(content)
                    part.replace(packed / name)


def _read(packed: Path, module: str) -> dict[str, bytes]:
    """Raises OSError if this run has not packed the module."""
    files = {}
    for file in packed.glob(f"*monsterstack.swarm.plugins.modules.{module}-*"):
        if not file.name.endswith((".lock", "-part")):
            files[file.name] = file.read_bytes()
    if not files:
        raise FileNotFoundError(module)
    return files


def _remove_old(root: Path) -> None:
    with suppress(OSError):
        versions = sorted(root.iterdir(), key=os.path.getmtime) if root.is_absolute() else []
        for folder in versions[:-MOST_VERSIONS]:
            shutil.rmtree(folder)
