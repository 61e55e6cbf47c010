# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ask what each port of a Compose file becomes, and write the answers for definition.yml."""

import json
import re
from collections.abc import Mapping, Sequence

from ...module_utils.model.addresses import is_ip
from ...module_utils.stackfile.compose import Port
from ...module_utils.stackfile.definition_data import Definition
from ...module_utils.stackfile.mounts import is_within
from ...module_utils.stackfile.schema import as_list
from ..applications import web_service
from ..applications.addresses import LOCAL
from ..applications.kinds import is_console, is_private
from ..applications.model import Application, Target, ports_of
from ..applications.proxies import Proxy, proxies_of
from ..applications.web_service import NOT_HTTP, AmbiguousError, Ask
from .port_callers import Call, Callers, shared_path

SITE, PUBLIC, CLOSED = "site", "public", "closed"
UNROUTED = (PUBLIC, CLOSED)
_API = "/api"
_OTHER_ANSWERS = f"a path such as {_API}, a subdomain such as api., public or closed"
ANSWERS = f"site, {_OTHER_ANSWERS}"
_ROUTE = re.compile(r"(?:/[\w~-][\w.~-]*)+|(?:[a-z0-9](?:[a-z0-9-]*[a-z0-9])?\.)+", re.ASCII)
_ATTEMPTS = 3

# SERVICE:PORT or SERVICE:FIRST-LAST has one of the three words, a /path or a subdomain.
Choices = dict[str, str]


def given(options: Sequence[str], domain: str) -> Choices:
    """Read the entries of the option `expose`. Raises ValueError."""
    choices: Choices = {}
    for option in options:
        port, _equals, answer = option.partition("=")
        try:
            choices[port] = _validated(answer, choices, domain)
        except ValueError as problem:
            raise ValueError(f"expose: {option}: {problem} Write SERVICE:PORT=ANSWER.") from None
    return choices


def _validated(answer: str, choices: Choices, domain: str, is_http: bool = True) -> str:
    """Return an answer in its usual form. Raises ValueError."""
    answer = (answer.rstrip("/") or SITE) if answer.startswith("/") else answer.lower()
    answer = answer.removesuffix(domain) if answer.endswith(f".{domain}") else answer
    if answer in UNROUTED:
        return answer
    if not is_http:
        raise ValueError("A range or a UDP port can only be public or closed.")
    if answer != SITE and not _ROUTE.fullmatch(answer):
        raise ValueError(f"The answers are {ANSWERS}.")
    if answer.endswith(".") and is_ip(domain):
        raise ValueError("A subdomain needs a name as the site's domain. Use a path.")
    for port in (port for port, other in choices.items() if other == answer):
        raise ValueError(f"{answer} is taken by {port}.")
    return answer


def _published(application: Application) -> dict[str, bool]:
    """Return the containers' ports that a laptop publishes, and whether each can have a route."""
    is_http: dict[str, bool] = {}
    for name, service in application.services.items():
        for ports in filter(None, map(ports_of, as_list(service.body.get("ports")))):
            first, last = ports[0].target, ports[-1].target
            port = f"{name}:{first}" if first == last else f"{name}:{first}-{last}"
            is_http[port] = is_http.get(port) or (first == last and ports[0].protocol == "tcp")
    return is_http


def _is_unpublished(application: Application, port: str) -> bool:
    """Return whether SERVICE:PORT may be a container's port, and is not a laptop's number."""
    name, _colon, number = port.partition(":")
    if not (name in application.services and number.isdecimal() and 0 < int(number) < 2**16):
        return False
    return all(entry.published != int(number) for entry in application.services[name].ports)


