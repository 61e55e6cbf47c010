# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The settings that protect a cluster, and what ends or weakens each of them.

One rule covers them all: a run may weaken a protection only if its checkout has changed that
setting since the cluster got it. plugin_utils/preflight/protections.py gathers the facts.
"""

from __future__ import annotations

import ipaddress
import math
import operator
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from ..hosts.auto_updates import AUTO
from ..model.findings import Finding, error
from ..model.text import listed_in
from .node import count_receivers, fingerprint, with_commands

CHECK = "older-checkout"


@dataclass(frozen=True)
class Measure:
    """How to compare a setting with the cluster.

    `read` turns the inventory's value into the form of the facts, without secrets. `is_weaker`
    takes the value in force and that result.
    """

    read: Callable[[Any], Any]
    is_weaker: Callable[[Any, Any], bool]

    def weakens(self, in_force: object, wanted: object) -> bool:
        try:
            return bool(self.is_weaker(in_force, wanted))
        except (AttributeError, TypeError, ValueError):
            return False  # the setting's own validation rejects the value


def _is_off(in_force: object, wanted: object) -> bool:
    return bool(in_force) and not wanted


def _texts(value: object) -> list[str]:
    return [str(one) for one in listed_in(value)]


def _count(value: object) -> float:
    """Return a number of snapshots; restic reads -1 as all of them."""
    return math.inf if str(value).startswith(("-", "unlimited")) else float(str(value or 0))


def _has_fewer(in_force: Mapping[str, object], wanted: Mapping[str, object]) -> bool:
    return any(_count(wanted.get(key)) < _count(count) for key, count in in_force.items())


def _admits_more(in_force: list[str], wanted: list[str]) -> bool:
    def merged(texts: list[str], version: int) -> list[Any]:
        found: list[Any] = [ipaddress.ip_network(one.strip(), strict=False) for one in texts]
        return list(ipaddress.collapse_addresses(n for n in found if n.version == version))

    return any(merged(in_force + wanted, v) != merged(in_force, v) for v in (4, 6))


SWITCH = Measure(lambda value: bool(boolean(value, strict=False)), _is_off)
MODE_SWITCH = Measure(SWITCH.read, operator.ne)
PRESENCE = Measure(lambda value: bool(value) and value not in ("false", "0"), _is_off)
PLACE = Measure(fingerprint, lambda in_force, wanted: in_force not in ("", wanted))
DAYS = Measure(str, lambda in_force, wanted: float(wanted) < float(in_force))
INTERVAL = Measure(str, lambda in_force, wanted: _is_off(float(in_force), float(wanted)))
PRUNING = Measure(bool, lambda in_force, wanted: wanted and not in_force)
RETENTION = Measure(lambda value: value, _has_fewer)
RECEIVERS = Measure(lambda v: count_receivers(v) if isinstance(v, Mapping) else {}, _has_fewer)
INCLUSIONS = Measure(_texts, lambda in_force, wanted: not set(in_force) <= set(wanted))
EXCLUSIONS = Measure(_texts, lambda in_force, wanted: not set(wanted) <= set(in_force))
SOURCES = Measure(_texts, _admits_more)
MODE = Measure(str, lambda modes, wanted: wanted not in (AUTO, *listed_in(modes)))


@dataclass(frozen=True)
class Protection:
    """One row of the table.

    `setting` is a variable, or VARIABLE.KEY for a value of a stack. `part` is the role or the
    bundled stack that applies it. `off` is the value that ends it, in YAML. A row counts only
    while the row `needs` stays on. A change to a variable in `beside` also shows that a checkout
    knows the setting. `in_releases` marks what even a rollback takes from the inventory. A
    setting in a stack's definition.yml has that `stack`.
    """

    setting: str
    part: str
    measure: Measure
    effect: str
    off: str = ""
    needs: str = ""
    beside: tuple[str, ...] = ()
    in_releases: bool = False
    stack: str = ""

    @property
    def variable(self) -> str:
        return "backup" if self.stack else self.setting.partition(".")[0]

    @property
    def key(self) -> str:
        """The key in a stack's values, or "" for a plain variable."""
        return "" if self.stack else self.setting.partition(".")[2]


