# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The files of a project around an existing Compose application."""

import json
import os
import re
import shlex
import tempfile
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

import yaml

from ...module_utils.backup.report import DECLINED
from ...module_utils.images import build_contexts
from ...module_utils.model.addresses import is_ip
from ...module_utils.model.findings import Finding, Level
from ...module_utils.preflight.projects import VARIABLE as PROJECT_NAME
from ...module_utils.preflight.stack_folders import is_override
from ...module_utils.stackfile.definition import FILE, VARIABLE, inventory_variable
from ...module_utils.stackfile.definition_data import OVERRIDE, Definition, lists_override
from ...module_utils.stackfile.schema import as_list, as_mapping
from ..applications import example_env, open_values, web_service
from ..applications import files as application_files
from ..applications import lint as application_lint
from ..applications.addresses import SITE, own_value
from ..applications.files import Choice
from ..applications.model import Application
from ..applications.proxies import proxies_of
from ..runtime import ignored_folders
from ..stackfile import env_files
from . import forwarded_hint, port_choices, project, server_override, shell_values
from .application_servers import Server, hosts_text, is_address
from .port_choices import UNROUTED
from .project import File, text_or_empty

HOSTS, SETTINGS = "inventory/hosts.yml", "inventory/group_vars/all/cluster.yml"
# Runs read or write these folders, so they cannot be the application's too.
FOLDERS = ("inventory", "credentials", "backups", "artifacts")
IGNORED = (f"/{project.PASSWORD}", "/credentials/", "/backups/", "/artifacts/")
IGNORED_WITH_PIPELINE = ("/collections/ansible_collections/", "/.cache/pip/")
# Applications use these names themselves, so the pipeline has its own in ci/.
MOVED = re.compile(r"requirements\.txt|constraints\.txt|vendor/(?=monsterstack)")
DOMAIN_LINE = r"""(?m)^domain: ["']?([\w.:-]+)"""
EMAIL = re.compile(r"[\w.+'=%-]+@[\w-]+(?:\.[\w-]+)+", re.ASCII)
OTHER_SETTINGS = (
    "{} is a project with other settings, and init overwrites nothing. "
    "Edit these files instead: {}."
)
OFFER = "Do you want hourly backups? They need an S3 bucket or an SFTP server. [Y/n]"
ADD_BACKUPS = (
    "Once the site runs, set up its backups: "
    "ansible-playbook monsterstack.swarm.add_backups -e repository=s3:https://HOST/BUCKET"
)
NO_BACKUPS = f"\n# The doctor accepts that a dead server loses all its data.\n{DECLINED}: true\n"
DEFINITION = """\
---
stack_definition:
  dialect: compose
  files: {files}  # an override file is read only if it is listed
"""
PRIVATE = "  private: true  # strangers get the 503 page, until `monsterstack open`\n"
STARTS_PRIVATE = (
    "The site starts private: `monsterstack link` lets your browser in, and `monsterstack open` "
    "everybody."
)


@dataclass(frozen=True)
class Options:
    """The extra variables of init.yml that describe the application and its servers."""

    host: Sequence[str] = ()
    domain: str = ""
    email: str = ""
    service: str = ""
    port: int = 0
    compose_file: Sequence[str] = ()
    expose: Sequence[str] = ()
    public: bool = False


@dataclass(frozen=True)
class Plan:
    """The files by relative path, the lines that .gitignore needs, and the messages.

    `docker_ignored` has the lines that each .dockerignore needs, and `linted` the stack to lint.
    `predicted` are that lint's findings, for a dry run. The files in `replaced` get a new
    content, and `command` releases the result. `typed` has the answered values for the vault.
    """

    files: dict[str, File]
    ignored: Sequence[str] = ()
    lines: list[str] = field(default_factory=list)
    findings: list[Finding] = field(default_factory=list)
    docker_ignored: dict[Path, list[str]] = field(default_factory=dict)
    linted: str = ""
    replaced: dict[str, File] = field(default_factory=dict)
    command: str = "ansible-playbook monsterstack.swarm.site"
    predicted: list[Finding] = field(default_factory=list)
    typed: dict[str, str] = field(default_factory=dict, repr=False)


