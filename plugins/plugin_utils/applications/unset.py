# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the settings for a public address that an application offers, and that have no value."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass

from ...module_utils.stackfile.schema import pairs
from .addresses import SITE, is_for_others, own_value
from .model import Application, Service, place_in

# Each entry has a name, its value behind the edge, and whether that is certain. The uncertain ones
# may also make a server listen with TLS.
_VALUES = (
    (r"(?:\w+_)?CSRF_TRUSTED_ORIGINS", f"https://{SITE}", True),
    (r"(?:\w+_)?(?:SERVER|SITE|URL|PUBLIC)_SCHEME", "https", True),
    (r"\w+_HTTP_TYPE", "https", False),
    (r"(?:\w+_)?(?:ENABLE|USE)_HTTPS", "true", False),
)


@dataclass(frozen=True)
class Unset:
    """A variable, where it is offered, and the value to write, with SITE."""

    name: str
    place: str
    value: str
    is_certain: bool


def unset_of(application: Application, service: Service, has_address: bool) -> Iterator[Unset]:
    """Yield a service's settings. With `has_address`, another variable already names the site."""
    prefixes = {f"{one.upper().replace('-', '_')}_" for one in (service.name, service.program)}
    declared = dict(_declared(application, service))
    for name, place in (dict(_documented(application, prefixes)) | declared).items():
        if service.environment.get(name) or name in service.built.variables or is_for_others(name):
            continue
        for pattern, value, is_certain in _VALUES:
            if re.fullmatch(pattern, name):
                yield Unset(name, place, value, is_certain and name in declared)
                break
        else:
            # An empty BASE_URL may be a path, and an empty list of hosts may allow all.
            values = (own_value(name.removeprefix(prefix)) for prefix in prefixes)
            if (value := max(values)) and not (has_address or "ALLOWED" in name):
                yield Unset(name, place, value, False)


def _declared(application: Application, service: Service) -> Iterator[tuple[str, str]]:
    """Yield the names in a service's settings with their places, also those in comments."""
    for file in (*service.copied_files, *service.mounted_files, *service.env_files):
        text = application.text(file)
        for found in re.finditer(r"(?m)^[# \t]*(?:export +)?([A-Z]\w+)=", text):
            yield found[1], place_in(file, text, found.start())
    for name in pairs(service.body.get("environment")):
        if not service.environment.get(name):
            yield name, application.place(service, "environment", name)


def _documented(application: Application, prefixes: set[str]) -> Iterator[tuple[str, str]]:
    """Yield the names with a service's prefix that the README's examples set."""
    for file in sorted(application.folder.glob("README*")):
        text = application.text(file)
        for found in re.finditer(r"(?m)^[ \t-]*([A-Z]\w+)(?:=|: )", text):
            if found[1].startswith(tuple(prefixes)):
                yield found[1], place_in(file, text, found.start())
