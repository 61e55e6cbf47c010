# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide which passwords belong to a database or a tool that only its own stack can reach."""

import re
from collections import Counter
from collections.abc import Callable, Sequence

from ...module_utils.model.postgres_images import is_postgres
from ...module_utils.model.secret_names import is_password
from ...module_utils.stackfile import exposure
from ...module_utils.stackfile.definition_data import Definition
from ...module_utils.stackfile.private_ports import declared_ports
from ...module_utils.stackfile.schema import pairs
from ..stackfile.env_examples import PLACEHOLDER
from . import secret_uses
from .kinds import is_console, is_database, is_tool
from .model import Application, Service
from .proxies import proxies_of
from .secret_uses import Kind, Use, is_blank, variable_name

# The official images create no database without these variables.
NEEDED: dict[str, Callable[[str], object]] = {
    "POSTGRES_PASSWORD": is_postgres,
    "MYSQL_ROOT_PASSWORD": re.compile(r"mysql|mariadb|percona.*").fullmatch,
    "MARIADB_ROOT_PASSWORD": re.compile(r"mariadb").fullmatch,
}
_INSTEAD = re.compile(
    r"(?:POSTGRES(?:QL)?|(?:MYSQL|MARIADB)_(?:RANDOM_)?ROOT)_PASSWORD(?:_FILE|_HASH)?"
    r"|POSTGRES_HOST_AUTH_METHOD|\w*ALLOW_EMPTY\w*"
)


def stops_database(use: Use) -> bool:
    """Return whether a new database cannot start, because this variable is empty."""
    needs_it, values = NEEDED.get(use.name), use.service.environment.items()
    if use.value or not (needs_it and needs_it(use.service.program)):
        return False
    return not any(text and _INSTEAD.fullmatch(name) for name, text in values)


def has_public_port(service: Service, definition: Definition) -> bool:
    try:
        declared = declared_ports(definition.public_ports, service.name)
    except ValueError:  # the lint reports the entry
        return True
    image = service.built.base or str(service.body.get("image") or "")
    rules = exposure.Exposure(service.name, image, declared, definition.is_compose)
    is_on_host = service.body.get("network_mode") == "host"
    return is_on_host or any(not rules.reason(port) for port in service.ports)


def _is_backing(service: Service) -> bool:
    return is_database(service) or is_console(service) or is_tool(service)


class BackingServices:
    """The databases, consoles and tools of a stack. Clients cannot reach the `closed` ones."""

    def __init__(self, application: Application, definition: Definition, uses: Sequence[Use]):
        self._application, services = application, application.services
        reached = {str(route.get("service")) for route in definition.routes}
        reached |= {name for name, one in services.items() if has_public_port(one, definition)}
        for name, proxy in proxies_of(application).items():
            reached |= {target.service for target in proxy.upstreams if name in reached}
        # A console passes a login on to any database.
        if any(is_console(services[name]) for name in reached & services.keys()):
            reached |= {name for name, one in services.items() if is_database(one)}
        backing = {name: one for name, one in services.items() if _is_backing(one)}
        self.closed = {name: one for name, one in backing.items() if name not in reached}
        self._readers = Counter(file for one in services.values() for file in {*one.env_files})
        own = [use for use in uses if use.service.name in backing and self.is_meant_for(use)]
        self._public = {use.value for use in own if use.service.name in reached}
        self._private = [use for use in own if use.value not in self._public]

    def is_meant_for(self, use: Use) -> bool:
        """Return whether a service reads a secret. A shared env file gives a database all."""
        service = use.service
        is_given = use.kind is not Kind.VARIABLE and use.kind is not Kind.URL
        if not _is_backing(service) or is_given:
            return True
        word = use.name.partition("_")[0].lower()
        return (
            use.name in pairs(service.body.get("environment"))
            or self._readers[use.file] == 1
            or use.name in NEEDED
            or exposure.is_database(word)
            or service.program.startswith(word)
        )

    def keeps(self, use: Use) -> bool:
        """Return whether a secret is only the password of a closed service."""
        if (use.value and use.value in self._public) or self.lacks_password(use):
            return False
        if use.service.name in self.closed:
            return True
        if secret_uses.is_own(self._application, use):
            return False
        if use.host:
            hosts = (one.body.get("container_name") for one in self.closed.values())
            return use.host in (*self.closed, *hosts) or self._repeats(use)
        if is_password(use.name) and self._names_closed(use):
            return True
        # Unrelated secrets often have the same placeholder.
        is_common = is_blank(use.value) or PLACEHOLDER.fullmatch(use.value)
        is_same = any(one.place == use.place or one.name == use.name for one in self._private)
        return self._repeats(use) and (is_same or not is_common or use.kind is Kind.COMMAND)

    def lacks_password(self, use: Use) -> bool:
        """Return whether a client's password is empty, while its service's has a value.

        A default such as ${NAME:-dev} applies only in its own place, and not in an env file.
        """
        is_empty = use.is_blank and is_password(use.name) and not _is_backing(use.service)
        return is_empty and any(
            not one.is_blank and (one.name == use.name or one.label == use.label)
            for one in self._private
        )

    def _repeats(self, use: Use) -> bool:
        return any(one.value == use.value for one in self._private)

    def _names_closed(self, use: Use) -> bool:
        """Return whether a variable's name, or a setting beside it, names a closed service."""
        words = {
            variable_name(text) for one in self.closed.values() for text in (one.name, one.program)
        }
        hosts = {text.partition(":")[0] for text in secret_uses.siblings(use).values()}
        parts = set(use.name.upper().split("_"))
        is_of_database = parts & {"DB", "DATABASE", "PGPASSWORD"}
        is_shared = is_of_database and (self._repeats(use) or (self.closed and not use.value))
        return bool(words & parts or hosts & self.closed.keys() or is_shared)
