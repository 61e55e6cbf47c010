# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Write what a server needs into an override file for an application's Compose files."""

import json
import re
import textwrap
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ...module_utils.dialect.site_variable import DOMAIN, site_variables
from ...module_utils.model.findings import Finding
from ...module_utils.stackfile.definition_data import Definition
from ...module_utils.stackfile.route_labels import rules_of
from ...module_utils.stackfile.routes import EDGE
from ...module_utils.stackfile.schema import as_list, networks_of, pairs
from ..applications import debuggers, development, development_setup, unused_dockerfile
from ..applications import mounts as application_mounts
from ..applications.addresses import SITE, addresses_in
from ..applications.kinds import is_database
from ..applications.lint import behind
from ..applications.model import Application, Service, Target
from ..applications.override_lists import OTHERS_STAY
from ..applications.proxies import COMPANIONS, proxies_of
from . import owner_plan
from .server_mounts import MountPlan, Mounts

HEADING = f"""\
# What the application needs on a server. definition.yml lists this file after your Compose files.
# Edit it freely: init does not write it again. {DOMAIN} is the host of the first route.
# Each release leaves out a mount of code that the image has too, unless this file lists it.
"""
# No stack selects this profile, so its services do not run.
PROFILE = "not-on-server"
WIDTH = 100


@dataclass(frozen=True)
class Change:
    """One value of the file. With `replaces`, it is not merged with the earlier value."""

    path: tuple[str, ...]
    value: Any
    reason: str
    replaces: bool = False


@dataclass
class Override:
    """The changes, and the errors that only the user can correct."""

    changes: list[Change] = field(default_factory=list)
    findings: list[Finding] = field(default_factory=list)

    def text(self, heading: str = HEADING) -> str:
        lines, opened = ["---", heading.rstrip()], set()
        for change in sorted(self.changes, key=lambda one: one.path[:-1]):
            *parents, key = change.path
            for depth, parent in enumerate(parents):
                if change.path[: depth + 1] not in opened:
                    opened.add(change.path[: depth + 1])
                    lines.append(f"{'  ' * depth}{yaml_key(parent)}:")
            tag = "" if not change.replaces else "!reset " if change.value == [] else "!override "
            indent = "  " * len(parents)
            comment = textwrap.wrap(
                change.reason,
                WIDTH - len(indent) - 2,
                break_long_words=False,
                break_on_hyphens=False,
            )
            lines += [f"{indent}# {line}" for line in comment]
            lines += _yaml_lines(f"{indent}{yaml_key(key)}: {tag}", change.value, f"{indent}  ")
        return "\n".join([*lines, *([] if self.changes else ["services: {}"]), ""])


def _yaml_lines(start: str, value: Any, indent: str) -> list[str]:
    """Return a value as YAML. `start` begins its first line, and `indent` the others.

    Texts have quotes, because Compose and PyYAML read some plain words as different types.
    """
    line = start + json.dumps(value, ensure_ascii=False)
    if isinstance(value, Mapping) and value:
        inner = [(f"{indent}{yaml_key(key)}: ", one) for key, one in value.items()]
    elif isinstance(value, list) and value and (len(line) > WIDTH or "\\n" in line):
        inner = [(f"{indent}- ", one) for one in value]
    elif isinstance(value, str) and re.fullmatch(r"[!-~][ -~]*\n(?:[ -~]+\n)*", value):
        return [f"{start}|", *(indent + one for one in value.splitlines())]
    else:
        return [line]
    lines = (text for head, one in inner for text in _yaml_lines(head, one, f"{indent}  "))
    return [start.rstrip(), *lines]


def yaml_key(name: str) -> str:
    """Return a mapping's key, quoted if YAML would read it as something else."""
    is_plain = re.fullmatch(r"(?!(?i:true|false|null)$)[a-zA-Z_][\w.-]*", name)
    return name if is_plain else json.dumps(name)


