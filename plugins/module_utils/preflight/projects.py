# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide what a project may change in a cluster that several projects share.

One project owns the cluster's settings, the edge, and every stack without a record of its own.
All projects without `project_name` count as one, whose name is "".
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace

from ..credential.plan import REGISTRY
from ..edge.state import covering
from ..engine.owners import CLUSTER
from ..model.findings import Finding, error
from ..stackfile.routes import EDGE

VARIABLE = "project_name"
OWNER_CHECK, HOST_CHECK = "project-owner", "project-host"
TAKE_OVER = "-e take_over=true"


@dataclass(frozen=True)
class Ownership:
    """A cluster's state.

    `records` are the stored owners. `running` are the stacks with services, and `left` those that
    have only volumes or a lock. `is_set_up` says that this collection has stored secrets there.
    `routed` has the hosts of the running routes by stack.
    """

    records: Mapping[str, str] = field(default_factory=dict)
    running: Collection[str] = ()
    left: Collection[str] = ()
    is_set_up: bool = False
    routed: Mapping[str, Sequence[str]] = field(default_factory=dict)

    @property
    def owner(self) -> str | None:
        """The project that owns the settings, or None while any project may take them."""
        is_used = self.is_set_up and set(self.running) - {REGISTRY, ""}
        return self.records.get(CLUSTER, "" if is_used else None)

    def owner_of(self, stack: str) -> str | None:
        """Return a stack's project, or None if its name is free."""
        if stack in (EDGE, REGISTRY):
            return self.owner
        if stack in self.running:
            return self.records.get(stack, self.owner)
        return self.records.get(stack) if stack in self.left else None

    def is_guest(self, project: str) -> bool:
        return self.owner not in (None, project)


@dataclass(frozen=True)
class Request:
    """What a run is about to do.

    It changes `stacks`, and with `changes_cluster` the cluster's settings or nodes. With
    `releases` it deploys the stacks, with routes for `hosts`.
    """

    project: str
    stacks: Sequence[str] = ()
    hosts: Sequence[str] = ()
    changes_cluster: bool = False
    releases: bool = False
    takes_over: bool = False


def check_owners(state: Ownership, request: Request) -> list[Finding]:
    """Return an error for each part of the request that belongs to another project."""
    project, state = request.project, taken_over(state, request)
    if (request.changes_cluster or EDGE in request.stacks) and state.is_guest(project):
        return [_guest_error(state)]
    findings = []
    for stack in request.stacks:
        if (owner := state.owner_of(stack)) not in (None, project):
            remedy = (
                "Give this project's stack another name, in `stacks` and in the folder stacks/. "
                f"Only if it is the same application, and has moved here: {TAKE_OVER}"
            )
            text = f"this name belongs to {_named(owner)}"
            findings.append(error(f"stack {stack}", text, remedy, OWNER_CHECK))
    for stack, routed in state.routed.items():
        if stack in request.stacks or (owner := state.owner_of(stack)) in (None, project):
            continue
        for host in request.hosts:
            if covering(routed, host) or any(covering([host], other) for other in routed):
                text = f"the stack {stack} of {_named(owner)} serves this name"
                remedy = "Give the route another host, or remove that stack's route first."
                findings.append(error(host, text, remedy, HOST_CHECK))
    return findings


def new_records(state: Ownership, request: Request) -> dict[str, str]:
    """Return the records that a request adds or replaces, once check_owners has accepted it."""
    if not (request.releases or request.takes_over):
        return {}
    project, records = request.project, {}
    owner = state.owner
    if request.changes_cluster and (owner is None or request.takes_over):
        if owner not in (None, project):
            # The former owner keeps the stacks that this project does not list.
            others = set(state.running) - {*state.records, *request.stacks, EDGE, REGISTRY, ""}
            records = dict.fromkeys(sorted(others), str(owner))
        if state.records.get(CLUSTER, "") != project:
            records[CLUSTER] = project
        owner = project
    for stack in request.stacks:
        # A named owner records its stacks too, so that their volumes keep the name taken.
        is_implied = stack not in state.records and not project and not owner
        is_mine = request.takes_over or state.owner_of(stack) in (None, project)
        if stack != EDGE and is_mine and not is_implied and state.records.get(stack) != project:
            records[stack] = project
    return records


def taken_over(state: Ownership, request: Request) -> Ownership:
    """Return the state once the request has taken over what it may."""
    if not request.takes_over:
        return state
    return replace(state, records={**state.records, **new_records(state, request)})


def _guest_error(state: Ownership) -> Finding:
    text = f"its nodes, settings and edge belong to {_named(state.owner)}, and only that one "
    text += "changes them"
    remedy = (
        "Release this project's stack with: ansible-playbook rolling_update.yml\n"
        "If that lacks credentials, first run in the owner's directory, with this one as DIR: "
        "ansible-playbook playbooks/add.yml -e dir=DIR\n"
        "To make this project the owner instead, with its own settings for the engines, the edge "
        f"and the backups: ansible-playbook site.yml {TAKE_OVER}"
    )
    return error("cluster", text, remedy, OWNER_CHECK)


def _named(project: str | None) -> str:
    return f"the project {project}" if project else f"a project without {VARIABLE}"
