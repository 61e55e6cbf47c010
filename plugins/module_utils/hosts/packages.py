# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which packages a host needs for its engine, and from where.

A `distribution` is one release's entry in roles/docker_engine/vars, `seen` the result of host_info.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from . import versions
from .system import DISTRIBUTION_PARTS, DOCKER_ENGINE, DOCKER_PARTS, OWN_SOURCES

DOCKER_BUILDX = "docker-buildx-plugin"
_ORIGINS = {"docker-ce": "docker", "docker.io": "distribution"}


@dataclass(frozen=True)
class Request:
    """The role's inputs about packages. Empty lists stand for the distribution's own."""

    source: str = "auto"
    version: str = ""
    packages: Sequence[str] = ()
    python_packages: Sequence[str] = ()
    builds: bool = False
    firewall: bool = False


@dataclass(frozen=True)
class Packages:
    """The installation plan. `source` is the engine's origin, or present if it is unmanaged."""

    source: str
    missing: list[str] = field(default_factory=list)
    engine: str = ""
    pip: bool = False
    repository: bool = False
    refusals: list[str] = field(default_factory=list)
    kernel_modules: str = ""


def origin(seen: Mapping[str, Any]) -> str:
    """Where the installed engine is from: docker, distribution, or present for anything else."""
    return _ORIGINS.get(seen.get("engine_package") or "", "present")


def plan(seen: Mapping[str, Any], distribution: Mapping[str, Any], request: Request) -> Packages:
    """Return the packages that a host lacks. An installed engine keeps its source and version."""
    commands, system = seen.get("commands") or {}, (seen.get("os") or {}).get("pretty_name")
    refusals = _bad_inputs(request)
    wanted: list[str] = []
    if seen["engine"]["installed"]:
        source = "present" if request.source == "present" or not distribution else origin(seen)
        if not commands.get("docker", True):
            wanted += _engine(source, distribution)[1:]
    else:
        source = request.source
        if source == "auto":
            own = request.packages or not distribution
            source = "distribution" if own else distribution["source"]
        given = request.packages if source == "distribution" else ()
        wanted += given or _engine(source, distribution)
        if source == "present":
            refusals.append(
                "it has no Docker Engine, and docker_engine_source is present. Install one, or "
                "remove docker_engine_source."
            )
        elif not wanted:
            refusals.append(
                f"{system or 'its system'} has no packages of Docker Engine. Set "
                "docker_engine_source: docker."
            )
    new = not seen["engine"]["installed"]
    if (new and not request.packages) or (request.builds and not commands.get("buildx", True)):
        buildx = {"docker": DOCKER_BUILDX, "distribution": distribution.get("buildx")}.get(source)
        if buildx:
            wanted += [buildx] if buildx not in wanted else []
        # A running cluster may already have all its images, and then needs no buildx.
        elif request.builds and not (refusals or request.packages or _in_swarm(seen)):
            refusals.append(
                "images are built on the managers, and its Docker has no buildx. Install the "
                "buildx plugin there, or take Docker's packages (docker_engine_source: docker, on "
                "a host without an engine), or build elsewhere and pass -e build=false."
            )
    modules = _kernel_modules(seen, distribution) if new and wanted else ""
    wanted += [modules] if modules else []
    # The engine's packages only recommend it. Under a running engine it would confine old services.
    is_idle = (seen.get("kernel_features") or {}).get("idle_apparmor")
    if new and wanted and is_idle and distribution.get("package_manager") == "apt":
        wanted.append("apparmor")
    from_docker = source == "docker" and bool(wanted)
    lacking = [name for name, there in seen["python_libraries"].items() if not there]
    if lacking:
        wanted += request.python_packages or distribution.get("python") or ()
    if request.firewall and not commands["nft"]:
        wanted.append("nftables")
    if (lacking or wanted) and not distribution:
        what = ", ".join([*wanted, *(f"the Python library {name}" for name in lacking)])
        refusals.append(f"it has neither apt nor dnf, and lacks {what}. Install that there.")
    return Packages(
        source=source,
        missing=wanted,
        engine=wanted[0] if new and wanted and wanted[0] in _ORIGINS else "",
        pip=bool(lacking and distribution.get("pip") and not request.python_packages),
        repository=from_docker and manages_repository(seen),
        refusals=refusals,
        kernel_modules=modules,
    )


