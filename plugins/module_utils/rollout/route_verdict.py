# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide what a route's responses mean for a release, and name the likely cause."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, replace
from urllib.parse import urlsplit

from .route_page import ANY_SETTING
from .route_result import (
    BROKEN,
    NOT_REACHED,
    REFUSING,
    WANTS_TLS,
    WORKING,
    Certificate,
    DebugPage,
    Effect,
    RouteResult,
    State,
)

OPT_OUT = "To release without this request, give the route `check: false` in definition.yml."
EXPECT = "If that response is right, give the route `expect: {status}` in definition.yml."
LOST_PAGE = "The image may lack the site's files, or the application may have lost this path."
ON_LOOPBACK = "it listens only on "  # begins the detail of an unreachable route
# A server that is still starting, or a proxy in front of one, responds with these.
STARTING = (502, 503, 504)
MOST_GOOD = 20  # so many good responses in a row end a streak, however many tasks there are
LOGS = "ansible-playbook playbooks/logs.yml -e stack={stack} -e service={service}"
PASS_HOST = "A proxy of your own must pass the name on: proxy_set_header Host $host in nginx."
NO_UPSTREAM = f"It is starting, or cannot reach a service behind it. For its log, run: {LOGS}"
UNREADY = (
    "If {service} starts slowly, give it a health check that passes once it responds, or raise "
    f"stack_patience. For its log, run: {LOGS}"
)
PLAIN_HTTP = (
    "TLS ends at the edge, which sends plain HTTP. Turn TLS off on that port, such as `ssl` in "
    "nginx's `listen`, or give the route a port without TLS. If the service has none, publish its "
    "port with `public_ports` in place of the route."
)
NO_HTTP = "it listens on the route's port, but sends no HTTP response"
OTHER_PROTOCOL = (
    "For gRPC, give the route `grpc: true`. FastCGI and uwsgi need a web server in front. If the "
    f"port does speak HTTP, run: {LOGS}"
)
REMEDIES = {
    State.BAD_REQUEST: (
        "The application probably rejects the name {host}. Add it to its allowed hosts "
        f"(ALLOWED_HOSTS in Django). {PASS_HOST}"
    ),
    State.FORBIDDEN: (
        "The application probably rejects the name {host}, or cannot read or find its index page."
    ),
    State.REDIRECT_LOOP: (
        "The application probably takes the request for plain HTTP, because TLS ends at the edge. "
        "Let it trust the header X-Forwarded-Proto, or turn its own redirect to HTTPS off."
    ),
    State.LOCAL_REDIRECT: "The application's public URL is probably unset. Set it to {origin}.",
    State.SERVER_ERROR: (
        "A setting, a migration or the database is probably missing. For the service's log, run: "
        + LOGS
    ),
    State.UNREACHABLE: (
        "The application must listen on 0.0.0.0, not on 127.0.0.1, and on the port of its route. "
        "If it starts slowly, give it a health check that passes once it responds."
    ),
    State.NO_ROUTE: (
        "Traefik's log has the cause: ansible-playbook playbooks/logs.yml -e stack=edge -e "
        "service=proxy"
    ),
    State.EDGE_DOWN: "To find the cause, run: ansible-playbook playbooks/doctor.yml",
}
DEBUG_RULE = "route-debugger"  # listed in model/lint_rules.py
ACCEPT = f"To publish that page, list {DEBUG_RULE} under lint.ignore in definition.yml."
# Each entry has the page's name, and the remedy.
DEBUG_PAGES = {
    DebugPage.DJANGO: ("Django's debug page", "Set DEBUG to False in its settings."),
    DebugPage.RAILS: ("Rails' debug page", "Set RAILS_ENV=production."),
    DebugPage.WERKZEUG: ("Werkzeug's debugger", "Start it without --debug and debug=True."),
    DebugPage.VITE: (
        "its sources through Vite's development server",
        "Run `vite build` in the Dockerfile, and serve the result.",
    ),
    DebugPage.NODE: ("a traceback", "Set NODE_ENV=production."),
    DebugPage.TRACEBACK: ("a traceback", "Turn its debug mode off."),
}
# A release with only the first remedy would fail again.
WITHOUT_DEBUG = (
    'Without DEBUG, its settings need SECRET_KEY, ALLOWED_HOSTS = ["{host}"] and '
    'CSRF_TRUSTED_ORIGINS = ["https://{host}"]. Run collectstatic with these settings in the '
    "Dockerfile, and serve the files with your proxy or WhiteNoise."
)
# The host filters of these programs end with their mode for development.
FILTERING = (DebugPage.RAILS, DebugPage.VITE)
ALLOW_HOST = "Add {host} to its allowed hosts (ALLOWED_HOSTS in Django)."
CERTIFICATES = {
    Certificate.PENDING: "ACME has not delivered its certificate yet",
    Certificate.UNKNOWN_ISSUER: "the manager does not know the issuer of its certificate",
    Certificate.OTHER_CA: "its certificate is not from this project's CA or edge_certificates",
    Certificate.INVALID: "clients reject its certificate",
}
RENEW = (
    "The edge needs the name in a route or in edge_names. To renew its certificates, run: "
    "ansible-playbook site.yml"
)


