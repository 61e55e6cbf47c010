# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan a staging instance: its entry in `stacks`, and a vault file with its own env files."""

import os
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from ...module_utils.model.findings import Finding, warning
from ...module_utils.preflight.stacks import Listed
from ...module_utils.stackfile.definition import FILE, inventory_variable
from ..applications.model import Application
from ..applications.unbuilt_files import built_files
from ..env import encrypted_files, instance_files, revisions
from ..env.derived_values import Origin
from ..env.instance_files import Production
from ..scaffold import project
from ..scaffold.addition import DEPLOY, Home
from ..scaffold.compose_project import Plan, listed_files, validated_host
from ..scaffold.project import File
from ..scaffold.stack_list import Entry
from ..stackfile import env_files
from ..stackfile.env_files import Stored


def plan(
    home: Home,
    production: Production,
    name: str,
    domain: str,
    listed: Listed | None,
    key: str,
    is_public: bool = False,
) -> Plan:
    """Plan the instance `name`. One that is `listed` only gets the env files that it lacks.

    `key` is that of Deriver. Raises OSError and ValueError.
    """
    hosts = home.stacks[production.name]
    domain = _validated(home, production.name, name, domain, listed)
    file = env_files.vault_path(home.inventory, name)
    encrypted_files.check_place(file)
    variable, content = inventory_variable(name, env_files.PART), encrypted_files.read(file)
    own = Stored(production.stored.root, dict(content.get(variable) or {}))
    deriver = production.deriver(listed or Listed(name, production.name), domain, hosts)
    if listed and not own.texts:  # it keeps the secrets that its releases have derived so far
        deriver.key = key
    texts = instance_files.lacking(production, own, deriver)

    path = os.path.relpath(file, home.root)
    content[variable] = encrypted_files.literal({**own.texts, **texts})
    noted = inventory_variable(name, env_files.NOTES)
    notes = env_files.Notes.of(content.get(noted))
    notes = revisions.raised(notes, content[variable], (own.texts, notes))
    content[noted] = encrypted_files.literal(notes.for_vault())
    vault = File(lambda: encrypted_files.encrypted(content).encode(), 0o600)
    replaced = {path: vault} if texts and file.exists() else {}
    if not listed:
        site: dict[str, Entry] = {"domain": domain, "private": not is_public} if domain else {}
        replaced |= home.listing({"name": name, "from": production.name, **site, "outside": False})
    lines = [f"The stack {name} has the files of {production.name}, and values of its own."]
    for origin in Origin:
        if names := [one for one, found in deriver.origins.items() if found is origin]:
            lines.append(f"  {origin.value}: {', '.join(names)}")
    lines.append(
        f"To read or change them, run `monsterstack env list` or `set` with --stack {name}"
    )
    if domain and not (listed or is_public):
        lines.append(f"Its site starts private. To see it, run `monsterstack link --stack {name}`.")
    if not listed:
        lines.append("Its services reach no outside address, unless you write `outside: true`.")
    findings = list(_built_in(home, production))
    if listed and not own.texts:
        text = f"if {name} ran with the passwords of {production.name}, its databases keep those"
        findings.append(warning(path, text, "If it has data, set those with `monsterstack env`."))
    command = f"{DEPLOY} -e stack={name}"
    return Plan({path: vault}, (), lines, findings, {}, name, replaced, command)


def _validated(home: Home, origin: str, name: str, domain: str, listed: Listed | None) -> str:
    """Return the instance's host, or "" for a stack without routes. Raises ValueError."""
    if listed and listed.folder == origin != name:
        hosts = [host.lower() for host in home.stacks[name]]
        if domain and domain.lower() not in hosts:
            raise ValueError(f"new_domain: {name} has another host. Change `domain` in `stacks`.")
        return next(iter(hosts), "")
    if listed or not project.is_usable(name) or (home.root / "stacks" / name).exists():
        raise ValueError(
            f"new_stack: a new stack cannot be named {name}. Use up to 30 lower-case letters, "
            "digits and hyphens, and not the name of another stack."
        )
    if not home.stacks[origin]:
        if domain:
            raise ValueError(f"new_domain: {origin} has no route. Add one to its definition.yml.")
        return ""
    domain = validated_host("new_domain", domain)
    home.check_new(name, domain)
    return domain


def _built_in(home: Home, production: Production) -> Iterator[Finding]:
    """Warn of an image that has production's .env inside."""
    paths: list[Path] = []
    with suppress(ValueError, LookupError):
        files = listed_files(home.root / "stacks" / production.name / FILE)
        services = Application(files, production.given).services.values()
        paths = sorted({path for one in services for path in built_files(one, home.root)})
    for path in paths:
        text = "the Dockerfile copies it into the image, so staging can read production's values"
        yield warning(str(path), text, "List it in .dockerignore, and pass it with `env_file`.")
