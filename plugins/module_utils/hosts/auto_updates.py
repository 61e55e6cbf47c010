# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Configure a host's automatic updates, so that they never restart Docker."""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

from . import system
from .system import DISTRIBUTION_PARTS, DOCKER_PARTS

# An upgrade of one of these packages can restart the engine.
ENGINE_PACKAGES = (*DOCKER_PARTS, *DISTRIBUTION_PARTS, "docker-ce-rootless-extras")
APT_CONFIG = "/etc/apt/apt.conf.d/99monsterstack-swarm"
NEEDRESTART_CONFIG = "/etc/needrestart/conf.d/monsterstack-swarm.conf"
DNF_CONFIG = "/etc/dnf/automatic.conf"
# The values of docker_engine_security_updates. The default, AUTO, chooses one of the others.
AUTO = "auto"
MODES = ("unmanaged", "nightly", "never")
UNITS = "/etc/systemd/system"

_APT_SWITCH = 'APT::Periodic::Unattended-Upgrade "1"'
_HEADER = "Written by monsterstack.swarm: edits are lost with its next run.\n"


@dataclass(frozen=True)
class Updater:
    """A distribution's program for automatic updates.

    By default, the distribution's own timed job `carrier` runs the script `installs`. A run then
    neither waits for the package nor fails on a server without a repository.
    """

    package: str
    program: str
    timers: tuple[str, ...]
    carrier: str
    installs: str

    @property
    def drop_in(self) -> dict[str, str]:
        """The file that adds the script to the carrier, by path."""
        command = f"/bin/sh -c 'test -e {self.program} || {{ {self.installs}; }}'"
        path = f"{UNITS}/{self.carrier}.service.d/monsterstack-swarm.conf"
        return {path: f"# {_HEADER}[Service]\nExecStartPre=-{command}\n"}


UPDATERS = {
    "apt": Updater(
        "unattended-upgrades",
        "/usr/bin/unattended-upgrade",
        ("apt-daily.timer", "apt-daily-upgrade.timer"),
        "apt-daily-upgrade",
        f'grep -q "Periodic::Unattended-Upgrade .1" {APT_CONFIG} || exit 0; apt-get update -qq; '
        "DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends "
        "-o DPkg::Lock::Timeout=600 unattended-upgrades",
    ),
    "dnf": Updater(
        "dnf-automatic",
        "/usr/bin/dnf-automatic",
        ("dnf-automatic.timer",),
        "dnf-makecache",
        f'grep -q "^apply_updates = yes" {DNF_CONFIG} && dnf -qy install dnf-automatic && '
        "systemctl enable --now dnf-automatic.timer",
    ),
}


@dataclass(frozen=True)
class Plan:
    """The role's work on one host, with the packages to install and the timers to start.

    `mode` is one of MODES, and `files` are drop-ins of systemd by path.
    """

    work: bool = False
    mode: str = "unmanaged"
    files: dict[str, str] = field(default_factory=dict)
    packages: list[str] = field(default_factory=list)
    timers: list[str] = field(default_factory=list)
    refusals: list[str] = field(default_factory=list)


def config_files(manager: str, mode: str, read: Callable[[str], str | None]) -> dict[str, str]:
    """Return the desired content of each configuration file, by path."""
    if manager == "apt":
        # The files also cover an unattended-upgrades or needrestart that is installed later.
        services = "$nrconf{override_rc}{qr(^(docker|containerd))} = 0;\n"
        return {APT_CONFIG: _apt_config(mode), NEEDRESTART_CONFIG: f"# {_HEADER}{services}"}
    current = read(DNF_CONFIG)
    if current is None and mode != "nightly":
        return {}
    # The package keeps a file that is there before it.
    return {DNF_CONFIG: _dnf_config(current or "", mode)}


def _apt_config(mode: str) -> str:
    lines = [f'Unattended-Upgrade::Package-Blacklist:: "{name}$";' for name in ENGINE_PACKAGES]
    lines.append('Unattended-Upgrade::Automatic-Reboot "false";')
    if mode == "nightly":
        jobs = ("Enable", "Update-Package-Lists", "Unattended-Upgrade")
        lines += [f'APT::Periodic::{job} "1";' for job in jobs]
    elif mode == "never":
        lines.append('APT::Periodic::Unattended-Upgrade "0";')
    return f"// {_HEADER}" + "".join(f"{line}\n" for line in lines)


