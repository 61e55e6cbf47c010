# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check that this controller has the running cluster's credentials before anything changes.

A new controller gets a copy of the credentials folder, reads every value from its inventory, or
generates new credentials on request. It never generates them silently.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..stackfile import objects
from ..stackfile.definition import inventory_variable
from ..stackfile.routes import EDGE

REGISTRY = "registry"
# This file in the credentials folder holds the id of the cluster that uses them.
CLUSTER_FILE = "cluster_id"
# This file lists the hosts' addresses, one per line. A reinstalled host keeps its address.
HOSTS_FILE = "cluster_hosts"
# Files of the folder and the inventory's variables that can replace them.
KEY = "secret_key"
PASSWORD = "registry_password"
# The suffix of the file that keeps the old value during a rotation.
PREVIOUS = ".previous"
# The lookup `credential` returns this for a value that the controller does not have.
ABSENT = "not on this controller"
# The registry's secret that is made of the password.
LOGIN = "htpasswd"
VARIABLES = {
    KEY: KEY,
    PASSWORD: PASSWORD,
    "registry_ca.key": "registry_ca_key",
    "registry_ca.pem": "registry_ca_certificate",
    "registry.key": "registry_key",
    "registry.pem": "registry_certificate",
    "edge_ca.key": "edge_ca_key",
    "edge_ca.pem": "edge_ca_certificate",
}
# The variable with user-supplied certificates, which need no CA on the controller.
OTHERS = "edge_certificates"

# {stack: {short name of a secret: the full names that services use}}
InUse = Mapping[str, Mapping[str, Sequence[str]]]


@dataclass(frozen=True)
class Here:
    """This controller's credentials: file names in the folder, and variables in the inventory.

    `recorded` is the cluster id stored in the folder, and `hosts` are that cluster's addresses,
    empty until a run records them. `files` has the secrets of `stack` by their short names.
    `shared` are the secrets whose file lacks the stack's name.
    """

    folder: str
    files: frozenset[str] = frozenset()
    given: frozenset[str] = frozenset()
    recorded: str = ""
    hosts: frozenset[str] = frozenset()
    stack: str = ""
    shared: frozenset[str] = frozenset()

    def path(self, name: str) -> str:
        """Return the path of a credential's file."""
        return f"{self.folder}/{self.file(name)}"

    def file(self, name: str) -> str:
        """Return the name of a credential's file."""
        return name if name.removesuffix(PREVIOUS) in self.shared else file_of(name, self.stack)


@dataclass(frozen=True)
class Wanted:
    """The secrets that a stack needs. Those that are not renewable must never change."""

    stack: str
    secrets: tuple[str, ...] = ()
    renewable: tuple[str, ...] = ()
    managed: bool = True  # False for an external registry
    new: bool = False  # -e new_credentials=true

    @property
    def lasting(self) -> tuple[str, ...]:
        return tuple(name for name in self.secrets if name not in self.renewable)


@dataclass
class Plan:
    """`missing` names the credential files that the cluster uses and this controller lacks. `given`
    names the credentials in the inventory, which need not be generated. `kept` has the secrets that
    keep their current name in Swarm."""

    missing: list[str] = field(default_factory=list)
    given: list[str] = field(default_factory=list)
    kept: dict[str, str] = field(default_factory=dict)
    errors: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)


def file_of(name: str, stack: str) -> str:
    """Return the name of a credential's file: `STACK.NAME` for a secret of a stack."""
    is_of_cluster = name.removesuffix(PREVIOUS) in VARIABLES
    return f"{stack}.{name}" if stack and not is_of_cluster else name


def in_use(stacks: Mapping[str, Any]) -> dict[str, dict[str, list[str]]]:
    """Return the collection's secrets that services use, from host_info's `stacks`."""
    found: dict[str, dict[str, list[str]]] = {}
    for stack, body in stacks.items():
        for service in body["services"].values():
            for full in service.get("secrets") or []:
                if stack and (short := objects.short_name(stack, full)):
                    names = found.setdefault(stack, {}).setdefault(short, [])
                    if full not in names:
                        names.append(full)
    return found


