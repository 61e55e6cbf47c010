# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the protections that are in force on a node, for protections/settings.py.

The facts come from the files that the roles and stacks have always written, and hold no secret.
"""

from __future__ import annotations

import hashlib
import json
import re
from collections.abc import Iterable, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any, TypedDict

from ..backup import node_program
from ..hosts import auto_updates
from ..hosts.system import read
from ..model.api import Api

FIREWALL_RULES = Path("/etc/monsterstack-swarm-firewall.nft")
VIRTUAL_ADDRESS = Path("/etc/monsterstack-swarm-address")
REPAIR_SWITCH = Path("/usr/local/lib/swarm-jobs/repair-endpoints")
RECEIVERS = REPAIR_SWITCH.with_name("receivers.json")
ALERTMANAGER = "monitoring_alertmanager"


class InForce(TypedDict):
    """A setting's value, and when it was last written, by the node's clock."""

    value: Any
    since: float


def fingerprint(repository: object) -> str:
    """Return a short hash of a repository's URL, which may hold a password; "" for none."""
    text = str(repository or "").rstrip("/")
    return text and hashlib.sha256(text.encode()).hexdigest()[:8]


def count_receivers(receivers: Mapping[str, Any]) -> dict[str, int]:
    """Return the number of Alertmanager's receivers of each kind."""
    return {kind: len(one) for kind, one in receivers.items() if isinstance(one, list) and one}


def with_commands(entries: Iterable[Mapping[str, object]]) -> list[str]:
    """Return the volumes that have a command among a stack's `backup` entries."""
    return [str(entry["name"]) for entry in entries if entry.get("before")]


def look(facts: Mapping[str, Any]) -> dict[str, InForce]:
    """Return the node's protections by setting. `facts` are host_info's other results."""
    found = _written(node_program.CONFIG, _backup_settings(read(node_program.CONFIG) or ""))
    for file in node_program.CONFIG.with_name("stacks").glob("*.json") if found else ():
        with suppress(KeyError, ValueError):
            volumes = with_commands(json.loads(read(file) or ""))
            found |= _written(file, {f"{file.stem}/backup": volumes})
    found |= _written(REPAIR_SWITCH, {"swarm_repair_endpoints": True})
    found |= _written(RECEIVERS, dict.fromkeys(json.loads(read(RECEIVERS) or "{}"), True))
    if rules := read(FIREWALL_RULES):
        lists = re.findall(r"set published\d \{[^{]*\{(.*)\}", rules)
        sources = [one.strip() for text in lists for one in text.split(",")]
        values = {"docker_engine_firewall": True, "docker_engine_published_from": sources}
        found |= _written(FIREWALL_RULES, values)
    found |= _written(VIRTUAL_ADDRESS, {"virtual_address": True})
    if "nightly" in (modes := (facts["auto_updates"] or {}).get("modes", ())):
        for path in (auto_updates.APT_CONFIG, auto_updates.DNF_CONFIG):
            found |= _written(Path(path), {"docker_engine_security_updates": modes})
    if facts["swarm"]["autolock"]:
        key = Path(facts["engine"]["data_root"], "swarm/certificates/swarm-node.key")
        found |= _written(key, {"swarm_autolock": True})
    return found


def _written(path: Path, values: Mapping[str, object]) -> dict[str, InForce]:
    try:
        since = path.stat().st_mtime
    except OSError:
        return {}
    return {name: InForce(value=value, since=since) for name, value in values.items()}


def _backup_settings(text: str) -> dict[str, object]:
    try:
        config = dict(json.loads(text))
    except (TypeError, ValueError):
        return {}
    lists = [name for name in ("include", "exclude", "keep", "read_only") if name in config]
    return {
        "volume_backup_repository": fingerprint(config.get("repository")),
        **{f"volume_backup_{name}": config[name] for name in lists},
        **config.get("schedules", {}),
    }


def alert_receivers(data_root: str, containers: Iterable[Api]) -> dict[str, object]:
    """Return the receivers of the Alertmanager on this node by setting, or {} if it has none.

    No API returns a secret, so this reads the copy that the engine mounts into the task.
    """
    for one in containers:
        if (one.get("Labels") or {}).get("com.docker.swarm.service.name") != ALERTMANAGER:
            continue
        for file in Path(data_root, "containers", one["Id"], "mounts/secrets").glob("*"):
            text = read(file) or ""
            if team := re.search(r"(?m)^ *- name: team\n *<<: (\{.*\})$", text):
                has_heartbeat = re.search(r"- name: heartbeat\n *webhook_configs: \[\{", text)
                with suppress(ValueError):
                    return {
                        "monitoring_receivers": count_receivers(json.loads(team[1])),
                        "monitoring_heartbeat": bool(has_heartbeat),
                    }
    return {}
