# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Inspect a host's packages, its kernel features and the state of cloud-init."""

from __future__ import annotations

import glob
import os
import re
import shutil
from pathlib import Path
from typing import Any

from ..engine import commands

# The names in Docker's own repository, for apt and dnf alike; the engine comes first.
DOCKER_ENGINE = ("docker-ce", "docker-ce-cli")
DOCKER_PARTS = (*DOCKER_ENGINE, "containerd.io", "docker-buildx-plugin")
DISTRIBUTION_PARTS = ("docker.io", "docker-cli", "docker-buildx", "containerd", "runc")
# Where the role docker_engine lists Docker's repository.
OWN_SOURCES = (
    "/etc/apt/sources.list.d/monsterstack-swarm-docker.sources",
    "/etc/yum.repos.d/monsterstack-swarm-docker.repo",
)
_SOURCES = ("/etc/apt/sources.list", "/etc/apt/sources.list.d/*", "/etc/yum.repos.d/*")
_LOCKS = (
    "/var/lib/dpkg/lock-frontend",
    "/var/lib/dpkg/lock",
    "/var/lib/apt/lists/lock",
    "/var/cache/apt/archives/lock",
)
_PLUGINS = ("/usr/lib*", "/usr/local/lib*")
_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"


def read(path: Path | str) -> str | None:
    """Return a file's text, or None if the file is missing or unreadable."""
    try:
        return Path(path).read_text(encoding="utf-8", errors="replace")
    except OSError:
        return None


def _run(*command: str) -> tuple[int, str, str]:
    return commands.run(["env", f"PATH={_PATH}", "LC_ALL=C", *command])


def package_manager() -> str:
    """Return "apt", "dnf" or "". If both are installed, the distribution's own wins."""
    names = ("dnf", "apt") if os.path.exists("/etc/redhat-release") else ("apt", "dnf")
    return next((name for name in names if os.path.exists(f"/usr/bin/{name}")), "")


def engine_package() -> str | None:
    """The package that dockerd belongs to, where that is docker-ce or docker.io."""
    for name in ("docker-ce", "docker.io"):
        # The list of a package that was removed has its configuration files alone.
        if "bin/dockerd\n" in (read(f"/var/lib/dpkg/info/{name}.list") or ""):
            return name
    if os.path.exists("/usr/bin/rpm") and _run("rpm", "--quiet", "--query", "docker-ce")[0] == 0:
        return "docker-ce"
    return None


def has_buildx() -> bool:
    """Whether Docker's client finds the plugin, in the places where it looks."""
    folders = [f"{prefix}/docker" for prefix in _PLUGINS] + [os.path.expanduser("~/.docker")]
    return any(glob.glob(f"{folder}/cli-plugins/docker-buildx") for folder in folders)


def docker_sources() -> list[str]:
    """The files that list Docker's repository, or a mirror of it."""
    named = re.compile(r"^[^#\n]*(docker\.com|/docker-ce)/linux/", re.MULTILINE)
    return sorted(
        path
        for pattern in _SOURCES
        for path in glob.glob(pattern)
        if path.endswith((".list", ".sources", ".repo"))
        and (path in OWN_SOURCES or named.search(read(path) or ""))
    )


def cloud_init_runs(folder: str = "/run/cloud-init") -> bool:
    """Whether cloud-init has begun this boot's work and not ended it."""
    return os.path.exists(f"{folder}/status.json") and not os.path.exists(f"{folder}/result.json")


def lock_holder(locks: str, files: dict[str, str]) -> int | None:
    """The process that locks one of `files` ({MAJOR:MINOR:INODE: path}), by proc_locks(5)."""
    for fields in map(str.split, locks.splitlines()):
        if len(fields) > 5 and fields[1] != "->" and fields[5] in files:
            return int(fields[4])
    return None


def package_lock() -> str | None:
    """The name of the program that holds a lock of apt, if one does."""
    files = {}
    for path in filter(os.path.exists, _LOCKS):
        state = os.stat(path)
        files[f"{os.major(state.st_dev):02x}:{os.minor(state.st_dev):02x}:{state.st_ino}"] = path
    pid = lock_holder(read("/proc/locks") or "", files)
    return None if pid is None else (read(f"/proc/{pid}/comm") or "another program").strip()


def is_loadable(code: int, plan: str) -> bool:
    """Whether `modprobe --show-depends` would load a module; an `install` line can ban it."""
    last = plan.strip().rpartition("\n")[2]
    return code == 0 and not re.fullmatch(r"install +(/usr)?(/bin/)?(false|true) *", last)


def esp_answer(code: int, error: str) -> bool | None:
    """Infer ESP support from an attempt to add an association; None if it is inconclusive."""
    if code == 0:
        return True
    return False if re.search(r"type not found|Protocol not supported", error) else None


def kernel_features() -> dict[str, Any]:
    """{ipvs, esp, xtables}: whether the kernel has them or can load them; None if not known.

    `stacks_apparmor`: whether the kernel adds `unconfined` to each container's AppArmor profile.
    `idle_apparmor`: see lacks_apparmor_parser.
    """

    def has(module: str, sign: str) -> bool:
        return os.path.exists(sign) or is_loadable(*_run("modprobe", "--show-depends", module)[:2])

    esp: bool | None = has("esp4", "/sys/module/esp4")
    if not esp:
        # ESP may be built in, or loaded on a container's host. Test it in a temporary namespace.
        state = [
            "src",
            "192.0.2.1",
            "dst",
            "192.0.2.2",
            "proto",
            "esp",
            "spi",
            "256",
            "aead",
            "rfc4106(gcm(aes))",
        ]
        add = ["ip", "xfrm", "state", "add", *state, "0x" + "00" * 20, "64"]
        code, _out, error = _run("unshare", "--net", *add)
        esp = esp_answer(code, error)
    xtables = has("xt_addrtype", "/sys/module/xt_addrtype")
    restricted = read("/proc/sys/kernel/apparmor_restrict_unprivileged_unconfined") or ""
    return {
        "ipvs": has("ip_vs", "/proc/net/ip_vs"),
        "esp": esp,
        "xtables": xtables,
        "stacks_apparmor": restricted.strip() == "1",
        "idle_apparmor": lacks_apparmor_parser(),
    }


def lacks_apparmor_parser() -> bool:
    """Return whether the kernel has AppArmor, but the engine cannot load its profile.

    The engine then confines no container, and still reports the profile for each.
    """
    is_enabled = os.path.exists("/sys/kernel/security/apparmor")
    return is_enabled and not os.path.exists("/sbin/apparmor_parser")


def free_bytes(path: Path | str) -> int:
    """Return the free space at a path, or at its nearest existing parent."""
    existing = Path(path)
    while not existing.exists() and existing != existing.parent:
        existing = existing.parent
    return shutil.disk_usage(existing).free
