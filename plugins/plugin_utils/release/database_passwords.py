# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide what a release or a restore does about the passwords of a stack's own databases.

The nodes' part is passwords.py of the backup program.
"""

from collections.abc import Sequence
from dataclasses import asdict, dataclass, field, replace
from enum import StrEnum
from typing import Any, NamedTuple

from ...module_utils.engine.client import Engine, short_name, stack_filter
from ...module_utils.engine.host import STACK_LABEL
from ...module_utils.model.api import Api
from ...module_utils.model.findings import Finding, error
from ...module_utils.records.stored import current_record, read_records
from ...module_utils.release import changes, deployable
from ...module_utils.release.comparison import Comparison
from ...module_utils.release.config import ReleaseRequest
from ...module_utils.release.jobs import Step
from ...module_utils.rollout import timing
from ...module_utils.stackfile import compose, mounts
from ...module_utils.stackfile.schema import as_mapping
from ..env import database_accounts
from ..env.database_accounts import Account, Contents, accounts_of, claims, contradictions

RULE = "database-password"
CHANGE = "ansible-playbook playbooks/rolling_update.yml -e stack={} -e change_password=true"
BY_HAND = f"If the server has that password already, add -e skip_checks={RULE}."


class Verdict(StrEnum):
    """The first three are those of the node. A server that could not be asked is UNKNOWN."""

    ACCEPTED = "accepted"
    CHANGED = "changed"
    REJECTED = "rejected"
    UNKNOWN = "unknown"


@dataclass(frozen=True)
class Due:
    """A service whose server may lack the release's passwords. It has no secret's content.

    `host` is the inventory's name of its node, if any. `old` has the accounts in question, each
    with the password of the last good release's clients, or "" if that is unknown. `known` are the
    passwords of the other recorded releases.
    """

    service: str
    host: str
    old: dict[str, str] = field(repr=False)
    known: list[str] = field(repr=False)


def document_of(stack: str, specs: Sequence[Api]) -> dict[str, Any]:
    """Return the parts of a stack file that concern passwords, from the Specs of its services.

    A secret's key is its name in Swarm.
    """
    services = {}
    for spec in specs:
        container = spec["TaskTemplate"].get("ContainerSpec") or {}
        aliases = [one.get("Aliases") or [] for one in spec["TaskTemplate"].get("Networks") or ()]
        services[short_name(stack, spec["Name"])] = {
            "image": container.get("Image", ""),
            "entrypoint": container.get("Command"),
            "command": container.get("Args"),
            "environment": container.get("Env"),
            "volumes": [{"target": one.get("Target")} for one in container.get("Mounts") or ()],
            "networks": {str(number): {"aliases": one} for number, one in enumerate(aliases)},
            "secrets": [
                {"source": one["SecretName"], "target": as_mapping(one.get("File")).get("Name")}
                for one in container.get("Secrets") or ()
            ],
        }
    return {"services": services}


def _identities(document: Api, contents: Contents) -> dict[tuple[str, str], str]:
    """Return what changes with each account's password: itself, or its secret's name in Swarm."""
    declared = as_mapping(document.get("secrets"))
    return {
        one.key: as_mapping(declared.get(one.secret)).get("name")
        or one.secret
        or one.password
        or ""
        for one in accounts_of(document, contents)
    }


def due(manager: Engine, request: ReleaseRequest, document: Api, contents: Contents) -> list[Due]:
    """Return the running databases that get another password than they, or a record, have."""
    stack, wanted = request.config.name, _identities(document, contents)
    if not wanted:
        return []
    mine = stack_filter(stack)
    services = {one["Spec"]["Name"]: one for one in manager.get("/services", filters=mine)}
    records = read_records(manager.get("/configs", filters=mine))
    good = (current_record(records) or {}).get("compose") or {}
    target = [one for one in records if one["number"] == request.config.recorded]
    running = document_of(stack, [one["Spec"] for one in services.values()])
    by_name = {request.secret_names.get(name, name): text for name, text in contents.items()}
    earlier = [_identities(running, by_name), _identities(good, contents)]
    earlier += [_identities(one.get("compose") or {}, contents) for one in target]
    tasks = manager.get("/tasks", filters=mine)
    hostnames = {one["ID"]: one["Description"]["Hostname"] for one in manager.get("/nodes")}
    found: dict[str, Due] = {}
    for account in accounts_of(document, contents, stack):
        key, service = account.key, services.get(f"{stack}_{account.service}")
        differs = any(one.get(key, wanted[key]) != wanted[key] for one in earlier)
        if not (service and differs):
            continue
        placed = [one for one in tasks if one["ServiceID"] == service["ID"] and one.get("NodeID")]
        if _gets_other_data(stack, account, document, service["Spec"]) or not (placed or good):
            continue
        task: Api = max(placed, key=_liveliness, default={})
        host = request.config.nodes.get(hostnames.get(task.get("NodeID", ""), ""), "")
        known = [
            one.password
            for record in records
            for one in accounts_of(record.get("compose") or {}, {})
            if one.service == account.service and one.password
        ]
        entry = Due(account.service, host, {}, list(dict.fromkeys(known)))
        found.setdefault(account.service, entry).old[account.user] = _old(account, good)
    return list(found.values())


def _liveliness(task: Api) -> tuple[bool, str]:
    return task["Status"]["State"] == "running", task.get("CreatedAt", "")


def _gets_other_data(stack: str, account: Account, document: Api, spec: Api) -> bool:
    """Return whether the service leaves all of its volumes, so the running server cannot tell."""
    declared, present = as_mapping(document.get("volumes")), {m.name for m in mounts.of_spec(spec)}
    sources = [
        mounts.volume_name(stack, one["source"], as_mapping(declared.get(one["source"])))
        if one.get("type") == "volume"
        else one["source"]
        for one in map(as_mapping, document["services"][account.service].get("volumes") or ())
        if one.get("source") and not one.get("read_only")
    ]
    return present.isdisjoint(sources)


def _old(account: Account, good: Api) -> str:
    for earlier in (one for one in accounts_of(good, {}) if one.key == account.key):
        return database_accounts.as_clients_have_it(earlier, good).password or ""
    return ""


def change_of(stack: str, entry: Due, accounts: Sequence[Account]) -> dict[str, Any]:
    """Return the node's Change for the `accounts` that are due, and whose passwords are known."""
    logins = [
        {**_login(one), "old": entry.old[one.user]}
        for one in accounts
        if one.service == entry.service and one.user in entry.old and one.password
    ]
    return {"service": f"{stack}_{entry.service}", "logins": logins, "known": entry.known}


