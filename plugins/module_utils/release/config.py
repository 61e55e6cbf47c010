# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The configuration of a stack, and the request to release it. Neither holds a secret's value."""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from enum import Enum
from typing import Any

from ..dialect.supplied import Places
from ..stackfile import objects
from ..stackfile.gate import Consent
from ..stackfile.routes import EDGE


@dataclass(frozen=True)
class KeptData:
    """The data of containers that a release merges into volumes, for `volume keep`."""

    service: str  # the one with `moves`
    services: list[str]  # all that stop for the copy
    moves: dict[str, str] = field(default_factory=dict)  # the new paths of files, by their old ones
    copies: list[dict[str, Any]] = field(default_factory=list)  # each is an encoded Merge


@dataclass(frozen=True)
class StackConfig:
    """What the user wrote in the stack file, definition.yml, the inventory and extra variables.

    The role's input stack_NAME documents the field NAME. A new field needs no role input: it gets
    the value of the field with its name in CarriedKeys.
    """

    name: str
    release_tag: str

    # The sources of the stack file.
    template: str = ""
    document: dict[str, Any] = field(default_factory=dict)
    settings: dict[str, Any] = field(default_factory=dict)
    images: dict[str, str] = field(default_factory=dict)
    configs: dict[str, Any] = field(default_factory=dict)
    secrets_kept: dict[str, str] = field(default_factory=dict)
    cluster: dict[str, Any] = field(default_factory=dict)
    volumes: dict[str, Any] = field(default_factory=dict)
    schedule: dict[str, Any] = field(default_factory=dict)
    commands: dict[str, Any] = field(default_factory=dict)  # each is an encoded JobCommand
    databases: dict[str, Any] = field(default_factory=dict)
    data_folders: dict[str, str] = field(default_factory=dict)  # local paths by volume
    compose_paths: list[str] = field(default_factory=list)  # the plain stack files
    public_ports: dict[str, Any] = field(default_factory=dict)
    assets: dict[str, str] = field(default_factory=dict)
    private: bool = False  # a site that does not run yet starts private
    consent: Consent = Consent.NONE
    outside: bool | None = None  # the services may reach outside addresses; None: as they run
    is_preview: bool = False  # a further instance of another stack
    recorded: int = 0
    values_only: Places | None = None  # the running release changes only in these places
    scaled: dict[str, int] = field(default_factory=dict)  # or only in these services' replicas

    # Validation.
    lint_rules: dict[str, Any] = field(default_factory=dict)
    lint_remarks: list[dict[str, str]] = field(default_factory=list)
    image_info: list[dict[str, Any]] = field(default_factory=list)
    nodes: dict[str, str] = field(default_factory=dict)
    keep_images: bool = False
    force: bool = False
    old_database: list[str] = field(default_factory=list)  # replaced services that may return

    # The rollout.
    hooks: dict[str, str] = field(default_factory=dict)
    before: list[str] = field(default_factory=list)
    recreate: list[str] = field(default_factory=list)
    registries: list[str] = field(default_factory=list)
    serial: int = 0
    watch: bool = True
    is_update: bool = False  # a deploy of the whole stack without a tag
    repeats_jobs: bool = False  # the data is new, so the jobs run even for a known release
    skips_jobs: bool = False  # recovered data has had them, and perhaps those of a later release
    dumped: list[dict[str, Any]] = field(default_factory=list)  # each is an encoded DumpedService
    kept: KeptData | None = None
    has_move_page: bool = False  # the maintenance page of a database's move is on
    backup_before_jobs: bool = False
    backup_asked: bool | None = None  # the extra variable `backup`, which overrides that key
    has_backups: bool = True  # scheduled backups are set up, or this run sets them up

    # The record.
    scale: dict[str, dict[str, int]] = field(default_factory=dict)
    configured: dict[str, int] = field(default_factory=dict)  # the replicas without `scale`
    recounted: list[str] = field(default_factory=list)  # services whose configured count is new
    tag_from: dict[str, Any] = field(default_factory=dict)
    pipeline: int = 0

    @property
    def tag(self) -> str:
        """The release's tag as text, also if YAML has read it as a number."""
        return str(self.release_tag)

    @property
    def is_from_record(self) -> bool:
        """Whether a recorded stack file is deployed, perhaps with other values or replicas."""
        return bool(self.recorded or self.values_only or self.scaled)

    @property
    def error_rules(self) -> list[str]:
        """The rules whose warnings reject a release."""
        return list(self.lint_rules.get("errors") or ())

    @property
    def encryption(self) -> bool:
        return bool(self.cluster.get("encryption", True))

    @property
    def edge(self) -> dict[str, Any] | None:
        """The fields of relay.Edge, or None in a cluster without an edge."""
        return self.cluster.get("edge")

    @property
    def networks(self) -> list[str]:
        """The shared networks that must exist. The labels of routes name the edge's network."""
        routed = [EDGE] if self.cluster.get("routes") is not None else []
        return sorted({*self.cluster.get("shared_networks", ()), *routed})

    def without_contents(self) -> StackConfig:
        """Drop the values that only rendering needs. They are large and may hold passwords."""
        return replace(self, document={}, settings={}, configs={}, commands={})


class Purpose(str, Enum):
    """How far a run takes a release."""

    RELEASE = "release"
    LINT = "lint"  # plan and lint, but change nothing
    EVALUATE = "evaluate"  # only find out whether a release is needed


@dataclass(frozen=True)
class RecordId:
    """The number and tag of a recorded release. Both are None if nothing is recorded."""

    number: int | None = None
    tag: str | None = None


@dataclass(frozen=True)
class StackState:
    """The stack before the release: the part of history.summary that the plan reads."""

    secrets: list[str] = field(default_factory=list)
    own_secrets: list[str] | None = None
    current: RecordId | None = None
    last: RecordId | None = None  # the newest record, good or bad
    running: dict[str, dict[str, Any]] = field(default_factory=dict)
    versions: dict[str, int] = field(default_factory=dict)


@dataclass(frozen=True)
class ReleaseRequest:
    """A stack's configuration with the circumstances of one run."""

    config: StackConfig
    state: StackState
    purpose: Purpose = Purpose.RELEASE
    dry: bool = False
    folder: str = ""  # the stack's folder on the manager
    secret_names: dict[str, str] = field(default_factory=dict)  # full names by short name
    config_names: dict[str, str] = field(default_factory=dict)
    smoke: dict[str, Any] = field(default_factory=dict)  # without checks, which may hold passwords
    canary_seconds: float = 0.0
    timeout: int = 0
    locked: bool = False
    lint: bool = False  # lint even if nothing changes
    built: list[str] = field(default_factory=list)  # references that a release would build
    ssh_ports: list[int] = field(default_factory=list)
    who: str = ""
    releases_kept: int = 10

    @property
    def missing_secrets(self) -> list[str]:
        """The short names of the secrets that Swarm does not have yet."""
        return [name for name, full in self.secret_names.items() if full not in self.state.secrets]

    @property
    def old_secrets(self) -> list[str]:
        """The full names of the secrets that earlier releases left."""
        own = self.state.secrets if self.state.own_secrets is None else self.state.own_secrets
        stack, wanted = self.config.name, set(self.secret_names.values())
        return [full for full in own if objects.short_name(stack, full) and full not in wanted]

    @property
    def replicas(self) -> dict[str, int]:
        """The current replicas. A rollback keeps them, because the recorded ones may be too few."""
        running = self.state.running.items()
        return {
            **{name: scaled["replicas"] for name, scaled in self.config.scale.items()},
            **{name: service["replicas"] for name, service in running if service["replicas"]},
            **self.config.scaled,
        }
