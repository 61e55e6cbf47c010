# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan a staging instance: its entry in `stacks`, and a vault file with its own env files."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from ...module_utils.model.findings import Finding, warning
from ...module_utils.preflight.stacks import Listed
from ...module_utils.stackfile.definition import FILE, inventory_variable
from ...module_utils.stackfile.dotenv import read_dotenv
from ...module_utils.stackfile.interpolation import read_env_file
from ..applications.model import Application
from ..env import encrypted_files
from ..scaffold import project
from ..scaffold.addition import DEPLOY, Home
from ..scaffold.compose_project import Plan, listed_files, validated_host
from ..scaffold.project import File
from ..stackfile import env_files
from ..stackfile.env_files import EnvFile, Stored
from ..stackfile.env_text import Format
from ..stackfile.plain_stacks import PlainStack
from . import lint
from .values import UNSET, Deriver, Origin, as_dotenv


@dataclass(frozen=True)
class Production:
    """The stack to copy. `given` is its NAME_env, and `stored` its NAME_env_files."""

    name: str
    plain: PlainStack
    given: Mapping[str, str]
    stored: Stored


def plan(home: Home, production: Production, name: str, domain: str, listed: Listed | None) -> Plan:
    """Plan the instance `name`. One that is `listed` only gets the env files that it lacks.

    Raises OSError and ValueError.
    """
    hosts = home.stacks[production.name]
    domain = _validated(home, production.name, name, domain, listed)
    file = env_files.vault_path(home.inventory, name)
    encrypted_files.check_place(file)
    variable, content = inventory_variable(name, env_files.PART), encrypted_files.read(file)
    own = Stored(production.stored.root, dict(content.get(variable) or {}))
    plain = production.plain
    compose = "\n".join(plain.texts[:-1])  # the last text is that of .env
    deriver = Deriver(name, domain, hosts, list(plain.read.document["services"]), compose)
    shared = listed.shared if listed else ()
    texts = {
        key: text for key, text in _texts(production, own, deriver).items() if key not in shared
    }

    path = os.path.relpath(file, home.root)
    content[variable] = encrypted_files.literal({**own.texts, **texts})
    vault = File(lambda: encrypted_files.encrypted(content).encode(), 0o600)
    replaced = {path: vault} if texts and file.exists() else {}
    if not listed:
        entry = {"name": name, "from": production.name, **({"domain": domain} if domain else {})}
        replaced |= home.listing({**entry, "lint": {"errors": [lint.RULE]}})
    lines = [f"The stack {name} has the files of {production.name}, and values of its own."]
    for origin in Origin:
        if names := [one for one, found in deriver.origins.items() if found is origin]:
            lines.append(f"  {origin.value}: {', '.join(names)}")
    lines.append(
        f"To read or change them, run `monsterstack env list` or `set` with --stack {name}"
    )
    findings = list(_built_in(home, production))
    if listed and not own.texts:
        text = f"{name} gets new passwords, and a database that it has created keeps the old ones"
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


def _texts(production: Production, own: Stored, deriver: Deriver) -> dict[str, str]:
    """Return the env files that the instance lacks. It always has a .env, if only an empty one."""
    stored = production.stored
    dotenv, *others = (f for f in production.plain.value_files if f.format is not Format.TEXT)
    variables = {**_values(dotenv, stored, production.given), **production.given}
    files = {dotenv: variables}
    files |= {one: _values(one, stored, variables) for one in others if stored.is_file(one.path)}
    for file, values in files.items():
        deriver.learn(values, _values(file, own, {}) if own.has(file.path) else {})
    texts = {}
    for file, values in files.items():
        if own.has(file.path):
            continue
        new = deriver.derived(values)
        if file.format is Format.SECRET:
            texts[own.key(file.path)] = "".join(new.values()) or UNSET
        else:
            texts[own.key(file.path)] = as_dotenv(new, file.format is Format.RAW)
    for key in _private_files(production):
        if key not in own.texts:
            texts[key], deriver.origins[key] = f"{UNSET}\n", Origin.EMPTY
    return texts


def _private_files(production: Production) -> list[str]:
    """Return the mounted texts that git ignores, other than env files. They may hold anything."""
    stored = production.stored
    files = [file for file in production.plain.mounted if file.format is Format.TEXT]
    keys = [stored.key(file.path) for file in files if stored.has(file.path)]
    return [*keys, *env_files.exported(files, stored, replaces=False)]


def _values(file: EnvFile, stored: Stored, known: Mapping[str, str]) -> dict[str, str]:
    """Return a file's variables. A secret's file is one variable, whose name marks it as secret."""
    text = stored.read(file.path).decode(errors="replace") if stored.is_file(file.path) else ""
    if file.format is Format.SECRET:
        name = re.sub(r"\W", "_", file.path.stem)
        is_password = re.search(r"(?i)(?:pass\w*|secret|key|salt)$", name)
        return {name if is_password else f"{name} (a secret)": text.strip()}
    if file.format is Format.RAW:
        return read_env_file(text, known)
    return read_dotenv(text, known, {}, overrides=False, bare=True).values


def _built_in(home: Home, production: Production) -> Iterator[Finding]:
    """Warn of an image that has production's .env inside."""
    paths: list[Path] = []
    with suppress(ValueError, LookupError):
        files = listed_files(home.root / "stacks" / production.name / FILE)
        services = Application(files, production.given).services.values()
        paths = sorted({path for one in services for path in one.copied_files if path.is_file()})
    for path in paths:
        text = "the Dockerfile copies it into the image, so staging can read production's values"
        yield warning(str(path), text, "List it in .dockerignore, and pass it with `env_file`.")