def _login(account: Account) -> dict[str, Any]:
    return {"user": account.user, "variables": account.variables, "password": account.password}


def usable(document: Api, contents: Contents, stack: str) -> list[Account]:
    """Return the accounts that can get their variable's password without locking a client out."""
    accounts = accounts_of(document, contents, stack)
    return [one for one in accounts if not contradictions(one, document, contents)]


def findings(
    request: ReleaseRequest,
    entry: Due,
    document: Api,
    contents: Contents,
    verdict: Verdict,
    problem: str,
    may_change: bool,
) -> list[Finding]:
    """Return why a release must not go on. `problem` explains the verdict UNKNOWN."""
    stack, where = request.config.name, f"service {entry.service}"
    accounts = [
        one
        for one in accounts_of(document, contents, stack)
        if one.service == entry.service and one.user in entry.old
    ]
    new = f"it gets a new password for {', '.join(entry.old)}"
    if any(one.password is None for one in accounts):
        remedy = f"Change it in the server by hand. {BY_HAND}"
        return [error(where, f"{new} from a file that cannot be read here", remedy, RULE)]
    if verdict is Verdict.UNKNOWN:
        text = f"{new}, which its server has not confirmed: {problem.rstrip('.')}"
        remedy = f"Run this again once it works with the old password. {BY_HAND}"
        return [error(where, text, remedy, RULE)]
    if verdict is not Verdict.REJECTED:
        return []
    left = []
    for account in accounts:
        left += contradictions(account, document, contents)
        if (old := entry.old[account.user]) != account.password:
            left += [at for at, one in claims(account, document, contents).items() if one == old]
    text = f"{new}, which its server rejects. The image reads a password only for an empty volume"
    command = CHANGE.format(stack) + " -e values_only=true" * bool(request.config.values_only)
    if left:
        remedy = f"Write it into {', '.join(dict.fromkeys(left))} too. Then run: {command}"
        return [error(where, text, remedy, RULE)]
    remedy = f"If this clone is outdated, run git pull. To change it in the server, run: {command}"
    return [] if may_change else [error(where, text, remedy, RULE)]


class Kept(NamedTuple):
    text: str
    line: str


def kept(manager: Engine, stack: str, recorded: Api) -> Kept | None:
    """Return a rollback's file with today's passwords, if those of its record differ."""
    document = database_accounts.unescaped(recorded["redeployable"])
    if not accounts_of(document, {}):
        return None
    good = current_record(read_records(manager.get("/configs", filters=stack_filter(stack))))
    document, services = database_accounts.kept(document, (good or {}).get("compose") or {})
    line = f"the passwords of {', '.join(services)} stay as they are now"
    return Kept(compose.dump(compose.escaped(document)), line) if services else None


def with_databases_first(compared: Comparison) -> Comparison:
    """Restart the databases of a release of values before their clients, which may exit without.

    One call on the manager runs such a step and the deployment, so no interruption comes between.
    """
    changed = compared.with_action("changed")
    servers = sorted({one.service for one in accounts_of(compared.compose, {})} & {*changed})
    is_plain = all(map(changes.is_ordinary, compared.plan.values())) and not compared.obstacles
    if not (servers and is_plain and len(changed) > len(servers)):
        return compared
    document = compared.compose
    part = {**document, "services": {name: document["services"][name] for name in servers}}
    seconds = timing.seconds_needed(document, {name: compared.plan[name] for name in servers})
    step = Step(servers, False, seconds, deployable.handed_over(part), [], servers)
    return replace(compared, steps=[asdict(step), *compared.steps])


def for_restore(
    stack: str, specs: Sequence[Api], document: Api, contents: Contents
) -> dict[str, dict[str, Any]]:
    """Return the node's request for each volume or host folder of a stack's databases."""
    accounts, requests = usable(document, contents, stack), {}
    for spec in specs:
        own = [_login(one) for one in accounts if f"{stack}_{one.service}" == spec["Name"]]
        container = spec["TaskTemplate"].get("ContainerSpec") or {}
        # A volume's options may have a password.
        places = [
            {key: one.get(key) for key in ("Source", "Target", "ReadOnly")}
            for one in container.get("Mounts") or ()
            if one.get("Source")
        ]
        needed = {key: container.get(key) for key in ("Image", "Command", "Args", "User", "Env")}
        for mount in (one for one in mounts.of_spec(spec) if own and not one.read_only):
            requests[mounts.normal(mount.name)] = {
                "step": "restored",
                "change": {"service": spec["Name"], "logins": own},
                "spec": {**needed, "Mounts": places},
                "volume": mount.name,
            }
    return requests


def by_stack(specs: Sequence[Api]) -> dict[str, list[Api]]:
    found: dict[str, list[Api]] = {}
    for spec in specs:
        if stack := as_mapping(spec.get("Labels")).get(STACK_LABEL):
            found.setdefault(stack, []).append(spec)
    return found
