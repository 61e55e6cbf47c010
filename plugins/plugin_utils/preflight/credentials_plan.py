# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare the controller's credentials with the cluster's, by the names of the services' secrets.

What is missing, another cluster's, or older than what runs is an error. A secret that must never
change, and that only the cluster has, keeps its name in Swarm.
"""

import dataclasses
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible.parsing.dataloader import DataLoader

from ...module_utils.credential import plan as credentials
from ...module_utils.credential.plan import (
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
from ...module_utils.engine.private_files import write
from ...module_utils.model.addresses import reached_at
from ..env.credential_migration import listed, migrated_folder, text_of
from ..runtime import ignored_folders
from ..runtime.variables import node_facts
from ..runtime.vocabulary import COLLECTION
from ..stackfile.secret_values import htpasswd, registry_htpasswd, secret_names
from .context import Context

REGISTRY_DEFAULTS = COLLECTION / "roles/registry/defaults/main.yml"


@dataclasses.dataclass(frozen=True)
class Request:
    """What a run needs. `cluster_id` is empty without a cluster; `ending` is for a teardown.

    `given` names the inventory's variables that replace a file. `remarks` become warnings.
    """

    wanted: Wanted
    folder: Path
    earlier_folder: Path
    instance: bool
    given: Sequence[str]
    remarks: Sequence[str]
    ending: bool
    cluster_id: str
    primary: str


def make(loader: DataLoader, context: Context, request: Request) -> dict[str, Any]:
    """Return the value of preflight_credentials_plan, with its `errors` and `warnings`."""
    task_vars, wanted = context.values.raw, request.wanted
    check_mode = bool(task_vars.get("ansible_check_mode"))
    # A locked manager may not report its cluster id.
    cluster = request.cluster_id if request.cluster_id not in ("", "unknown") else None
    info = node_facts(task_vars["hostvars"], request.primary)
    use: InUse = credentials.in_use(info.get("stacks") or {}) if cluster else {}
    if cluster and request.ending:
        use = credentials.in_swarm(use, wanted.stack, info.get("secrets") or [])
    folder, taken = migrated_folder(
        request.folder,
        request.earlier_folder,
        wanted.stack,
        request.instance,
        wanted.secrets,
        use,
        check_mode,
    )
    if folder.is_dir() and not check_mode:
        ignored_folders.ensure(folder)
    here = _local_credentials(folder, request)
    wrong = _unusable_files(here, wanted)
    # An unreadable or empty file counts as missing.
    here = dataclasses.replace(here, files=here.files - set(wrong))
    hosts = [
        reached_at(name, task_vars["hostvars"][name])
        for group in ("managers", "workers")
        for name in task_vars["groups"].get(group, [])
    ]
    if cluster:
        here = _with_stated(here, wanted, context)
    secrets, serves_own = info.get("secrets") or (), bool(info.get("edge", {}).get("is_given"))
    plan = credentials.make_plan(cluster, use, here, wanted, hosts, secrets, serves_own)
    if wrong and not request.ending:
        # These errors replace the ones about missing files.
        plan.errors = [
            credentials.refuse_file(here, name, why, wanted.stack) for name, why in wrong.items()
        ]
    if cluster and request.ending:
        # Other missing secrets are removed with the stack, and can be regenerated later.
        plan.warnings = []
        names = _names(loader, plan, here, wanted, use, context)
        last = credentials.last_copies(cluster, names, use, here, plan.given, wanted)
        plan.errors = [credentials.refuse_ending(last, here, wanted.stack)] if last else []
    elif cluster and not plan.errors:
        names = _names(loader, plan, here, wanted, use, context)
        credentials.compare(plan, names, use, here, wanted)
        _check_derived(plan, here, wanted, context)
    if cluster and folder.is_dir() and not (plan.errors or check_mode or here.recorded):
        write(folder / CLUSTER_FILE, f"{cluster}\n")
    if cluster and folder.is_dir() and not (plan.errors or check_mode or here.hosts >= {*hosts}):
        write(folder / HOSTS_FILE, "".join(f"{one}\n" for one in hosts))
    result = {"changed": False, "folder": str(folder), **dataclasses.asdict(plan)}
    result["hosts"] = hosts
    result["withheld"] = sorted({*plan.given, *plan.kept})
    result["warnings"] = [*taken, *request.remarks, *plan.warnings]
    return result


def _with_stated(here: Here, wanted: Wanted, context: Context) -> Here:
    """Add to `here` the secrets whose value definition.yml gives, as from a vault."""
    given = {name: credentials.variable_of(name, wanted.stack) for name in wanted.secrets}
    unseen = [n for n, of in given.items() if n not in here.files and of not in here.given]
    if not unseen:
        return here
    values = _read_only(credentials.Plan(), here, wanted, context).own_secrets
    stated = {given[n] for n in unseen if ABSENT not in str(values.get(n, ABSENT))}
    return dataclasses.replace(here, given=here.given | stated)


def _names(
    loader: DataLoader,
    plan: credentials.Plan,
    here: Here,
    wanted: Wanted,
    use: InUse,
    context: Context,
) -> dict[str, dict[str, list[str]]]:
    """Return the local secrets' full names, creating nothing; none without secret_key."""
    there = here.files | set(plan.given)
    if KEY not in there:
        return {}
    reading = _read_only(plan, here, wanted, context)
    key = reading.values.strictly("__secret_key")
    own = secret_names(reading.own_secrets, wanted.stack, key)
    names = {
        wanted.stack: {
            short: [full]
            for short, full in own.items()
            if short in there and short in wanted.secrets
        }
    }
    if registry := _of_registry(loader, reading.values, Path(here.folder), key, use):
        found = secret_names(registry, REGISTRY, key)
        names[REGISTRY] = {short: [full] for short, full in found.items()}
    return names


