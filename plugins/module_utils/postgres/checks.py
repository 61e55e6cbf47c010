# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check the nodes of the stack postgres, and the extra variables of postgres.yml."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ..model import times
from ..model.api import Api
from ..model.findings import Finding, error, warning
from ..model.hosts import InventoryHost
from ..stackfile.databases import has_member
from ..stackfile.postgres_proxy import POSTGRES, PROXY
from .creation import VOLUME

RULE = "postgres-nodes"
IN_USE = "database-in-use"
LABEL = f'node_labels: {{{POSTGRES}: "true"}}'
REMEDY = f"Give one host or three {LABEL}."
# The variables that each operation needs. One of those in a tuple must be given.
OPERATIONS: dict[str, list[tuple[str, ...]]] = {
    "list": [],
    "backup": [],
    "drill": [],
    "switchover": [],
    "resync": [("node",)],
    "restore": [("on_database",), ("to_time", "before_release")],
    "restore_all": [("to_time",)],
    "load": [("on_database",), ("dump",)],
    "drop": [("on_database",)],
}


def check_members(stack: str, hosts: Sequence[InventoryHost]) -> list[Finding]:
    """Check the name of the stack, and the number and the zones of its members."""
    if stack != POSTGRES:
        text = f"a swarm has one PostgreSQL cluster, and its name is {POSTGRES}"
        return [error(f"stack {stack}", text, "Rename or remove this stack.", "stack-names")]
    members = [host for host in hosts if has_member(host.labels)]
    where, text = f"stack {POSTGRES}", f"{len(members)} nodes have the label {POSTGRES}"
    if not 1 <= len(members) <= 3:
        return [error(where, text, REMEDY, RULE)]
    findings = []
    if len(members) == 2:
        findings.append(warning(where, f"{text}, so it stops with either of them", REMEDY, RULE))
    zones = [host.labels["zone"] for host in members if "zone" in host.labels]
    if len(set(zones)) < len(zones):
        remedy = "Choose nodes in three zones, or it stops with that zone."
        findings.append(warning(where, "two members share a zone", remedy, RULE))
    return findings


def check_relabelling(hosts: Sequence[InventoryHost]) -> list[Finding]:
    """Check that the inventory's labels leave a running cluster its quorum."""
    facts = [host.info for host in hosts if host.info]
    if not any(VOLUME in (info.get("volumes") or ()) for info in facts):
        return []
    if not any(POSTGRES in (info.get("stacks") or ()) for info in facts):
        return []
    nodes = [node for info in facts for node in info["swarm"].get("nodes") or ()]
    labelled = {node["hostname"] for node in nodes if has_member(node["labels"])}
    current = [host for host in hosts if host.info and host.info["hostname"] in labelled]
    leaving = [host for host in current if not has_member(host.labels)]
    if leaving and len(current) - len(leaving) < 2:
        text = "PostgreSQL would lose its quorum without the label postgres there"
        remedy = f"Keep {LABEL}. Move one member at a time, and only one of three."
        return [error(", ".join(host.name for host in leaving), text, remedy, RULE)]
    if len({host.name for host in hosts if has_member(host.labels)}) > 3:
        return [error(f"stack {POSTGRES}", "more than three nodes have its label", REMEDY, RULE)]
    text = "it runs a member of PostgreSQL, and the inventory does not have its label"
    remedy = f'Keep {LABEL}, or write "false" to stop that member.'
    return [error(host.name, text, remedy, RULE) for host in leaving if POSTGRES not in host.labels]


def check_drop(database: str, stacks: Api) -> list[Finding]:
    """Check that no deployed service has a database's secret. `stacks` is from host_info."""
    stack = database.rpartition("_")[0]
    services = stacks.get(stack, {}).get("services", {})
    users = [
        f"{stack}_{name}"
        for name, facts in sorted(services.items())
        if any(secret.startswith(f"{database}_url_") for secret in facts["secrets"])
    ]
    text = f"it is in use by {', '.join(users)}"
    remedy = f"Release the stack {stack} without it first."
    return [error(f"database {database}", text, remedy, IN_USE)] if users else []


def check_removal(stack: str, stacks: Api) -> list[Finding]:
    """Check that a teardown takes PostgreSQL away from no deployed stack."""
    users = sorted(name for name, facts in stacks.items() if name and PROXY in facts["services"])
    if stack != POSTGRES or not users:
        return []
    text = f"it has the databases of {', '.join(users)}"
    remedy = 'Remove those stacks first. To keep them, see "Commands" in docs/postgres.md.'
    return [error(f"stack {POSTGRES}", text, remedy, IN_USE)]


def check_operation(typed: Mapping[str, Any]) -> list[str]:
    """Return the errors in the extra variables of postgres.yml."""
    operation = str(typed.get("do", "list"))
    if operation not in OPERATIONS:
        return [f"do={operation}: there is no such operation. Use {', '.join(OPERATIONS)}."]
    needed = OPERATIONS[operation]
    errors = [
        f"do={operation} needs {'either ' * (len(names) > 1)}-e {'=… or -e '.join(names)}=…."
        for names in needed
        if sum(name in typed for name in names) != 1
    ]
    if not times.is_time(text := str(typed.get("to_time") or "now")):
        errors.append(f"to_time={text}: pass now, or a time in UTC such as {times.EXAMPLES}.")
    known = {name for groups in OPERATIONS.values() for names in groups for name in names}
    known |= set() if operation == "restore" else {"from_database"}
    unused = sorted(known.intersection(typed).difference(*needed))
    return errors + [f"{name}: do={operation} does not read it. Remove it." for name in unused]
