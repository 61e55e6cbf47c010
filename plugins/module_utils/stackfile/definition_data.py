# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The values of a stack's definition.yml. SCHEMA in definition.py describes each key.

Only the controller imports this file, so that no module ships it.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import MISSING, Field, dataclass, field, fields
from typing import Any, TypeVar

from ..model.run import flag
from .dialect import COMPOSE, SWARM
from .job_entries import JobCommand, commands_in, name_of
from .schema import as_list, as_mapping

# The definition's templates read this variable: .env, overridden by the inventory's NAME_env.
ENV = "stack_env"
# These keys select the .env. They are read without evaluation to compute ENV.
ENV_KEYS = ("files", "dialect")
# The lookup plain_stack evaluates only the keys that change the stack file.
STACK_FILE_KEYS = (*ENV_KEYS, "profiles", "tag_variable", "config_folders", "databases")
# With `dialect: compose`, these keys change the stack file too.
COMPOSE_KEYS = ("routes", "before", "schedule", "backup", "volumes", "lint", "public_ports")
# Only the names under these keys are read, because evaluating a value may create a secret.
SECRET_KEYS = ("secrets", "derived_secrets")
# `init` writes this override file for a Compose application, and lists it under `files`.
OVERRIDE = "compose.server.yml"
# `dialect: compose` changes the defaults of these keys.
COMPOSE_DEFAULTS = {"backup_all": True, "print_url": True}
# The override file changes these too. A laptop's Compose file may use TAG for any image.
OVERRIDE_DEFAULTS = {"auto_tag": True, "tag_variable": "RELEASE_TAG"}

T = TypeVar("T", bound="CarriedKeys")


@dataclass(frozen=True)
class CarriedKeys:
    """The keys that reach `__inputs` as they are written, and StackConfig if it has their field."""

    # The data that the fields were read from. It may contain passwords.
    written: Mapping[str, object] = field(default_factory=dict, repr=False, compare=False)

    auto_tag: bool | None = None  # with None, only edited sources get an automatic tag
    auto_pull: bool = False
    backup_all: bool = False
    backup_before_jobs: bool = False
    print_url: bool = False
    schedule: dict[str, Any] = field(default_factory=dict)
    databases: dict[str, Any] = field(default_factory=dict)
    public_ports: dict[str, Any] = field(default_factory=dict)
    assets: dict[str, str] = field(default_factory=dict)
    private: bool = False
    private_allow: list[str] = field(default_factory=list)

    @classmethod
    def of(cls: type[T], written: Mapping[str, object]) -> T:
        """Fill the fields from definition.yml's keys, which preflight has validated."""
        written = _with_defaults(written)
        given = [key for key in fields(cls)[1:] if written.get(key.name) is not None]
        return cls(written, **{key.name: _read(key, written) for key in given})

    def as_inputs(self) -> dict[str, object]:
        """Return the entries for `__inputs`. A boolean that has its default is left out."""
        entries: dict[str, object] = {}
        for key in (key for key in fields(CarriedKeys) if key.name in self.written):
            if not _is_flag(key):
                entries[key.name] = self.written[key.name]
            elif getattr(self, key.name) != key.default:
                entries[key.name] = getattr(self, key.name)
        return entries


@dataclass(frozen=True)
class Definition(CarriedKeys):
    """All keys. Those below select and complete the stack file, or are resolved into Inputs."""

    tag: object = None  # a template may return a number, which check_tags reports
    files: list[str] = field(default_factory=list)
    dialect: str = SWARM
    profiles: list[str] = field(default_factory=list)
    tag_variable: str = ""
    strict_env: bool = False
    config_folders: list[dict[str, Any]] = field(default_factory=list)
    shared_networks: list[str] = field(default_factory=list)
    images: dict[str, str] = field(default_factory=dict)
    build: dict[str, Any] = field(default_factory=dict)
    build_args: dict[str, object] = field(default_factory=dict)
    secrets: list[str] = field(default_factory=list)
    renewable: list[str] = field(default_factory=list)
    accepted_secrets: list[str] = field(default_factory=list)
    derived_secrets: list[str] = field(default_factory=list)
    pins: dict[str, list[str]] = field(default_factory=dict)
    volumes: dict[str, dict[str, object]] = field(default_factory=dict)
    backup: list[dict[str, object]] = field(default_factory=list)
    before: list[str] = field(default_factory=list)
    routes: list[dict[str, Any]] = field(default_factory=list)
    links: list[dict[str, str]] = field(default_factory=list)
    hooks: dict[str, str] = field(default_factory=dict)
    probe: dict[str, object] | None = None
    smoke: list[dict[str, object]] = field(default_factory=list)
    lint: dict[str, object] = field(default_factory=dict)
    settings: dict[str, object] = field(default_factory=dict)

    # These fields are not keys: they are derived from a stack's files.
    default_images: list[str] = field(default_factory=list)  # those that the collection chooses
    published: dict[str, int] | None = None
    closed: dict[str, list[int]] = field(default_factory=dict)  # a withheld port, and its target

    @property
    def is_compose(self) -> bool:
        return self.dialect == COMPOSE

    @property
    def jobs(self) -> list[str]:
        """The stack file's services that run to their end, in a release or at set times."""
        commands = self.commands
        return [name for name in (*self.before, *self.schedule) if name not in commands]

    @property
    def commands(self) -> dict[str, JobCommand]:
        """The other jobs, each of which is a command in a service."""
        return commands_in(self.written.get("before"), self.schedule)

    @property
    def names(self) -> list[str]:
        """The names of services, jobs and hosts, which messages may have."""
        hosts = (str(as_mapping(route).get("host")) for route in self.routes)
        return [*self.settings, *self.images, *self.build, *self.before, *self.schedule, *hosts]


def lists_override(files: object) -> bool:
    """Return whether a definition's `files` are those of an application from `init` or `add`."""
    return OVERRIDE in as_list(files)


def _with_defaults(written: Mapping[str, object]) -> Mapping[str, object]:
    """Add the keys that follow from `dialect` and `files`."""
    # Read as a plain stack file, an application's Compose file would publish its ports.
    if written.get("dialect") is None and lists_override(written.get("files")):
        written = {**written, "dialect": COMPOSE}
    if written.get("dialect") != COMPOSE:
        return written
    defaults: dict[str, object] = dict(COMPOSE_DEFAULTS)
    if lists_override(written.get("files")):
        defaults |= OVERRIDE_DEFAULTS
    missing = {key: value for key, value in defaults.items() if written.get(key) is None}
    return {**written, **missing}


def _is_flag(key: Field[Any]) -> bool:
    return str(key.type).startswith("bool")


def _read(key: Field[Any], written: Mapping[str, object]) -> Any:
    """Convert a key's value to its field's type. The value may be an unevaluated template."""
    value = written[key.name]
    default = key.default if key.default_factory is MISSING else key.default_factory()
    if _is_flag(key):
        return flag(written, key.name)
    if isinstance(default, dict):
        return dict(as_mapping(value))
    if not isinstance(default, list):
        return value
    if key.name == "before" and isinstance(value, (list, tuple)):
        return [name_of(entry) for entry in value]
    if isinstance(value, (list, tuple)) or (key.name in SECRET_KEYS and isinstance(value, Mapping)):
        return list(value)
    # `files: "{{ x }}"` becomes one file name, because an empty list would select the default file.
    return as_list(value) if key.name in ENV_KEYS else []