@dataclass(frozen=True)
class Layout:
    """Where an application is, and how it enters its project.

    `texts` returns the project's further files, given the variables that follow the site's address.
    The file `settings` has those. `site` is the definition's expression for `domain`. With
    `is_trusted`, browsers trust the edge's certificates.
    """

    source: Path
    choice: Choice
    domain: str
    texts: Callable[[Mapping[str, str]], dict[str, str]]
    settings: str
    is_trusted: bool
    site: str = "domain"


def existing_stack(folder: Path) -> str | None:
    """Return the stack of a project that was made around an application, or None."""
    files = sorted(folder.glob(f"stacks/*/{FILE}"))
    # Only the first application's route has the inventory's `domain`.
    for file in sorted(files, key=lambda one: "{{ domain " not in text_or_empty(one)):
        keys = _definition(file)
        # The first versions of init wrote `auto_tag`, and no override file.
        if listed_files(file) and (lists_override(keys["files"]) or "auto_tag" in keys):
            return file.parent.name
    return None


def new(folder: Path, stack: str, options: Options, ask: web_service.Ask) -> Plan:
    """Plan a project without a pipeline. Raises ValueError and OSError."""
    servers = [Server.parse(text) for text in options.host]
    domain = _validated_domain(options, servers)
    home = folder / "stacks" / stack
    if listed_files(home / FILE) and (folder / SETTINGS).is_file():
        _reject_other_options(folder, stack, options, servers)
        return existing(folder, stack)

    def texts(own: Mapping[str, str]) -> dict[str, str]:
        return {
            "ansible.cfg": text_or_empty(project.EXAMPLE / "ansible.cfg"),
            HOSTS: hosts_text(servers),
            SETTINGS: _settings(stack, domain, options.email, own),
        }

    choice = chosen(folder, options, ask)
    layout = Layout(folder, choice, domain, texts, SETTINGS, bool(options.email))
    return _with_backup_choice(around(folder, stack, layout, options, ask), ask)


def _with_backup_choice(plan: Plan, ask: web_service.Ask) -> Plan:
    """Ask about backups. A yes prints the command for later, and a no is saved as a setting."""
    if ask(OFFER).strip().lower() not in ("n", "no"):
        return replace(plan, lines=[*plan.lines, ADD_BACKUPS])
    text = plan.files[SETTINGS].content().decode() + NO_BACKUPS
    return replace(plan, files={**plan.files, SETTINGS: File(text.encode)})


def around(
    folder: Path, stack: str, layout: Layout, options: Options, ask: web_service.Ask
) -> Plan:
    """Plan an application's stack in the project `folder`. Raises ValueError and OSError."""
    others = application_files.others_than(layout.source, layout.choice.paths)
    try:
        plan = _around(folder, stack, layout, options, ask)
    except ValueError as problem:
        raise ValueError("\n".join([str(problem), *others])) from None
    return replace(plan, lines=[*plan.lines[:1], *others, *plan.lines[1:]])


