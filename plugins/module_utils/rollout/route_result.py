# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a client gets from one route."""

from __future__ import annotations

from dataclasses import dataclass, field
from enum import Enum


class State(str, Enum):
    OK = "ok"
    BAD_REQUEST = "bad_request"
    FORBIDDEN = "forbidden"
    REDIRECT_LOOP = "redirect_loop"
    LOCAL_REDIRECT = "local_redirect"
    SERVER_ERROR = "server_error"
    UNREACHABLE = "unreachable"  # the edge gets no response from the service
    NO_ROUTE = "no_route"
    EDGE_DOWN = "edge_down"
    UNCHECKED = "unchecked"  # the manager could not send the request


# In these states the service responds, but clients get no page.
REFUSING = (State.BAD_REQUEST, State.FORBIDDEN, State.REDIRECT_LOOP, State.LOCAL_REDIRECT)
# In these states no client can use the site, whatever the previous release did.
BROKEN = (State.SERVER_ERROR, State.REDIRECT_LOOP)
# In these states the service has responded, and not with 5xx.
WORKING = (State.OK, *REFUSING)
NOT_REACHED = (State.UNREACHABLE, State.NO_ROUTE)
WANTS_TLS = "it expects TLS on the route's port"  # the detail of such a 400 or 502


class Certificate(str, Enum):
    VERIFIED = "verified"
    PENDING = "pending"  # ACME has not delivered it yet
    UNKNOWN_ISSUER = "unknown_issuer"  # name and dates are right, and the CA is not at hand
    OTHER_CA = "other_ca"  # the project's CA has not signed it
    INVALID = "invalid"  # expired, or for another name
    UNSEEN = "unseen"


class DebugPage(str, Enum):
    DJANGO = "django"
    RAILS = "rails"
    WERKZEUG = "werkzeug"
    VITE = "vite"
    NODE = "node"
    TRACEBACK = "traceback"


class Effect(str, Enum):
    """What a result does to its run."""

    NONE = "none"
    WARNING = "warning"
    FAILS_RUN = "fails_run"  # a rollback would not help, so the release stays
    FAILS_RELEASE = "fails_release"


@dataclass(frozen=True)
class RouteResult:
    """The last response of a route. route_verdict.py fills in `effect` and `message`."""

    stack: str
    service: str
    url: str
    state: State
    status: int = 0  # 0 without a response
    detail: str = ""
    guarded: bool = False  # the edge turned the request away, and a second one passed it by
    is_expected: bool = False  # the route has this status under `expect`
    certificate: Certificate = Certificate.UNSEEN
    certificate_error: str = ""
    wrong_origin: str = ""  # an address in the response that clients cannot use
    wrong_in: str = ""  # where it stands, such as "a form"
    variables: list[str] = field(default_factory=list)  # those of the service that have it
    trust_setting: str = ""  # the likely setting with which the service trusts the edge
    linked: list[str] = field(default_factory=list)  # the paths of its page's scripts and styles
    debug_page: DebugPage | None = None
    filters_host: bool = False  # it serves the page for localhost, and not for the route's name
    # Why each service behind the route's own proxy is not ready.
    unready: dict[str, str] = field(default_factory=dict)
    # Only the look at a new site fills in these three. A remedy names the variable to change.
    host_remedy: str = ""
    debug_remedy: str = ""
    findings: list[dict[str, str]] = field(default_factory=list)  # from Finding.to_json
    blank: str = ""  # what a browser gets in place of a page, such as "an empty page"
    effect: Effect = Effect.NONE
    message: str = ""

    @property
    def is_page(self) -> bool:
        """Whether clients get content, or a redirect to another site."""
        return self.state is State.OK and 200 <= self.status < 400

    @property
    def lacks_page(self) -> bool:
        """Whether it is an error such as 404. A login or a rate limit may hide a page."""
        is_error = self.status >= 400 and self.status not in (401, 403, 407, 429)
        return self.state is State.OK and is_error and not self.is_expected
