# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the role docker_engine has to do on a host, by what host_info saw there."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.host import SYSCTL_FILE
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.settings import (
    engine_refusals,
    engine_settings,
)


@dataclass(frozen=True)
class Wanted:
    """The role's inputs. `settings` are keyword arguments of engine_settings."""

    packages: Sequence[str] = ()
    python_packages: Sequence[str] = ()
    settings: Mapping[str, Any] = field(default_factory=lambda: {"config": {}})
    sysctl_sha256: str = ""
    firewall: bool = False
    take_over: bool = False
    dry: bool = False


@dataclass(frozen=True)
class Plan:
    """`parts`: what the host needs, of install, configure and kernel. `packages`: those
    that it lacks. `settings`: daemon.json as it should be. `kept`: the engine keeps what somebody
    else gave it. `restarts`: a node of a running cluster gets new settings.
    """

    parts: list[str]
    packages: list[str]
    settings: dict[str, Any]
    kept: bool
    restarts: bool
    refusals: list[str]


def make_plan(seen: Mapping[str, Any], host: str, wanted: Wanted) -> Plan:
    """The plan for the host of that name; `seen` is the result of host_info."""
    engine, files = seen["engine"], seen["files"]
    packages = [
        *(() if engine["installed"] else wanted.packages),
        *(["nftables"] if wanted.firewall and not seen["commands"]["nft"] else ()),
        *(() if all(seen["python_libraries"].values()) else wanted.python_packages),
    ]
    written = engine["daemon_json"] or {}
    settings = engine_settings(written, flags=engine["flags"], **wanted.settings)
    # The file, or what the engine that runs has read of it.
    differs = bool(engine["settings_unread"]) or written != settings
    in_cluster = bool(engine["running"]) and seen["swarm"]["state"] != "inactive"
    # New settings would restart it, and with it what runs there.
    foreign = SYSCTL_FILE not in files and (in_cluster or engine["containers"] > 0)
    kept = differs and foreign and not wanted.take_over
    configures = differs and not kept
    needed = {
        "install": bool(packages) or not engine["running"],
        "configure": configures,
        "kernel": files.get(SYSCTL_FILE) != wanted.sysctl_sha256 and not kept,
    }
    return Plan(
        parts=[part for part, is_needed in needed.items() if is_needed],
        packages=packages,
        settings=settings,
        kept=kept,
        # A dry run shows the change in its usual place, unless it is about restarts alone.
        restarts=configures and in_cluster and (wanted.take_over or not wanted.dry),
        refusals=engine_refusals(settings, seen, host) if configures else [],
    )
