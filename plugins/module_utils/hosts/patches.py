# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""List and install a host's package updates, except the engine's, and detect a pending reboot."""

from __future__ import annotations

import glob
import os
import re
import tempfile
import time
from dataclasses import dataclass, field
from pathlib import Path

from ..engine import commands
from .auto_updates import ENGINE_PACKAGES
from .system import package_manager, read

_DELETED_CODE = re.compile(r"(?m) r-xp .* /(usr|lib|lib64|bin|sbin)/.* \(deleted\)$")
# A container's control group is a scope, so it does not match.
_SYSTEM_UNIT = re.compile(r"(?m):/(?:system\.slice/)?([^/\n]+\.service|init\.scope)$")
# A kernel's image, modules, headers and tools have its version in their names.
_UNUSED_KERNEL = re.compile(r"(?m)^(?:Remv|Purg) (linux-\S*\d+\.\d+\S*)")


class PackageError(Exception):
    """The package manager failed."""


@dataclass(frozen=True)
class Pending:
    """The updates and the reboot that a host waits for."""

    packages: list[str] = field(default_factory=list)  # what a patch installs
    security: list[str] = field(default_factory=list)  # the security updates among `packages`
    engine: list[str] = field(default_factory=list)  # what only an engine upgrade installs
    held: list[str] = field(default_factory=list)  # on hold, or in conflict with another package
    reboot: str = ""  # the reason, if a reboot is needed
    lists_days: int | None = None  # the age of the package lists, if the host has any
    error: str = ""  # the reason, if the updates cannot be listed


def _run(*command: str) -> str:
    """Return a command's output. Raises PackageError."""
    settings = ["LC_ALL=C", "DEBIAN_FRONTEND=noninteractive", "NEEDRESTART_SUSPEND=1"]
    code, output, errors = commands.run(["env", *settings, *command])
    if code:
        cause = " ".join((errors or output).strip().splitlines()[-5:])
        # A repository's URL can hold a login.
        raise PackageError(f"{command[0]} failed: {re.sub(r'://[^/ ]+@', '://', cause)}")
    return output


def _age_in_days(paths: list[str]) -> int | None:
    """Return the days since the last of these files changed."""
    ages = [time.time() - os.stat(path).st_ctime for path in paths]
    return max(0, int(min(ages) // 86400)) if ages else None


class Apt:
    """Updates on Debian and Ubuntu. Every method raises PackageError."""

    def refresh(self) -> None:
        _run("apt-get", "update", "--error-on=any")

    def download(self) -> None:
        self._upgrade("--download-only")

    def install(self) -> None:
        self._remove_old_kernels()  # /boot may have no space for another one
        names = re.findall(r"(?m)^Inst ([^\s:]+)", self._upgrade("--simulate"))
        self._upgrade("-oDpkg::Options::=--force-confdef", "-oDpkg::Options::=--force-confold")
        self._remove_old_kernels()
        self._remove_downloads(names)

    def pending(self) -> Pending:
        offered = self._origins(_run("apt-get", "--simulate", "--ignore-hold", "dist-upgrade"))
        origins = self._origins(self._upgrade("--simulate")) if offered else {}
        lists = glob.glob("/var/lib/apt/lists/*_Packages*")
        # A refresh changes this directory even if no list is new.
        lists += glob.glob("/var/lib/apt/lists/partial") if lists else []
        return Pending(
            packages=sorted(origins),
            security=sorted(name for name in origins if "-security" in origins[name].lower()),
            engine=sorted(offered.keys() & ENGINE_PACKAGES),
            held=sorted(offered.keys() - origins.keys() - set(ENGINE_PACKAGES)),
            lists_days=_age_in_days(lists),
        )

    @staticmethod
    def _remove_old_kernels() -> None:
        """Purge the kernels that `apt-get autoremove` would remove, but not its other packages.

        apt keeps the running kernel, the newest one, and those that are held or installed by name.
        """
        if unused := _UNUSED_KERNEL.findall(_run("apt-get", "--simulate", "autoremove")):
            _run("apt-get", "purge", "--yes", "--no-auto-remove", *unused)

    @staticmethod
    def _remove_downloads(names: list[str]) -> None:
        """Remove all versions of these packages from apt's cache, which apt-get never empties."""
        setting = _run("apt-config", "shell", "CACHE", "Dir::Cache::archives/d")
        for folder in re.findall("'(/.*)'", setting):
            for file in Path(folder).glob("*.deb"):
                if file.name.partition("_")[0] in names:
                    file.unlink(missing_ok=True)

    @staticmethod
    def _origins(simulation: str) -> dict[str, str]:
        """Return the new version and archive of each package that a simulation upgrades."""
        return dict(re.findall(r"(?m)^Inst (\S+) \[\S+\] \((.*)\)", simulation))

    @staticmethod
    def _upgrade(*options: str) -> str:
        """Upgrade with the engine pinned. Unlike a hold, the pin cannot outlive a killed run."""
        pin = f"Package: {' '.join(ENGINE_PACKAGES)}\nPin: version *\nPin-Priority: -1\n\n"
        with tempfile.NamedTemporaryFile("w", encoding="utf-8") as preferences:
            preferences.write(pin + (read("/etc/apt/preferences") or ""))
            preferences.flush()
            pinned = f"-oDir::Etc::Preferences={preferences.name}"
            return _run("apt-get", "upgrade", "--yes", "--with-new-pkgs", pinned, *options)


class Dnf:
    """Updates on Rocky Linux and AlmaLinux. Every method raises PackageError."""

    _UPGRADE = ("dnf", "--assumeyes", "upgrade", f"--exclude={','.join(ENGINE_PACKAGES)}")

    def refresh(self) -> None:
        _run("dnf", "--quiet", "--refresh", "makecache")

    def download(self) -> None:
        _run(*self._UPGRADE, "--downloadonly")

    def install(self) -> None:
        _run(*self._UPGRADE)

    def pending(self) -> Pending:
        offered = self._upgrades()
        packages = offered.difference(ENGINE_PACKAGES)
        return Pending(
            packages=sorted(packages),
            security=sorted(packages & self._upgrades("--security")) if packages else [],
            engine=sorted(offered - packages),
            lists_days=_age_in_days(glob.glob("/var/cache/dnf/*/repodata/*")),
        )

    @staticmethod
    def _upgrades(*options: str) -> set[str]:
        query = ("repoquery", "--upgrades", "--queryformat=%{name}")
        return set(_run("dnf", "--quiet", "--cacheonly", *query, *options).split())


def host_manager() -> Apt | Dnf:
    """Return the host's package manager. Raises PackageError."""
    name = package_manager()
    if not name:
        raise PackageError("the host has neither apt nor dnf")
    return Apt() if name == "apt" else Dnf()


def reboot_reason(root: Path = Path("/")) -> str:
    """Return why the host needs a reboot, or "". A reboot clears each of the reasons."""
    if (root / "run/reboot-required").exists():
        return "an installed update requires it"
    boot = re.search(r"(?m)^btime (\d+)", read(root / "proc/stat") or "")
    if boot and any(path.lstat().st_ctime > int(boot[1]) for path in root.glob("boot/vmlinuz-*")):
        return "a kernel was installed since the last boot"
    units = set()
    for process in root.glob("proc/[0-9]*"):
        unit = _SYSTEM_UNIT.search(read(process / "cgroup") or "")
        if unit and _DELETED_CODE.search(read(process / "maps") or ""):
            units.add(unit[1])
    return f"replaced code still runs in {', '.join(sorted(units))}" if units else ""
