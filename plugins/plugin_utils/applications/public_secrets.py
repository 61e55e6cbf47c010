# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check the secrets of a first release: keys that anybody knows, and passwords that are missing."""

import os
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

from ...module_utils.model.findings import Finding, Level, error
from ...module_utils.stackfile.definition_data import Definition
from ...module_utils.stackfile.schema import as_mapping
from .backing_services import stops_database
from .env_advice import COMMAND
from .kinds import is_database
from .lint import behind
from .model import Application
from .secret_list import steps
from .secret_origins import Judgement, judge, lets_anybody_in

RULE = "secret-public"


def _public_services(application: Application, definition: Definition) -> set[str]:
    """Return the services that a route or a port opens to everybody, without databases."""
    routes = [as_mapping(route) for route in definition.routes if not route.get("redirect")]
    public = {str(r.get("service")) for r in routes if not (r.get("allow") or r.get("users"))}
    # With a route, the edge is the way in, and a port beside it is withheld or reported.
    if not routes:
        services = application.services.values()
        public = {own.name for own in services if any(not port.is_loopback for port in own.ports)}
    reached = behind(application, public)
    return {name for name in reached if not is_database(application.services[name])}


def _errors(
    application: Application, definition: Definition, judgement: Judgement
) -> Iterator[Finding]:
    public = _public_services(application, definition)
    for known in judgement.known:
        use, reason = known.use, known.reason.value
        if stops_database(use):
            text = f"{use.name} is empty, so the database {use.service.name} cannot start"
        elif use.service.name in public and lets_anybody_in(application, known):
            text = f"{use.name} of the public service {use.service.name} is {reason}, so anybody "
            text += "could log in"
        else:
            continue
        yield error(
            use.place, text, f"Choose a long random value. {steps(application, [use])}", RULE
        )


def _unused(application: Application, judgement: Judgement) -> Iterator[Finding]:
    """Name the empty secrets that seem optional. An unset variable has its own warning."""
    names = {use.label for use in judgement.unused} - application.interpolation.unset
    names -= {known.use.label for known in judgement.known}
    if names:
        text = f"these secrets are empty, so their features are off: {', '.join(sorted(names))}"
        remedy = f"If the application needs one, run `{COMMAND} NAME`."
        yield Finding(Level.NOTICE, str(application.paths[0]), text, remedy, "env-unset")


def check(
    paths: Sequence[Path],
    definition: Definition,
    values: Mapping[str, str],
    planned: Mapping[Path, str],
) -> list[Finding]:
    """Return the findings of a first release. The arguments are those of lint.check."""
    try:
        application = Application(
            [Path(os.path.abspath(path)) for path in paths], values, planned, definition.profiles
        )
    except ValueError:
        return []  # only Docker's client can read the files
    judgement = judge(application, definition)
    unused = _unused(application, judgement) if definition.is_compose else ()
    return list(dict.fromkeys([*_errors(application, definition, judgement), *unused]))