def problem(result: RouteResult) -> str:
    """Return what is wrong with a route's response, or ""."""
    detail, service = result.detail, f"the service {result.service}"
    points = f"{result.wrong_in} from {service} points to {result.wrong_origin}"
    unready = "".join(f"; {name} is not ready: {why}" for name, why in result.unready.items())
    return {
        State.OK: points if result.wrong_origin else "",
        State.BAD_REQUEST: f"{service} responds with 400" + (f": {detail}" if detail else ""),
        State.FORBIDDEN: f"{service} responds with 403",
        State.REDIRECT_LOOP: f"{service} redirects without end",
        State.LOCAL_REDIRECT: f"{service} redirects clients to {detail}",
        State.SERVER_ERROR: f"{service} responds with {result.status}{unready}",
        State.UNREACHABLE: f"the edge cannot reach {service}: {detail}",
        State.NO_ROUTE: f"the edge has not taken the route, and responds with {result.status}",
        State.EDGE_DOWN: "no proxy of the edge runs",
        State.UNCHECKED: f"not checked: {detail}",
    }[result.state]


def remedy(result: RouteResult) -> str:
    url = urlsplit(result.url)
    names = {"host": url.hostname, "origin": f"https://{url.netloc}"}
    is_wrong = result.wrong_origin and result.state in (State.OK, State.LOCAL_REDIRECT)
    if is_wrong and result.variables:
        return f"That value is in {', '.join(result.variables)}. Clients use {names['origin']}."
    if is_wrong and urlsplit(result.wrong_origin)[:2] == ("http", url.netloc):
        setting = result.trust_setting or ANY_SETTING
        return f"TLS ends at the edge. Let it trust the header X-Forwarded-Proto, with {setting}."
    if result.detail == WANTS_TLS:
        return PLAIN_HTTP
    if result.detail == NO_HTTP:
        return OTHER_PROTOCOL.format(stack=result.stack, service=result.service)
    if result.state is State.BAD_REQUEST and result.host_remedy:
        return result.host_remedy
    if result.state is State.SERVER_ERROR and result.status in STARTING:
        text = UNREADY if result.unready else NO_UPSTREAM
        return text.format(stack=result.stack, service=next(iter(result.unready), result.service))
    text = REMEDIES.get(State.LOCAL_REDIRECT if is_wrong else result.state, "")
    return text.format(stack=result.stack, service=result.service, **names)


def certificate_problem(result: RouteResult) -> str:
    text = CERTIFICATES.get(result.certificate, "")
    is_explained = result.certificate in (Certificate.INVALID, Certificate.UNKNOWN_ISSUER)
    return f"{text} ({result.certificate_error})" if is_explained else text


def worked_before(result: RouteResult, before: Iterable[RouteResult]) -> bool:
    """Return whether the previous release responded better, also under another host name."""
    if result.lacks_page:  # an application may have a page only under some of its names
        return any(one.url == result.url and one.is_page for one in before)
    better = (State.OK,) if result.state in REFUSING else WORKING
    path = urlsplit(result.url).path
    similar = [
        one
        for one in before
        if one.url == result.url or (one.service, urlsplit(one.url).path) == (result.service, path)
    ]
    same = [one for one in similar if one.url == result.url] or similar
    return bool(same) and all(one.state in better for one in same)


def is_ordinary(result: RouteResult) -> bool:
    """Return whether a response is no fault by itself: many APIs have no page at their root."""
    return result.state is State.FORBIDDEN


