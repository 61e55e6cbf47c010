# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""credentials_plan: see the module of that name for its documentation."""

import dataclasses
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..module_utils.credential import plan as credentials
from ..module_utils.credential.plan import (
    ABSENT,
    CLUSTER_FILE,
    HOSTS_FILE,
    KEY,
    LOGIN,
    PASSWORD,
    PREVIOUS,
    REGISTRY,
    Here,
    InUse,
    Wanted,
)
from ..module_utils.engine.private_files import write
from ..module_utils.model.addresses import reached_at
from ..module_utils.model.check_names import rejections
from ..plugin_utils.env.credential_migration import listed, migrated_folder, text_of
from ..plugin_utils.output import printing
from ..plugin_utils.preflight.context import Context
from ..plugin_utils.runtime import ignored_folders
from ..plugin_utils.runtime.controller_action import ControllerAction
from ..plugin_utils.runtime.variables import node_facts
from ..plugin_utils.stackfile.secret_values import htpasswd, registry_htpasswd, secret_names

REGISTRY_DEFAULTS = Path(__file__).resolve().parents[2] / "roles/registry/defaults/main.yml"

SPEC: dict[str, Any] = {
    "folder": {"type": "path", "required": True},
    "earlier_folder": {"type": "path"},
    "stack": {"type": "str", "required": True},
    "instance": {"type": "bool", "default": False},
    "secrets": {"type": "list", "elements": "str", "default": []},
    "renewable": {"type": "list", "elements": "str", "default": []},
    "given": {"type": "list", "elements": "str", "default": []},
    "remarks": {"type": "list", "elements": "str", "default": []},
    "managed": {"type": "bool", "default": True},
    "new_credentials": {"type": "bool", "default": False},
    "ending": {"type": "bool", "default": False},
    "cluster_id": {"type": "str"},
    "primary": {"type": "str"},
    "fail": {"type": "bool", "default": True},
}


