# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the debuggers and debug pages that show an application's code and secrets to any client."""

import re
from collections.abc import Iterator, Sequence

from ...module_utils.model.findings import Finding, error
from . import development
from .data import OVERRIDE
from .model import Application, Service
from .proxies import PROXIES

RULE = "route-debugger"
# The variables of Flask, Django's templates for projects, Laravel and Symfony.
_VARIABLES = ("FLASK_DEBUG", "DJANGO_DEBUG", "APP_DEBUG")
_OFF = {"1": "0", "true": "false", "on": "off", "yes": "no"}
# These debuggers listen on loopback, unless they get another address than that or a port alone.
_OUTWARD = r"[\"']?+(?!(?:(?:127(?:\.\d+){3}|localhost|\[::1\])(?::\d+)?|\d+)(?![\w.:$-]))"
_OPTION = re.compile(
    r"(?<![\w-])(?:--debug(?:ger)?|runserver_plus"
    rf"|--inspect(?:-brk|-wait|-port)?(?=={_OUTWARD})|debugpy(?= --listen[ =]{_OUTWARD})"
    rf"|(?:{'|'.join(_VARIABLES)})=(?i:1|true))(?![\w-]|[= ](?i:false|0)(?![\w.:]))"
)


def variables(service: Service, names: Sequence[str] = (*_VARIABLES, "DEBUG")) -> dict[str, str]:
    """Return the variables that turn a debugger on, with the value for off."""
    values = {**service.built.variables, **service.environment}
    result = {}
    for name in names:
        value = values.get(name, "")
        if off := _OFF.get(value.lower()):
            result[name] = off.upper() if value.isupper() else off
            result[name] = off.title() if value.istitle() else result[name]
    return result


def _in_commands(application: Application, service: Service) -> Iterator[tuple[str, str]]:
    """Yield the place and the words that start a debugger."""
    if PROXIES.fullmatch(service.program):
        return  # a proxy's option only sets the level of its log
    for place, command in development.commands_of(application, service):
        if option := _OPTION.search(development.without_remarks(command)):
            yield place, option[0]
    if option := _OPTION.search(service.environment.get("NODE_OPTIONS", "")):
        yield application.place_of_variable(service, "NODE_OPTIONS"), option[0]


def check(application: Application, service: Service) -> Iterator[Finding]:
    """Report a service on a public route: a debugger as an error, other development as warnings."""
    name, started = service.name, list(_in_commands(application, service))
    for place, words in started:
        text = f"{name} runs a debugger ({words}) on a public route"
        yield error(place, text, f"Take {words} out.", RULE)
    if not started:
        yield from development.check_server(application, service)
    has_override = any(path.name == OVERRIDE for path in application.paths)
    for variable, off in variables(service, _VARIABLES).items():
        text = f"{variable} turns the debugger of {name} on, on a public route"
        remedy = (
            f'Write {variable}: "{off}" under services.{name}.environment in '
            f"{OVERRIDE if has_override else application.paths[-1].name}."
        )
        place = str(service.dockerfile)
        if variable in service.environment:
            place = application.place_of_variable(service, variable)
        yield error(place, text, remedy, RULE)
