# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan the registry's work on a host, and whether it changes the cluster.

Decisions use only names and hashes, so no result contains a secret's value.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..model.references import familiar, parse_reference, registry_of
from ..model.text import sha256
from ..stackfile import objects

STACK = "registry"
OURS = re.compile(r"registry_(certificate|key|htpasswd|login)_[0-9a-f]{12}")
DEFAULT_IMAGE = "docker.io/library/registry:3"
# The configuration file in registry:3 logs at debug level and opens a debug server on port 5001,
# and the program sends traces to localhost by default. Version 2 accepts these settings too.
QUIET = {
    "REGISTRY_LOG_LEVEL": "info",
    "REGISTRY_HTTP_DEBUG_ADDR": "",
    "OTEL_TRACES_EXPORTER": "none",
}

# The inputs by name, as the role's vars/main.yml lists them. Ansible renders an entry on access,
# and some cost a tenth of a second: read only the entries that a host needs.
Given = Mapping[str, Any]


@dataclass(frozen=True)
class Plan:
    """`certificate` says that a new certificate is needed, and `changes` that a service or secret
    will change. `parts` are this host's steps: trust, image, service, login or clean. `made_of` is
    a hash of the service's inputs. `waits` names the services that cannot get the login yet, and
    `keep` the secrets that are still needed."""

    certificate: bool = False
    parts: list[str] = field(default_factory=list)
    changes: bool = False
    secret_names: dict[str, str] = field(default_factory=dict)
    missing: list[str] = field(default_factory=list)
    made_of: str = ""
    waits: list[str] = field(default_factory=list)
    keep: list[str] = field(default_factory=list)


def certificate_wanted(given: Given) -> bool:
    """Return whether the certificate is missing, is for another name, or expires soon.

    A certificate from the inventory must be renewed there.
    """
    if not given["ca_here"]:
        return True
    if given["certificate_given"]:
        return False
    if not given["certificate_here"]:
        return True
    seen = given["certificate_info"]
    names = seen["subject_alt_name"] or []
    return f"DNS:{given['name']}" not in names or seen["not_after"] < given["renew_when"]


def trusted(given: Given) -> bool:
    """Return whether a node has the controller's CA and resolves the registry to itself."""
    if not given["ca_here"]:
        return False
    seen, name, address = given["seen"], given["name"], given["node_address"]
    files = [seen["hosts"], *seen["hosts_templates"].values()]
    authority = seen["files"].get(f"/etc/docker/certs.d/{name}:{given['port']}/ca.crt")
    return all(file.get(name) == address for file in files) and authority == sha256(
        f"{given['ca']}\n"
    )


def make_plan(given: Given) -> Plan:
    """Return this host's plan. Raises ValueError for secrets that Swarm would reject."""
    managed, dry, seen = given["mode"] == "managed", given["dry"], given["seen"]
    parts = ["trust"] if managed and not trusted(given) else []
    if not (given["manages"] or (managed and given["holds"])):
        return Plan(parts=parts)

    names, made_of, noted = {}, "", False
    # The secrets cannot be named before the first certificate, which a dry run never creates.
    if managed and given["certificate_here"] and given["key_here"]:
        names = objects.full_names(STACK, given["secrets"], given["secret_key"])
        made_of = sha256(json.dumps([*given["definition"], names]))
        noted = _matches_note(made_of, seen["files"].get(given["note"]), seen)
    reached = seen["swarm"]["control_available"]
    if managed and given["holds"] and (reached or not dry):
        # The note covers only the service, so check the node's images too: a manager to which the
        # registry moves may lack the image.
        parts += ["image"] if given["archive"] and not _is_loaded(given) else []
        parts += [] if noted else ["service"]
    if not given["manages"]:
        return Plan(parts=parts, secret_names=names, made_of=made_of)

    wanted = managed and certificate_wanted(given)
    login, waits = _login(given)
    keep = [login, *names.values()]
    old = [name for name in seen["secrets"] if OURS.fullmatch(name) and name not in keep]
    new_login = login not in seen["secrets"]
    changes = (managed and (wanted or not noted)) or new_login or bool(_unused(old, seen))
    # A dry run of the first bring-up has no cluster, and makes no certificate.
    if not dry or (reached and not wanted):
        parts += ["login"] if new_login else []
        parts += ["clean"] if old and changes else []
    missing = [name for name in names.values() if name not in seen["secrets"]]
    return Plan(wanted, parts, changes, names, missing, made_of, waits, keep)


