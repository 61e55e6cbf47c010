# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The files of a project around an existing Compose application."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from pathlib import Path

import yaml

from ..module_utils.model.addresses import is_ip
from ..module_utils.model.definition import FILE, VARIABLE
from ..module_utils.model.routes import is_host
from . import application, project
from .project import File, text_or_empty

HOSTS, SETTINGS = "inventory/hosts.yml", "inventory/group_vars/all/cluster.yml"
# Runs read or write these folders, so they cannot be the application's too.
FOLDERS = ("inventory", "credentials", "backups", "artifacts")
IGNORED = (f"/{project.PASSWORD}", "/credentials/", "/backups/", "/artifacts/")
IGNORED_WITH_PIPELINE = ("/collections/ansible_collections/", "/.cache/pip/")
PIPELINE = (".gitlab-ci.yml", ".github/", "ci/", "inventory/group_vars/", "requirements.yml")
# Applications use these names themselves, so the pipeline has its own in ci/.
MOVED = re.compile(r"requirements\.txt|constraints\.txt|vendor/(?=monsterstack)")
SERVER = re.compile(r"(?:(\w[\w.-]*)@)?(?:\[(.+)\]|([^:]+|.*:.*:.*))(?::(\d{1,5}))?", re.ASCII)
EMAIL = re.compile(r"[\w.+'=%-]+@[\w-]+(?:\.[\w-]+)+", re.ASCII)
DEFINITION = """\
---
stack_definition:
  dialect: compose
  files: {files}  # an override file is read only if it is listed
  routes:
    - host: "{{{{ domain if stack == '{stack}' else stack ~ '.preview.' ~ domain }}}}"
      service: {service}
      port: {port}
      edge_only: true  # the nodes do not publish this port
  settings: {{port: 0}}  # checks go through the route
  print_url: true
  backup_all: true  # an archive takes every volume
  auto_tag: true  # a deploy without a tag builds the changed sources
  tag_variable: RELEASE_TAG  # TAG keeps the value that it has under Compose
"""


@dataclass(frozen=True)
class Options:
    """The extra variables of init.yml that describe the application and its servers."""

    host: Sequence[str] = ()
    domain: str = ""
    email: str = ""
    service: str = ""
    port: int = 0
    compose_file: Sequence[str] = ()


@dataclass(frozen=True)
class Server:
    address: str
    user: str = ""
    port: int = 0

    @classmethod
    def parse(cls, text: str) -> Server:
        """Read [USER@]ADDRESS[:PORT]. Raises ValueError."""
        found = SERVER.fullmatch(text.strip())
        if not (found and _is_address(found[2] or found[3]) and 0 < int(found[4] or 22) < 2**16):
            # The message leaves the text out, because it may be USER:PASSWORD@ADDRESS.
            raise ValueError("host: write each server as [USER@]ADDRESS[:PORT].")
        return cls(found[2] or found[3], found[1] or "", int(found[4] or 0))


@dataclass(frozen=True)
class Plan:
    """The files by relative path, the lines that .gitignore needs, and the messages."""

    files: dict[str, File]
    ignored: Sequence[str] = ()
    lines: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)


def existing_stack(folder: Path) -> str | None:
    """Return the stack of a project that was made around an application, or None."""
    for file in sorted(folder.glob(f"stacks/*/{FILE}")):
        if re.search(r"(?m)^ +auto_tag:", text_or_empty(file)) and _listed_files(file):
            return file.parent.name
    return None


def new(folder: Path, stack: str, options: Options, ask: application.Ask) -> Plan:
    """Plan a project without a pipeline. Raises ValueError and OSError."""
    servers = [Server.parse(text) for text in options.host]
    domain = _validated_domain(options, servers)
    home = folder / "stacks" / stack
    paths = application.compose_files(folder, options.compose_file)
    document = application.read(home, paths).document
    target = application.web_target(document, options.service, options.port, ask)
    texts = {
        "ansible.cfg": text_or_empty(project.EXAMPLE / "ansible.cfg"),
        HOSTS: _hosts(servers),
        SETTINGS: _settings(stack, domain, options.email),
        f"stacks/{stack}/{FILE}": DEFINITION.format(
            files=json.dumps([os.path.relpath(path, home) for path in paths], ensure_ascii=False),
            stack=stack,
            service=json.dumps(target.service),
            port=target.port,
        ),
    }
    _reject_collisions(folder, texts)
    names = " and ".join(os.path.relpath(path, folder) for path in paths)
    signer = "Let's Encrypt" if options.email else "a private CA, which browsers do not trust"
    lines = [
        f"The stack {stack} runs {names}.",
        f"HTTPS for {domain} goes to {target}, with a certificate from {signer}.",
        f"Next, in {folder}, run: ansible-playbook monsterstack.swarm.site",
    ]
    warnings = application.port_conflicts(document, target)
    if paths[0].parent != folder and (folder / ".env").is_file():
        warnings.append(f"{folder}/.env is not read. To use it, link it as {home}/.env.")
    files = project.password(folder) | {name: File(text.encode) for name, text in texts.items()}
    return Plan(files, IGNORED, lines, warnings)