def _of_registry(
    loader: DataLoader, values: Mapping[str, Any], folder: Path, key: str, use: InUse
) -> dict[str, str]:
    """Return the registry secrets that this controller has, as the role builds them."""

    def given(variable: str, file: str) -> str:
        return str(values[variable] if variable in values else text_of(folder / file)).strip()

    found = {}
    if pem := given("registry_key", "registry.key"):
        found["key"] = f"{pem}\n"
    if password := given(PASSWORD, PASSWORD):
        # The play has not called the role, so its defaults are not among the variables.
        defaults = loader.load_from_file(str(REGISTRY_DEFAULTS), cache="none")
        user, host = (values.get(n, defaults[n]) for n in ("registry_user", "registry_host"))
        found[LOGIN] = registry_htpasswd(user, password, f"{key}{host}")
        if not credentials.matches({REGISTRY: {LOGIN: found[LOGIN]}}, key, use):
            # A registry of version 1 has a slower hash of this password, until site.yml runs.
            found[LOGIN] = htpasswd(user, password, f"{key}{host}")
    return found


def _check_derived(plan: credentials.Plan, here: Here, wanted: Wanted, context: Context) -> None:
    """Reject secrets derived from a kept one: they change with its placeholder value."""
    if not plan.kept:
        return
    first, other = (
        _read_only(plan, here, wanted, context, stand_in).derived_secrets
        for stand_in in ("one", "other")
    )
    if names := credentials.needing(first, other):
        # A secret that also changes with the same placeholder is random, not derived.
        again = _read_only(plan, here, wanted, context, "one").derived_secrets
        random = credentials.needing(first, again)
        names = [name for name in names if name not in random]
    credentials.refuse_derived(plan, names, wanted.stack)


def _read_only(
    plan: credentials.Plan,
    here: Here,
    wanted: Wanted,
    context: Context,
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
    return context.beside(preflight_credentials_plan=state)


def _local_credentials(folder: Path, request: Request) -> Here:
    return dataclasses.replace(
        listed(folder, request.wanted.stack, request.instance),
        given=frozenset(request.given),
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