def _kernel_modules(seen: Mapping[str, Any], distribution: Mapping[str, Any]) -> str:
    """Return the package with the running kernel's iptables modules, if the host lacks them.

    The newest kernel's package would need a reboot. IPVS and ESP are in kernel-modules-core.
    """
    package = distribution.get("kernel_modules")
    if not package or (seen.get("kernel_features") or {}).get("xtables"):
        return ""
    version, _plus, variant = seen["kernel"].partition("+")  # such as 6.12.0-55.el10.aarch64+64k
    if variant:
        package = package.replace("kernel", f"kernel-{variant}", 1)
    return f"{package}-{version}"


def manages_repository(seen: Mapping[str, Any]) -> bool:
    """Return whether the role sets up Docker's repository; apt fails if it is listed twice."""
    files = seen.get("docker_sources") or []
    return any(file in OWN_SOURCES for file in files) or not (files or origin(seen) == "docker")


def _in_swarm(seen: Mapping[str, Any]) -> bool:
    return bool(seen["swarm"]["state"] != "inactive")


def _engine(source: str, distribution: Mapping[str, Any]) -> list[str]:
    if source == "docker":
        return [*DOCKER_ENGINE, "containerd.io"]
    return list(distribution.get("packages") or ()) if source == "distribution" else []


def _bad_inputs(request: Request) -> list[str]:
    if request.version and not versions.is_pin(request.version):
        return [f'docker_engine_version is {request.version!r}. Write "28", "28.5" or "28.5.2".']
    return []


def pinned(names: Sequence[str], version: str, manager: str) -> list[str]:
    """Return the package names for apt or dnf, with the engine's packages pinned to `version`.

    Docker's engine and client share one version string with apt; with dnf their epochs differ.
    """
    if not version:
        return list(names)
    suffix = f"={version}" if manager == "apt" else f"-{version.rpartition(':')[2]}"
    engine = DOCKER_ENGINE if names[0] in DOCKER_ENGINE else names[:1]
    return [name + suffix * (name in engine) for name in names]


@dataclass(frozen=True)
class Upgrade:
    """The upgrade plan. `source` is the packages' origin; present leaves the engine alone. The
    `engine` packages get the chosen version, and `others` their newest. `remove` has the old
    source's packages if the inventory changes the source."""

    source: str
    engine: list[str] = field(default_factory=list)
    others: list[str] = field(default_factory=list)
    remove: list[str] = field(default_factory=list)
    repository: bool = False
    refusals: list[str] = field(default_factory=list)


def upgrade(seen: Mapping[str, Any], distribution: Mapping[str, Any], request: Request) -> Upgrade:
    """Plan an upgrade. The source changes only if the inventory names another one."""
    now = origin(seen)
    source = now if request.source == "auto" else request.source
    if "present" in (now, source) or not distribution or not _engine(source, distribution):
        return Upgrade("present")
    parts = {"docker": DOCKER_PARTS, "distribution": DISTRIBUTION_PARTS}
    if source == "docker":
        engine, others = list(DOCKER_ENGINE), list(DOCKER_PARTS[2:])
    else:
        engine = _engine(source, distribution)[:1]
        own = [*distribution["packages"][1:], distribution.get("buildx"), "containerd", "runc"]
        others = [name for name in own if name]
    return Upgrade(
        source=source,
        engine=engine,
        others=others,
        remove=list(parts[now]) if source != now else [],
        repository=source == "docker" and manages_repository(seen),
        refusals=_bad_inputs(request),
    )


def offered(listing: Sequence[str]) -> list[str]:
    """The versions in the lines of `apt-cache madison`, or of `dnf repoquery` with one a line."""
    return [line.split("|")[1].strip() if "|" in line else line.strip() for line in listing]


def engine_release(
    listing: Sequence[str],
    names: Sequence[str],
    manager: str,
    pin: str = "",
    encrypted: bool = True,
    installed: str | None = None,
) -> dict[str, Any]:
    """Choose the engine version to install from a repository listing, with its packages."""
    try:
        chosen = versions.choose(offered(listing), str(pin), encrypted)
    except ValueError as error:
        return {"version": "", "packages": [], "problem": str(error), "older": False}
    new, running = (versions.parse(text or "") or (0, 0, 0) for text in (chosen, installed))
    return {
        "version": versions.dotted(new),
        "packages": pinned(names, chosen, manager),
        "problem": "",
        "older": new < running,
    }
