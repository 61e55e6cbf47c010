# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What `databases` of a definition.yml adds to a stack: secrets, and a proxy to the primary.

Each stack has its own proxy, so that the services of different stacks share no network.
"""

from __future__ import annotations

import hmac
import re
from collections.abc import Collection, Iterable, Mapping
from typing import Any

from ..model import passwords, replaced
from ..model.findings import Finding, error
from ..model.text import did_you_mean
from . import objects, start_order
from .postgres_proxy import MEMBERS_NETWORK, PORT, POSTGRES, PROXY, proxy_service
from .schema import as_list, as_mapping, networks_of, pairs

# PostgreSQL allows 63 characters, and a restore appends 16 to the database that it replaces.
LONGEST_NAME = 47
# These end a connection through a dead node after about 25 s. Keepalive covers a client that waits
# for a result (10 s + 3 * 5 s), and tcp_retries2 one whose query is not acknowledged (127 * 0.2 s).
SYSCTLS = {
    "net.ipv4.tcp_keepalive_time": "10",
    "net.ipv4.tcp_keepalive_intvl": "5",
    "net.ipv4.tcp_keepalive_probes": "3",
    "net.ipv4.tcp_retries2": "6",
}
# The proxy has the databases' settings as labels, so that a change of one alone is a release.
SETTINGS_LABEL = "monsterstack.swarm.database"

Databases = Mapping[str, Mapping[str, Any]]


def has_member(labels: Mapping[str, str]) -> bool:
    """Return whether a node with these labels runs a member. Swarm ignores the value's case."""
    return labels.get(POSTGRES, "").lower() == "true"


def full_name(stack: str, name: str) -> str:
    """Return the name of a database and its role. It is unique, because `name` has no `_`."""
    return f"{stack}_{name}"


def secret_names(names: Iterable[str]) -> list[str]:
    return [f"{name}_{part}" for name in names for part in ("url", "password")]


def password(database: str, key: str) -> str:
    """Return a role's password. Every controller derives the same one from the cluster's `key`."""
    digest = hmac.new(key.encode(), f"database {database}".encode(), "sha512").hexdigest()
    return digest[: passwords.DIGITS]


def url(database: str, secret: str) -> str:
    return f"postgresql://{database}:{secret}@{PROXY}:{PORT}/{database}"


def with_passwords(text: str, stack: str, key: str) -> str:
    """Return a text with the stack's passwords in place of their placeholders."""
    return passwords.PLACEHOLDER.sub(lambda found: password(full_name(stack, found[1]), key), text)


def secret_with_passwords(content: objects.Content, stack: str, key: str) -> objects.Content:
    # Latin-1 keeps every byte of a binary secret.
    text = with_passwords(objects.content_bytes(content).decode("latin-1"), stack, key)
    return objects.content_of(text.encode("latin-1"), objects.template_driver(content))


def is_key_of(text: str, stack: str, key: str) -> bool:
    """Return whether a stack file was released with `key`, according to its secrets' names."""
    values = secret_values(stack, {*passwords.PLACEHOLDER.findall(text)} - {passwords.LINK}, key)
    return all(name in text for name in objects.full_names(stack, values, key).values())


def settings(stack: str, databases: Databases) -> dict[str, dict[str, object]]:
    """Return the fields for `pgcluster provide`. Earlier images reject even empty ones."""
    fields: dict[str, dict[str, object]] = {}
    for name, database in databases.items():
        for field in ("extensions", "connections"):
            if value := database.get(field):
                fields.setdefault(field, {})[full_name(stack, name)] = value
    return fields


def secret_values(stack: str, names: Iterable[str], key: str) -> dict[str, str]:
    """Return the secrets by short name."""
    values = {}
    for name in names:
        database = full_name(stack, name)
        secret = values[f"{name}_password"] = password(database, key)
        values[f"{name}_url"] = url(database, secret)
    return values


