# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the inventory's list `stacks`, and find conflicts between its stacks."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ..lint.capacity import check_capacity
from ..lint.ports import BEHIND_EDGE, ROUTE_TWICE, same_host_ports
from ..lint.runner import planned
from ..model import bundled
from ..model.findings import Finding, Level, error
from ..model.hosts import InventoryHost
from ..model.lint_rules import RULES
from ..model.text import did_you_mean
from ..stackfile.compose import Compose
from ..stackfile.route_claims import DOES, claims, owner_of
from ..stackfile.route_labels import are_read
from ..stackfile.route_values import is_host
from ..stackfile.routes import EDGE
from .words import NAME_PATTERN

LIST = "stacks"
KEYS = ("name", "from", "env", "domain", "shared", "lint", "private", "outside")
# The extra variables that apply to a single stack.
OF_ONE = ("tag", "services")


@dataclass(frozen=True)
class Listed:
    """An entry of `stacks`. `folder` names the folder with its files, and differs from `name` only
    for a further instance of another stack. `env` has the stack file's variables, and `domain`
    replaces the host of its first route. `shared` names what an instance may have in common with
    its stack, and `errors` are the lint rules that only this entry raises to errors. `private`
    replaces that key of the definition, and `outside` says whether the services may reach outside
    addresses."""

    name: str
    folder: str
    env: Mapping[str, Any] = field(default_factory=dict)
    domain: str = ""
    shared: Sequence[str] = ()
    errors: Sequence[str] = ()
    private: bool | None = None
    outside: bool | None = None


def read_stacks(value: Any) -> tuple[list[Listed], list[Finding]]:
    """Return (the stacks in order, the errors in the list).

    An entry is a name, or a dictionary with `name` and, if need be, the other KEYS.
    """
    if value is None:
        return [], []
    if not isinstance(value, (list, tuple)):
        return [], [error(LIST, "it is not a list", "Write each stack's name as a list item.")]
    stacks: list[Listed] = []
    findings: list[Finding] = []
    for number, entry in enumerate(value):
        where = f"{LIST}[{number}]"
        given = entry if isinstance(entry, Mapping) else {"name": entry}
        wrong = _check(where, given)
        name = str(given.get("name"))
        if not wrong and name in [one.name for one in stacks]:
            remedy = "A further instance needs a name of its own: {name: …, from: …}."
            wrong = [error(where, f"{name} is in the list already", remedy)]
        findings += wrong
        if not wrong:
            folder, env = str(given.get("from", name)), given.get("env") or {}
            shared = tuple(given.get("shared") or ())
            errors = tuple((given.get("lint") or {}).get("errors") or ())
            domain, private = str(given.get("domain", "")), given.get("private")
            outside = given.get("outside")
            stacks.append(Listed(name, folder, env, domain, shared, errors, private, outside))
    return stacks, findings


def without_edge(stacks: Sequence[str]) -> list[str]:
    """Return the candidates for a run without `-e stack`.

    The bundled stacks that serve or observe others count only if there is nothing else.
    """
    purposes = {name: bundled.describe(name).purpose for name in stacks}
    return [name for name in stacks if purposes[name] == min(purposes.values())]


def check_asked(
    stacks: Sequence[str],
    typed: Collection[str],
    run: Collection[str],
    of_all: Collection[str],
    inherited: bool = False,
    limited: bool = False,
) -> list[Finding]:
    """Report a run that does not say which of several stacks it works on.

    `typed` are the extra variables, `run` the playbook files, `of_all` those that need no stack
    named. `inherited`: the inventory has the variable `stack` too. `limited`: there is a --limit.
    """
    if inherited and stacks:
        text = f"the inventory has a list of stacks too ({LIST})"
        return [error("stack", text, f"Remove `stack` from the inventory, and keep `{LIST}`.")]
    if len(stacks) < 2 or "stack" in typed:
        return []
    own = without_edge(stacks)
    there = f"this inventory has several ({', '.join(stacks)})"
    remedy = f"-e stack={own[0] if len(own) == 1 else 'NAME'}"
    if others := sorted(set(run) - set(of_all)):
        if len(own) == 1:
            return []
        names = ", ".join(own or stacks)
        text = f"this inventory has several ({names}), and {others[0]} is about one of them"
        return [error("stack", text, f"Name one: {remedy}")]
    findings = [
        error(word, f"it applies to one stack, and {there}", f"Name one: {remedy}")
        for word in OF_ONE
        if word in typed
    ]
    if limited and "site.yml" in run:
        text = f"a host that the run makes itself stands for each stack, and {there}"
        findings.append(error("--limit", text, f"Remove it, or name one stack: {remedy}"))
    return findings


def check_unlisted(own: Collection[str], example: str, run: Collection[str]) -> list[Finding]:
    """Report a release or a lint that names no stack, and would take the example for the `own`."""
    if not own or example in own or not {"site.yml", "rolling_update.yml", "lint.yml"} & set(run):
        return []
    text = "the inventory lacks this list, so the run would take the example application in "
    text += f"place of {', '.join(sorted(own))}"
    remedy = (
        f"Restore `{LIST}: [{min(own)}, edge]` and `stacks_dir: stacks` in group_vars/all of the "
        f"inventory. For the example, add -e stack={example}"
    )
    return [error(LIST, text, remedy)]