def judged(
    result: RouteResult,
    worked: bool,
    changed: bool,
    is_fronted: bool = False,
    is_return: bool = False,
) -> RouteResult:
    """Return a result with its effect and message.

    `worked` is the result of worked_before. `changed` says that the release changes the service,
    and `is_fronted` that clients may get the certificate of a proxy in front of the edge.
    `is_return` marks a rollback, a restore or a recovery, which fewer responses may stop.
    """
    if (result.debug_page or result.filters_host) and not is_return:
        return replace(result, effect=Effect.FAILS_RELEASE, message=_observed(result))
    text, remedies = problem(result), [remedy(result)]
    if is_ordinary(result) and not worked:
        text, remedies = "", []
    if result.lacks_page and worked:
        text, remedies = f"the service {result.service} responds with {result.status}", [LOST_PAGE]
    effect = Effect.WARNING if text else Effect.NONE
    refuses = result.state in REFUSING or result.lacks_page
    is_broken = result.state is State.SERVER_ERROR or (refuses and not is_return)
    if result.state in NOT_REACHED:
        effect = Effect.FAILS_RELEASE if worked or changed else Effect.FAILS_RUN
    elif is_broken and worked:
        effect, text = Effect.FAILS_RELEASE, f"{text}, and the previous release did not"
    elif result.state is State.EDGE_DOWN or (result.state in BROKEN and not is_return):
        effect = Effect.FAILS_RUN
    if result.certificate in (Certificate.INVALID, Certificate.OTHER_CA):
        is_fact = result.certificate is Certificate.INVALID and not is_fronted
        least = Effect.FAILS_RUN if is_fact else Effect.WARNING
        effect = max(effect, least, key=list(Effect).index)
        text = "; ".join(filter(None, [text, certificate_problem(result)]))
        remedies.append(RENEW)
    is_certain = result.state is State.EDGE_DOWN or result.detail.startswith(ON_LOOPBACK)
    if refuses and effect is Effect.FAILS_RELEASE:
        remedies.append(EXPECT.format(status=result.status))
    elif effect in (Effect.FAILS_RELEASE, Effect.FAILS_RUN) and not is_certain:
        remedies.append(OPT_OUT)
    message = "\n".join(filter(None, [f"{result.url}: {text}.", *remedies])) if text else ""
    if (result.debug_page or result.filters_host) and effect in (Effect.NONE, Effect.WARNING):
        effect, message = Effect.WARNING, _observed(result)
    return replace(result, effect=effect, message=message)


def observation(result: RouteResult) -> str:
    """Return a route's debug page and host filter as a problem, or ""."""
    parts = [f"shows {DEBUG_PAGES[result.debug_page][0]}"] if result.debug_page else []
    if result.filters_host:
        parts.append(f"serves localhost, but rejects this name with {result.status}")
    return f"the service {result.service} {', and '.join(parts)}" if parts else ""


def observed_remedies(result: RouteResult) -> list[str]:
    """Return the remedies for a debug page or a host filter."""
    host, page = urlsplit(result.url).hostname, result.debug_page
    remedies = [DEBUG_PAGES[page][1], result.debug_remedy] if page else []
    if page is DebugPage.DJANGO:
        remedies.append(WITHOUT_DEBUG.format(host=host))
    if page not in FILTERING:
        remedies.append(result.host_remedy or ALLOW_HOST.format(host=host) * result.filters_host)
    remedies.append(ACCEPT if page else EXPECT.format(status=result.status))
    return list(filter(None, remedies))


def _observed(result: RouteResult) -> str:
    return "\n".join([f"{result.url}: {observation(result)}.", *observed_remedies(result)])


def response_line(result: RouteResult) -> str:
    """Return a route's response for people: `200, certificate verified`."""
    response = str(result.status or result.state.value.replace("_", " "))
    response += " behind the edge's access rules or maintenance page" if result.guarded else ""
    verified = "certificate verified" if result.certificate is Certificate.VERIFIED else ""
    return ", ".join(filter(None, [response, verified or certificate_problem(result)]))


def tolerated_seconds(result: RouteResult, patience: float, has_checks: bool) -> float:
    """Return for how long a release may respond so. Tasks without a health check get more time."""
    if result.effect is Effect.FAILS_RUN:
        # No rollback is waiting, and a new database may still be initialising itself.
        return patience
    seconds = patience / 3 if has_checks else patience
    may_start = result.state in NOT_REACHED or result.status in STARTING
    return seconds if may_start else seconds / 3


@dataclass
class Streak:
    """Tells a broken release from single lost requests, also while old tasks still respond."""

    since: float = 0.0
    bad: int = 0
    good: int = 0  # in a row, since the last bad response
    is_mixed: bool = False

    def add_good(self, tasks: int) -> None:
        self.good += 1
        self.is_mixed = True
        # Swarm sends connections to the tasks in turn, so each task has responded by now.
        if self.good >= min(2 * tasks, MOST_GOOD):
            self.bad = 0

    def add_bad(self, sent_at: float) -> None:
        if not self.bad:
            self.since, self.is_mixed = sent_at, False
        self.bad, self.good = self.bad + 1, 0

    def lasts(self, now: float, seconds: float) -> bool:
        return self.bad >= (5 if self.is_mixed else 2) and now - self.since >= seconds