BACKUPS, FIREWALL = "volume_backup_repository", "docker_engine_firewall"
POSTGRES_BACKUPS, ALERTS = "postgres_env.REPOSITORY", "monitoring_receivers"
PROTECTIONS = (
    Protection(
        BACKUPS,
        "volume_backup",
        PLACE,
        "end the backups to the present repository",
        '""',
        beside=("volume_backup_password",),
    ),
    *(
        Protection(f"volume_backup_{name}", "volume_backup", measure, effect, off, BACKUPS)
        for name, measure, effect, off in (
            ("schedule", PRESENCE, "end the scheduled backups", '""'),
            ("drill_schedule", PRESENCE, "end the scheduled restore drills", '""'),
            ("prune_schedule", PRUNING, "start to delete old snapshots", ""),
            ("read_only", MODE_SWITCH, "change whether this cluster writes backups", ""),
            ("keep", RETENTION, "keep fewer snapshots", ""),
            ("include", INCLUSIONS, "take included data out of the backups", ""),
            ("exclude", EXCLUSIONS, "exclude more data from the backups", ""),
        )
    ),
    Protection(FIREWALL, "docker_engine", SWITCH, "remove the firewall", "false"),
    Protection(
        "docker_engine_published_from",
        "docker_engine",
        SOURCES,
        "open the published ports to more networks",
        needs=FIREWALL,
    ),
    Protection(
        "docker_engine_security_updates",
        "docker_engine",
        MODE,
        "end the nightly security updates",
        "unmanaged",
    ),
    Protection("swarm_autolock", "swarm", SWITCH, "turn autolock off", "false"),
    Protection(
        "swarm_repair_endpoints",
        "swarm",
        SWITCH,
        "end the repair of lost endpoints",
        "false",
        in_releases=True,
    ),
    *(
        Protection(name, "swarm", PRESENCE, "end the notifications of problems", "[]")
        for name in ("notifications", "notify")
    ),
    Protection("virtual_address", "virtual_address", PRESENCE, "remove the virtual IP", "[]"),
    Protection("edge_env.ACME_EMAIL", "edge", PRESENCE, "end the certificates by ACME", '""'),
    Protection(
        "edge_certificates", "edge", PRESENCE, "drop your own certificates", "[]", in_releases=True
    ),
    Protection("edge_env.RATE_LIMIT", "edge", PRESENCE, "remove the rate limit", "0"),
    Protection("edge_env.HSTS_SECONDS", "edge", PRESENCE, "remove the HSTS header", "0"),
    Protection(ALERTS, "monitoring", RECEIVERS, "remove alert receivers", "{}", in_releases=True),
    Protection(
        "monitoring_heartbeat", "monitoring", PRESENCE, "end the heartbeat", '""', in_releases=True
    ),
    Protection("monitoring_env.WATCHDOG", "monitoring", SWITCH, "remove the watchdog", "false"),
    Protection(
        POSTGRES_BACKUPS,
        "postgres",
        PLACE,
        "end PostgreSQL's backups to the present repository",
        '""',
        beside=("postgres_repository_login",),
    ),
    *(
        Protection(f"postgres_env.{name}", "postgres", measure, effect, off, POSTGRES_BACKUPS)
        for name, measure, effect, off in (
            ("KEEP_DAYS", DAYS, "keep PostgreSQL's backups for fewer days", ""),
            ("DRILL_DAYS", INTERVAL, "end PostgreSQL's restore drills", "0"),
        )
    ),
)


def backup_commands(stack: str) -> Protection:
    """Return the row for the commands that a stack runs before its volumes' backups."""
    measure = Measure(with_commands, INCLUSIONS.is_weaker)
    effect = "remove a command that prepares a backup"
    return Protection(f"{stack}/backup", "volume_backup", measure, effect, stack=stack)


def rejection(protection: Protection, is_set: bool) -> Finding:
    """Return the error for a checkout that may be older; `is_set` if it has some value."""
    text = (
        f"this run would {protection.effect}, but this checkout has not changed that setting "
        "since the cluster got it, so the checkout may be older"
    )
    if is_set or not protection.off:
        wish = f"If the checkout is right, add -e skip_checks={CHECK} once."
    else:
        place = f"{protection.variable} in the inventory" if protection.key else "the inventory"
        line = f"{protection.key or protection.variable}: {protection.off}"
        wish = f"To do it on purpose, add this to {place}: {line}"
    return error(protection.setting, text, f"Get the newest commit (git pull). {wish}", CHECK)


def undecided(protection: Protection, cause: str) -> Finding:
    """Return the error for a checkout whose history git cannot read."""
    text = f"this run would {protection.effect}, and git cannot tell if the checkout is older"
    remedy = f"Correct that. If the checkout is right, add -e skip_checks={CHECK} once."
    return error(protection.setting, f"{text} ({cause})", remedy, CHECK)
