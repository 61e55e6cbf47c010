# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the configuration of nginx or Caddy says, in terms that both share."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import Self

# An include may include itself.
MOST_DEPTH = 8
# The edge sends these headers too, or the application does not depend on them.
FORWARDING = re.compile(
    r"(?i)host|upgrade|connection|x-real-ip|x-forwarded-(?:for|host|port|proto|scheme|server|ssl)"
)
PROTO = "x-forwarded-proto"
HSTS = "strict-transport-security"
_ADDRESS = re.compile(r"(?:(\w+)://)?([\w.-]+)(?::(\d+))?(/.*)?")


@dataclass
class Directive:
    """One statement, with its FILE:LINE and the statements in its braces.

    In a Caddyfile, `lines` has its words as they are written, by FILE:LINE.
    """

    name: str
    words: list[str]
    place: str
    block: list[Self] = field(default_factory=list)
    lines: dict[str, str] = field(default_factory=dict)


def walk(directives: Sequence[Directive]) -> Iterator[Directive]:
    for directive in directives:
        yield directive
        yield from walk(directive.block)


@dataclass(frozen=True)
class Pass:
    """A host that gets requests. With `is_root`, it gets the paths that nothing else takes."""

    host: str
    port: int
    is_root: bool


@dataclass(frozen=True)
class LostScheme:
    """A line that makes the application see http, and how to correct it."""

    place: str
    remedy: str


@dataclass(frozen=True)
class Edit:
    """What to do at FILE:LINE. Without a `place`, it concerns definition.yml."""

    place: str
    step: str


@dataclass(frozen=True)
class Obstacle:
    """Why a request gets no page. After the `edits`, the `lost_schemes` matter too."""

    problem: str
    edits: Sequence[Edit]
    lost_schemes: Sequence[LostScheme] = ()


class Entrances:
    """The names and ports on which a proxy takes requests. Nothing is known of them here."""

    def obstacle(self, _host: str, _port: int, /) -> Obstacle | None:
        """Return what keeps a plain HTTP request from its site."""
        return None


@dataclass
class Settings:
    """A proxy's configuration. `ports` are those on which it takes plain HTTP.

    `tls` says that it ends TLS or redirects to HTTPS. `does_more` is true for anything besides that
    and passing every request on unchanged, and for a part that cannot be read.
    """

    passes: list[Pass] = field(default_factory=list)
    ports: list[int] = field(default_factory=list)
    lost_schemes: list[LostScheme] = field(default_factory=list)
    entrances: Entrances = field(default_factory=Entrances)
    tls: bool = False
    does_more: bool = False

    def add_pass(self, address: str, is_root: bool) -> None:
        """Add an address such as http://web:8000. A socket or a variable leads to no service."""
        if not (found := _ADDRESS.fullmatch(address)):
            self.does_more = True
            return
        scheme, host, port, path = found.groups()
        self.passes.append(Pass(host, int(port or (443 if scheme == "https" else 80)), is_root))
        self.does_more |= scheme not in (None, "http") or path not in (None, "/", "$request_uri")
