# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""daemon.json as it should be: what the host has stays, unless somebody says otherwise."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ..model.networks import DEFAULT_MTU, MTU_OPTION, engine_mtu
from . import versions
from .dockerd import DATA_ROOT

# With user namespaces an engine keeps its data in a folder of its own below the usual one.
_NAMESPACE = re.compile(r"/\d+\.\d+$")

LOG_DRIVER = "json-file"
# What an engine gets that says nothing of its own: without them logs fill the disk.
LOG_OPTS = {"max-size": "10m", "max-file": "3"}


def engine_settings(
    existing: Mapping[str, Any] | None,
    config: Mapping[str, Any],
    mirrors: Sequence[str] = (),
    insecure: Sequence[str] = (),
    log_max_size: str = "",
    log_max_file: int = 0,
    flags: Collection[str] = (),
    mtu: int = 0,
) -> dict[str, Any]:
    """The settings of an engine: what is there already, added to it what the inputs say.

    Defaults only fill what is missing. Lists of the inputs come before those of the host. `config`
    is laid over all of it; a key that it sets to None is removed. What is among the engine's
    `flags` gets no default: with both it does not start. `mtu` is that of the links between
    the nodes; 0 leaves it alone.
    """
    settings: dict[str, Any] = dict(existing or {})
    if "no-new-privileges" not in flags:
        settings.setdefault("no-new-privileges", True)
    before = settings.get("log-driver") or LOG_DRIVER
    driver = config.get("log-driver", before) or LOG_DRIVER
    if driver != before:
        settings.pop("log-opts", None)  # those of another driver keep the engine from starting
    logs = not {"log-driver", "log-opts"} & set(flags)
    if logs:
        settings["log-driver"] = driver
    if logs and driver == LOG_DRIVER:
        asked = {"max-size": log_max_size, "max-file": str(log_max_file) if log_max_file else ""}
        settings["log-opts"] = {
            **LOG_OPTS,
            **(settings.get("log-opts") or {}),
            **{key: value for key, value in asked.items() if value},
        }
    for key, ours in (("registry-mirrors", mirrors), ("insecure-registries", insecure)):
        if ours:
            settings[key] = list(dict.fromkeys([*ours, *(settings.get(key) or [])]))
    if mtu and mtu != engine_mtu(settings):
        settings |= _with_mtu(settings, mtu, flags)
    settings |= config
    return {key: value for key, value in settings.items() if value is not None}


def _with_mtu(settings: Mapping[str, Any], mtu: int, flags: Collection[str]) -> dict[str, Any]:
    """The keys that give every overlay network this MTU, ingress too; None removes one.

    An engine reads them whenever it sets a network up, so existing networks follow at its restart.
    """
    drivers = dict(settings.get("default-network-opts") or {})
    overlay = {**(drivers.pop("overlay", None) or {}), MTU_OPTION: str(mtu)}
    if mtu == DEFAULT_MTU:
        del overlay[MTU_OPTION]
    changed: dict[str, Any] = {
        "default-network-opts": {**drivers, **({"overlay": overlay} if overlay else {})} or None
    }
    # Builds download through the default bridge. One that somebody else has set stays.
    if "mtu" not in flags and settings.get("mtu") in (None, engine_mtu(settings)):
        changed["mtu"] = mtu if mtu < DEFAULT_MTU else None
    return changed


def engine_refusals(settings: Mapping[str, Any], info: Mapping[str, Any], host: str) -> list[str]:
    """Why an engine must not get these settings, each with its remedy; `info` is host_info's.

    `dockerd --validate` accepts them all. With some an engine can be in no swarm, with others it
    starts in an empty folder: without its volumes, and no longer as a node.
    """
    found: list[str] = []
    if settings.get("live-restore"):
        found.append(
            "live-restore is on, and an engine with live-restore cannot be in a Swarm. Set it to "
            "false or null in docker_engine_config."
        )
    if str(settings.get("firewall-backend") or "").startswith("nftables"):
        found.append(
            "firewall-backend is nftables, and an engine with it cannot be in a Swarm. Set it to "
            "null or iptables in docker_engine_config."
        )
    engine = info["engine"]
    if not 576 <= engine_mtu(settings) <= 65535:
        found.append(f"{engine_mtu(settings)} is not an MTU. Set swarm_mtu to one like 1450.")
    version = versions.parse(engine["version"] or "")
    if version and version < (24, 0, 0) and "default-network-opts" in settings:
        found.append(
            f"the cluster's MTU is {engine_mtu(settings)}, and Docker {engine['version']} cannot "
            "be told that. Install Docker 24 or newer there."
        )
    holds = info["swarm"]["state"] != "inactive" or info["volumes"] or engine["containers"]
    written, current = engine["daemon_json"] or {}, engine["data_root"]
    root = _NAMESPACE.sub("", current)
    wished = settings.get("data-root") or DATA_ROOT
    if wished == (written.get("data-root") or DATA_ROOT):
        # The same folder behind a link. An engine that stands still has no flags to read: where
        # the file names no folder, its unit has named this one.
        wished = engine["next_root"] if engine["running"] or "data-root" in written else root
    moves = wished.rstrip("/") != root and "data-root" not in engine["flags"]
    if holds and moves:
        found.append(
            f"its engine keeps its data in {root}. With data-root {wished} it would start without "
            "its volumes and its place in the swarm. Set data-root to "
            f"{root} in docker_engine_config, or move the data first: docs/nodes.md, Another disk "
            "for Docker."
        )
    moves = bool(settings.get("userns-remap")) != (root != current)
    if holds and moves and "userns-remap" not in engine["flags"]:
        found.append(
            f"its engine keeps its data in {current}. With another userns-remap it would start "
            "without its volumes and its place in the swarm. Set userns-remap to "
            f"{'null' if root == current else 'what it was'} in docker_engine_config."
        )
    return [f"{host}: {text}" for text in found]
