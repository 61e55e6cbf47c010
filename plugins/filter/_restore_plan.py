# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A filter of the playbooks: thin over module_utils/cluster/restores.py."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _restore_plan
author: the monsterstack.swarm contributors
version_added: 0.1.0
short_description: "[PRIVATE] Decide which backup of a volume is restored on which node"
description:
  - Private to the playbooks.
positional: _input, volumes, hosts, found, snapshots, archives
options:
  _input:
    description: The C(stack), a time C(stamp), and the extra variables of C(volume_restore.yml).
    type: dict
    required: true
  volumes:
    description: The result of M(monsterstack.swarm._volume_backup_info).
    type: dict
    required: true
  hosts:
    description: The results of M(monsterstack.swarm.host_info), by host.
    type: dict
    required: true
  found:
    description: The results of M(monsterstack.swarm._volume_restore), by host.
    type: dict
    required: true
  snapshots:
    description: The result of M(monsterstack.swarm._volume_backup_info).
    type: list
    elements: dict
    required: true
  archives:
    description: The result of M(monsterstack.swarm.sealed_archive).
    type: list
    elements: dict
    required: true
"""

EXAMPLES = r"""
- name: Plan the restore
  ansible.builtin.set_fact:
    my_plan: "{{ my_request | monsterstack.swarm._restore_plan(listed, hosts, found, taken, []) }}"
"""

RETURN = r"""
_value:
  description: The volumes by host, the services to stop and to start, lines and errors.
  type: dict
"""

from collections.abc import Callable, Sequence
from typing import Any

from ..module_utils.cluster import restores
from ..module_utils.model.api import Api


def restore_plan(
    request: Api,
    volumes: Api,
    hosts: Api,
    found: Api,
    snapshots: Sequence[Api],
    archives: Sequence[Api],
) -> dict[str, Any]:
    nodes = [
        restores.Node(
            name,
            info["hostname"],
            info["swarm"]["node_id"],
            found[name]["volumes"],
            found[name].get("binds", ()),
            found[name].get("network", {}),
        )
        for name, info in hosts.items()
    ]
    sources = [
        restores.Source(
            one["id"],
            one["volume"],
            one["host"],
            one["time"],
            one["used"],
            stack=one.get("stack", ""),
            path=one.get("path", ""),
        )
        for one in snapshots
    ]
    sources += restores.archived(archives)
    # Not asdict: it cannot copy the lists and dictionaries that Ansible passes in.
    return vars(restores.plan(restores.Request(**request), volumes, nodes, sources))


class FilterModule:
    """What Ansible looks for in a file of filters."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_restore_plan": restore_plan}
