#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _swarm_members
short_description: "[PRIVATE] Promote, demote and remove nodes without losing the quorum"
description: Runs on a manager. It moves no tasks, see C(_node_drain).
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine, EngineError
from ..module_utils.engine.host import summarise_node
from ..module_utils.engine.lock import LockLostError, Renewal
from ..module_utils.engine.signatures import CallError
from ..module_utils.engine.specs import update
from ..module_utils.model import quorum
from ..module_utils.release.services import wait

calls = Calls()


@dataclass(frozen=True)
class Steps:
    changed: bool
    done: list[str]


class MemberError(Exception):
    """A node cannot be promoted, demoted or removed; the message is for the user."""


def forgotten(node: dict[str, Any]) -> bool:
    """Whether a dead manager has no vote any more, as after --force-new-cluster.

    Docker refuses to demote it ("can't find manager in raft memberlist"), and lets it be removed.
    """
    return node["status"] != "ready" and not quorum.votes(node)


class Members:
    """Promotes, demotes and removes nodes, and waits until each change takes effect."""

    def __init__(
        self,
        engine: Engine,
        timeout: float,
        check_mode: bool,
        lock_owner: Mapping[str, object] | None = None,
    ) -> None:
        self.renewal = Renewal(engine, lock_owner)
        self.engine, self.timeout, self.check_mode = engine, timeout, check_mode
        self.own = str((engine.get("/info").get("Swarm") or {}).get("NodeID"))
        self.done: list[str] = []

    def nodes(self) -> dict[str, dict[str, Any]]:
        return {node["ID"]: summarise_node(node) for node in self.engine.get("/nodes")}

    def set_role(self, node_id: str, role: str) -> None:
        """Write the role and wait until the managers agree."""
        update(self.engine, f"/nodes/{node_id}", lambda spec: {**spec, "Role": role})

        def complaint() -> str:
            node = self.nodes()[node_id]
            state = node["reachability"]
            if role == "manager":
                return "" if quorum.answers(node) else "the other managers do not reach it yet"
            return "" if state is None else f"it still counts as a manager ({state})"

        why = wait(complaint, time.monotonic() + self.timeout, self.renewal.keep)
        if why:
            raise MemberError(
                f"{node_id} was set to be a {role}, but after {self.timeout:.0f} s {why}. Check "
                "'journalctl -u docker' there, then run this again."
            )

    def promote(self, node_id: str) -> None:
        node = self.nodes().get(node_id)
        if node is None or node["role"] == "manager":
            return
        if node["status"] != "ready":
            raise MemberError(
                f"{node['hostname']} is not made a manager: the swarm lists it as {node['status']}."
            )
        self.done.append(f"{node['hostname']} is a manager")
        if not self.check_mode:
            self.set_role(node_id, "manager")

    def demote(self, node_id: str) -> None:
        nodes = self.nodes()
        node = nodes.get(node_id)
        if node is None or node["role"] != "manager" or forgotten(node):
            return
        if node_id == self.own:
            raise MemberError(
                f"{node['hostname']} cannot make itself a worker: run this on another manager."
            )
        refusal = quorum.refuse_demotion(list(nodes.values()), node)
        if refusal:
            raise MemberError(refusal)
        self.done.append(f"{node['hostname']} is a worker")
        if not self.check_mode:
            self.set_role(node_id, "worker")

    def remove(self, node_id: str) -> None:
        node = self.nodes().get(node_id)
        if node is None:
            return
        self.demote(node_id)
        self.done.append(f"{node['hostname']} ({node_id}) is removed")
        if self.check_mode:
            return

        def complaint() -> str:
            status = self.nodes()[node_id]["status"]
            return "" if status == "down" else f"the swarm lists it as {status}"

        why = wait(complaint, time.monotonic() + self.timeout, self.renewal.keep)
        if why:
            raise MemberError(
                f"{node['hostname']} is not removed: after {self.timeout:.0f} s {why}. Check "
                "'journalctl -u docker' there and run this again, or switch it off first."
            )
        try:
            self.engine.raw("DELETE", f"/nodes/{node_id}", {"force": "true"})
        except EngineError as error:
            if error.status != 404:
                raise


@calls.add(supports_check_mode=True)
def change(
    engine: Engine,
    check_mode: bool,
    lock_owner: Mapping[str, object] | None,
    *,
    promote: Sequence[str] = (),
    demote: Sequence[str] = (),
    remove: Sequence[str] = (),
    timeout: int = 120,
) -> Steps:
    """Change the nodes with these IDs, and wait up to `timeout` seconds for each change.

    Nodes that are no longer listed are skipped, so an interrupted run can be repeated.
    """
    done: list[str] = []
    try:
        members = Members(engine, timeout, check_mode, lock_owner)
        done = members.done
        for node_id in promote:
            members.promote(node_id)
        for node_id in demote:
            members.demote(node_id)
        for node_id in remove:
            members.remove(node_id)
    except (MemberError, EngineError, LockLostError) as problem:
        text = f" Done before: {'; '.join(done[:-1])}." if len(done) > 1 else ""
        raise CallError(f"{problem}{text}", done=done) from problem
    return Steps(bool(done), done)


main = calls.serve

if __name__ == "__main__":
    main()
