# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan the restore of the files that tasks had outside their volumes. It stops no service."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace

from ..backup import restores
from ..backup.restores import Node, Plan, Request
from ..backup.snapshot_choice import RECOVERY_SECONDS, Source
from ..model.api import Api
from ..release.halt import COMMAND as KEEP
from . import saved_copies
from .restored_copies import BACKUP, backup_name


def reminders(stacks: Iterable[str], backed_up: Iterable[str]) -> list[str]:
    """Name the stacks' backups of such files; `backed_up` are the snapshots' volumes."""
    names = set(backed_up)
    return [
        f"The backup also has files that tasks of {stack} wrote outside their volumes. To get "
        f"them: ansible-playbook playbooks/volume_restore.yml -e stack={stack} -e volume={BACKUP}"
        for stack in stacks
        if backup_name(stack) in names
    ]


def plan(
    request: Request, volumes: Mapping[str, Api], nodes: Sequence[Node], sources: Sequence[Source]
) -> Plan:
    """Plan any restore. The files outside volumes are restored only if the request names them.

    Their last snapshot may be older than a volume that has taken them over since.
    """
    name = backup_name(request.stack)
    is_mounted = f"{request.stack}_{request.volume}" in volumes
    if request.volume in (BACKUP, name) and not is_mounted:
        return plan_copies(request, nodes, sources)
    result = restores.plan(request, volumes, nodes, sources)
    if not request.volume:
        backed_up = (source.volume for source in sources)
        (result.errors or result.lines).extend(reminders([request.stack], backed_up))
    return result


def _newest(request: Request, sources: Sequence[Source]) -> list[Source]:
    """Return each node's last snapshot. A new cluster gets those of the lost one too."""
    allowed = sorted(restores.selected(request, sources), key=lambda source: source.time)
    own = [source for source in allowed if source.cluster == request.cluster]
    is_established = bool(own) and own[-1].time > request.founded + RECOVERY_SECONDS
    by_node = {(source.cluster, source.host): source for source in own if is_established}
    return list((by_node or {(s.cluster, s.host): s for s in allowed}).values())


def plan_copies(request: Request, nodes: Sequence[Node], sources: Sequence[Source]) -> Plan:
    """Plan the restore of a stack's files as saved copies, which no service mounts."""
    result = Plan()
    own = [source for source in sources if source.volume == backup_name(request.stack)]
    for source in _newest(request, own):
        node = next((node for node in nodes if node.hostname == source.host), nodes[0])
        name = f"{source.volume}.{source.id[:8]}"
        if node.volumes.get(name, {}).get("restored") and not request.again:
            result.lines.append(f"{name} on {node.name} has {source} already.")
            continue
        create = {"Name": name, "Labels": {saved_copies.LABEL: request.stack}}
        aside = f"{name}.before.{request.stamp}"
        entry = {"name": name, "source": source.id, "file": "", "aside": aside, "create": create}
        result.hosts.setdefault(node.name, []).append(entry)
        result.lines.append(f"{name} on {node.name} gets {source}, as a saved copy.")
    if not result.lines:
        text = (
            f"There is no such backup of {backup_name(request.stack)}. To list the snapshots: "
            "ansible-playbook playbooks/volume_backup.yml -e do=list"
        )
        return replace(result, errors=[text])
    result.lines.append(f"Then give the files to their services: {KEEP} -e stack={request.stack}")
    return result
