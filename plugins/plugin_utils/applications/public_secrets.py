# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the signing keys and administrators' passwords of a public service that anybody knows."""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path

from ...module_utils.model.findings import Finding, error
from ...module_utils.stackfile.definition_data import Definition
from ...module_utils.stackfile.schema import as_mapping
from .env_advice import COMMAND, to_set
from .kinds import is_database
from .lint import behind
from .model import Application
from .secrets import IN_GIT, OWN_KEY, PLACEHOLDER, KnownSecret, holders, known_secrets

RULE = "secret-public"


def find(application: Application, definition: Definition) -> Iterator[KnownSecret]:
    """Yield the known secrets of the services that a route or a port opens to everybody."""
    routes = [as_mapping(route) for route in definition.routes if not route.get("redirect")]
    routed = {str(route.get("service")) for route in routes}
    public = {str(r.get("service")) for r in routes if not (r.get("allow") or r.get("users"))}
    # With a route, the edge is the way in, and a port beside it is withheld or reported.
    if not routed:
        services = application.services.values()
        public = {own.name for own in services if any(not port.is_loopback for port in own.ports)}
    public = behind(application, public)
    for known in known_secrets(application):
        # A password may be that of a database with data, which only the stack's services reach.
        is_key = OWN_KEY.fullmatch(known.name) or known.name.endswith(("SECRET", "SALT"))
        is_public = known.service.name in public and not is_database(known.service)
        if is_key and is_public and known.reason != IN_GIT:
            yield known


def is_repeated(application: Application, known: KnownSecret) -> bool:
    """Return whether another place has the same secret, and may have to change with it."""
    value = known.value
    others = [h for h in holders(application, value) if h.place != known.place] if value else []
    # Unrelated secrets often have the same placeholder.
    if PLACEHOLDER.fullmatch(value):
        return any(holder.name == known.name for holder in others)
    return any(value in holder.written or not holder.written for holder in others)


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
            edit = f"write `{name}: ${{{name}}}` under `environment`, and run `{COMMAND} {name}`"
            remedy = f"To give it a random value, {to_set(application, service, name) or edit}."
            errors.append(error(known.place, text, remedy, RULE))
    return errors