def _around(
    folder: Path, stack: str, layout: Layout, options: Options, ask: web_service.Ask
) -> Plan:
    home, source, domain = folder / "stacks" / stack, layout.source, layout.domain
    choice = layout.choice
    paths, first = list(choice.paths), Application(choice.paths)
    examples = example_env.missing_files(first)
    planned = example_env.copies(first, examples)
    unset = sorted(Application(paths, None, planned).interpolation.unset)
    own = {name: value for name in unset if (value := own_value(name))}
    given = {name: value.replace(SITE, domain) for name, value in own.items()}
    app = Application(paths, given, planned)
    choices = _port_choices(app, options, domain, ask)
    typed = shell_values.asked(app, ask)
    listed = [os.path.relpath(path, home) for path in (*paths, home / OVERRIDE)]
    host = f"{{{{ {layout.site} if stack == '{stack}' else stack ~ '.preview.' ~ {layout.site} }}}}"
    written = DEFINITION.format(files=json.dumps(listed, ensure_ascii=False))
    written += "" if options.public else PRIVATE
    written += "\n".join([*port_choices.definition_lines(app, choices, host), ""])
    definition = routes_of(home / FILE, domain, written)
    override = server_override.plan(app, definition, folder)
    texts = {**layout.texts(own), f"stacks/{stack}/{FILE}": written}
    _reject_collisions(folder, texts)
    texts[f"stacks/{stack}/{OVERRIDE}"] = override.text()
    if not (planned or any(found.level == Level.ERROR for found in override.findings)):
        _validate(home, paths, override.text(), given | shell_values.stand_ins(app))
    names = " and ".join(os.path.relpath(path, folder) for path in paths)
    signer = "Let's Encrypt" if options.email else "the edge's issuer"
    signer = signer if layout.is_trusted else "a private CA, which browsers do not trust"
    lines = [
        f"The stack {stack} runs {names}{f': {choice.reason}' if choice.reason else ''}.",
        *(
            f"{os.path.relpath(file, folder)} was missing, and is a copy of {example.name} with "
            "random passwords. Read it, and keep a copy."
            for file, example in examples.items()
        ),
        *(
            f"{name} had no value, and gets the site's address in {layout.settings}."
            for name in own
        ),
        *_changes(stack, override),
        *open_values.lines(app),
        *(
            f"HTTPS for {route['host']}{route.get('path', '')} goes to "
            f"{route['service']}:{route['port']}, with a certificate from {signer}."
            for route in definition.routes
        ),
        *([] if options.public else [STARTS_PRIVATE]),
        *(
            f"The port {port} is {answer}."
            for port, answer in choices.items()
            if answer in UNROUTED
        ),
        *(
            f"Every port of {name} is public, because it has network_mode: host."
            for name, service in app.services.items()
            if service.body.get("network_mode") == "host"
        ),
        *forwarded_hint.lines(app, definition, override),
    ]
    files = project.password(folder) | {name: File(text.encode) for name, text in texts.items()}
    copies = {os.path.relpath(file, folder): text for file, text in planned.items()}
    files |= {name: File(text.encode, 0o600) for name, text in copies.items()}
    ignored = [*IGNORED, *(f"/{name}" for name in copies if not name.startswith("../"))]
    ignored += _untracked_dotenv(folder, app.dotenv)
    # An edit of a stack's files then causes no build. An existing folder may be the application's,
    # or part of a running image.
    stacks = [] if os.path.lexists(folder / "stacks") else ["/stacks/"]
    composed = (os.path.relpath(path, folder) for path in paths if not _is_built_in(path, app))
    docker_ignored = _docker_ignored(folder, paths, *stacks, *composed)
    if foreign := _foreign_env_files(folder, source, app):
        docker_ignored.setdefault(folder / ".dockerignore", []).extend(foreign)
    plan = Plan(files, ignored, lines, override.findings, docker_ignored, stack)
    planned[home / OVERRIDE] = override.text()
    found = application_lint.check([*paths, home / OVERRIDE], definition, given | typed, planned)
    return replace(plan, predicted=found, typed=typed)


def _port_choices(
    app: Application, options: Options, domain: str, ask: web_service.Ask
) -> port_choices.Choices:
    proxies, expose = proxies_of(app), list(options.expose)
    if options.service or options.port:
        site = web_service.web_target(app, proxies, options.service, options.port)
        expose.append(f"{site}={port_choices.SITE}")
    known = port_choices.given(expose, domain)
    return port_choices.completed(app, proxies, known, domain, ask)


