# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The variables that `databases` gives to a stack file, such as DATABASE_MAIN_URL."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping

from ..model import passwords
from ..model.findings import Finding, error, notice
from . import databases
from .conversion import StackFile
from .objects import content_bytes
from .postgres_proxy import PORT, PROXY
from .schema import as_list, as_mapping, source_of


def values_of(stack: str, name: str) -> dict[str, str]:
    """Return the variables of the database with the key `name`. The password is a placeholder."""
    database, password = databases.full_name(stack, name), passwords.placeholder(name)
    parts = {
        "URL": databases.url(database, password),
        "HOST": PROXY,
        "PORT": str(PORT),
        "NAME": database,
        "USER": database,
        "PASSWORD": password,
    }
    return {passwords.variable(name, part): value for part, value in parts.items()}


def offered(
    stack: str, name: str, texts: Collection[str], own: Collection[str]
) -> tuple[dict[str, str], list[Finding]]:
    """Return (a database's variables that the stack's files use and do not set, notices).

    `texts` are the stack files and all .env files, and `own` are the user's variables. A default in
    the file counts as the user's value, so that no running service changes its database by itself.
    """
    text = re.sub(r"(?m)^[ \t]*#.*|\$\$", "", "\n".join(texts))
    values, remarks = {}, []
    for variable, value in values_of(stack, name).items():
        word = re.escape(variable)
        if variable in own or variable not in text or re.search(rf"(?m)^(export )?{word}=", text):
            continue
        defaults = re.findall(rf"\$\{{?{word}\b(:?[-+])?", text)
        if defaults and all(defaults):
            problem = f"it keeps its default. To use the database {name}, write ${{{variable}}}"
            remarks.append(notice(f"variable {variable}", problem, "env-unset"))
        else:
            values[variable] = value
    return values, remarks


def check_users(
    where: str, name: str, listed: Collection[str], stack: StackFile, other: StackFile
) -> list[Finding]:
    """Return an error for each service that uses a database's variables without being `listed`.

    `other` is the same stack, read with other values of these variables.
    """
    used = passwords.variable(name, "*")
    return [
        error(
            f"{where}.{name}.services",
            f"the service {service} uses a variable {used}, but is not listed here",
            f"Add {service} to this list, or take the variable out of the service.",
        )
        for service in as_mapping(other.document.get("services"))
        if service not in listed and _received(stack, service) != _received(other, service)
    ]


def _received(stack: StackFile, service: str) -> list[object]:
    """Return a service's settings, and the contents of its secrets and configs."""
    body = as_mapping(as_mapping(stack.document.get("services")).get(service))
    return [
        body,
        *(stack.secrets.get(source_of(entry)) for entry in as_list(body.get("secrets"))),
        *(stack.configs.get(source_of(entry)) for entry in as_list(body.get("configs"))),
    ]


def check_passwords(file: str, stack: StackFile) -> list[Finding]:
    """Return an error for each password outside of an environment's values and of secrets."""
    exposed = {
        **stack.document,
        "services": {
            service: {
                **as_mapping(body),
                "environment": list(as_mapping(as_mapping(body).get("environment"))),
                "build": stack.builds.get(service),
            }
            for service, body in as_mapping(stack.document.get("services")).items()
        },
    }
    for section, contents in (("secrets", stack.build_secrets), ("configs", stack.configs)):
        exposed[section] = {
            name: {**as_mapping(body), "content": None}
            for name, body in as_mapping(stack.document.get(section)).items()
        } | {name: content_bytes(value) for name, value in contents.items()}
    return [
        error(
            f"{file}: {place}",
            f"{passwords.variable(name, 'URL')} or {passwords.variable(name, 'PASSWORD')} would "
            "expose the database's password here",
            "Use it under a service's `environment`, or in a secret that no build reads.",
        )
        for place, name in dict.fromkeys(_placeholders((), exposed))
    ]


def _placeholders(path: tuple[str, ...], value: object) -> Iterator[tuple[str, str]]:
    """Yield (the place, the database's key) for each placeholder in a value."""
    if isinstance(value, Mapping):
        for key, inner in value.items():
            yield from _placeholders(path, key)
            yield from _placeholders((*path, str(key)), inner)
    else:
        yield from ((".".join(path), name) for name in passwords.PLACEHOLDER.findall(str(value)))
