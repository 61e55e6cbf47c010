# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the signing keys and administrators' passwords of a public service that anybody knows."""

from __future__ import annotations

import base64
import os
import re
import secrets
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from ...module_utils.model.findings import Finding, error
from ...module_utils.stackfile.definition_data import Definition
from ...module_utils.stackfile.schema import as_mapping, pairs
from .env_advice import COMMAND, to_set
from .kinds import is_database
from .lint import behind
from .model import Application, Service
from .proxies import proxies_of
from .secrets import ISSUED, PLACEHOLDER, example_of, holders

RULE = "secret-public"
# The application chooses these itself. Other empty secrets may only turn a feature off.
_CERTAIN = re.compile(
    r"(?:DJANGO_|FLASK_|APP_)?SECRET_KEY(?:_BASE)?|(?:APP|JWT|SIGNING)_KEY"
    r"|(?:JWT|NEXTAUTH|AUTH|SESSION|COOKIE|APP)_SECRET(?:_KEY)?|\w*(?:ADMIN|SUPERUSER)_PASS(?:WORD)?"
)


@dataclass(frozen=True)
class KnownSecret:
    """A service's variable. `reason` completes "it is"."""

    service: Service
    name: str
    reason: str


def find(application: Application, definition: Definition) -> Iterator[KnownSecret]:
    """Yield the known secrets of the services that a route or a port opens to everybody."""
    routes = [as_mapping(route) for route in definition.routes if not route.get("redirect")]
    routed = {str(route.get("service")) for route in routes}
    public = {str(r.get("service")) for r in routes if not (r.get("allow") or r.get("users"))}
    # With a route, the edge is the way in, and a port beside it is withheld or reported.
    if not routed:
        services = application.services.values()
        public = {own.name for own in services if any(not port.is_loopback for port in own.ports)}
    for name in sorted(behind(application, proxies_of(application), public)):
        if not is_database(application.services[name]):
            yield from _of_service(application, application.services[name])


def _of_service(application: Application, service: Service) -> Iterator[KnownSecret]:
    values = dict.fromkeys(pairs(service.body.get("environment")), "") | {**service.environment}
    examples = filter(None, map(example_of, (application.dotenv, *service.env_files)))
    offered = {
        value: example.name
        for example in examples
        for value in application.pairs_in(example, {}).values()
    }
    for name, value in values.items():
        if not _CERTAIN.fullmatch(name) or ISSUED.search(name) or value.startswith("/"):
            continue
        if not value and not (values.get(f"{name}_FILE") or service.built.variables.get(name)):
            yield KnownSecret(service, name, "empty")
        elif value and value in offered:
            yield KnownSecret(service, name, f"the value of {offered[value]}")
        elif PLACEHOLDER.fullmatch(value):
            yield KnownSecret(service, name, "a placeholder")


def is_repeated(application: Application, known: KnownSecret) -> bool:
    """Return whether another place has the same secret, and may have to change with it."""
    value = known.service.environment.get(known.name, "")
    own = application.place_of_variable(known.service, known.name)
    others = (
        [holder for holder in holders(application, value) if holder.place != own] if value else []
    )
    # Unrelated secrets often have the same placeholder.
    if PLACEHOLDER.fullmatch(value):
        return any(holder.name == known.name for holder in others)
    return any(value in holder.written or not holder.written for holder in others)


def random_value(name: str) -> str:
    if name == "APP_KEY":  # Laravel takes no other format
        return f"base64:{base64.b64encode(secrets.token_bytes(32)).decode()}"
    # Some servers demand several kinds of characters in a password.
    return f"Aa1-{secrets.token_hex(14)}" if "PASS" in name else secrets.token_hex(32)


def check(
    paths: Sequence[Path],
    definition: Definition,
    values: Mapping[str, str],
    planned: Mapping[Path, str],
) -> list[Finding]:
    """Return the errors of a first release. The arguments are those of lint.check."""
    errors = []
    with suppress(ValueError):  # only Docker's client can read the files
        application = Application(
            [Path(os.path.abspath(path)) for path in paths], values, planned, definition.profiles
        )
        for known in find(application, definition):
            service, name = known.service, known.name
            text = f"{name} of the public service {service.name} is {known.reason}, so anybody "
            text += "could log in"
            edit = f"write ${{{name}}} here, and run `{COMMAND} {name}`"
            remedy = (
                f"To give it a long random value, {to_set(application, service, name) or edit}."
            )
            errors.append(error(application.place_of_variable(service, name), text, remedy, RULE))
    return errors