def plan(application: Application, definition: Definition, root: Path) -> Override:
    """Return the changes for a definition's routes. `root` is the project's folder."""
    planner = _Planner(application, definition)
    mounts = MountPlan(application, root)
    planner.result.changes += [
        Change(("volumes", name), {}, f"It replaces {source}.")
        for name, source in mounts.volumes.items()
    ]
    planner.add_owner_jobs(mounts)
    for service in application.services.values():
        if service.name in planner.left_out:
            planner.leave_out(service)
            continue
        planner.set_mounts(service, mounts.services[service.name], root)
        planner.set_dependencies(service)
        planner.turn_debuggers_off(service)
        planner.set_addresses(service)
        if not definition.public_ports.get(service.name):
            planner.trust_edge(service)
    planner.name_networks()
    planner.own_proxy_networks(definition)
    planner.result.findings += application_mounts.empty_images(application)
    planner.result.findings += unused_dockerfile.check(application, planner.front)
    return Override(planner.result.changes, list(dict.fromkeys(planner.result.findings)))


class _Planner:
    def __init__(self, application: Application, definition: Definition) -> None:
        self.application, site = application, definition.routes[0]
        self.target = Target(site["service"], int(site["port"]))
        self.domain, self.result = site_variables(definition)[DOMAIN], Override()
        self.jobs: list[owner_plan.OwnerJob] = []
        routed = [route["service"] for route in definition.routes]
        self.front = behind(application, routed)
        self.replaced = [
            name
            for name, proxy in proxies_of(application).items()
            if name not in routed and (only := proxy.only_target) and only.service in routed
            if name not in definition.public_ports
        ]
        self.addresses = list(addresses_in(application, definition, self.replaced))
        self.left_out = self.replaced and self.replaced + [
            name for name, one in application.services.items() if COMPANIONS.fullmatch(one.program)
        ]

    def _change(self, service: Service, keys: Sequence[str], value: Any, reason: str) -> None:
        change = Change(("services", service.name, *keys), value, reason, replaces=len(keys) == 1)
        self.result.changes.append(change)

    def leave_out(self, service: Service) -> None:
        job = "ends TLS" if service.name in self.replaced else "gets certificates"
        reason = (
            f"It only {job}, as the edge does, so it is left out. The route goes to {self.target}."
        )
        self._change(service, ["profiles"], [PROFILE], reason)

    def add_owner_jobs(self, mounts: MountPlan) -> None:
        written = {
            name: one.written for name, one in mounts.services.items() if name not in self.left_out
        }
        self.jobs = owner_plan.plan(self.application, written)
        for job in self.jobs:
            arguments = {
                one.name: self._with_site(one.value)
                for one in self.addresses
                if one.service.name == job.services[0] and one.is_argument and one.is_certain
            }
            names = " and ".join(job.services)
            reason = f"It runs first, and makes the volumes of {names} writable for {job.user}."
            self.result.changes.append(Change(("services", job.name), job.body(arguments), reason))

    def set_dependencies(self, service: Service) -> None:
        needs = networks_of(service.body.get("depends_on"))
        done = {"condition": "service_completed_successfully"}
        jobs = {job.name: done for job in self.jobs if service.name in job.services}
        if gone := [name for name in needs if name in self.left_out]:
            started = {"condition": "service_started"}
            kept = {name: needs[name] or started for name in needs if name not in gone}
            reason = f"It does not wait for {', '.join(gone)}."
            self._change(service, ["depends_on"], kept | jobs, reason)
        else:
            for name in jobs:
                self._change(service, ["depends_on", name], done, "")
        links = {str(one): str(one).partition(":")[0] for one in as_list(service.body.get("links"))}
        if gone := [name for name in links.values() if name in self.left_out]:
            rest = [link for link, name in links.items() if name not in gone]
            self._change(service, ["links"], rest, f"It has no link to {', '.join(gone)}.")

    def set_mounts(self, service: Service, mounts: Mounts, root: Path) -> None:
        application = self.application
        if mounts.reasons:
            # The list only adds mounts, because each release leaves out those for development.
            path, reason = ("services", service.name, "volumes"), " ".join(mounts.reasons)
            self.result.changes.append(Change(path, mounts.entries, f"{reason} {OTHERS_STAY}"))
        if mounts.written and service.body.get("user") and is_database(service):
            self._change(service, ["user"], [], "Its image's own user can write to the volume.")
        entries = [*mounts.kept, *mounts.entries]
        self.result.findings += development_setup.check_project(application, service, entries, root)

    def turn_debuggers_off(self, service: Service) -> None:
        for name, off in debuggers.variables(service).items() if service.name in self.front else ():
            reason = f"{name} is now {off}, because debug pages show secrets to any client."
            self._change(service, ["environment", name], off, reason)

    def set_addresses(self, service: Service) -> None:
        for address in self.addresses:
            if address.service is service and address.is_certain:
                keys = ["build", "args"] if address.is_argument else ["environment"]
                reason = f"{address.name} is now {address.shown(self.domain)}"
                self._change(service, [*keys, address.name], self._with_site(address.value), reason)
        for router, rule in rules_of(pairs(service.body.get("labels"))).items():
            label = next(one for one in service.labels if one.lower().endswith(f".{router}.rule"))
            if "`localhost`" in str(rule) and service.name in self.front - {self.target.service}:
                value = self._with_site(rule.replace("`localhost`", f"`{SITE}`"))
                self._change(service, ["labels", label], value, f"{router} serves {self.domain}.")

    def _with_site(self, value: str) -> str:
        return value.replace("$", "$$").replace(SITE, f"${{{DOMAIN}:-{self.domain}}}")

    def trust_edge(self, service: Service) -> None:
        """Let Python's servers believe X-Forwarded-Proto; by default only 127.0.0.1 may send it."""
        name = "FORWARDED_ALLOW_IPS"
        files = [
            service.context / one
            for one in ("requirements.txt", "pyproject.toml")
            if service.context
        ]
        commands = development.commands_of(self.application, service)
        texts = " ".join([*(line for _place, line in commands), *map(self.application.text, files)])
        is_python = re.search(r"gunicorn|uvicorn|fastapi run", texts)
        if is_python and service.name in self.front and name not in service.environment:
            reason = f"{name} lets Gunicorn and Uvicorn trust the edge's X-Forwarded-Proto."
            self._change(service, ["environment", name], "*", reason)

    def own_proxy_networks(self, definition: Definition) -> None:
        """Give the stack its own network for an external one that only led to a former proxy."""
        networks, services = self.application.document["networks"], self.application.services
        names = {key: str(body.get("name") or key) for key, body in networks.items()}
        external = {key for key, body in networks.items() if body.get("external")}
        routed = {route["service"] for route in definition.routes}
        joined = {n: external & {*networks_of(s.body.get("networks"))} for n, s in services.items()}
        # A service that no route or label exposes may need the network for something else.
        exposed = routed | {*self.left_out}
        former = set[str]()
        for name, service in services.items():
            is_labelled = rules_of(service.labels) or "VIRTUAL_HOST" in service.environment
            exposed |= {name} if is_labelled else set()
            if name in self.replaced or (is_labelled and name in routed):
                named = service.labels.get("traefik.docker.network")
                own = {key for key in joined[name] if named in (None, key, names[key])}
                former |= own if len(own) == 1 else set()
        kept = proxies_of(self.application).keys() - {*self.left_out}
        for key in sorted(former):
            members = {name for name in services if key in joined[name]}
            has_proxy = any(not services[name].labels for name in members & kept)
            if members <= exposed and not has_proxy and names[key] not in (EDGE, "host"):
                reason = (
                    f"The edge replaces the proxy in {names[key]}, so it is no longer external."
                )
                self.result.changes.append(Change(("networks", key), {}, reason, replaces=True))

    def name_networks(self) -> None:
        """Replace the characters that Compose takes in a network's name, and Swarm does not."""
        for key, body in self.application.document["networks"].items():
            name = str(body.get("name") or key)
            plain = "-".join(re.findall(r"[a-zA-Z0-9]+(?:[_-]+[a-zA-Z0-9]+)*", name))
            if plain != name and not body.get("external"):
                value = plain if body.get("name") else f"${{COMPOSE_PROJECT_NAME}}_{plain}"
                reason = f"Swarm rejects the name {name}, so the network is called {plain}."
                self.result.changes.append(Change(("networks", key, "name"), value, reason))