def in_swarm(use: InUse, stack: str, secrets: Iterable[str]) -> dict[str, dict[str, list[str]]]:
    """Return `use` plus the stack's secrets that exist in Swarm but that no service uses."""
    found = {name: {s: list(f) for s, f in shorts.items()} for name, shorts in use.items()}
    for full in secrets:
        if short := objects.short_name(stack, full):
            names = found.setdefault(stack, {}).setdefault(short, [])
            names += [full] if full not in names else []
    return found


def variable_of(name: str, stack: str) -> str:
    """Return the inventory's variable for a credential."""
    return VARIABLES.get(name, f"{inventory_variable(stack, 'secrets')}.{name}")


def make_plan(
    cluster_id: str | None,
    use: InUse,
    here: Here,
    wanted: Wanted,
    hosts: Collection[str] = (),
    secrets: Collection[str] = (),
    serves_own: bool = False,
) -> Plan:
    """Plan which credentials are missing or kept; `cluster_id` is None without a cluster.

    `hosts` are the inventory's addresses, and `secrets` the full names of Swarm's secrets.
    `serves_own` says that the running edge has the user's certificates, and so depends on no CA.
    """
    plan = Plan()
    known = [*VARIABLES, *wanted.secrets]
    plan.given = [n for n in known if variable_of(n, wanted.stack) in here.given]
    if cluster_id is None:
        # The same hosts may be in no cluster because they were reinstalled.
        if here.recorded and here.hosts and not here.hosts & set(hosts):
            plan.errors.append(
                f"{here.folder}: these are the credentials of the cluster {here.recorded} on "
                f"{', '.join(sorted(here.hosts))}, and this inventory has other hosts, which are "
                "in no cluster yet. Nothing was changed. Give this inventory a folder of its own "
                "(credentials_dir). Only if that cluster is permanently gone: remove "
                f"{here.folder}/{CLUSTER_FILE}."
            )
        return plan
    if here.recorded and here.recorded != cluster_id:
        plan.errors.append(
            f"{here.folder}: these are the credentials of the cluster {here.recorded}, and the "
            f"hosts of this inventory are in {cluster_id}. Nothing was changed. If another clone "
            f"has recovered the cluster on these hosts, remove {here.folder}/{CLUSTER_FILE}. "
            "Otherwise correct the hosts' addresses, or give this inventory a folder of its own "
            "(credentials_dir)."
        )
        return plan
    there = set(here.files) | set(plan.given)
    lost = [name for name in _needed(use, wanted, plan.given) if name not in there]
    # Only a release of the edge needs its CA, but an error should list all missing files at once.
    if not serves_own and (wanted.stack == EDGE or (lost and not wanted.new)):
        lost += [name for name in _edge_ca(use, here) if name not in there]
    ours = use.get(wanted.stack) or {}
    kept = {name: ours[name][-1] for name in wanted.lasting if name in ours and name not in there}
    # A secret that no service of a running stack uses is not required. It keeps its value, because
    # a new one would be a needless change.
    stored = in_swarm({}, wanted.stack, secrets).get(wanted.stack, {}) if ours else {}
    idle = {
        name: stored[name][-1]
        for name in wanted.secrets
        if name in stored and name not in ours and name not in there
    }
    if lost and not wanted.new:
        plan.missing = [*lost, *kept]
        plan.errors.append(_missing_error(cluster_id, plan.missing, here, wanted))
        return plan
    plan.kept = {**kept, **idle}
    if lost:
        plan.warnings.append(
            f"new credentials are made: {', '.join(lost)}. Every other controller of this cluster "
            f"needs {here.folder} from now on."
        )
    return plan


