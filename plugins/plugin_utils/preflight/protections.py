# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keep an older checkout from ending or weakening a protection; see protections/settings.py."""

import json
import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import Any

import yaml
from ansible.parsing.dataloader import DataLoader

from ...module_utils.engine.git_command import GitError
from ...module_utils.engine.private_files import ensure
from ...module_utils.model import bundled
from ...module_utils.model.check_names import skipped
from ...module_utils.model.findings import Finding, notice
from ...module_utils.model.run import flag
from ...module_utils.protections.settings import (
    ALERTS,
    BACKUPS,
    PROTECTIONS,
    Protection,
    backup_commands,
    rejection,
    undecided,
)
from ...module_utils.stackfile import objects
from ...module_utils.stackfile.definition import FILE
from ...module_utils.stackfile.definition_data import Definition
from .. import _compat
from ..backup import rehearsal
from ..backup.setup import FOR_POSTGRES
from ..databases import postgres
from ..release import stack_reader
from ..runtime import ignored_folders
from ..runtime.tags import selects
from ..runtime.variables import Variables
from ..runtime.vocabulary import COLLECTION
from ..stackfile import plain_stacks
from ..stackfile.selection import content_of
from . import recoveries
from .context import Context
from .projects import Projects
from .setting_history import Keys, Setting, SettingHistory, histories_of
from .skip_checks import skip_checks

# The values of this checkout's last run, for settings that git never had. No clone gets the file.
LAST_VALUES = "artifacts/.protections.json"
BUNDLED = {stack.name for stack in bundled.STACKS}


@dataclass(frozen=True)
class Wish:
    """What the run would make of a protection on a host. `value` is in the form of the facts."""

    protection: Protection
    host: str
    value: Any
    is_set: bool


