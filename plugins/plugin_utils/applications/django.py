# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read what a Django project has in its code, where no override file can change it."""

from __future__ import annotations

import ast
import re
import shlex
import warnings
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from ...module_utils.model.findings import Finding, warning
from .development import named_files
from .model import Application, Service

_MODULE = "DJANGO_SETTINGS_MODULE"


def _settings_file(application: Application, service: Service) -> Path | None:
    """Return the settings that the service's only Django project loads in a server."""
    if not service.context:
        return None
    found = [
        (file, default[1])
        for folder in ("[!.]*", "[!.]*/[!.]*")
        for file in service.context.glob(f"{folder}/wsgi.py")
        if (default := re.search(rf"{_MODULE}[\"'],\s*[\"']([\w.]+)", application.text(file)))
    ]
    if len(found) != 1:
        return None
    ((file, module),) = found
    module = service.environment.get(_MODULE) or service.built.variables.get(_MODULE) or module
    return file.parents[1] / f"{module.replace('.', '/')}.py"


def _constant(text: str, name: str) -> tuple[int, object]:
    """Return the line and the value of a literal setting that nothing replaces, or 0 and None."""
    with warnings.catch_warnings(action="ignore"), suppress(SyntaxError, TypeError, ValueError):
        nodes = list(ast.walk(tree := ast.parse(text)))
        uses = [one for one in nodes if isinstance(one, ast.Name) and one.id == name]
        if name == "DEBUG":  # unlike a list, it cannot change where it is read
            uses = [one for one in uses if isinstance(one.ctx, ast.Store)]
        stars = [one.lineno for one in nodes if isinstance(one, ast.alias) and one.name == "*"]
        for node in tree.body:
            is_last = node.lineno > max(stars, default=0)
            if isinstance(node, ast.Assign) and node.targets == uses and is_last:
                return node.lineno, ast.literal_eval(node.value)
    return 0, None


def constant_debug(application: Application, service: Service) -> str:
    """Return FILE:LINE of the setting DEBUG = True, or ""."""
    file = _settings_file(application, service)
    line, value = _constant(application.text(file) if file else "", "DEBUG")
    return f"{file}:{line}" if value is True else ""


def debug_variables(application: Application, service: Service) -> list[str]:
    """Return the variables that the setting DEBUG reads."""
    file = _settings_file(application, service)
    text = application.text(file) if file else ""
    return re.findall(r"(?m)^DEBUG *=(?! *not\b)[^#\n]*?[\"'](\w*DEBUG\w*)[\"']", text)


def check_hosts(application: Application, service: Service, domain: str) -> Iterator[Finding]:
    file = _settings_file(application, service)
    line, hosts = _constant(application.text(file) if file else "", "ALLOWED_HOSTS")
    if isinstance(hosts, (list, tuple)) and not any(
        host in ("*", domain) or (host.startswith(".") and f".{domain}".endswith(host))
        for host in (str(one).lower() for one in hosts)
    ):
        text = f"ALLOWED_HOSTS lacks {domain}, so {service.name} responds with status 400"
        yield warning(f"{file}:{line}", text, f'Add "{domain}" to the list.', "route-address")


def check_migrations(application: Application, service: Service) -> Iterator[Finding]:
    """Report a project whose new database gets no tables, because no service migrates it."""
    texts = (
        text
        for one in application.services.values()
        for text in (one.command, *map(application.text, named_files(one)))
    )
    file = _settings_file(application, service)
    may_have_database = file and re.search(r"\bDATABASES\b|\bimport \*", application.text(file))
    if may_have_database and not any("migrate" in text for text in texts):
        text = f"no command of {service.name} creates Django's tables, so a login can fail"
        command = f"monsterstack exec {shlex.quote(service.name)} -- python manage.py migrate"
        remedy = f"Let its command migrate first, or after each new migration run: {command}"
        yield warning(application.place(service), text, remedy, "database-tables")