def routes_of(file: Path, domain: str, text: str = "") -> Definition:
    """Return a definition's routes and public ports, with `domain` for the hosts' templates."""
    keys = _definition(file, text)
    routes = [
        {**route, "host": re.sub(r"\{\{.*\}\}", domain, str(route.get("host")))}
        for route in map(as_mapping, as_list(keys.get("routes")))
        if route.get("service") and str(route.get("port")).isdecimal() and "redirect" not in route
    ]
    public = dict(as_mapping(keys.get("public_ports")))
    return Definition(dialect="compose", routes=routes, public_ports=public)


def has_choices(file: Path, options: Options, domain: str) -> bool:
    """Return whether an existing definition has the answers of `expose`. Raises ValueError."""
    choices = port_choices.given(options.expose, domain)
    return port_choices.are_written(choices, routes_of(file, domain))


def existing(folder: Path, stack: str) -> Plan:
    """Plan a further run in a project. It keeps every file, and completes the ignore files."""
    home, files = folder / "stacks" / stack, {}
    paths, findings = listed_files(home / FILE), []
    lines = [f"The project {folder} has the stack {stack}. Its files are kept."]
    domain = re.search(DOMAIN_LINE, text_or_empty(folder / SETTINGS))
    users = paths[: paths.index(home / OVERRIDE)] if home / OVERRIDE in paths else []
    definition = routes_of(home / FILE, domain[1]) if domain else Definition()
    if users and definition.routes and not os.path.lexists(home / OVERRIDE):
        override = server_override.plan(Application(users), definition, folder)
        files[f"stacks/{stack}/{OVERRIDE}"] = File(override.text().encode)
        lines, findings = _changes(stack, override), override.findings
    ignored = [*IGNORED, *_untracked_dotenv(folder, paths[0].with_name(".env"))]
    return Plan(files, ignored, lines, findings, _docker_ignored(folder, paths), stack)


def _untracked_dotenv(folder: Path, dotenv: Path) -> list[str]:
    """Return the line for .gitignore if `git add --all` would newly add this file."""
    if not (dotenv.is_file() and dotenv.is_relative_to(folder)):
        return []
    if ignored_folders.is_tracked(dotenv) or env_files.is_kept_from_git(dotenv, folder):
        return []
    return [project.pattern_of(dotenv.relative_to(folder).as_posix())]


def _changes(stack: str, override: server_override.Override) -> list[str]:
    explained = (change for change in override.changes if change.reason)
    lines = [f"  {change.path[1]}: {change.reason}" for change in explained]
    return lines and [f"stacks/{stack}/{OVERRIDE} has these changes:", *lines]


def chosen(folder: Path, options: Options, ask: web_service.Ask) -> Choice:
    """Return the Compose files. Raises ValueError with an option for each choice."""
    choices = application_files.choices(folder, options.compose_file)
    if len(choices) == 1:
        return choices[0]
    names = [[os.path.relpath(path) for path in choice.paths] for choice in choices]
    menu = [f"{number}. {' with '.join(files)}" for number, files in enumerate(names, 1)]
    answer = ask("\n".join([*menu, "Which NUMBER has the Compose files for the server?"])).strip()
    if answer.isdecimal() and 0 < int(answer) <= len(choices):
        return Choice(choices[int(answer) - 1].paths)
    lines = (f"  -e compose_file={shlex.quote(','.join(files))}" for files in names)
    raise ValueError("\n".join(["The Compose files are ambiguous. Add one of these:", *lines]))


def _validate(home: Path, paths: Sequence[Path], override: str, given: Mapping[str, str]) -> None:
    """Read the files as a release will, before anything is written. Raises ValueError."""
    with tempfile.TemporaryDirectory() as scratch:
        Path(scratch, OVERRIDE).write_text(override, "utf-8")
        try:
            web_service.read(home, [*paths, Path(scratch, OVERRIDE)], given)
        except ValueError as problem:
            if not is_override(paths[-1].name):
                raise
            raise ValueError(
                f"{problem}\nIf {paths[-1].name} is only for development, name the other files "
                "with -e compose_file=FILE."
            ) from None


