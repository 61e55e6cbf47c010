# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan the work of the role docker_engine on a host, from host_info's facts."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field
from typing import Any

from ..engine.host import SYSCTL_FILE
from ..model.addresses import own_addresses
from . import (
    auto_updates,
    closed_ports,
    idle,
    metrics_timer,
    packages,
    peer_rules,
    sysctl,
    workarounds,
)
from .settings import engine_refusals, engine_settings


@dataclass(frozen=True)
class Wanted:
    """The role's inputs. `settings` are keyword arguments of engine_settings, and `peers` those
    of peer_rules.wanted: without them the host's ufw or firewalld is left alone. `idle` are those
    of idle.plan: without them the timeout of idle connections is left alone. `updates` is the
    mode of automatic updates; None leaves their configuration alone. `metrics` asks for the timer
    that writes the host's metrics. `workarounds` has the sources for workarounds.plan.
    `closed` has the arguments of closed_ports.Rules.of: without them no port is closed."""

    packages: Sequence[str] = ()
    python_packages: Sequence[str] = ()
    settings: Mapping[str, Any] = field(default_factory=lambda: {"config": {}})
    sysctl_sha256: str = ""
    firewall: bool = False
    take_over: bool = False
    dry: bool = False
    source: str = "auto"
    version: str = ""
    builds: bool = False
    sysctl: Mapping[str, Any] | None = None
    peers: Mapping[str, Any] | None = None
    closed: Mapping[str, Any] | None = None
    idle: Mapping[str, Any] | None = None
    updates: str | None = None
    metrics: bool = False
    workarounds: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class Plan:
    """The role's work on one host. `parts` lists the needed steps: peers, install, ports,
    configure, kernel, idle, updates.
    `packages` are missing, and `settings` is the desired daemon.json. `kept`
    means that an engine set up by others keeps its settings, and `restarts` that a running cluster
    node gets new ones. `install`, `upgrade`, `idle` and `updates` hold a packages.Packages, a
    packages.Upgrade, an idle.Plan and an auto_updates.Plan.
    `peer_commands` open the host's ufw or firewalld. `services` holds the Services for the steps
    workarounds, idle and metrics."""

    parts: list[str]
    packages: list[str]
    settings: dict[str, Any]
    kept: bool
    restarts: bool
    refusals: list[str]
    distribution: Mapping[str, Any]
    install: dict[str, Any]
    upgrade: dict[str, Any]
    peer_commands: list[list[str]]
    idle: dict[str, Any]
    updates: dict[str, Any]
    services: dict[str, Any]


@dataclass(frozen=True)
class Services:
    """The files of the role's systemd units by path, and the commands that put them into effect."""

    files: dict[str, str]
    commands: list[list[str]]


def make_plan(
    seen: Mapping[str, Any], host: str, wanted: Wanted, distribution: Mapping[str, Any]
) -> Plan:
    """The plan for the host of that name; `seen` is the result of host_info."""
    engine, files = seen["engine"], seen["files"]
    request = packages.Request(
        wanted.source,
        str(wanted.version),
        wanted.packages,
        wanted.python_packages,
        wanted.builds,
        wanted.firewall,
    )
    install = packages.plan(seen, distribution, request)
    peer_commands = _peer_commands(seen, wanted.peers)
    closes, port_refusals = _plan_ports(seen, wanted.closed)
    timeout = idle.plan(seen, **wanted.idle) if wanted.idle else idle.Plan()
    updates = (
        auto_updates.Plan() if wanted.updates is None else auto_updates.plan(seen, wanted.updates)
    )
    metrics = metrics_timer.plan(seen) if wanted.metrics else metrics_timer.Plan()
    workaround_files = workarounds.plan(seen, wanted.workarounds)
    kernel = wanted.sysctl_sha256 if wanted.sysctl is None else sysctl.digest(wanted.sysctl)
    written = engine["daemon_json"] or {}
    settings = engine_settings(written, flags=engine["flags"], **wanted.settings)
    # Either daemon.json differs, or the running engine has not read it yet.
    differs = bool(engine["settings_unread"]) or written != settings
    in_cluster = bool(engine["running"]) and seen["swarm"]["state"] != "inactive"
    # New settings would restart an engine that others set up, and all its containers.
    foreign = SYSCTL_FILE not in files and (in_cluster or engine["containers"] > 0)
    kept = differs and foreign and not wanted.take_over
    configures = differs and not kept
    needed = {
        "peers": bool(peer_commands),
        "install": bool(install.missing) or not engine["running"],
        "ports": closes,
        "workarounds": bool(workaround_files),
        "configure": configures,
        "kernel": seen.get("sysctl_sha256", files.get(SYSCTL_FILE)) != kernel and not kept,
        "idle": timeout.work,  # also for a kept engine, because this restarts nothing
        "updates": updates.work,
        "metrics": bool(metrics.files),
    }
    refusals = [*install.refusals, *port_refusals, *timeout.refusals, *updates.refusals]
    return Plan(
        parts=[part for part, is_needed in needed.items() if is_needed],
        packages=install.missing,
        settings=settings,
        kept=kept,
        # A dry run shows the change in the configure step instead, unless `take_over` is set.
        restarts=configures and in_cluster and (wanted.take_over or not wanted.dry),
        refusals=[f"{host}: {text}" for text in refusals]
        + (engine_refusals(settings, seen, host) if configures else []),
        distribution=distribution,
        install=asdict(install),
        upgrade=asdict(packages.upgrade(seen, distribution, request)),
        peer_commands=peer_commands,
        idle=asdict(timeout),
        updates=asdict(updates),
        services=asdict(plan_services(workaround_files, timeout, metrics, updates.files)),
    )


def plan_services(
    workaround_files: dict[str, str],
    timeout: idle.Plan,
    metrics: metrics_timer.Plan,
    drop_ins: dict[str, str],
) -> Services:
    """Combine the units that need work, so that systemd reloads its configuration only once."""
    idle_files = timeout.files if timeout.work else {}
    by_unit = {f"{idle.NAME}.service": idle_files, metrics.timer: metrics.files}
    commands = []
    if units := [unit for unit, files in by_unit.items() if files]:
        commands.append(["systemctl", "enable", "--now", *units])  # This reloads systemd too.
    elif workaround_files or drop_ins:
        commands.append(["systemctl", "daemon-reload"])
    if workaround_files:
        commands.append(["systemctl", "restart", f"{workarounds.NAME}.service"])
    # Write the workarounds' files last. If a run is interrupted between writing them and the
    # restart, the next run sees current files and leaves the old program running.
    return Services({**idle_files, **metrics.files, **drop_ins, **workaround_files}, commands)


def _plan_ports(
    seen: Mapping[str, Any], closed: Mapping[str, Any] | None
) -> tuple[bool, list[str]]:
    """Return whether the step `ports` is needed, and the refusals of its inputs."""
    try:
        return bool(closed and closed_ports.has_work(seen, closed_ports.Rules.of(**closed))), []
    except ValueError as problem:
        return True, [str(problem)]


def _peer_commands(seen: Mapping[str, Any], peers: Mapping[str, Any] | None) -> list[list[str]]:
    other = seen.get("other_firewall") or {}
    if not peers or not peers["nodes"] or not other.get("name"):
        return []
    own = own_addresses(seen)
    nodes = [one for one in peers["nodes"] if one not in own and (other["ipv6"] or ":" not in one)]
    vrrp = peers["vrrp"] and other["vrrp"]
    rules = peer_rules.wanted(nodes, int(peers["data_port"]), vrrp, peers.get("ports") or ())
    return peer_rules.changes(other["name"], other["rules"], rules)
