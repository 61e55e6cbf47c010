# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The lint rules' names, levels and descriptions."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import dataclass, replace

from .findings import Finding, Level
from .ignored import HARMLESS, MISSED, NEEDED, REPLACED


@dataclass(frozen=True)
class Rule:
    """A lint rule. `help` is a noun phrase for what breaks the rule.

    `force` does not skip a rule that `protects` data or access. One that `spares_returns` only
    warns in a rollback, a restore and a recovery. `strict` does not raise a rule that `guesses`
    what an application or a proxy does.
    """

    level: Level
    help: str
    protects: bool = False
    spares_returns: bool = False
    guesses: bool = False


def _error(text: str) -> Rule:
    return Rule(Level.ERROR, text)


def _barrier(text: str) -> Rule:
    """Return an error that protects data or access in every release, also in a rollback."""
    return Rule(Level.ERROR, text, protects=True)


def _guard(text: str) -> Rule:
    """Return an error that protects data or access from what a release would newly do."""
    return Rule(Level.ERROR, text, protects=True, spares_returns=True)


def _guess(text: str) -> Rule:
    return Rule(Level.WARNING, text, guesses=True)


def _warning(text: str) -> Rule:
    return Rule(Level.WARNING, text)


def _notice(text: str) -> Rule:
    return Rule(Level.NOTICE, text)


def ignored_rule(option: str) -> str:
    """The name of the rule about an option that Swarm ignores."""
    return f"ignored-{option.replace('_', '-')}"


def is_guess(rule: str) -> bool:
    return rule in RULES and RULES[rule].guesses


def raised(findings: Iterable[Finding], errors: Collection[str]) -> list[Finding]:
    """Turn the warnings of the rules in `errors` into errors."""
    return [
        replace(finding, level=Level.ERROR)
        if finding.level == Level.WARNING and finding.rule in errors
        else finding
        for finding in findings
    ]


def excused(
    findings: Iterable[Finding], ignore: Collection[str], force: bool = False, returns: bool = False
) -> list[Finding]:
    """Drop the findings of ignored rules, and turn the errors that this run passes into warnings.

    `returns` is true for a rollback, a restore and a recovery.
    """
    result = []
    for finding in findings:
        rule = RULES.get(finding.rule)
        if rule and finding.rule in ignore:
            continue
        passes = rule and ((force and not rule.protects) or (returns and rule.spares_returns))
        is_lowered = passes and finding.level == Level.ERROR
        result.append(replace(finding, level=Level.WARNING) if is_lowered else finding)
    return result