def _is_built_in(file: Path, app: Application) -> bool:
    """Return whether a Dockerfile names a file."""
    recipes = (service.dockerfile for service in app.services.values() if service.dockerfile)
    return any(file.name in text_or_empty(recipe) for recipe in recipes)


def _docker_ignored(folder: Path, paths: Sequence[Path], *more: str) -> dict[Path, list[str]]:
    """Return the missing lines by .dockerignore. The user also builds with the other files."""
    builds = []
    for files in (paths, *([path] for path in application_files.files_below(folder))):
        with suppress(ValueError, LookupError):
            services = Application(files, profiles=["*"]).services.values()
            builds += [(s.context, s.dockerfile) for s in services if s.context and s.dockerfile]
    return build_contexts.missing_lines(folder, builds, [*IGNORED, *more])


def _foreign_env_files(folder: Path, source: Path, app: Application) -> list[str]:
    """Return the lines that keep a subfolder's values out of the first application's images."""
    file, services = folder / ".dockerignore", app.services.values()
    if source == folder or not file.is_file() or any(one.context == folder for one in services):
        return []
    paths = {app.dotenv, *(path for one in services for path in one.env_files)}
    return build_contexts.unignored(file, folder, [str(p) for p in paths if source in p.parents])


def _reject_other_options(
    folder: Path, stack: str, options: Options, servers: Sequence[Server]
) -> None:
    """Reject the options of a further run that the project's files do not have."""
    name = f"stacks/{stack}/{FILE}"
    wanted: dict[str, list[object]] = {
        HOSTS: [word for one in servers for word in (one.address, one.user, one.port or "")],
        SETTINGS: [options.domain.lower().removesuffix("."), options.email],
        name: [options.service, options.port or ""],
    }
    other = [
        file
        for file, words in wanted.items()
        if {str(word) for word in words if word} - _words(text_or_empty(folder / file))
    ]
    if options.compose_file:
        (choice,) = application_files.choices(folder, options.compose_file)
        listed = [path for path in listed_files(folder / name) if path.name != OVERRIDE]
        other += [name] if listed[: len(choice.paths)] != choice.paths else []
    if not has_choices(folder / name, options, _validated_domain(options, servers)):
        other.append(name)
    if other:
        raise ValueError(OTHER_SETTINGS.format(folder, ", ".join(dict.fromkeys(other))))


def _words(text: str) -> set[str]:
    return set(re.findall(r"[^\s\",{}]+", re.sub(r"(?m)(?:^|\s)#.*|(?<!\w)'|'(?![\w@])", "", text)))


def with_pipeline(plan: Plan, folder: Path, stack: str, url: str | None) -> Plan:
    """Add the pipeline to a planned or an existing project. Raises ValueError."""
    definition = folder / "stacks" / stack / FILE

    def text_of(name: str) -> str:
        planned = plan.files.get(name)
        return planned.content().decode() if planned else text_or_empty(folder / name)

    if not (paths := listed_files(definition, text_of(f"stacks/{stack}/{FILE}"))):
        raise ValueError(f"stack: {definition} lists no `files`. Name the application's stack.")
    # Only the inventory may have a variable's value, so the files' errors do not count here.
    texts = (text_of(os.path.relpath(path, folder)) for path in paths)
    builds = any(re.search(r"\bbuild\"? *:", text) for text in texts)
    with suppress(ValueError):
        builds = bool(web_service.read(definition.parent, paths).builds)
    domain = re.search(DOMAIN_LINE, text_of(SETTINGS))
    files = dict(plan.files)
    for name, file in project.pipeline(folder, stack, url).items():
        if MOVED.match(name):
            files[f"ci/{name}"] = file
        else:
            text = MOVED.sub(r"ci/\g<0>", file.content().decode())
            if domain:
                text = text.replace(f"DOMAIN: {stack}.example.com", f'DOMAIN: "{domain[1]}"')
            if not builds:  # a release rejects a tag that no image gets
                text = re.sub(r' -e tag="[^"]*"', "", text)
            files[name] = File(text.encode, file.mode)
    written = [path for path in paths if path.is_file()]
    # A runner installs the collection and keeps pip's cache in the checkout, which `COPY .` takes.
    docker_ignored = {
        file: list(dict.fromkeys([*plan.docker_ignored.get(file, ()), *lines]))
        for file, lines in _docker_ignored(folder, written, *IGNORED_WITH_PIPELINE).items()
    }
    ignored = [*plan.ignored, *IGNORED_WITH_PIPELINE]
    return replace(
        plan, files=files, ignored=ignored, docker_ignored=plan.docker_ignored | docker_ignored
    )