class Protections:
    """Compares the inventory with the hosts' facts. Only a weaker setting makes it read git."""

    def __init__(self, loader: DataLoader, context: Context) -> None:
        self._loader, self._context, self._values = loader, context, context.values
        self._sources = [str(one) for one in self._values.get("ansible_inventory_sources") or ()]
        self._file = Path(context.run.here, LAST_VALUES)

    def findings(self) -> list[Finding]:
        """Return an error for what the run must not weaken, and a notice for what it may."""
        found = []
        for wish in self._wishes():
            protection, in_force = wish.protection, self._in_force(wish)
            if not (in_force and protection.measure.weakens(in_force["value"], wish.value)):
                self._remember(wish)
            else:
                try:
                    found.append(self._judge(wish, in_force))
                except GitError as problem:
                    found.append(undecided(protection, str(problem)))
        names = skip_checks(self._values.templar, self._values.raw) if found else ()
        return skipped(dict.fromkeys(found), names)

    def save(self) -> None:
        """Store this run's values. Without the file, a later removal only needs its off value."""
        if self._last and not flag(self._values, "ansible_check_mode"):
            with suppress(OSError):
                ignored_folders.ensure_parent(self._file)
                ensure(self._file, json.dumps(self._last, sort_keys=True, default=str))

    def save_repository(self, repository: str) -> None:
        """Store that this checkout has set up the backups."""
        (protection,) = (one for one in PROTECTIONS if one.setting == BACKUPS)
        for host in self._context.run.nodes:
            self._remember(Wish(protection, host, protection.measure.read(repository), True))
        self.save()

    def _judge(self, wish: Wish, in_force: Mapping[str, Any]) -> Finding:
        """Return the finding about a weaker setting. Raises GitError."""
        if not self._is_deliberate(wish, in_force):
            return rejection(wish.protection, wish.is_set)
        # The last value justifies a repetition of this run, but no later removal.
        last = self._last.setdefault(self._key(wish), {"value": wish.value})
        if last.get("ends") not in (None, in_force["stamp"]):
            last["value"] = last["next"]
        last |= {"ends": in_force["stamp"], "next": wish.value}
        return notice(wish.protection.setting, f"this run will {wish.protection.effect}")

    def _wishes(self) -> Iterator[Wish]:
        context = self._context
        rows = [*PROTECTIONS, *map(backup_commands, context.stacks)]
        for protection in filter(self._applies, rows):
            is_of_cluster = protection.part in (*BUNDLED, "swarm")
            for host in context.run.managers[:1] if is_of_cluster else context.run.nodes:
                needed = [self._wish(one, host) for one in rows if one.setting == protection.needs]
                if all(one and one.value for one in needed) and (
                    wish := self._wish(protection, host)
                ):
                    yield wish

    def _applies(self, protection: Protection) -> bool:
        """Return whether the run applies a setting."""
        context, values, part = self._context, self._values, protection.part
        operation = values.get("preflight_operation")
        releases = flag(values, "preflight_release") and selects("stack", (), values)
        if protection.setting == "volume_backup_read_only":
            record = recoveries.swarm_of(context).record
            if record and record.only_reads:
                return False  # the recovery has set it, and no checkout can change it
        if protection.setting == "virtual_address" and rehearsal.is_on(values):
            return False
        if part in BUNDLED:
            stack = context.stacks.get(part)
            if not (releases and stack) or stack["unread"]:
                return False
            is_ours = not bundled.describe(part).marker or postgres.is_cluster(stack)
            return is_ours and (protection.in_releases or not context.from_record)
        if operation == "add_backups":  # it has its own check of the repository
            return part == "volume_backup" and protection.setting != BACKUPS
        if releases and (protection.in_releases or protection.stack):
            # A second project's deploy writes its backup commands, and no setting of the cluster.
            if Projects(context).is_guest:
                return bool(protection.stack) and operation == "rolling_update"
            if protection.in_releases:
                return True
        # The doctor has no preflight_roles, and checks them all.
        roles = values.get("preflight_roles", [part] if flag(values, "preflight_join") else ())
        return part in roles and selects(part, (), values)

    def _wish(self, protection: Protection, host: str) -> Wish | None:
        """Return None for a user's own stack of a bundled name, which lacks the setting."""
        if protection.stack:
            entries = self._context.stacks[protection.stack]["backup"]
            return Wish(protection, host, protection.measure.read(entries), False)
        given: Mapping[str, Any] = self._variables(protection, host)
        name, part = protection.key or protection.variable, protection.part
        defaults: Mapping[str, Any] = {}
        if protection.key:
            stack, templar = self._context.stacks[part], self._values.templar
            env = stack_reader.of_inventory(templar, part, ("env",))[0].get("env", {})
            given = plain_stacks.given_values(postgres.completed_env(templar, stack, env), "")[0]
            defaults = plain_stacks.values_of(stack["folder"], Definition(), {})
            if name not in defaults:
                return None
        elif part not in BUNDLED:
            defaults = content_of(self._loader, f"{COLLECTION}/roles/{part}/defaults/main.yml")
        value = protection.measure.read(given.get(name, defaults.get(name)))
        return Wish(protection, host, value, name in given)

    def _variables(self, protection: Protection, host: str) -> Variables:
        """Return the variables that a host's role or a stack sees."""
        name = protection.variable
        own = self._values.of_host(host)
        # A playbook that imports ours may set the variable for all hosts.
        task_host = self._values.of_host(self._values["inventory_hostname"])
        is_of_play = name in self._values.raw and self._values.raw[name] != task_host.raw.get(name)
        return self._values if is_of_play or protection.part in BUNDLED else own

    def _in_force(self, wish: Wish) -> dict[str, Any] | None:
        """Return the cluster's `value`, its `stamp` by the node's clock, and `since` by ours."""
        context, setting = self._context, wish.protection.setting
        is_of_cluster = wish.protection.part in (*BUNDLED, "swarm")
        for facts in map(
            context.hosts.facts, context.run.managers if is_of_cluster else [wish.host]
        ):
            known = {**facts.get("protections", {}), **facts.get("stack_protections", {})}
            if one := known.get(setting):
                skew = facts["time_epoch"] - facts["controller_after"]
                value = self._receivers(wish) if one["value"] is None else one["value"]
                return {"value": value, "stamp": one["since"], "since": one["since"] - skew}
        return None

    def _receivers(self, wish: Wish) -> object:
        """Return what Alertmanager's node has read. In doubt, another configuration has some."""
        context = self._context
        facts = [context.hosts.facts(name) for name in context.run.nodes]
        if seen := next(filter(None, (one.get("alert_receivers") for one in facts)), None):
            return seen.get(wish.protection.setting)
        if wish.protection.setting != ALERTS or wish.value:
            return None
        own = context.beside(stack="monitoring").defined("derived_secrets", ["alertmanager"])
        key = str(self._values.strictly("__secret_key"))
        stored = {name for one in facts for name in one.get("secrets", ())}
        is_same = set(objects.full_names("monitoring", own, key).values()) <= stored
        return {} if is_same else {"unknown": 1}

    def _is_deliberate(self, wish: Wish, in_force: Mapping[str, Any]) -> bool:
        protection, setting, histories = wish.protection, self._setting(wish), self._histories
        if protection.stack:
            definition = Path(self._context.stacks[protection.stack]["folder"], FILE)
            histories = histories_of(self._loader, definition)
        typed = wish.is_set and protection.variable in _compat.extra_variables()
        # A value outside the inventory's files has no history, and is taken at its word.
        if typed or (wish.is_set and not any(one.has(setting) for one in histories)):
            return True
        if any(one.has_changed(setting, in_force["since"]) for one in histories):
            return True
        # A lookup's result can change without an edit, as when the shell lacks a variable.
        if "lookup(" in str(self._raw(wish)) or not (last := self._last.get(self._key(wish))):
            return False
        value = last["value"] if last.get("ends") in (None, in_force["stamp"]) else last["next"]
        had_it = not protection.measure.weakens(in_force["value"], value)
        return had_it and not any(one.differs_elsewhere(setting) for one in histories)

    def _raw(self, wish: Wish) -> object:
        protection = wish.protection
        raw = self._variables(protection, wish.host).raw.get(protection.variable)
        return raw.get(protection.key) if protection.key and isinstance(raw, Mapping) else raw

    def _setting(self, wish: Wish) -> Setting:
        """Return the setting with the variables that its templates use."""
        protection, own = wish.protection, self._values.of_host(wish.host)
        templates = " ".join(re.findall(r"\{[{%].*?[}%]\}", str(self._raw(wish))))
        names = {*protection.beside, *(n for n in re.findall(r"\w+", templates) if n in own.raw)}
        holders = {protection.variable, "stacks", FOR_POSTGRES}

        def matches(keys: Keys) -> bool:
            if protection.key:
                return keys[-1] in names or (keys[-1] == protection.key and bool(holders & {*keys}))
            return keys[-1] in (protection.variable, *names)

        read, off = protection.measure.read, protection.off
        is_off = bool(off) and wish.value == read(yaml.safe_load(off))
        return Setting(matches, wish.host, ["all", *own.get("group_names", ())], is_off)

    @cached_property
    def _histories(self) -> list[SettingHistory]:
        sources = filter(Path.exists, map(Path, self._sources))
        return [history for source in sources for history in histories_of(self._loader, source)]

    @cached_property
    def _last(self) -> dict[str, dict[str, Any]]:
        try:
            return dict(json.loads(self._file.read_text("utf-8")))
        except OSError, TypeError, ValueError:
            return {}

    def _key(self, wish: Wish) -> str:
        return " ".join([*self._sources, wish.host, wish.protection.setting])

    def _remember(self, wish: Wish) -> None:
        if wish.is_set or (wish.protection.stack and wish.value) or self._key(wish) in self._last:
            self._last[self._key(wish)] = {"value": wish.value}
