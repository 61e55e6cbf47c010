# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The lint rules' names, levels and descriptions."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import dataclass, replace

from .findings import Finding, Level
from .ignored import MISSED, REPLACED


@dataclass(frozen=True)
class Rule:
    """A lint rule. `help` is a noun phrase for what breaks the rule."""

    level: Level
    help: str


def _error(text: str) -> Rule:
    return Rule(Level.ERROR, text)


def _warning(text: str) -> Rule:
    return Rule(Level.WARNING, text)


def _notice(text: str) -> Rule:
    return Rule(Level.NOTICE, text)


# These rules guess what an application or a proxy does, so `strict` leaves them warnings.
GUESSES = (
    "depends-on-missing",
    *("label-unused", "route-access"),
    "route-neighbour",
    "volume-writers",
    "image-volume",
    "database-unpinned",
    "data-image-update",
    "volume-hides",
    "volume-renewed",
    "container-data",
    *("compose-meaning", "compose-built", "bind-host"),
    "health-own-name",
    "route-one-node",
    *("route-development", "route-address", "route-tls", "route-scheme"),
    *("port-console", "volume-overridden"),
    *("mount-data", "mount-dropped", "database-volume", "database-tables"),
    *("secret-known", "secret-empty", "env-unread", "env-built", "network-external"),
    *("env-vault", "env-shared", "staging-equal"),
)


def ignored_rule(option: str) -> str:
    """The name of the rule about an option that Swarm ignores."""
    return f"ignored-{option.replace('_', '-')}"


def is_forceable(rule: str) -> bool:
    """Return whether `force` and `skip_checks` apply to a rule.

    A port that locks SSH out cannot be taken back, so only the stack's `lint.ignore` excuses it.
    """
    return rule in RULES and rule != "port-reserved"


def raised(findings: Iterable[Finding], errors: Collection[str]) -> list[Finding]:
    """Turn the warnings of the rules in `errors` into errors."""
    return [
        replace(finding, level=Level.ERROR)
        if finding.level == Level.WARNING and finding.rule in errors
        else finding
        for finding in findings
    ]


def excused(
    findings: Iterable[Finding], ignore: Collection[str], force: bool = False
) -> list[Finding]:
    """Drop the findings of ignored rules; `force` turns the rules' errors into warnings."""
    return [
        replace(finding, level=Level.WARNING)
        if force and finding.level == Level.ERROR and is_forceable(finding.rule)
        else finding
        for finding in findings
        if finding.rule not in ignore or finding.rule not in RULES
    ]