def with_pipeline(plan: Plan, folder: Path, stack: str, url: str | None) -> Plan:
    """Add the pipeline to a planned or an existing project. Raises ValueError."""
    definition = folder / "stacks" / stack / FILE

    def text_of(name: str) -> str:
        planned = plan.files.get(name)
        return planned.content().decode() if planned else text_or_empty(folder / name)

    if not (paths := _listed_files(definition, text_of(f"stacks/{stack}/{FILE}"))):
        raise ValueError(f"stack: {definition} lists no `files`. Name the application's stack.")
    # Only the inventory may have a variable's value, so the files' errors do not count here.
    builds = any(re.search(r"\bbuild\"? *:", text_or_empty(path)) for path in paths)
    with suppress(ValueError):
        builds = bool(application.read(definition.parent, paths).builds)
    domain = re.search(r"""(?m)^domain: ["']?([\w.:-]+)""", text_of(SETTINGS))
    files = dict(plan.files)
    for name, file in project.files(folder, stack, url).items():
        if MOVED.match(name):
            files[f"ci/{name}"] = file
        elif name.startswith(PIPELINE) and name != SETTINGS:
            text = MOVED.sub(r"ci/\g<0>", file.content().decode())
            if domain:
                text = text.replace(f"DOMAIN: {stack}.example.com", f'DOMAIN: "{domain[1]}"')
            if not builds:  # a release rejects a tag that no image gets
                text = re.sub(r' -e tag="[^"]*"', "", text)
            files[name] = File(text.encode, file.mode)
    return replace(plan, files=files, ignored=[*plan.ignored, *IGNORED_WITH_PIPELINE])


def _listed_files(definition: Path, text: str = "") -> list[Path]:
    """Return the paths under a definition's `files`, or none if it is invalid."""
    try:
        names = yaml.load(text or text_or_empty(definition), yaml.BaseLoader)[VARIABLE]["files"]
        return [Path(os.path.normpath(definition.parent / name)) for name in names]
    except (yaml.YAMLError, LookupError, TypeError):
        return []


def _is_address(text: str) -> bool:
    return is_host(text) and (is_ip(text) or not re.fullmatch(r"[\d.]+|.*\.\..*", text))


def _validated_domain(options: Options, servers: Sequence[Server]) -> str:
    """Validate the options together, and return the route's host."""
    if not servers:
        raise ValueError("host: the application needs a server. Add -e host=USER@ADDRESS.")
    if len({(server.address, server.port or 22) for server in servers}) < len(servers):
        raise ValueError("host: a server is named twice. Name each one once.")
    domain = (options.domain or servers[0].address).lower().removesuffix(".")
    if not _is_address(domain):
        raise ValueError(f"domain: {domain} is no host name. Write it like shop.example.com.")
    if options.email and not EMAIL.fullmatch(options.email):
        raise ValueError(f"email: {options.email} is no address. Write it like ops@example.com.")
    if options.email and (is_ip(domain) or "." not in domain):
        raise ValueError("email: Let's Encrypt needs a name in public DNS. Set -e domain=NAME.")
    return domain


def _hosts(servers: Sequence[Server]) -> str:
    # Two managers survive no more failures than one.
    count = 3 if len(servers) >= 3 else 1
    groups = {}
    for group, members in (("managers", servers[:count]), ("workers", servers[count:])):
        hosts = {}
        for number, server in enumerate(members, 1):
            login = {"host": server.address, "user": server.user, "port": server.port}
            hosts[f"{group[0]}{number}"] = {f"ansible_{k}": v for k, v in login.items() if v}
        groups[group] = {"hosts": hosts}
    return yaml.safe_dump(groups, explicit_start=True, sort_keys=False)


def _settings(stack: str, domain: str, email: str) -> str:
    text = text_or_empty(project.EXAMPLE / SETTINGS)
    lines = {
        "ansible_user:": "",
        "domain:": f"domain: {json.dumps(domain)}\n",
        "stacks:": f"stacks: [{stack}, edge]\n",
    }
    if email:
        lines["# edge_env:"] = f"edge_env: {{ACME_EMAIL: {json.dumps(email)}}}\n"
    for start, line in lines.items():
        text = re.sub(rf"(?m)^{start}.*\n", line, text)
    return text


def _reject_collisions(folder: Path, texts: dict[str, str]) -> None:
    """Reject existing files that would make the project differ from the options."""
    taken = [
        name
        for name, text in texts.items()
        if os.path.lexists(folder / name) and text_or_empty(folder / name) != text
    ]
    if taken and (folder / SETTINGS).is_file():
        raise ValueError(
            f"{folder} is a project with other settings, and init overwrites nothing. Edit these "
            f"files instead: {', '.join(taken)}."
        )
    if not (folder / "ansible.cfg").exists():
        taken += [name for name in FOLDERS if os.path.lexists(folder / name)]
    if taken:
        raise ValueError(
            f"{folder} already has {', '.join(taken)}, which a project needs for itself. Name a "
            "new subfolder as the project's directory, and add -e compose_file=FILE."
        )