def image_of(named: str, running: str) -> str:
    """Return the image to run; `named` is the inventory's, `running` the service's, or ""."""
    if named:
        return named
    if running and not _same_image(running, DEFAULT_IMAGE):
        return running.partition("@")[0]
    return DEFAULT_IMAGE


def container(
    service: Mapping[str, Any] | None, named: str, has_archive: bool = False
) -> dict[str, Any]:
    """Return {image, env, needs_digest} for the registry, from its inspected `service` or None.

    A digest is looked up only for a new image. An image from an archive has no digest.
    """
    spec = service["Spec"]["TaskTemplate"]["ContainerSpec"] if service else {}
    running = spec.get("Image", "")
    image = image_of(named, running)
    is_new = not _same_image(image, running)
    may_pin = not (has_archive or parse_reference(image).digest)
    keeps_digest = may_pin and not is_new and parse_reference(running).digest
    return {
        "image": running if keeps_digest else image,
        "env": QUIET,
        "needs_digest": may_pin and is_new,
    }


def _same_image(image: str, other: str) -> bool:
    first, second = parse_reference(image), parse_reference(other)
    return (familiar(first.name), first.tag) == (familiar(second.name), second.tag)


def _is_loaded(given: Given) -> bool:
    running = _own_service(given["seen"]).get("image", "")
    name, tag, _digest = parse_reference(image_of(given["image"], running))
    return f"{familiar(name)}:{tag or 'latest'}" in given["seen"]["tags"]


def _matches_note(made_of: str, note: str | None, seen: Mapping[str, Any]) -> bool:
    """Return whether the service was created from the same inputs and is unchanged since."""
    return note == sha256(f"{made_of} {_own_service(seen).get('spec_sha256', '')}\n")


def _own_service(seen: Mapping[str, Any]) -> Mapping[str, Any]:
    own = (seen.get("stacks") or {}).get(STACK) or {}
    return (own.get("services") or {}).get(STACK) or {}


def _services(seen: Mapping[str, Any]) -> Iterator[tuple[str, Mapping[str, Any]]]:
    for stack in (seen.get("stacks") or {}).values():
        yield from stack["services"].items()


def _login(given: Given) -> tuple[str, list[str]]:
    """Return (the secret name that records the services' logins, the services that must wait).

    No service mounts that secret. A service cannot get a login during an update. Such services are
    hashed into the name, so runs have nothing to do until one of those updates ends.
    """
    seen, parts = given["seen"], list(given["login"])
    if (all_have_it := _login_name(parts, given["secret_key"])) in seen["secrets"]:
        return all_have_it, []
    waits = [
        name
        for name, service in _services(seen)
        if service["under_way"]
        and "job" not in service["mode"]
        and registry_of(service["image"]) in given["logged_in"]
    ]
    waits.sort(key=str.lower)
    return _login_name([*parts, *waits], given["secret_key"]), waits


def _login_name(parts: Sequence[Any], key: str) -> str:
    # The value is made in the role's vars/main.yml, in the same way.
    return objects.full_name(STACK, "login", key, sha256(json.dumps(parts)))


def _unused(old: Sequence[str], seen: Mapping[str, Any]) -> list[str]:
    """Return the old secrets that no service mounts; a registry from before registry_mode became
    external still mounts some. Return none while the registry's service may roll back."""
    if _own_service(seen).get("under_way"):
        return []
    mounted = {name for _name, service in _services(seen) for name in service["secrets"]}
    return [name for name in old if name not in mounted]