def _needed(use: InUse, wanted: Wanted, given: Sequence[str]) -> list[str]:
    """Return the credentials that the running cluster uses and that can be regenerated."""
    names = [KEY] if any(use.values()) else []
    if wanted.managed and REGISTRY in use:
        names += [name for name in VARIABLES if name.startswith(REGISTRY)]
        # With a user-supplied certificate nothing is signed, so the CA's key is not needed.
        if {"registry.key", "registry.pem"} <= set(given):
            names.remove("registry_ca.key")
    ours = use.get(wanted.stack) or {}
    return names + [name for name in wanted.renewable if name in ours and name in wanted.secrets]


def _edge_ca(use: InUse, here: Here) -> list[str]:
    """Return the files of the running edge's CA; none with user-supplied certificates."""
    signs = "certificates" in (use.get(EDGE) or {}) and OTHERS not in here.given
    return [name for name in VARIABLES if name.startswith(EDGE)] if signs else []


def _missing_error(cluster_id: str, missing: Sequence[str], here: Here, wanted: Wanted) -> str:
    lasting = [name for name in wanted.lasting if name in missing]
    stays = f" {', '.join(lasting)} stays what it is." if lasting else ""
    files = [here.file(name) for name in missing]
    return (
        f"credentials: the cluster {cluster_id} exists, and what it was made with is not on this "
        f"controller. Missing in {here.folder}: {', '.join(files)}. Nothing was changed. "
        "You have three options.\n"
        f"1. Bring the folder from the controller that has it, or from a backup, to {here.folder}; "
        "or set credentials_dir to its path.\n"
        "2. Give each value in the inventory, encrypted with ansible-vault: "
        f"{', '.join(variable_of(name, wanted.stack) for name in missing)}.\n"
        "3. If they are permanently lost: -e new_credentials=true makes new ones and hands them "
        "to every node and service. Services restart, and controllers that have the old ones are "
        f"locked out.{stays}\n"
        "If another project set the cluster up, run this there instead, with this project as DIR: "
        "ansible-playbook playbooks/add.yml -e dir=DIR"
    )


def refuse_file(here: Here, name: str, why: str, stack: str) -> str:
    """Return the error for a credential file whose value cannot be read."""
    given = "." if name.endswith(PREVIOUS) else ", or give the value in the inventory"
    given += "" if name.endswith(PREVIOUS) else f" ({variable_of(name, stack)})."
    return (
        f"{here.path(name)}: {why}, so its value is unknown. Nothing was changed. Make the file "
        "readable for the user of this run, or bring it from another controller or a "
        f"backup{given}"
    )


def compare(plan: Plan, names: InUse, use: InUse, here: Here, wanted: Wanted) -> None:
    """Compare local secret `names`, {stack: {short: [full name]}}, with those in use.

    A name has a keyed hash, so equal names mean equal values. The results are added to `plan`.
    """
    pairs = [
        (stack, short, full[0], use[stack][short])
        for stack, shorts in names.items()
        for short, full in shorts.items()
        if short in (use.get(stack) or {})
    ]
    same = [short for _stack, short, full, used in pairs if full in used]
    if pairs and not same and not wanted.new:
        plan.errors.append(
            f"credentials: those of {here.folder} and of the inventory are not what the cluster "
            f"was made with: none of {', '.join(short for _stack, short, *_rest in pairs)} is the "
            "one that its services use. Nothing was changed. Bring the right ones "
            "(credentials_dir names another folder). If those are permanently lost: -e "
            "new_credentials=true hands these to every node and service."
        )
        return
    for stack, short, full, used in pairs:
        if full in used:
            continue
        if stack == REGISTRY and short == LOGIN:
            if wanted.managed and not wanted.new and PASSWORD not in plan.given:
                plan.errors.append(_login_error(here))
            continue
        if stack != wanted.stack:
            continue
        if short in wanted.lasting:
            plan.kept[short] = used[-1]
            plan.warnings.append(
                f"{short}: what is here gives another name than the one that the services of "
                f"{stack} use. They keep theirs ({used[-1]}), because it must never change."
            )
        elif _is_stale(short, plan, here, wanted):
            plan.errors.append(
                f"{here.path(short)} is not what the services of {stack} use: it was renewed from "
                "another controller, the file was edited, or the cluster was restored from an "
                "older backup. Nothing was changed. Bring the right file from there (of a backup: "
                "from its archive .credentials), or give the value in the inventory "
                f"({variable_of(short, stack)}). If the present one is permanently lost: -e "
                "new_credentials=true hands this one to the services."
            )