def completed(
    application: Application, proxies: Mapping[str, Proxy], known: Choices, domain: str, ask: Ask
) -> Choices:
    """Add the answers for the other ports, with the site first. Raises ValueError."""
    published, choices, callers = _published(application), dict(known), Callers(application)
    for port, answer in known.items():
        if port in published:
            _validated(answer, {}, domain, published[port])
        elif answer in UNROUTED or not _is_unpublished(application, port):
            raise ValueError(
                f"expose: the containers' ports are {', '.join(published)}, not {port}."
            )
    site = next((port for port, answer in known.items() if answer == SITE), "")
    site = site or _asked_site(application, proxies, known, callers, ask)
    choices[site] = SITE
    front = proxies.get(site.partition(":")[0], Proxy())
    for port, is_http in published.items():
        name = port.partition(":")[0]
        if port in choices or str(proxies.get(name, Proxy()).only_target) == site:
            continue  # such a proxy does not run on a server
        calls = callers.of(_target(port)) if is_http else []
        # The site's proxy serves its upstreams, and the edge takes the place of its TLS.
        is_served = not calls and port in map(str, front.upstreams)
        is_served |= name in proxies and port == f"{site.partition(':')[0]}:443"
        if is_served or _is_for_services(application, port):
            choices[port] = CLOSED
        else:
            question = _question(application, port, is_http, calls)
            choices[port] = _asked(port, question, is_http, choices, domain, ask)
    return dict(sorted(choices.items(), key=lambda choice: choice[1] != SITE))


def _target(port: str) -> Target:
    """Return a port, or the first one of a range."""
    name, _colon, numbers = port.partition(":")
    return Target(name, int(numbers.partition("-")[0]))


def _is_for_services(application: Application, port: str) -> bool:
    """Return whether a port belongs to a database or a debugger. Only `expose` opens it."""
    target = _target(port)
    service = application.services[target.service]
    own = (one for one in service.ports if one.target == target.port)
    return is_private(service, next(own, Port(0, target.port))) and not is_console(service)


def _with_laptop(application: Application, port: str) -> str:
    """Return SERVICE:PORT, with the address by which the user knows it."""
    target = _target(port)
    ports = application.services[target.service].ports
    number = next((one.published for one in ports if one.target == target.port), 0)
    return f"{port} (localhost:{number})" if number else port


def _asked_site(
    application: Application,
    proxies: Mapping[str, Proxy],
    known: Choices,
    callers: Callers,
    ask: Ask,
) -> str:
    """Ask which port is the site, unless only one can be. Raises ValueError."""
    default, likely = "", list[Target]()
    problem = "No port is the site. Name it with -e service=NAME -e http_port=PORT."
    try:
        default = str(web_service.web_target(application, proxies))
    except AmbiguousError as ambiguous:
        problem, likely = str(ambiguous), list(ambiguous.targets)
        problem += _expose_advice([one for one in likely if str(one) not in known], callers)
    default = "" if default in known else default
    others = [
        port
        for port, is_http in _published(application).items()
        if is_http and _target(port).port not in NOT_HTTP
        if not _is_for_services(application, port)
        if not proxies.get(port.partition(":")[0], Proxy()).only_target
    ]
    listed = dict.fromkeys([default, *map(str, likely), *others])
    ports = [port for port in listed if port and port not in known]
    if ports == [default]:
        return default
    menu = [f"{n}. {_with_laptop(application, port)}" for n, port in enumerate(ports, 1)]
    question = "Which NUMBER or SERVICE:PORT is" if ports else "Which SERVICE:PORT is"
    question = "\n".join([*menu, f"{question} the site?{' [1]' if default else ''}"])
    hint = ""
    for _attempt in range(_ATTEMPTS):
        if not (answer := ask(hint + question).strip() or default):
            break
        try:
            return _site_of(answer, ports, application, proxies)
        except ValueError as wrong:
            hint = f"{wrong}\n"
    raise ValueError(f"{hint}{problem}")


def _site_of(
    answer: str, ports: Sequence[str], application: Application, proxies: Mapping[str, Proxy]
) -> str:
    """Return the port for a number of the list, a service, or SERVICE:PORT. Raises ValueError."""
    if answer.isdecimal() and 0 < int(answer) <= len(ports):
        return ports[int(answer) - 1]
    name, colon, number = answer.partition(":")
    is_port = number.isdecimal() and 0 < int(number) < 2**16
    if name not in application.services or (colon and not is_port):
        raise ValueError(f"{answer} is neither in the list, nor a service with its port.")
    return str(web_service.web_target(application, proxies, name, int(number or 0)))


