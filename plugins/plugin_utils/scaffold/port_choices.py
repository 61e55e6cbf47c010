# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ask what each port of a Compose file becomes, and write the answers for definition.yml."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping, Sequence
from contextlib import suppress

from ...module_utils.model.addresses import is_ip
from ...module_utils.stackfile.definition_data import Definition
from ...module_utils.stackfile.mounts import is_within
from ...module_utils.stackfile.schema import as_list
from ..applications import web_service
from ..applications.addresses import LOCAL
from ..applications.model import Application, Target, ports_of
from ..applications.proxies import Proxy
from ..applications.web_service import Ask

SITE, PUBLIC, CLOSED = "site", "public", "closed"
UNROUTED = (PUBLIC, CLOSED)
ANSWERS = "site, a path such as /api, a subdomain such as api., public or closed"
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
    published, choices = _published(application), dict(known)
    for port, answer in known.items():
        if port in published:
            _validated(answer, {}, domain, published[port])
        elif answer in UNROUTED or not _is_unpublished(application, port):
            raise ValueError(
                f"expose: the containers' ports are {', '.join(published)}, not {port}."
            )
    site = next((port for port, answer in known.items() if answer == SITE), "")
    with suppress(ValueError):  # an answer may name the site
        site = site or str(web_service.web_target(application, proxies))
    for port in sorted(published, key=lambda port: port != site):
        is_left_out = str(proxies.get(port.partition(":")[0], Proxy()).only_target) == site
        if port not in choices and not is_left_out:
            default = SITE if port == site else CLOSED
            choices[port] = _asked(port, default, published[port], choices, domain, ask)
    if SITE not in choices.values():
        if not site or site in choices:
            site = _asked_site(application, proxies, choices, ask)
        choices[site] = SITE
    return dict(sorted(choices.items(), key=lambda choice: choice[1] != SITE))


def _asked_site(
    application: Application, proxies: Mapping[str, Proxy], choices: Choices, ask: Ask
) -> str:
    """Ask for a site that no answer has named, such as an unpublished port. Raises ValueError."""
    answer = ask("No port is the site yet. Which SERVICE:PORT gets the HTTPS requests?")
    name, _colon, number = answer.strip().partition(":")
    is_port = number.isdecimal() and 0 < int(number) < 2**16
    site = str(web_service.web_target(application, proxies, name, int(number) if is_port else 0))
    if not name and site in choices:
        raise ValueError("No port is the site. Name it with -e service=NAME -e http_port=PORT.")
    return site


def _asked(port: str, default: str, is_http: bool, choices: Choices, domain: str, ask: Ask) -> str:
    question = f"Port {port}: {ANSWERS if is_http else 'public or closed'}? [{default}]"
    hint = ""
    for _attempt in range(_ATTEMPTS):
        try:
            return _validated(ask(hint + question).strip() or default, choices, domain, is_http)
        except ValueError as problem:
            hint = f"{problem}\n"
    raise ValueError(f"port {port}: {hint.strip()} Nothing was written.")


def definition_lines(application: Application, choices: Choices, host: str) -> list[str]:
    """Return the keys `routes` and `public_ports`. `host` is the template of the site's host."""
    lines = ["  routes:"]
    public: dict[str, list[int | str]] = {}
    for port, answer in choices.items():
        name, _colon, number = port.partition(":")
        if answer == PUBLIC:
            public.setdefault(name, []).append(int(number) if number.isdecimal() else number)
        elif answer != CLOSED:
            subdomain = answer if answer.endswith(".") else ""
            lines.append(f'    - host: "{subdomain}{host}"')
            lines += [f"      service: {json.dumps(name)}", f"      port: {number}"]
        if answer.startswith("/"):
            lines.append(f"      path: {answer}")
            if _has_other_paths(application, Target(name, int(number)), answer):
                lines.append("      strip_path: true  # the service gets the rest of the path")
    return [*lines, f"  public_ports: {json.dumps(public)}"] if public else lines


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