def _dnf_config(text: str, mode: str) -> str:
    """Edit the host's own file, because dnf-automatic reads no drop-in files."""
    current = _find_option(text, "excludepkgs")
    excluded = current[1].replace(",", " ").split() if current else []
    text = _set_option(
        text, "base", "excludepkgs", " ".join(dict.fromkeys([*excluded, *DOCKER_PARTS]))
    )
    options = {"reboot": "never"}
    if mode == "nightly":
        options |= {"upgrade_type": "security", "apply_updates": "yes"}
    elif mode == "never":
        options["apply_updates"] = "no"
    for name, value in options.items():
        text = _set_option(text, "commands", name, value)
    return text


def _find_option(text: str, name: str) -> re.Match[str] | None:
    """Match an option; the first group is its value, with any continuation lines."""
    return re.search(rf"(?m)^{name}[ \t]*=(.*(?:\n[ \t]+\S.*)*)", text)


def _set_option(text: str, section: str, name: str, value: str) -> str:
    line = f"{name} = {value}"
    if option := _find_option(text, name):
        return text[: option.start()] + line + text[option.end() :]
    if heading := re.search(rf"(?m)^\[{section}\].*", text):
        return f"{text[: heading.end()]}\n{line}{text[heading.end() :]}"
    return f"{text}\n[{section}]\n{line}\n"


def outdated_files(manager: str, mode: str) -> dict[str, str]:
    """Return the configuration files that differ on this host, with their desired content."""
    desired = config_files(manager, mode, system.read)
    return {path: text for path, text in desired.items() if system.read(path) != text}


def gather(manager: str) -> dict[str, Any] | None:
    """Return host_info's fact `auto_updates`, or None for an unknown package manager."""
    if manager not in UPDATERS:
        return None
    updater = UPDATERS[manager]
    timers = dict.fromkeys([*updater.timers, f"{updater.carrier}.timer"])
    return {
        "modes": [mode for mode in MODES if not outdated_files(manager, mode)],
        "installed": os.path.exists(updater.program),
        "scheduled": all(_is_enabled(timer) and not _is_masked(timer) for timer in updater.timers),
        "turned_on": _APT_SWITCH in (system.read(APT_CONFIG) or ""),
        "prepared": all(system.read(path) == text for path, text in updater.drop_in.items()),
        "disabled_timers": [
            timer
            for timer in timers
            if os.path.exists(f"/lib/systemd/system/{timer}")
            and not (_is_enabled(timer) or _is_masked(timer))
        ],
    }


def _is_enabled(timer: str) -> bool:
    return os.path.exists(f"{UNITS}/timers.target.wants/{timer}")


def _is_masked(timer: str) -> bool:
    return os.path.realpath(f"{UNITS}/{timer}") == os.devnull


def plan(facts: Mapping[str, Any], mode: object) -> Plan:
    """Plan the work from host_info's result and the value of docker_engine_security_updates."""
    setting = f"docker_engine_security_updates is '{mode}'"
    if mode not in (AUTO, *MODES):
        return Plan(refusals=[f"{setting}. Set it to one of {AUTO}, {', '.join(MODES)}."])
    state = facts.get("auto_updates")
    if not state:
        refusal = f"{setting}, but the host has neither apt nor dnf. Set it to unmanaged there."
        return Plan(refusals=[] if mode in (AUTO, "unmanaged") else [refusal])
    if mode == AUTO:
        return _plan_default(facts, state)
    if mode != "nightly":
        return Plan(work=mode not in state["modes"], mode=str(mode))
    updater = UPDATERS[facts["os"]["package_manager"]]
    return Plan(
        work=not (mode in state["modes"] and state["installed"] and state["scheduled"]),
        mode="nightly",
        packages=[] if state["installed"] else [updater.package],
        timers=list(updater.timers),
    )


def _plan_default(facts: Mapping[str, Any], state: Mapping[str, Any]) -> Plan:
    """Turn the updates on for a host that is in no swarm yet. A masked timer stays masked."""
    if facts["swarm"]["state"] != "inactive":
        mode = "nightly" if state.get("turned_on") else "unmanaged"
        return Plan(work=mode not in state["modes"], mode=mode)
    updater = UPDATERS[facts["os"]["package_manager"]]
    files = {} if state["installed"] or state["prepared"] else updater.drop_in
    timers = list(state["disabled_timers"])
    is_written = "nightly" in state["modes"]
    return Plan(bool(files or timers) or not is_written, "nightly", files, timers=timers)
