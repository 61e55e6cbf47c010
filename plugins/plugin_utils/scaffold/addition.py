# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan the files for a further application: in this project, or in a project of its own."""

import json
import os
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from ...module_utils.stackfile.definition import FILE
from ...module_utils.stackfile.routes import EDGE
from ..applications import web_service
from ..env import encrypted_files
from . import compose_project, project, stack_list
from .cluster_access import Access
from .compose_project import HOSTS, SETTINGS, Layout, Options, Plan
from .project import File, text_or_empty

CLUSTER = "inventory/group_vars/all/00-cluster.yml"
COPIED = "# Copied from the cluster's owner. `monsterstack add` in that project writes it again.\n"
OWN_SETTINGS = """\
---
# Another project owns the cluster. hosts.yml and 00-cluster.yml have its servers and settings.

# The application's name in DNS.
domain: {domain}
{env}
stacks: [{stack}, edge]
stacks_dir: stacks
credentials_dir: credentials
backup_dir: backups

# The cluster knows this project by this name, and lets no other change its stacks. Keep it.
project_name: {name}
"""
DEPLOY = "ansible-playbook monsterstack.swarm.rolling_update"


@dataclass(frozen=True)
class Home:
    """The project in which the command runs.

    `stacks` has the route hosts of each listed stack. With `is_trusted`, the edge's certificates
    do not come from the private CA.
    """

    root: Path
    inventory: Path
    stacks: Mapping[str, Sequence[str]]
    is_trusted: bool = False

    def holds(self, folder: Path) -> bool:
        """Return whether a folder is in this project, and in no repository of its own."""
        below = [one for one in (folder, *folder.parents) if self.root in one.parents]
        is_apart = any((one / name).exists() for one in below for name in (".git", "ansible.cfg"))
        return folder == self.root or (bool(below) and not is_apart)

    def check_new(self, stack: str, domain: str) -> None:
        """Raise ValueError unless a further stack can have this name and this host."""
        if EDGE not in self.stacks:
            raise ValueError(
                "stacks: a route needs the edge. Add edge to that list, and run site.yml first."
            )
        for name, hosts in self.stacks.items():
            if name != stack and domain in map(str.lower, hosts):
                raise ValueError(f"new_domain: the stack {name} serves {domain}. Name another.")

    def listing(self, entry: stack_list.Entry) -> dict[str, File]:
        """Return the file with the list `stacks`, with this entry. Raises ValueError."""
        file, text = stack_list.with_entry(self.inventory, entry)
        return {os.path.relpath(file, self.root): File(text.encode)}


def in_project(
    home: Home, source: Path, stack: str, options: Options, ask: web_service.Ask
) -> Plan:
    """Plan a further stack of this project. Raises OSError and ValueError."""
    domain = compose_project.validated_host("new_domain", options.domain)
    home.check_new(stack, domain)
    folder = home.root / "stacks" / stack
    choice = compose_project.chosen(source, options, ask)
    if compose_project.listed_files(folder / FILE)[: len(choice.paths)] == choice.paths:
        has_choices = compose_project.has_choices(folder / FILE, options, domain)
        if domain not in home.stacks.get(stack, [domain]) or not has_choices:
            raise ValueError(compose_project.OTHER_SETTINGS.format(home.root, folder / FILE))
        plan = Plan({}, lines=[f"The stack {stack} has its files already."], linted=stack)
    elif stack in home.stacks or (folder / FILE).exists():
        raise ValueError(f"stack: this project has a stack {stack}. Name another: -e stack=NAME")
    else:
        settings = os.path.relpath(home.inventory / f"group_vars/all/{stack}.yml", home.root)

        def texts(own: Mapping[str, str]) -> dict[str, str]:
            line = compose_project.env_line(stack, own, domain)
            return {settings: f"---\n{line}"} if line else {}

        layout = Layout(source, choice, domain, texts, settings, home.is_trusted, f"'{domain}'")
        plan = compose_project.around(home.root, stack, layout, options, ask)
    replaced = {} if stack in home.stacks else home.listing(stack)
    return replace(plan, replaced=replaced, command=f"{DEPLOY} -e stack={stack}")


def as_project(
    home: Home, folder: Path, stack: str, options: Options, access: Access, ask: web_service.Ask
) -> Plan:
    """Plan a project that releases to this cluster, or renew its access.

    Raises OSError and ValueError.
    """
    hosts = COPIED + encrypted_files.dumped(encrypted_files.literal(access.hosts))
    secret = encrypted_files.literal(access.secret)
    vault = File(lambda: encrypted_files.encrypted(secret, folder).encode(), 0o600)
    if not (folder / SETTINGS).is_file():
        plan = _new_project(home, folder, stack, options, hosts, ask)
        files, replaced = {**plan.files, CLUSTER: vault}, {}
    else:
        replaced = _renewed_hosts(folder, access, hosts)
        if options.domain and options.domain.lower() not in text_or_empty(folder / SETTINGS):
            raise ValueError(compose_project.OTHER_SETTINGS.format(folder, SETTINGS))
        encrypted_files.check_place(folder / CLUSTER)
        if (folder / CLUSTER).exists() and encrypted_files.read(folder / CLUSTER, folder) != secret:
            replaced[CLUSTER] = vault
        plan, files = Plan({}, lines=[f"Next, in {folder}, run: {DEPLOY}"]), {CLUSTER: vault}
    known, theirs = (text_or_empty(one / "known_hosts") for one in (home.root, folder))
    if lines := [line for line in known.splitlines() if line not in theirs.splitlines()]:
        text = "\n".join([*theirs.splitlines(), *lines, ""])
        (replaced if theirs else files)["known_hosts"] = File(text.encode)
    return replace(plan, files=files, replaced=replaced, command=DEPLOY)


def _new_project(
    home: Home, folder: Path, stack: str, options: Options, hosts: str, ask: web_service.Ask
) -> Plan:
    domain = compose_project.validated_host("new_domain", options.domain)
    home.check_new("", domain)
    if stack in home.stacks:
        raise ValueError(f"stack: this cluster has a stack {stack}. Name another: -e stack=NAME")
    choice = compose_project.chosen(folder, options, ask)

    def texts(own: Mapping[str, str]) -> dict[str, str]:
        settings = OWN_SETTINGS.format(
            domain=json.dumps(domain),
            env=compose_project.env_line(stack, own),
            stack=stack,
            name=json.dumps(f"{stack}@{domain}"),
        )
        config = text_or_empty(project.EXAMPLE / "ansible.cfg")
        return {"ansible.cfg": config, HOSTS: hosts, SETTINGS: settings}

    layout = Layout(folder, choice, domain, texts, SETTINGS, home.is_trusted)
    return compose_project.around(folder, stack, layout, options, ask)


def _renewed_hosts(folder: Path, access: Access, hosts: str) -> dict[str, File]:
    """Return a project's new hosts.yml, if it is a copy. Raises ValueError for another cluster."""
    text = text_or_empty(folder / HOSTS)
    managers = access.hosts["managers"]["hosts"]
    addresses = {str(values.get("ansible_host", name)) for name, values in managers.items()}
    if not addresses & set(re.findall(r"[\w.:-]*\w", text)):
        raise ValueError(
            f"{folder / HOSTS} names none of this cluster's managers, so that project may have a "
            "cluster of its own. If it has none, write a manager's address there."
        )
    return {HOSTS: File(hosts.encode)} if text.startswith(COPIED) and text != hosts else {}