def _login_error(here: Here) -> str:
    return (
        f"{here.folder}/{PASSWORD} is not what the cluster's registry expects: it was changed "
        "from another controller, or edited here (registry_user and registry_host count, too). "
        "Nothing was changed. Bring the present file from there, or give the value in the "
        f"inventory ({VARIABLES[PASSWORD]}). To use this one instead: -e new_credentials=true "
        "hands it to the registry and to every service, and locks the other controller out."
    )


def _is_stale(short: str, plan: Plan, here: Here, wanted: Wanted) -> bool:
    # A value that the inventory gives may be changed there. A file is changed by
    # rotate_secrets.yml alone, which leaves NAME.previous until the services have the new one.
    return (
        short in wanted.renewable
        and short not in plan.given
        and f"{short}{PREVIOUS}" not in here.files
        and not wanted.new
    )


def last_copies(
    cluster_id: str, names: InUse, use: InUse, here: Here, given: Collection[str], wanted: Wanted
) -> list[str]:
    """Return the stack's secrets that must never change and whose value only the cluster has.

    If the controller has the key that names secrets, its value must give the name that is in use.
    Otherwise any local value counts as a copy.
    """
    own = not here.recorded or here.recorded == cluster_id
    there = {*given, *(here.files if own else ())}
    made, ours = names.get(wanted.stack) or {}, use.get(wanted.stack) or {}
    return [
        name
        for name in wanted.lasting
        if name in ours
        and (name not in there or (name in made and not set(made[name]) & set(ours[name])))
    ]


def refuse_ending(last: Sequence[str], here: Here, stack: str) -> str:
    """Return the error for a teardown that would remove the only copy of a secret."""
    names, variables = ", ".join(last), ", ".join(variable_of(name, stack) for name in last)
    return (
        f"credentials: {names} of the stack {stack} must never change, and its value is in the "
        f"swarm alone: {here.folder} and the inventory do not have it. It would be deleted with "
        "the stack, and could not be recreated. Nothing was changed. You have three options.\n"
        "1. Run this on the controller that has it.\n"
        f"2. Bring the folder from there, or from a backup, to {here.folder}; or set "
        "credentials_dir to its path.\n"
        "3. Read the value from a running task (docker exec CONTAINER cat /run/secrets/NAME, on "
        "the node where the task runs) and give it in the inventory, encrypted with ansible-vault: "
        f"{variables}."
    )


def matches(values: Mapping[str, Mapping[str, str]], key: str, use: InUse) -> bool:
    """Whether any of these values ({stack: {short: value}}), named with the key, is in use."""
    for stack, shorts in values.items():
        for short, value in shorts.items():
            try:
                full = objects.full_name(stack, short, key, value)
            except ValueError:
                continue
            if full in (use.get(stack) or {}).get(short, ()):
                return True
    return False


def needing(first: Mapping[str, Any], other: Mapping[str, Any]) -> list[str]:
    """Return the derived secrets that change when the kept secrets have other values."""
    return [name for name, value in first.items() if other.get(name) != value]


def refuse_derived(plan: Plan, derived: Iterable[str], stack: str) -> None:
    """Add an error for derived secrets whose source value only the cluster has."""
    if names := list(derived):
        plan.errors.append(
            f"{', '.join(names)} of the stack {stack} is made from {', '.join(plan.kept)}, whose "
            "value only the cluster knows. Nothing was changed. Give it in the inventory "
            f"({', '.join(variable_of(name, stack) for name in plan.kept)}). A running task shows "
            "it: docker exec CONTAINER cat /run/secrets/NAME, on the node where the task runs."
        )