def check_names(
    where: str, stack: str, names: Iterable[Any], secrets: Collection[str]
) -> list[Finding]:
    """Return the errors in the databases' names. `secrets` are the definition's own."""
    findings = []
    for name in names:
        place, database = f"{where}.{name}", full_name(stack, name)
        if not isinstance(name, str) or not re.fullmatch(r"[a-z][a-z0-9]*", name):
            remedy = "Use lower-case letters and digits, such as main."
            findings.append(error(place, "it is not a name for a database", remedy))
        elif len(database) > LONGEST_NAME or database.startswith("pg_"):
            text = f"{database} is longer than {LONGEST_NAME} characters, or begins with pg_"
            findings.append(error(place, text, "Rename the database or the stack."))
        elif taken := sorted(set(secret_names([name])) & set(secrets)):
            text = f"the stack has a secret {taken[0]} already"
            findings.append(error(place, text, "Rename the database or that secret."))
    return findings


def check_document(
    where: str, document: Mapping[str, Any], databases: Databases, resting: Collection[str]
) -> list[Finding]:
    """Return the conflicts with a stack file. `resting` are services that a profile leaves out."""
    services = as_mapping(document.get("services"))
    used = {*services, *as_mapping(document.get("networks")), *as_mapping(document.get("secrets"))}
    findings = [
        error(where, f"it needs the name {name}, which the stack file has", "Rename it there.")
        for name in (PROXY, MEMBERS_NETWORK, *secret_names(databases))
        if name in used
    ]
    for name, database in databases.items():
        if (old := database.get("replaces")) in services:
            remedy = "Leave it out with a profile, as move_database.yml does in its override file."
            findings.append(error(f"{where}.{name}.replaces", f"the stack still has {old}", remedy))
        for service in database["services"]:
            if service not in services and service not in resting:
                remedy = did_you_mean(service, services) or f"Use {', '.join(services)}."
                text = f"the stack has no service {service}"
                findings.append(error(f"{where}.{name}.services", text, remedy))
    return findings


def without_sysctls(body: Mapping[str, Any]) -> dict[str, Any]:
    """Return a service without the sysctls that `connected` adds."""
    sysctls = pairs(body.get("sysctls"))
    own = {key: value for key, value in sysctls.items() if SYSCTLS.get(key) != str(value)}
    rest = {key: value for key, value in body.items() if key != "sysctls"}
    return {**rest, "sysctls": own} if own else rest


def _proxy(databases: Databases) -> dict[str, Any]:
    proxy, labels = proxy_service(), {}
    for name, database in databases.items():
        if extensions := database.get("extensions"):
            labels[f"{SETTINGS_LABEL}.{name}.extensions"] = " ".join(sorted(map(str, extensions)))
        if connections := database.get("connections"):
            labels[f"{SETTINGS_LABEL}.{name}.connections"] = str(connections)
        if service := database.get("replaces"):
            labels[f"{replaced.LABEL}{service}"] = name
    # Start scripts often wait for the old service by its name.
    if aliases := sorted(replaced.replaced_in(labels)):
        proxy["networks"][PROXY] = {"aliases": aliases}
    if labels:
        proxy["deploy"]["labels"] = labels
    return proxy


def connected(document: Mapping[str, Any], databases: Databases) -> dict[str, Any]:
    """Return a stack file whose services have their databases' secrets, and wait for the proxy."""
    services, conditions = dict(document["services"]), dict(document.get(start_order.KEY) or {})
    healthy = {"condition": start_order.Condition.HEALTHY.value, "required": True}
    for service, body in document["services"].items():
        if names := [name for name, entry in databases.items() if service in entry["services"]]:
            networks = networks_of(body.get("networks")) or {"default": None}
            services[service] = {
                **body,
                "sysctls": {**SYSCTLS, **pairs(body.get("sysctls"))},
                "networks": {**networks, PROXY: None},
                "secrets": [*as_list(body.get("secrets")), *secret_names(names)],
                "depends_on": [*as_list(body.get("depends_on")), PROXY],
            }
            conditions[service] = {**conditions.get(service, {}), PROXY: healthy}
    return {
        **document,
        start_order.KEY: conditions,
        "services": {**services, PROXY: _proxy(databases)},
        "networks": {
            **as_mapping(document.get("networks")),
            PROXY: {"driver": "overlay", "internal": True, "driver_opts": {"encrypted": "true"}},
            MEMBERS_NETWORK: {"external": True, "name": POSTGRES},
        },
        "secrets": {
            **as_mapping(document.get("secrets")),
            **{name: {"external": True} for name in secret_names(databases)},
        },
    }
