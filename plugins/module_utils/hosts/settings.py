# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compute the desired daemon.json. The host's settings stay unless an input overrides them."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ..model.networks import DEFAULT_MTU, MTU_OPTION, engine_mtu
from . import versions
from .dockerd import DATA_ROOT

# With user namespaces an engine keeps its data in a folder of its own below the usual one.
_NAMESPACE = re.compile(r"/\d+\.\d+$")

STORE_FEATURE = "containerd-snapshotter"
LOG_DRIVER = "json-file"
# An engine without its own log options gets these, so that logs do not fill the disk.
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
    """Return the engine's existing settings merged with the role's inputs.

    Defaults only fill missing keys. The inputs' list entries come before the host's. `config`
    overrides everything, and its None values remove keys. A key in `flags` gets no default, because
    dockerd does not start with both. `mtu` is the MTU between the nodes; 0 leaves it unchanged.
    """
    settings: dict[str, Any] = dict(existing or {})
    if "no-new-privileges" not in flags:
        settings.setdefault("no-new-privileges", True)
    before = settings.get("log-driver") or LOG_DRIVER
    driver = config.get("log-driver", before) or LOG_DRIVER
    if driver != before:
        settings.pop("log-opts", None)  # another driver's options would keep dockerd from starting
    logs = not {"log-driver", "log-opts"} & set(flags)
    if logs:
        settings["log-driver"] = driver
    if logs and driver == LOG_DRIVER:
        given = {"max-size": log_max_size, "max-file": str(log_max_file) if log_max_file else ""}
        settings["log-opts"] = {
            **LOG_OPTS,
            **(settings.get("log-opts") or {}),
            **{key: value for key, value in given.items() if value},
        }
    for key, ours in (("registry-mirrors", mirrors), ("insecure-registries", insecure)):
        if ours:
            settings[key] = list(dict.fromkeys([*ours, *(settings.get(key) or [])]))
    if mtu and mtu != engine_mtu(settings):
        settings |= _with_mtu(settings, mtu, flags)
    features = settings.get("features") or {}
    settings |= config
    if STORE_FEATURE in features and isinstance(config.get("features"), Mapping):
        # With the other image store, the engine would hide its images and containers.
        settings["features"] = {STORE_FEATURE: features[STORE_FEATURE], **config["features"]}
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
    # Builds download through the default bridge. An MTU that the user set for it is kept.
    if "mtu" not in flags and settings.get("mtu") in (None, engine_mtu(settings)):
        changed["mtu"] = mtu if mtu < DEFAULT_MTU else None
    return changed


def engine_refusals(settings: Mapping[str, Any], info: Mapping[str, Any], host: str) -> list[str]:
    """Why an engine must not get these settings, each with its remedy; `info` is host_info's.

    `dockerd --validate` accepts all these settings. Some keep the engine out of any swarm; others
    start it in an empty data folder, without its volumes and its swarm membership.
    """
    found: list[str] = []
    if settings.get("live-restore"):
        found.append(
            "live-restore is on, and an engine with live-restore cannot be in a Swarm. Set it to "
            "false or null in docker_engine_config."
        )
    engine, features = info["engine"], settings.get("features")
    version = versions.parse(engine["version"] or "")
    # An older engine ignores the feature, and would restart outside its swarm.
    has_feature = (
        version
        and version >= (29, 10, 0)
        and isinstance(features, Mapping)
        and features.get("swarm-nftables")
    )
    if str(settings.get("firewall-backend") or "").startswith("nftables") and not has_feature:
        found.append(
            "firewall-backend is nftables, and an engine with it cannot be in a Swarm, except "
            "Docker 29.10 or newer with the experimental feature swarm-nftables. Set it to "
            "null or iptables in docker_engine_config."
        )
    if not 576 <= engine_mtu(settings) <= 65535:
        found.append(f"{engine_mtu(settings)} is not an MTU. Set swarm_mtu to one like 1450.")
    if version and version < (24, 0, 0) and "default-network-opts" in settings:
        found.append(
            f"the cluster's MTU is {engine_mtu(settings)}, and Docker {engine['version']} cannot "
            "set it. Install Docker 24 or newer there."
        )
    holds = info["swarm"]["state"] != "inactive" or info["volumes"] or engine["containers"]
    written, current = engine["daemon_json"] or {}, engine["data_root"]
    root = _NAMESPACE.sub("", current)
    wanted = settings.get("data-root") or DATA_ROOT
    if wanted == (written.get("data-root") or DATA_ROOT):
        # A symlink may lead to the same folder. A stopped engine's flags cannot be read: if
        # daemon.json names no folder, the current one comes from the systemd unit.
        wanted = engine["next_root"] if engine["running"] or "data-root" in written else root
    moves = wanted.rstrip("/") != root and "data-root" not in engine["flags"]
    if holds and moves:
        found.append(
            f"its engine keeps its data in {root}. With data-root {wanted} it would start without "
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