def _expose_advice(targets: Sequence[Target], callers: Callers) -> str:
    """Return an option that serves two ports. The one that the other calls gets a path."""
    if len(targets) < 2:
        return ""
    site, *_rest, other = sorted(targets, key=lambda target: bool(callers.of(target)))
    path = shared_path(callers.of(other)) or _API
    return (
        "\nThat closes the other ports. If browsers call one of them too, give each its place "
        f"instead, as in: -e expose={site}={SITE},{other}={path}"
    )


def _question(application: Application, port: str, is_http: bool, calls: Sequence[Call]) -> str:
    """Return a port's question. Enter closes it, because a run without a terminal does the same."""
    answers = _OTHER_ANSWERS if is_http else "public or closed"
    question = f"Port {_with_laptop(application, port)}: {answers}? [{CLOSED}]"
    if not calls:
        return question
    path = shared_path(calls) or _API
    return f"{calls[0].where} calls {port}. If browsers send that request, type {path}.\n{question}"


def _asked(port: str, question: str, is_http: bool, choices: Choices, domain: str, ask: Ask) -> str:
    hint = ""
    for _attempt in range(_ATTEMPTS):
        try:
            return _validated(ask(hint + question).strip() or CLOSED, choices, domain, is_http)
        except ValueError as problem:
            hint = f"{problem}\n"
    raise ValueError(f"port {port}: {hint.strip()} Nothing was written.")


def definition_lines(application: Application, choices: Choices, host: str) -> list[str]:
    """Return the keys `routes` and `public_ports`. `host` is the template of the site's host.

    A service with closed ports is listed too, so that the lint does not report them again.
    """
    lines, proxies = ["  routes:"], proxies_of(application)
    public: dict[str, list[int | str]] = {}
    for port, answer in choices.items():
        name, _colon, number = port.partition(":")
        if answer == PUBLIC:
            public.setdefault(name, []).append(int(number) if number.isdecimal() else number)
        elif answer != CLOSED:
            subdomain = answer if answer.endswith(".") else ""
            lines.append(f'    - host: "{subdomain}{host}"')
            lines += [f"      service: {json.dumps(name)}", f"      port: {number}"]
        elif choices.get(str(proxies.get(name, Proxy()).only_target)) != SITE:
            public.setdefault(name, [])  # an entry would keep a proxy that only ends TLS
        if answer.startswith("/"):
            lines.append(f"      path: {answer}")
            if _has_other_paths(application, Target(name, int(number)), answer):
                lines.append("      strip_path: true  # the service gets the rest of the path")
    comment = "  # a listed service publishes only these ports"
    return [*lines, f"  public_ports: {json.dumps(public)}{comment}"] if public else lines


def _has_other_paths(application: Application, target: Target, path: str) -> bool:
    """Return whether a value has an address of the target that does not begin with `path`."""
    ports = application.services[target.service].ports
    numbers = {str(port.published) for port in ports if port.target == target.port}
    return any(
        not is_within(entry["path"] or "", path)
        for service in application.services.values()
        for text in (*service.environment.values(), *service.arguments.values())
        for entry in LOCAL.finditer(text)
        if (entry["port"] or (entry["scheme"] and "80")) in numbers
    )


def are_written(choices: Choices, definition: Definition) -> bool:
    """Return whether a definition has these answers."""
    written = {
        f"{name}:{number}": PUBLIC
        for name, numbers in definition.public_ports.items()
        for number in numbers
    }
    site = str(definition.routes[0].get("host")) if definition.routes else ""
    for route in reversed(definition.routes):
        subdomain = str(route.get("host")).removesuffix(site)
        port = f"{route.get('service')}:{route.get('port')}"
        written[port] = route.get("path") or subdomain or SITE
    return all(written.get(port, CLOSED) == answer for port, answer in choices.items())
