# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the service of an application that answers HTTP."""

from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

from ...module_utils.stackfile.compose import Port
from ...module_utils.stackfile.conversion import StackFile
from ...module_utils.stackfile.definition_data import Definition
from ...module_utils.stackfile.schema import as_list
from . import on_server
from .kinds import is_private, is_tool
from .model import Application, Target
from .proxies import PROXIES, Proxy, labelled_port

# These are the usual ports of SSH, mail, DNS, TLS, databases, queues and debuggers.
NOT_HTTP = frozenset(
    (22, 2222, 25, 465, 587, 1025, 53, 443, 8443, 1433, 3306, 5432, 6379, 11211, 27017, 1883)
) | {5672, 9092, 9229, 9230}

Ask = Callable[[str], str]


class Hidden(str):
    """A question whose answer the terminal must not show."""


class AmbiguousError(ValueError):
    """The files do not say which port is the site. `targets` are the most likely ones."""

    def __init__(self, message: str, targets: Sequence[Target]) -> None:
        super().__init__(message)
        self.targets = targets


def read(
    stack_folder: Path, files: Sequence[Path], given: Mapping[str, str] | None = None
) -> StackFile:
    """Read the files as a release will. Raises ValueError with their errors."""
    definition = Definition(dialect="compose", files=[str(file) for file in files])
    stack = on_server.read(stack_folder, definition, given or {}).read
    if stack.findings:
        raise ValueError("\n".join(map(str, stack.findings)))
    return stack


def _own_site(application: Application, targets: set[Target]) -> set[Target]:
    """Return the targets that are named like a site, unless another may be the site.

    Another maker's image and a further program of the site's own build are not.
    """

    def maker(target: Target) -> str:
        service = application.services[target.service]
        return "." if service.context else str(service.body.get("image")).rpartition("/")[0]

    sites = {one for one in targets if one.service in ("web", "app", "site", "www")}
    makers = {".", *map(maker, sites)}
    builds = {application.services[one.service].dockerfile for one in sites} - {None}
    has_rival = any(
        maker(one) in makers or PROXIES.fullmatch(application.services[one.service].program)
        for one in targets - sites
        if application.services[one.service].dockerfile not in builds
    )
    return set() if has_rival else sites


def _entrances(application: Application, proxies: Mapping[str, Proxy], name: str) -> list[Target]:
    """Return where a proxy takes HTTP, so that no guess leads past a proxy that lacks such a port.

    A proxy that publishes nothing is not in the way of an upstream that does.
    """
    proxy, services = proxies.get(name, Proxy()), application.services
    ports = {port.target for port in services[name].ports}
    is_beside = not ports and any(services[one.service].ports for one in proxy.upstreams)
    if not (proxy.is_read and proxy.upstreams) or ports - NOT_HTTP or is_beside:
        return []
    return [Target(name, port) for port in proxy.ports[:1] or [80]]


def web_target(
    application: Application, proxies: Mapping[str, Proxy], service: str = "", port: int = 0
) -> Target:
    """Return the site. `service` and `port` are the user's choice. Raises ValueError."""
    services = application.services
    if not services:
        raise ValueError(
            f"{application.paths[0]} has no service that runs. If they have profiles, name those "
            "in .env as COMPOSE_PROFILES."
        )
    if service and service not in services:
        raise ValueError(f"service: there is no {service}. Use one of {', '.join(services)}.")
    names = [service] if service else list(services)
    published = [
        (Target(name, one.target), one)
        for name in names
        for one in services[name].ports
        if one.protocol == "tcp"
    ]
    exposed = [
        Target(name, int(number))
        for name in names
        for entry in (*as_list(services[name].body.get("expose")), labelled_port(services[name]))
        if (number := str(entry).removesuffix("/tcp")).isdecimal() and int(number)
    ]
    exposed += [
        target
        for proxy in proxies.values()
        for target in sorted(proxy.upstreams, key=str)
        if target.port and target.service in names
    ]
    exposed += [one for name in names for one in _entrances(application, proxies, name)]
    known = list(dict.fromkeys([*(target for target, _port in published), *exposed]))
    of_images = [Target(name, one) for name in names for one in services[name].built.exposed]
    of_images += [Target(name, 80) for name in names if PROXIES.fullmatch(services[name].program)]

    def fits(target: Target) -> bool:
        return target.port == port if port else target.port not in NOT_HTTP

    def is_likely(target: Target) -> bool:
        one = services[target.service]
        # MinIO answers HTTP too, but a guess must not make it the site.
        return len(names) == 1 or not (
            is_private(one, Port(0, target.port)) or one.program == "minio"
        )

    possible = list(filter(fits, known))
    if not any(map(is_likely, possible)):
        possible = list(dict.fromkeys([*possible, *filter(fits, of_images)]))
    if port and not possible:
        for target in (target for target, one in published if one.published == port):
            raise ValueError(
                f"http_port: {target.service} publishes {port}, but a route needs the port in the "
                f"container. Use -e http_port={target.port}."
            )
        possible = [Target(name, port) for name in names]
    likely = set(filter(is_likely, possible))
    # A request passes a proxy before it reaches the proxy's upstreams.
    inner = {
        target.service
        for name in {one.service for one in likely} & proxies.keys()
        for target in proxies[name].upstreams
        if target.service != name
    }
    likely = {one for one in likely if one.service not in inner}
    likely = {one for one in likely if not is_tool(services[one.service])} or likely
    public = [(target, one) for target, one in published if not one.is_loopback]
    best = (
        likely & {target for target, one in public if one.published == 80}
        or likely & {target for target, _port in public}
        or likely & {target for target, _port in published}
        or likely
    )
    best = _own_site(application, best) or best
    if len(best) == 1:
        found = best.pop()
        return (not service and proxies.get(found.service, Proxy()).only_target) or found
    choices = ", ".join(map(str, possible)) or f"{', '.join(names)}, without a known HTTP port"
    unset = ", ".join(sorted(application.interpolation.unset))
    raise AmbiguousError(
        f"The web service is ambiguous: the Compose file has {choices}. Name it and the port in "
        "its container with -e service=NAME -e http_port=PORT."
        + (f"\nThese variables have no value in {application.dotenv}: {unset}." if unset else ""),
        [target for target in possible if target in best],
    )
