# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find engines that would send requests for the cluster's own registry to an HTTP proxy."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any
from urllib.request import proxy_bypass_environment  # type: ignore[attr-defined]

from ..model.findings import Finding, error, warning
from ..model.hosts import InventoryHost

REGISTRY_HOST = "registry.swarm.internal"  # the default of the role registry
VARIABLES = ("docker_engine_config", "registry_host")


def check_proxies(
    hosts: Sequence[InventoryHost], variables: Mapping[str, Mapping[str, Any]], port: int
) -> list[Finding]:
    """Check the engines' proxies. `variables` has VARIABLES by host; `port` is the registry's.

    A node of a running cluster gets a warning, because its repair runs preflight too.
    """
    wrong: dict[tuple[str, bool], list[str]] = {}
    for host in hosts:
        if not host.info:
            continue
        given = variables.get(host.name) or {}
        registry = str(given.get("registry_host") or REGISTRY_HOST)
        proxied, exempt = _proxy(host.info["engine"], given.get("docker_engine_config"))
        if proxied and not _bypasses(f"{registry}:{port}", exempt):
            member = host.info["swarm"].get("state", "inactive") != "inactive"
            wrong.setdefault((registry, member), []).append(host.name)
    return [
        (warning if member else error)(
            ", ".join(names),
            f"the engine sends requests for {registry} to its HTTP proxy, which cannot reach it",
            f"Add {registry} to no-proxy under proxies in docker_engine_config, or to NO_PROXY "
            "where the engine's systemd unit sets the proxy.",
            "engine-proxy",
        )
        for (registry, member), names in wrong.items()
    ]


def _proxy(engine: Mapping[str, Any], config: Any) -> tuple[bool, str]:
    """Return (whether HTTPS is proxied, the exceptions) once the inventory is applied.

    Each key under `proxies` in daemon.json overrides the engine's environment variable.
    """
    now = engine.get("proxy") or {}
    written = (engine["daemon_json"] or {}).get("proxies")
    wished = config.get("proxies", written) if isinstance(config, Mapping) else written
    written, wished = (one if isinstance(one, Mapping) else {} for one in (written, wished))
    # What the engine reports comes from its environment only where the file has no such key.
    proxied = wished.get("https-proxy") or (now.get("https") and not written.get("https-proxy"))
    exempt = wished.get("no-proxy") or ("" if written.get("no-proxy") else now.get("no_proxy"))
    return bool(proxied), str(exempt or "")


def _bypasses(address: str, exempt: str) -> bool:
    """Return whether no-proxy exempts an address. Go also accepts `*.example.com` and `*`."""
    entries = [one.strip() for one in exempt.split(",")]
    plain = ",".join(one.removeprefix("*") for one in entries)
    return "*" in entries or bool(proxy_bypass_environment(address, {"no": plain}))