def listed_files(definition: Path, text: str = "") -> list[Path]:
    """Return the paths under a definition's `files`, or none if it is invalid."""
    try:
        names = _definition(definition, text)["files"]
        return [Path(os.path.normpath(definition.parent / name)) for name in names]
    except LookupError, TypeError:
        return []


def _definition(file: Path, text: str = "") -> dict[str, Any]:
    """Return a definition's unevaluated keys, or none if it is invalid."""
    with suppress(yaml.YAMLError, LookupError, TypeError, ValueError):
        return dict(yaml.load(text or text_or_empty(file), yaml.BaseLoader)[VARIABLE])
    return {}


def validated_host(variable: str, text: str) -> str:
    """Return a route's host in lower case. Raises ValueError."""
    domain = text.lower().removesuffix(".")
    if not (domain and is_address(domain)):
        problem = f"{domain} is no host name" if domain else "the application needs a host name"
        raise ValueError(f"{variable}: {problem}. Write it like shop.example.com.")
    return domain


def _validated_domain(options: Options, servers: Sequence[Server]) -> str:
    """Validate the options together, and return the route's host."""
    if not servers:
        raise ValueError("host: the application needs a server. Add -e host=USER@ADDRESS.")
    if len({(server.address, server.port or 22) for server in servers}) < len(servers):
        raise ValueError("host: a server is named twice. Name each one once.")
    domain = validated_host("domain", options.domain or servers[0].address)
    if options.email and not EMAIL.fullmatch(options.email):
        raise ValueError(f"email: {options.email} is no address. Write it like ops@example.com.")
    if options.email and (is_ip(domain) or "." not in domain):
        raise ValueError("email: Let's Encrypt needs a name in public DNS. Set -e domain=NAME.")
    return domain


def env_line(stack: str, own: Mapping[str, str], site: str = "{{ domain }}") -> str:
    """Return the setting with the variables that follow the site's address, or ""."""
    values = {name: value.replace(SITE, site) for name, value in own.items()}
    return f"{inventory_variable(stack, 'env')}: {json.dumps(values)}\n" if own else ""


def _settings(stack: str, domain: str, email: str, own: Mapping[str, str]) -> str:
    text = text_or_empty(project.EXAMPLE / SETTINGS)
    lines = {
        "ansible_user:": "",
        "domain:": f"domain: {json.dumps(domain)}\n",
        # A second init for the same application gives the same name.
        f"{PROJECT_NAME}:": f"{PROJECT_NAME}: {json.dumps(f'{stack}@{domain}')}\n",
        "stacks:": f"stacks: [{stack}, edge]\n",
    }
    lines["domain:"] += env_line(stack, own)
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
        raise ValueError(OTHER_SETTINGS.format(folder, ", ".join(taken)))
    if not (folder / "ansible.cfg").exists():
        taken += [name for name in FOLDERS if os.path.lexists(folder / name)]
    if taken:
        raise ValueError(
            f"{folder} already has {', '.join(taken)}, which a project needs for itself. Name a "
            "new subfolder as the project's directory, and add -e compose_file=FILE."
        )