def _check(where: str, given: Mapping[str, Any]) -> list[Finding]:
    findings: list[Finding] = []
    for key in [str(one) for one in given if one not in KEYS]:
        remedy = did_you_mean(key, KEYS) or f"Use {', '.join(KEYS)}."
        findings.append(error(f"{where}.{key}", "nothing here reads this key", remedy))
    for key in ("name", "from"):
        if key == "from" and key not in given:
            continue
        if not isinstance(given.get(key), str) or not NAME_PATTERN.fullmatch(given[key]):
            remedy = "Write a name: letters, digits, '_', '.' and '-', the first a letter or digit."
            findings.append(error(f"{where}.{key}", "it is not a name", remedy))
    if "domain" in given and not (isinstance(given["domain"], str) and is_host(given["domain"])):
        remedy = "Write it like staging.example.com."
        findings.append(error(f"{where}.domain", "it is no host name", remedy))
    findings += [
        error(f"{where}.{key}", "it is not true or false", "Write one of them.")
        for key in ("private", "outside")
        if not isinstance(given.get(key, False), bool)
    ]
    if not isinstance(given.get("env") or {}, Mapping):
        findings.append(
            error(f"{where}.env", "it is not a dictionary", "Write NAME: value below it.")
        )
    shared, lint = given.get("shared") or [], given.get("lint") or {}
    if not _is_names(shared):
        remedy = "Write it like [SMTP_HOST, backend]."
        findings.append(error(f"{where}.shared", "it is not a list of names", remedy))
    rules = (lint.get("errors") or []) if isinstance(lint, Mapping) else None
    if not _is_names(rules) or set(lint) - {"errors"} or set(rules or ()) - set(RULES):
        remedy = "Write it like {errors: [place-label]}, with rules of docs/lint.md."
        findings.append(error(f"{where}.lint", "it takes only a list of rules", remedy))
    return findings


def _is_names(value: object) -> bool:
    return isinstance(value, (list, tuple)) and all(isinstance(one, str) for one in value)


def check_pins(pins: Mapping[str, Mapping[str, Sequence[str]]]) -> dict[str, list[Finding]]:
    """Report pins ({stack: {label: hosts}}) with conflicting hosts: stacks share each label."""
    findings: dict[str, list[Finding]] = {}
    first: dict[str, str] = {}
    for stack, labels in pins.items():
        for label, hosts in labels.items():
            owner = first.setdefault(label, stack)
            if sorted(hosts) != sorted(there := pins[owner][label]):
                text = (
                    f"it is for one of {', '.join(hosts)}, in {owner} for one of {', '.join(there)}"
                )
                remedy = "Name the same hosts, or another label."
                found = error(f"stack {stack}: pins.{label}", text, remedy)
                findings.setdefault(stack, []).append(found)
    return findings


def check_routes(stacks: Mapping[str, Compose]) -> list[Finding]:
    """Return the routers that services of two stacks have; Traefik would drop them."""
    findings: list[Finding] = []
    owners: dict[str, str] = {}
    every = [one.image for document in stacks.values() for one in document.services.values()]
    read = are_read(every)
    for stack, document in stacks.items():
        own = {f"{stack}_{name}" for name in document.services}
        for name, service in document.services.items():
            for claim in claims(service.labels) if read else ():
                owner = owner_of(claim, owners)
                owners.setdefault(claim, f"{stack}_{name}")
                # Two versions of a program share a service of Traefik where both are of one stack.
                sharing = own if claim.startswith("service ") else {f"{stack}_{name}"}
                if owner and owner not in sharing:
                    where = f"stack {stack}: service {name}"
                    text = f"its {claim.partition(DOES)[0]} is {owner}'s too"
                    findings.append(error(where, text, ROUTE_TWICE, "route-twice"))
    return findings


def check_together(
    stacks: Mapping[str, Compose],
    hosts: Sequence[InventoryHost],
    pins: Mapping[str, Sequence[str]],
) -> list[Finding]:
    """Report ports that two stacks publish, and a lack of capacity for all stacks together.

    Each of `stacks`, {name: its services}, fits alone. A port of the nodes themselves (mode host)
    may be taken twice where there are enough nodes for both.
    """
    findings: list[Finding] = []
    owners: dict[tuple[int, str], tuple[str, str]] = {}
    for stack, document in stacks.items():
        for service in document.services.values():
            for port in service.ports:
                key = (port.published, port.protocol)
                owner, mode = owners.get(key, (stack, "host"))
                if port.published and owner != stack and "ingress" in (mode, port.mode):
                    text = f"publishes port {port.published}/{port.protocol}, as does the stack "
                    has_edge = EDGE in (stack, owner)
                    remedy = BEHIND_EDGE if has_edge else "Give one of them another port."
                    where = f"stack {stack}: service {service.name}"
                    findings.append(error(where, text + owner, remedy, "port-taken"))
                owners.setdefault(key, (stack, port.mode))
    together = {
        f"{stack}_{name}": replace(service, name=f"{stack}_{name}")
        for stack, document in stacks.items()
        for name, service in document.services.items()
    }
    whole = Compose(together, {}, {}, {}, {})
    findings += check_routes(stacks)
    findings += same_host_ports(whole, planned(hosts, pins))
    room = check_capacity(whole, hosts, list(stacks), pins)
    return findings + [finding for finding in room if finding.level == Level.ERROR]