class ActionModule(ControllerAction):
    """Works on the controller alone, where the credentials are."""

    spec = SPEC

    def work(self, args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        check_mode = bool(task_vars.get("ansible_check_mode"))
        # A locked manager may not report its cluster id.
        cluster = args["cluster_id"] if args["cluster_id"] not in ("", "unknown") else None
        info = node_facts(task_vars["hostvars"], args["primary"])
        use: InUse = credentials.in_use(info.get("stacks") or {}) if cluster else {}
        if cluster and args["ending"]:
            use = credentials.in_swarm(use, args["stack"], info.get("secrets") or [])
        folder, taken = migrated_folder(
            Path(args["folder"]),
            Path(args["earlier_folder"] or args["folder"]),
            args["stack"],
            args["instance"],
            args["secrets"],
            use,
            check_mode,
        )
        if folder.is_dir() and not check_mode:
            ignored_folders.ensure(folder)
        here = _local_credentials(folder, args)
        wanted = Wanted(
            stack=args["stack"],
            secrets=tuple(args["secrets"]),
            renewable=tuple(args["renewable"]),
            managed=args["managed"],
            new=args["new_credentials"],
        )
        wrong = _unusable_files(here, wanted)
        # An unreadable or empty file counts as missing.
        here = dataclasses.replace(here, files=here.files - set(wrong))
        hosts = [
            reached_at(name, task_vars["hostvars"][name])
            for group in ("managers", "workers")
            for name in task_vars["groups"].get(group, [])
        ]
        if cluster:
            here = self._with_stated(here, wanted, task_vars)
        secrets, serves_own = info.get("secrets") or (), bool(info.get("edge", {}).get("is_given"))
        plan = credentials.make_plan(cluster, use, here, wanted, hosts, secrets, serves_own)
        if wrong and not args["ending"]:
            # These errors replace the ones about missing files.
            plan.errors = [
                credentials.refuse_file(here, name, why, wanted.stack)
                for name, why in wrong.items()
            ]
        if cluster and args["ending"]:
            # Other missing secrets are removed with the stack, and can be regenerated later.
            plan.warnings = []
            names = self._names(plan, here, wanted, use, task_vars)
            last = credentials.last_copies(cluster, names, use, here, plan.given, wanted)
            plan.errors = [credentials.refuse_ending(last, here, wanted.stack)] if last else []
        elif cluster and not plan.errors:
            names = self._names(plan, here, wanted, use, task_vars)
            credentials.compare(plan, names, use, here, wanted)
            self._check_derived(plan, here, wanted, task_vars)
        if cluster and folder.is_dir() and not (plan.errors or check_mode or here.recorded):
            write(folder / CLUSTER_FILE, f"{cluster}\n")
        if (
            cluster
            and folder.is_dir()
            and not (plan.errors or check_mode or here.hosts >= {*hosts})
        ):
            write(folder / HOSTS_FILE, "".join(f"{one}\n" for one in hosts))
        result = {"changed": False, "folder": str(folder), **dataclasses.asdict(plan)}
        result["hosts"] = hosts
        result["withheld"] = sorted({*plan.given, *plan.kept})
        if warnings := [*taken, *args["remarks"], *result.pop("warnings")]:
            result["warnings"] = warnings
        if plan.errors and args["fail"]:
            return printing.refuse(self, rejections("credentials", plan.errors))
        return result

    def _with_stated(self, here: Here, wanted: Wanted, task_vars: Mapping[str, Any]) -> Here:
        """Add to `here` the secrets whose value definition.yml gives, as from a vault."""
        given = {name: credentials.variable_of(name, wanted.stack) for name in wanted.secrets}
        unseen = [n for n, of in given.items() if n not in here.files and of not in here.given]
        if not unseen:
            return here
        values = self._read_only(credentials.Plan(), here, wanted, task_vars).own_secrets
        stated = {given[n] for n in unseen if ABSENT not in str(values.get(n, ABSENT))}
        return dataclasses.replace(here, given=here.given | stated)

    def _names(
        self,
        plan: credentials.Plan,
        here: Here,
        wanted: Wanted,
        use: InUse,
        task_vars: Mapping[str, Any],
    ) -> dict[str, dict[str, list[str]]]:
        """Return the local secrets' full names, creating nothing; none without secret_key."""
        there = here.files | set(plan.given)
        if KEY not in there:
            return {}
        context = self._read_only(plan, here, wanted, task_vars)
        key = context.values.strictly("__secret_key")
        own = secret_names(context.own_secrets, wanted.stack, key)
        names = {
            wanted.stack: {
                short: [full]
                for short, full in own.items()
                if short in there and short in wanted.secrets
            }
        }
        if registry := self._of_registry(context.values, Path(here.folder), key, use):
            found = secret_names(registry, REGISTRY, key)
            names[REGISTRY] = {short: [full] for short, full in found.items()}
        return names

    def _of_registry(
        self, values: Mapping[str, Any], folder: Path, key: str, use: InUse
    ) -> dict[str, str]:
        """Return the registry secrets that this controller has, as the role builds them."""

        def given(variable: str, file: str) -> str:
            return str(values[variable] if variable in values else text_of(folder / file)).strip()

        found = {}
        if pem := given("registry_key", "registry.key"):
            found["key"] = f"{pem}\n"
        if password := given(PASSWORD, PASSWORD):
            # The play has not called the role, so its defaults are not among the variables.
            defaults = self._loader.load_from_file(str(REGISTRY_DEFAULTS), cache="none")
            user, host = (values.get(n, defaults[n]) for n in ("registry_user", "registry_host"))
            found[LOGIN] = registry_htpasswd(user, password, f"{key}{host}")
            if not credentials.matches({REGISTRY: {LOGIN: found[LOGIN]}}, key, use):
                # Version 1 hashed every password at the higher cost. site.yml replaces that line.
                found[LOGIN] = htpasswd(user, password, f"{key}{host}")
        return found

    def _check_derived(
        self,
        plan: credentials.Plan,
        here: Here,
        wanted: Wanted,
        task_vars: Mapping[str, Any],
    ) -> None:
        """Reject secrets derived from a kept one: they change with its placeholder value."""
        if not plan.kept:
            return
        first, other = (
            self._read_only(plan, here, wanted, task_vars, stand_in).derived_secrets
            for stand_in in ("one", "other")
        )
        if names := credentials.needing(first, other):
            # A secret that also changes with the same placeholder is random, not derived.
            again = self._read_only(plan, here, wanted, task_vars, "one").derived_secrets
            random = credentials.needing(first, again)
            names = [name for name in names if name not in random]
        credentials.refuse_derived(plan, names, wanted.stack)

    def _read_only(
        self,
        plan: credentials.Plan,
        here: Here,
        wanted: Wanted,
        task_vars: Mapping[str, Any],
        stand_in: str = "",
    ) -> Context:
        """Return a context in which the lookup `credential` creates nothing."""
        absent = [name for name in wanted.secrets if name not in here.files]
        state = {
            "folder": here.folder,
            "withheld": [*plan.given, *absent, *plan.kept],
            "kept": plan.kept,
            "stand_in": stand_in,
        }
        return Context(
            self._loader, self._templar, {**task_vars, "preflight_credentials_plan": state}
        )


def _local_credentials(folder: Path, args: Mapping[str, Any]) -> Here:
    return dataclasses.replace(
        listed(folder, args["stack"], args["instance"]),
        given=frozenset(args["given"]),
        recorded=text_of(folder / CLUSTER_FILE).strip(),
        hosts=frozenset(text_of(folder / HOSTS_FILE).split()),
    )


def _unusable_files(here: Here, wanted: Wanted) -> dict[str, str]:
    """Return {credential: why its file is unusable}, except those that the inventory gives."""
    names = [*credentials.VARIABLES, *wanted.secrets]
    used = [n for n in names if credentials.variable_of(n, wanted.stack) not in here.given]
    wrong: dict[str, str] = {}
    for name in [*used, *(f"{name}{PREVIOUS}" for name in wanted.renewable)]:
        if name not in here.files:
            continue
        try:
            if not Path(here.path(name)).read_text(encoding="utf-8").strip():
                wrong[name] = "it is empty"
        except OSError, UnicodeDecodeError:
            wrong[name] = "it cannot be read"
    return wrong
