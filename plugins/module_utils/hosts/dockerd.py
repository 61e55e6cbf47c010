# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Determine the state and the settings of dockerd, also when it does not respond."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

# The engine's default data folder.
DATA_ROOT = "/var/lib/docker"


def containerd_root(config: str | None) -> str:
    """Return containerd's data folder: the top-level key `root` of its config.toml."""
    for line in (config or "").splitlines():
        if line.lstrip().startswith("["):
            break
        if match := re.fullmatch(r"""\s*root\s*=\s*["']([^"']+)["']\s*(#.*)?""", line):
            return match[1]
    return "/var/lib/containerd"


def parse_daemon_json(text: str | None) -> tuple[dict[str, Any] | None, str | None]:
    """Parse daemon.json into (settings or None, error or None)."""
    if text is None or not text.strip():
        return None, None
    try:
        value = json.loads(text)
    except ValueError as error:
        return None, f"it is not JSON: {error}"
    if not isinstance(value, dict):
        return None, "it is not a JSON object"
    return value, None


def parse_unit(text: str) -> dict[str, str]:
    """Parse the output of `systemctl show` into {property: value}."""
    lines = (line.partition("=") for line in text.splitlines())
    return {key: value for key, separator, value in lines if separator}


def journal_lines(text: str, most: int = 2) -> list[str]:
    """Return the last distinct lines of dockerd's journal that can explain a failed start.

    Every attempt repeats the cause, in a line without a time or with the level fatal. Warnings
    before it date from when the engine was healthy.
    """
    noise = "environment variable evaluates to an empty string"
    lines = [line.strip()[:300] for line in text.splitlines() if noise not in line]
    causes = [line for line in lines if not line.startswith("time=") or "level=fatal" in line]
    return list(dict.fromkeys(line for line in reversed(causes or lines) if line))[:most][::-1]


def engine_state(installed: bool, answers: bool, unit: Mapping[str, str]) -> str:
    """Return an engine's state: absent, running, stopped, starting, failed, hung or silent.

    `unit` has the properties of docker.service. systemd lists a dockerd under SIGSTOP as active,
    and one with an invalid daemon.json as "activating (auto-restart)" between its three attempts.
    `silent` means that the cause is unknown.
    """
    if answers:
        return "running"
    if not installed:
        return "absent"
    active, sub = unit.get("ActiveState", ""), unit.get("SubState", "")
    if active == "activating":
        return "failed" if sub == "auto-restart" else "starting"
    known = {"active": "hung", "failed": "failed", "inactive": "stopped", "deactivating": "stopped"}
    return known.get(active, "silent")


# The problem and the remedy for each state. No remedy touches data.
_PROBLEMS = {
    "stopped": ("its Docker Engine is stopped", "Run site.yml, which starts it."),
    "starting": ("its Docker Engine is still starting", "Wait a minute, then run this again."),
    "failed": (
        "its Docker Engine cannot start",
        "Fix the error in its journal ('journalctl -u docker -n 50' on that node), then run "
        "site.yml.",
    ),
    "hung": (
        "its Docker Engine runs and does not respond",
        "On it: journalctl -u docker -n 50; systemctl restart docker restarts it.",
    ),
    "silent": (
        "its Docker Engine does not respond",
        "On it: systemctl status docker; journalctl -u docker -n 50.",
    ),
}


def engine_problem(state: str, journal: Iterable[str]) -> tuple[str | None, str | None]:
    """Return (problem, remedy) for an engine's state and journal, or (None, None)."""
    if state not in _PROBLEMS:
        return None, None
    problem, remedy = _PROBLEMS[state]
    cause = " / ".join(journal)
    return f"{problem}: {cause}" if cause else problem, remedy


def data_roots(daemon_json: str | None, units: Iterable[str]) -> list[str]:
    """Return the possible data folders of an unresponsive engine, the likeliest first.

    `daemon_json` may be invalid JSON. `units` has the texts of docker.service and its drop-ins,
    whose command line wins.
    """
    found: list[str] = []
    for unit in units:
        found += re.findall(r"(?:--data-root|--graph|-g)[= ]+[\"']?(/[^\s\"']+)", unit)
    found.reverse()  # what systemd reads last counts
    found += re.findall(r"\"data-root\"\s*:\s*\"(/[^\"]*)\"", daemon_json or "")
    return list(dict.fromkeys([*found, DATA_ROOT]))


# Flags of dockerd whose keys in daemon.json have another name.
_KEYS = {
    "graph": "data-root",  # until Docker 20.10
    "log-opt": "log-opts",
    "registry-mirror": "registry-mirrors",
    "insecure-registry": "insecure-registries",
}


def flags_of(command_line: str) -> list[str]:
    """Return the keys of daemon.json that dockerd's /proc/PID/cmdline sets as flags."""
    words = [word.partition("=")[0] for word in command_line.split("\0")]
    words = ["--graph" if word == "-g" else word for word in words]
    names = [word.removeprefix("--") for word in words if word.startswith("--")]
    return sorted({_KEYS.get(name, name) for name in names})


def summarise_engine(
    info: Mapping[str, Any] | None,
    *,
    installed: bool,
    unit: Mapping[str, str],
    journal: Sequence[str],
    daemon_json: str | None,
    data_root: str,
    error: str | None,
    api_version: str | None = None,
    min_api_version: str | None = None,
    containerd: str | None = None,
    settings_unread: bool = False,
    command_line: str = "",
) -> dict[str, Any]:
    """Return host_info's `engine`. `info` is /info, or None if the engine does not respond.

    `settings_unread` means that daemon.json changed after the engine started, and `next_root` is
    the data's folder once it is read.
    """
    settings, problem = parse_daemon_json(daemon_json)
    reported = info or {}
    state = engine_state(installed, info is not None, unit)
    trouble, remedy = engine_problem(state, journal)
    return {
        "installed": installed or info is not None,
        "running": info is not None,
        "state": state,
        "problem": trouble,
        "remedy": remedy,
        "version": reported.get("ServerVersion"),
        "api_version": api_version if info is not None else None,
        "min_api_version": min_api_version,
        "containerd_root": containerd_root(containerd),
        "firewall_backend": (reported.get("FirewallBackend") or {}).get("Driver")
        or (settings or {}).get("firewall-backend"),
        # The proxy's address is omitted, because it may contain a password.
        "proxy": {
            "https": bool(reported.get("HttpsProxy")),
            "no_proxy": reported.get("NoProxy") or "",
        },
        "live_restore": bool(
            reported.get("LiveRestoreEnabled", (settings or {}).get("live-restore"))
        ),
        "data_root": reported.get("DockerRootDir") or data_root,
        "next_root": os.path.realpath((settings or {}).get("data-root") or DATA_ROOT),
        "daemon_json": settings,
        "daemon_json_error": problem,
        "error": error,
        "settings_unread": settings_unread and info is not None,
        "flags": flags_of(command_line),
        "containers": int(reported.get("ContainersRunning") or 0),
    }