# Users' definition.yml files refer to these names.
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
    "port-reserved": _barrier("a published port that is invalid, or that SSH or Swarm needs"),
    "port-taken": _error("a published port that another service, a container or a program has"),
    "port-withheld": _notice(
        "a private port (docs/stacks.md), which is not published; an error if a smoke test needs it"
    ),
    "port-undeclared": _guard(
        "a private port that a running service publishes, or a closed port that would open"
    ),
    "port-host-full": _error("more tasks with a port in mode `host` than nodes for them"),
    "port-mesh": _guard("port 25 or 53 newly behind the routing mesh, which hides the clients"),
    "port-dnsrr": _error("a port in mode `ingress` beside `endpoint_mode: dnsrr`"),
    "port-start-first": _error(
        "`start-first` where the old task holds the port of the host; a warning until the "
        "service is updated"
    ),
    # Routes
    "route-twice": _barrier("a router, or a name with a path, that two services have for Traefik"),
    "route-access": _guard("a login or an allow list in Traefik labels that have no effect"),
    "route-unread": _warning(
        "labels for Traefik that the `edge` does not read as they are meant, in its network"
    ),
    "route-neighbour": _guess(
        "a short name that can lead a service to another stack in a shared network"
    ),
    "route-one-node": _guess("a Traefik that sees only the containers of its own node"),
    "route-development": _guess("a development server on a public route"),
    "route-debugger": _guard("a debugger, a debug mode or a debug page on a public route"),
    "route-address": _guess(
        "with `dialect: compose`, localhost or a placeholder as the site's own address"
    ),
    "route-scheme": _warning(
        "your own nginx or Caddy expects TLS or another name, or replaces `X-Forwarded-Proto`"
    ),
    "label-unused": _notice("a label for the stack `edge` or `monitoring` that it never acts on"),
    # Data
    "database-start-first": _barrier("`start-first` for a database: two servers on one volume"),
    "database-shared": _barrier("several tasks of a database that write to one volume"),
    "database-replicas": _guard("several tasks of a database, each with data of its own"),
    "database-remote": _warning("a database on shared storage, NFS or another network file system"),
    "database-unpinned": _guess("a database's tag without a version"),
    "database-volume": _guard("a database without a volume, whose image declares none"),
    "database-version": _guard("a database server on the data of another major version"),
    "database-password": _guard("a new password in a database's variable that its server rejects"),
    "database-mount": _barrier("PostgreSQL 18 or later with a mount at `/var/lib/postgresql/data`"),
    "data-image-update": _notice("a pull that gives a service with data a newer image"),
    "database-wipe": replace(
        _guard("a command that empties a database at each start; a warning if it has a condition"),
        guesses=True,
    ),
    "volume-hides": replace(
        _guard("a volume that hides a build's new files; a warning if they may be data"),
        guesses=True,
    ),
    "volume-writers": replace(
        _guard("`start-first` on a writable local volume or folder; a warning for replicas"),
        guesses=True,
    ),
    "data-abandoned": _guard(
        "a renamed service or volume without its data, or replicas that leave a part of theirs"
    ),
    "data-left-behind": _barrier(
        "a change after which a service would find other data than before"
    ),
    "volume-options": _barrier("a volume that a node has with other options than the file's"),
    "volume-in-use": _barrier(
        "a volume that is new to the stack, and that Compose still writes to"
    ),
    "volume-external": _guard("an external volume that no node has"),
    "volume-unwritable": _error("shared storage or NFS that an eligible node cannot write to"),
    "volume-unknown": _guard("a volume in definition.yml that the stack file does not have"),
    "volume-overridden": _guard(
        "a mount that a list in `compose.server.yml` lacks, perhaps on purpose"
    ),
    "data-not-imported": _guard(
        "a new volume for a local folder with data that git does not track"
    ),
    "mount-data": _guard(
        "a file that a service stored, read or shared through a mount that a server lacks"
    ),
    "mount-dropped": _guess("the same, if its use is uncertain"),
    "volume-moves": _notice("a local volume that a release cannot pin, such as an external one"),
    "volume-unnamed": _notice("an anonymous volume, which is new in every task"),
    "image-volume": _guess("an image's `VOLUME` without a mount, in a service with several tasks"),
    "bind-relative": _error("a relative path of a folder: on a node there is no such folder"),
    "bind-carried": _notice(
        "a file or folder beside the stack file, which the nodes get as read-only configs"
    ),
    "bind-data": _notice("a relative folder that a service writes to, which becomes a volume"),
    "bind-written": _warning("a relative mount whose files a service may need to change"),
    "bind-missing": _error("a path of the host that an eligible node does not have"),
    "container-database": _guard(
        "a database outside the volumes of a task that the command would replace"
    ),
    "container-data": _guard("other data outside the volumes of such a task, or a failed scan"),
    "bind-moves": _notice("a writable folder of the host that a release cannot pin"),
    "socket-worker": _warning("the engine's socket in a task that may run on a worker"),
    # Placement
    "place-constraint": _error("a constraint that Swarm does not understand"),
    "place-none": _error("a service that no node may run"),
    "place-room": _error("reservations that do not fit"),
    "place-update": _warning("an update that needs more capacity than there is"),
    "place-label": _warning("a constraint for a label that no node has yet"),
    "place-away": _guess("a service that needs nodes that are down"),
    "place-managers": _notice("a service for workers where there are none"),
    "place-limit": _warning("a memory limit above the memory of every node that may run it"),
    "place-cpus": _warning("a CPU limit above the CPUs of some nodes that may run it"),
    "place-missing": _error("a log driver, volume driver or generic resource that no node has"),
    "spread-label": _notice("a spread over a label that no node has"),
    "spread-twice": _warning("two spread preferences with an engine that can hang on them"),
    # Health and restarts
    "health-missing": _notice("`start-first` without a health check"),
    "health-command": _error("a health check without `CMD` or `CMD-SHELL`, or without a command"),
    "health-own-name": Rule(
        Level.ERROR,
        "a health check that calls its own service by name; a warning if it may pass",
        guesses=True,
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
    "depends-on-missing": _notice("a name under `depends_on` that is no service of the release"),
    "update-places": _warning("`start-first` beside `max_replicas_per_node` without a spare slot"),
    # Compose
    "compose-unsupported": _error(
        "with `dialect: compose`, a key that Swarm lacks and the service is likely to need"
    ),
    "compose-dropped": _warning(
        "with `dialect: compose`, a setting that is left out and that the service may need"
    ),
    "compose-differs": _notice("with `dialect: compose`, a difference that few services notice"),
    "compose-meaning": replace(
        _guard(
            "a new value in an `env_file` that `dialect: compose` reads differently; a warning for "
            "a folder"
        ),
        guesses=True,
    ),
    "compose-built": _notice("with `dialect: compose`, a build of an image that Compose pulls"),
    "compose-default": _notice("a service that Compose would let start slowly, or end"),
    # What Docker's client drops
    **{ignored_rule(name): _warning(f"`{name}`, which Swarm ignores") for name in MISSED},
    **{ignored_rule(name): _guard(f"a new `{name}`, which Swarm ignores") for name in NEEDED},
    **{
        ignored_rule(name): _notice(f"`{name}`, which Swarm ignores")
        for name in (*HARMLESS, *REPLACED)
    },
    "ignored-security-opt": _guard("a new `security_opt`; a warning if it restricts nothing"),
    "ignored-depends-on": _notice("`depends_on` that waits for nothing, or with `restart: true`"),
    "ignored-key": _warning(
        "another key that Docker accepts and Swarm ignores, such as `ipv4_address`"
    ),
    "build-ignored": _notice("a key of `build` that has no effect here"),
    "env-quotes": _guard(
        "a new value in quotes in an `env_file`: Swarm keeps the quotes, Compose removes them"
    ),
    "env-dollar": _guard("a dollar that cuts a value short, as in `k7$Rt9`"),
    "env-number": _guard(
        "an unquoted `01234` whose service runs with `668`; in the inventory, a secret or `True`"
    ),
    "env-unset": _warning(
        "a variable without a value in `.env`, or anywhere with `dialect: compose`"
    ),
    "env-unread": _guess("an env file or its example that is not read"),
    "env-built": _guard(
        "an env file or a secret that stays out of a build, although the service may need it"
    ),
    "secret-known": _guess(
        "with `dialect: compose`, a secret that is empty, an example's, a placeholder or in git"
    ),
    "secret-public": _guard(
        "in a first release, a public service's signing key or administrator's password that is "
        "empty, an example's or a placeholder, or an empty password that stops a database"
    ),
    "env-lost": _barrier("an unset variable that has a value in the running stack"),
    "env-vault": _guard("an edit of an env file on the disk that production may need"),
    "staging-shared": _guard(
        "an env file, a volume or a folder that an instance shares with its stack"
    ),
    "staging-equal": _guard(
        "a secret, an outside address or a network that an instance has in common with its stack"
    ),
    "staging-open": _guard("production's data for an instance that everybody can open"),
    "staging-outside": _guard("a way out despite `outside: false`; it only warns without a load"),
    "yaml-dropped": _guard("YAML that Docker drops: a second document, or an unknown tag"),
    "file-unread": _notice(
        "a stack file or override file that is not read, or a file that is not where Docker looks"
    ),
    "definition-unknown": _warning("a name in definition.yml that nothing in the stack has"),
    "client": _notice("a warning from the Docker CLI"),
    "ignore-unused": _notice("an entry of `lint.ignore` that no finding needs"),
}