# A rule's name never changes, because users' definition.yml files refer to it.
RULES: dict[str, Rule] = {
    # Images
    "image-name": _error("a service without an image, or with an invalid image name"),
    "image-missing": _error("an image that its registry does not have"),
    "image-registry": _error("an image whose registry rejects the login or does not respond"),
    "image-platform": _error("an image that supports no eligible node's platform"),
    "image-platform-some": _warning("an image that lacks the platform of some eligible nodes"),
    # What must be there before the deployment
    "object-undefined": _error(
        "a secret, config, volume or network that the file uses and does not define"
    ),
    "object-missing": _error("an external secret or config that the swarm does not have"),
    "network-missing": _error("an external network that the swarm does not have"),
    "network-external": _warning(
        "an external network in a project from `init`; not raised by `strict`"
    ),
    "network-changed": _error("a network that exists with other options: Swarm never changes one"),
    "network-bridge": _notice("a network with `driver: bridge`, which becomes an overlay network"),
    "network-rejected": _error(
        "a network whose name or subnet is invalid or taken, so that Swarm cannot create it"
    ),
    "network-full": _error(
        "a subnet with too few addresses for the tasks of all stacks, or a full address pool"
    ),
    "network-tight": _warning("a subnet that is full when tasks spread, or during an update"),
    # What Swarm or the engine rejects
    "spec-rejected": _error(
        "a service that Swarm rejects: too few resources, a port or target twice, a job with "
        "`update_config`"
    ),
    "task-rejected": _error(
        "a container that the engine cannot start: a relative path, an unknown signal, capability "
        "or limit, a sysctl of the node, a limit above the node's CPUs"
    ),
    # Ports
    "port-reserved": _error("a published port that is invalid, or that SSH or Swarm needs"),
    "port-taken": _error("a published port that another service, a container or a program has"),
    "port-address": _warning("a port bound to one address: Swarm opens it on all"),
    "port-loopback": _notice(
        "a port for 127.0.0.1 or ::1, which is not published; an error if a smoke test needs it"
    ),
    "port-database": _warning("with `dialect: compose`, a published port of a common database"),
    "port-console": _warning(
        "with `dialect: compose`, a published port of an admin console or a debugger; not raised "
        "by `strict`"
    ),
    "port-host-full": _error("more tasks with a port in mode `host` than nodes for them"),
    "port-dnsrr": _error("a port in mode `ingress` beside `endpoint_mode: dnsrr`"),
    "port-start-first": _error(
        "`start-first` where the old task holds the port of the host; a warning until the "
        "service is updated"
    ),
    # Routes
    "route-twice": _error("a router, or a name with a path, that two services have for Traefik"),
    "route-open": _warning(
        "a published port that bypasses the password or the networks of a service's route"
    ),
    "route-access": _warning(
        "a login or an allow list in Traefik labels that have no effect; not raised by `strict`"
    ),
    "route-unread": _warning(
        "labels for Traefik that the `edge` does not read as they are meant, in its network"
    ),
    "route-neighbour": _warning(
        "a short name that can lead a service to another stack in a shared network; not raised by "
        "`strict`"
    ),
    "route-one-node": _warning(
        "a Traefik that sees only the containers of its own node; not raised by `strict`"
    ),
    "route-development": _warning(
        "a development server or debug mode on a public route; not raised by `strict`"
    ),
    "route-address": _warning(
        "with `dialect: compose`, localhost or a placeholder as the site's own address; not "
        "raised by `strict`"
    ),
    "route-tls": _warning(
        "with `dialect: compose`, a proxy behind the edge that ends TLS too; not raised by `strict`"
    ),
    "route-scheme": _warning(
        "with `dialect: compose`, a proxy behind the edge that replaces `X-Forwarded-Proto`; not "
        "raised by `strict`"
    ),
    "label-unused": _warning(
        "a label for the stack `edge` or `monitoring` that it never acts on; not raised by `strict`"
    ),
    # Data
    "database-start-first": _error("`start-first` for a database: two servers write to one volume"),
    "database-shared": _error("several tasks of a database that write to one volume"),
    "database-replicas": _warning("several tasks of a database, each with data of its own"),
    "database-remote": _warning("a database on shared storage, NFS or another network file system"),
    "database-unpinned": _warning("a database's tag without a version; not raised by `strict`"),
    "database-volume": _warning(
        "with `dialect: compose`, a database without a volume; not raised by `strict`"
    ),
    "database-tables": _warning(
        "a Django project that no command migrates; not raised by `strict`"
    ),
    "database-mount": _error("PostgreSQL 18 or later with a mount at `/var/lib/postgresql/data`"),
    "data-image-update": _warning(
        "a service with data whose tag has moved to another image; not raised by `strict`"
    ),
    "volume-hides": _warning("a volume that hides a build's new files; not raised by `strict`"),
    "volume-renewed": _warning(
        "a built service's anonymous volume that may be meant for data; not raised by `strict`"
    ),
    "volume-writers": _warning(
        "an update, a rollback or replicas with two tasks on one writable local volume or folder; "
        "not raised by `strict`"
    ),
    "data-left-behind": _error("a change after which a service would find other data than before"),
    "volume-options": _error("a volume that a node has with other options than the file's"),
    "volume-in-use": _error("a volume that is new to the stack, and that Compose still writes to"),
    "volume-external": _warning("an external volume that no node has"),
    "volume-unwritable": _error("shared storage or NFS that an eligible node cannot write to"),
    "volume-unknown": _warning("a volume in definition.yml that the stack file does not have"),
    "volume-overridden": _warning(
        "a mount that the list in `compose.server.yml` lacks; not raised by `strict`"
    ),
    "mount-data": _warning(
        "a file that a service stored, read or shared through a mount that `compose.server.yml` "
        "leaves out; not raised by `strict`"
    ),
    "mount-dropped": _warning("the same, if its use is uncertain; not raised by `strict`"),
    "volume-moves": _warning("a local volume of a service that can move to another node"),
    "volume-unnamed": _notice("an anonymous volume, which is new in every task"),
    "image-volume": _warning(
        "an image's `VOLUME` without a mount, which is empty in every new task; not raised by "
        "`strict`"
    ),
    "bind-relative": _error("a relative path of a folder: on a node there is no such folder"),
    "bind-carried": _notice(
        "a file or folder beside the stack file, which the nodes get as read-only configs"
    ),
    "bind-data": _notice("a relative folder that a service writes to, which becomes a volume"),
    "bind-written": _warning(
        "a relative mount whose data is not copied, or whose file cannot be written"
    ),
    "bind-missing": _error("a path of the host that an eligible node does not have"),
    "bind-host": _warning(
        "offline with `dialect: compose`, a path that the nodes must have; not raised by `strict`"
    ),
    "container-database": _warning(
        "a database outside the volumes of a task that the command would replace"
    ),
    "container-data": _warning(
        "other data outside the volumes of such a task; not raised by `strict`"
    ),
    "bind-moves": _warning("a folder of the host, for a service that can run on several nodes"),
    "socket-worker": _warning("the engine's socket in a task that may run on a worker"),
    # Placement
    "place-constraint": _error("a constraint that Swarm does not understand"),
    "place-none": _error("a service that no node may run"),
    "place-room": _error("reservations that do not fit"),
    "place-update": _warning("an update that needs more capacity than there is"),
    "place-label": _warning("a constraint for a label that no node has yet"),
    "place-away": _warning("a service that needs nodes that are down; not raised by `strict`"),
    "place-managers": _notice("a service for workers where there are none"),
    "place-limit": _warning("a memory limit above the memory of every node that may run it"),
    "place-cpus": _warning("a CPU limit above the CPUs of some nodes that may run it"),
    "place-missing": _error("a log driver, volume driver or generic resource that no node has"),
    "spread-label": _warning("a spread over a label that no node has"),
    "spread-twice": _warning("two spread preferences with an engine that can hang on them"),
    # Health and restarts
    "health-missing": _warning("no health check"),
    "health-command": _error("a health check without `CMD` or `CMD-SHELL`, or without a command"),
    "health-own-name": _error(
        "a health check that calls its own service by name; a warning if it may pass"
    ),
    "health-redis": _warning("`redis-cli ping` without a test for PONG, if Redis has a password"),
    "restart-on-failure": _warning(
        "`condition: on-failure`: nothing replaces a task that ends with 0"
    ),
    "restart-none": _notice(
        '`condition: none` or `restart: "no"`: nothing replaces a task that has completed'
    ),
    "restart-attempts": _warning("`max_attempts` without a `window`"),
    "stop-early": _error("a `stop_grace_period` that ends before the drain does"),
    "open-files": _notice("no limit for open files, with a containerd that allows only 1024"),
    # Updates
    "depends-on-missing": _warning(
        "a name under `depends_on` that is no service of the release; not raised by `strict`"
    ),
    "update-pause": _warning("`failure_action: pause`, which is Swarm's default"),
    "update-monitor": _warning("a `monitor` that ends before a bad task is noticed"),
    "update-places": _warning("`start-first` beside `max_replicas_per_node` without a spare slot"),
    "rollback-many": _warning("a rollback that stops more than half of the tasks at once"),
    # Compose
    "compose-unsupported": _error(
        "with `dialect: compose`, a key that Swarm lacks and the service is likely to need"
    ),
    "compose-dropped": _warning(
        "with `dialect: compose`, a setting that is left out and that the service may need"
    ),
    "compose-differs": _notice("with `dialect: compose`, a difference that few services notice"),
    "compose-meaning": _warning(
        "an `env_file` or folder that `dialect: compose` reads differently; not raised by `strict`"
    ),
    "compose-built": _warning(
        "with `dialect: compose`, a build of an image that Compose pulls; not raised by `strict`"
    ),
    "compose-default": _notice("a service that Compose would let start slowly, or end"),
    # What Docker's client drops
    **{ignored_rule(name): _warning(f"`{name}`, which Swarm ignores") for name in MISSED},
    **{ignored_rule(name): _notice(f"`{name}`, which Swarm ignores") for name in REPLACED},
    "ignored-depends-on": _notice("`depends_on` that waits for nothing, or with `restart: true`"),
    "ignored-key": _warning(
        "another key that Docker accepts and Swarm ignores, such as `ipv4_address`"
    ),
    "build-ignored": _warning("a key of `build` that has no effect here"),
    "env-quotes": _warning(
        "a value in quotes in an `env_file`: Swarm keeps the quotes, Compose removes them"
    ),
    "env-unset": _warning(
        "a variable without a value in `.env`, or anywhere with `dialect: compose`"
    ),
    "env-unread": _warning("an env file or its example that is not read; not raised by `strict`"),
    "env-built": _warning("a `.env` that git ignores and an image copies; not raised by `strict`"),
    "secret-known": _warning(
        "with `dialect: compose`, a secret from an example, a placeholder or a file in git; not "
        "raised by `strict`"
    ),
    "secret-empty": _warning(
        "with `dialect: compose`, an empty signing key or administrator's password; not raised by "
        "`strict`"
    ),
    "env-lost": _error("an unset variable that has a value in the running stack"),
    "env-vault": _warning(
        "an env file that differs from its copy in the vault; not raised by `strict`"
    ),
    "env-shared": _warning(
        "an instance that reads the env files of its stack; not raised by `strict`"
    ),
    "staging-shared": _error(
        "an env file, a volume or a folder that a staging instance shares with its stack"
    ),
    "staging-equal": _warning(
        "a secret, an outside address or a network that an instance has in common with its stack; "
        "not raised by `strict`"
    ),
    "yaml-dropped": _warning(
        "YAML that Docker drops: a second document, or a tag such as `!reset`"
    ),
    "file-unread": _notice(
        "a stack file or override file that is not read, or a file that is not where Docker looks"
    ),
    "definition-unknown": _warning("a name in definition.yml that nothing in the stack has"),
    "client": _warning("a warning from the Docker CLI"),
    "ignore-unused": _notice("an entry of `lint.ignore` that no finding needs"),
}
