# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The differences between a stack file and the cluster. comparison/cluster.py finds them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ..model.api import Api
from ..model.redaction import docker_error, variables_of
from .changes import Action, ServiceChange


@dataclass(frozen=True)
class MountPoints:
    """The empty files below configs and secrets, as paths by volume."""

    leaving: dict[str, list[str]] = field(default_factory=dict)  # removed before the release
    added: dict[str, list[str]] = field(default_factory=dict)  # removed before its rollback
    tasks: list[str] = field(default_factory=list)  # they lose a file with its mount point


@dataclass(frozen=True)
class Comparison:
    """How a stack file differs from what runs.

    The facts of host_info have a short form for a stack without changes, in which `stands` is true.
    """

    deploy_needed: bool
    services: list[str]
    seconds_needed: int
    first_seconds: int = 0
    stands: bool = False
    relay_nodes: str = ""
    settled: dict[str, Any] | None = None
    ill: dict[str, str] = field(default_factory=dict)
    unjudged: list[str] = field(default_factory=list)  # they differ from the last good release
    # With unjudged services, the encoded RouteResults of the last good release.
    recorded_routes: list[dict[str, Any]] = field(default_factory=list)
    gate_before: dict[str, str] | None = None  # the encoded Gate of a site that runs

    # The stack file.
    text: str = ""
    compose: Api = field(default_factory=dict)
    jobs: Api = field(default_factory=dict)
    given_sha256: str = ""
    compose_sha256: str = ""
    registries: list[str] = field(default_factory=list)
    client_warnings: list[str] = field(default_factory=list)

    # The changes.
    plan: dict[str, ServiceChange] = field(default_factory=dict)
    plan_lines: list[str] = field(default_factory=list)
    touched: list[str] = field(default_factory=list)
    data_questions: list[dict[str, Any]] = field(default_factory=list)
    mount_points: MountPoints | None = None
    assets: dict[str, list[Any]] | None = None  # encoded AssetExchanges by node
    obstacles: dict[str, Any] = field(default_factory=dict)
    rejections: list[str] = field(default_factory=list)
    port_findings: list[dict[str, str]] = field(default_factory=list)  # the lint reports them

    # The rollout.
    steps: list[dict[str, Any]] = field(default_factory=list)
    pace: Api | None = None
    handed_over: str | None = None
    lasting: str | None = None
    spread: dict[str, Any] = field(default_factory=dict)
    unrecorded_jobs: list[str] = field(default_factory=list)

    @property
    def variables(self) -> list[str]:
        """Return `NAME=value` for the variables of all services and jobs."""
        return variables_of(self.compose or {}) + variables_of({"services": self.jobs})

    def with_action(self, action: Action) -> list[str]:
        """Return the short names of the services that have this action."""
        return [name for name, change in self.plan.items() if change["action"] == action]

    def redacted_error(self, result: Mapping[str, Any]) -> str:
        """Return the error of a failed task without the stack file's environment values."""
        return docker_error(result, {"compose": self.compose, "jobs": self.jobs})
