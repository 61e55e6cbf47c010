# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the lines that keep nginx or Caddy from serving the edge's plain HTTP, and correct them."""

import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from fnmatch import fnmatchcase

from .proxy_settings import Directive, Edit, Entrances, LostScheme, Obstacle, walk

LOOP = "redirects it to HTTPS without end"
WANTS_TLS = "expects TLS, so no request reaches the site"
_ADDRESS = re.compile(r"(?:(\w+)://)?(\[.*\]|[^:/]*)(?::(\d+))?(.*)")
_TO_HTTPS = re.compile(r"https://(\$\w+|\{[\w.]+\}|[\w.-]+)")
_ONLY_FOR_TLS = ("ssl", "http2", "default_server")


def _https_host(directive: Directive) -> str:
    """Return the host to which a directive redirects every path with HTTPS, or ""."""
    words = directive.words
    if directive.name == "rewrite":
        words = words[1:2] if words and re.fullmatch(r"[\^/(.*)$]+", words[0]) else []
    elif directive.name in ("return", "redir"):
        words = words[-1:] if directive.name == "return" else words[:1]
    else:
        return ""
    return found[1] if (found := _TO_HTTPS.match("".join(words))) else ""


@dataclass(frozen=True)
class CaddyAddress:
    """One address of a site. `written` is its word, and `line` its line, with their variables."""

    text: str
    written: str
    line: str
    site: Directive
    place: str

    @property
    def host(self) -> str:
        return self.parts[1].lower()

    @property
    def parts(self) -> tuple[str, ...]:
        """The scheme, the host, the port and the path."""
        found = _ADDRESS.fullmatch(self.text)
        return found.groups("") if found else ("",) * 4

    def takes(self, host: str) -> bool:
        return self.host in ("", host) or fnmatchcase(host, self.host)


@dataclass
class CaddySites(Entrances):
    """The addresses of a Caddyfile. With `has_gaps`, a file outside the project may have more."""

    addresses: list[CaddyAddress] = field(default_factory=list)
    http_port: int = 80
    has_gaps: bool = False

    def _plain_port(self, address: CaddyAddress) -> int:
        """Return the port on which an address takes plain HTTP, or 0."""
        scheme, host, port, _path = address.parts
        if scheme:
            return int(port or self.http_port) if scheme == "http" else 0
        is_plain = port and (int(port) == self.http_port or not (host or port == "443"))
        return int(port) if is_plain else 0

    def obstacle(self, host: str, port: int) -> Obstacle | None:
        own = sorted((one for one in self.addresses if one.takes(host)), key=lambda a: not a.host)
        plain = next((one for one in own if self._plain_port(one) == port), None)
        secure = next((one for one in own if not self._plain_port(one)), None)
        if plain:
            lines = [one for one in plain.site.block if _https_host(one) in (host, "{host}")]
            if lines and secure and secure.site is not plain.site:
                deletion = Edit(plain.site.place, "delete this site's block")
                return Obstacle(LOOP, [*self._edits(secure, host, port), deletion])
            edits = [Edit(one.place, "delete this line") for one in lines]
            return Obstacle(LOOP, edits) if edits else None
        if secure:
            is_loop = secure.host and port == self.http_port
            return Obstacle(LOOP if is_loop else WANTS_TLS, self._edits(secure, host, port))
        others = [one for one in self.addresses if self._plain_port(one) in (0, port)]
        others.sort(key=lambda one: all(line.name == "redir" for line in one.site.block))
        if self.has_gaps or not others:
            return None
        return Obstacle(f"has no site for {host}", self._edits(others[0], host, port))

    def _edits(self, address: CaddyAddress, host: str, port: int) -> list[Edit]:
        """Return the edits with which an address's site takes the request, and has no TLS."""
        edits = []
        if port == 443:  # Caddy rejects plain HTTP on this port
            edits.append(Edit("", f"give the route `port: {(port := self.http_port)}`"))
        of_site = [one for one in self.addresses if one.site is address.site]
        for place, line in {one.place: one.line for one in of_site}.items():
            words: dict[str, list[str]] = {}
            for one in (one for one in of_site if one.place == place):
                is_other = one is address and not one.takes(host)
                new = f":{port}" if is_other else self._plain(one, port)
                words.setdefault(one.written, []).append(new)
            corrected = _with_words(line, {old: " ".join(new) for old, new in words.items()})
            edits += [Edit(place, f"write `{corrected}`")] if corrected != line else []
        tls = (one for one in address.site.block if one.name == "tls")
        edits += [Edit(one.place, "delete this `tls` directive") for one in tls]
        return sorted(edits, key=lambda one: not one.place)

    def _plain(self, address: CaddyAddress, port: int) -> str:
        _scheme, host, _port, path = address.parts
        if self._plain_port(address):
            return address.written
        if not host:
            return f":{port}{path}"
        name = address.written if address.text == host else host
        return f"http://{name}{'' if port == self.http_port else f':{port}'}{path}"


def _with_words(line: str, words: dict[str, str]) -> str:
    return re.sub(r"[^\s,]+", lambda found: words.get(found[0], found[0]), line)


@dataclass
class CaddyCommand(Entrances):
    """The command `caddy reverse-proxy`, with the address of its option --from."""

    sites: CaddySites
    place: str

    def obstacle(self, host: str, port: int) -> Obstacle | None:
        if not (found := self.sites.obstacle(host, port)):
            return None
        edit = Edit(self.place, f"give the command `--from :{80 if port == 443 else port}`")
        return Obstacle(found.problem, [edit, *(one for one in found.edits if not one.place)])


@dataclass(frozen=True)
class NginxServer:
    """A `server` block. `lost_schemes` matter once it takes plain HTTP."""

    directive: Directive
    lost_schemes: Sequence[LostScheme]

    def _lines(self, *names: str) -> list[Directive]:
        return [one for one in self.directive.block if one.name in names and one.words]

    @property
    def listens(self) -> list[Directive]:
        return self._lines("listen") or [Directive("listen", ["80"], self.directive.place)]

    @property
    def secure(self) -> list[Directive]:
        return [one for one in self.listens if {"ssl", "quic"} & {*one.words}]

    @property
    def certificates(self) -> list[Directive]:
        return self._lines("ssl_certificate", "ssl_certificate_key")

    def on(self, port: int) -> list[Directive]:
        return [one for one in self.listens if _port(one) == port and "quic" not in one.words]

    def is_default(self, port: int) -> bool:
        return any("default_server" in one.words for one in self.on(port))

    def is_named(self, host: str) -> bool:
        names = (word.lower() for one in self._lines("server_name") for word in one.words)
        return any(
            host == name.lstrip(".") or fnmatchcase(host, re.sub(r"^\.", "*.", name))
            for name in names
        )


def _port(listen: Directive) -> int:
    return int(port) if (port := listen.words[0].rpartition(":")[2]).isdecimal() else 80


def _for_every_request(block: Sequence[Directive], host: str) -> list[Directive]:
    """Return the directives that apply to the path / of a plain request for a host."""
    result = []
    for one in block:
        test = re.sub(r"[()\"' ]", "", "".join(one.words))
        conditions = ("$scheme=http", "$scheme!=https", "$https=", "$https!=on", f"$host={host}")
        if (one.name, test) == ("location", "/") or (one.name == "if" and test in conditions):
            result += _for_every_request(one.block, host)
        result.append(one)
    return result


@dataclass
class NginxServers(Entrances):
    servers: list[NginxServer] = field(default_factory=list)

    def obstacle(self, host: str, port: int) -> Obstacle | None:
        on_port = [one for one in self.servers if one.on(port)]
        # One `ssl` turns TLS on for every server of its port.
        if secure := [one for one in on_port if any("ssl" in to.words for to in one.on(port))]:
            edits = [edit for one in secure for edit in _without_tls(one, port, False)]
            return Obstacle(WANTS_TLS, edits, [lost for one in secure for lost in one.lost_schemes])
        on_port.sort(key=lambda one: (not one.is_named(host), not one.is_default(port)))
        behind = [one for one in self.servers if one.secure and not one.on(port)]
        behind.sort(key=lambda one: (not one.is_named(host), not _serves(one)))
        redirects = self._redirects(on_port[0], host, behind) if on_port else []
        if redirects and (_serves(on_port[0]) and (on_port[0].secure or not behind)):
            return Obstacle(LOOP, [Edit(one.place, "delete this redirect") for one in redirects])
        if not behind or (on_port and not redirects):
            return None
        site = behind[0]
        # The server's name may be another, and the image has a default server of its own.
        has_default = any(one.is_default(port) for one in on_port[1:])
        edits = _without_tls(site, port, not (site.is_named(host) or has_default))
        if has_default and not site.is_named(host):
            edits.append(Edit(site.directive.place, f"add `server_name {host};` to this block"))
        edits += [Edit(one.directive.place, "delete this `server` block") for one in on_port[:1]]
        return Obstacle(LOOP if on_port else WANTS_TLS, edits, site.lost_schemes)

    @staticmethod
    def _redirects(
        server: NginxServer, host: str, behind: Sequence[NginxServer]
    ) -> list[Directive]:
        """Return the redirects to this host, or to a name that only has a server with TLS."""
        lines = _for_every_request(server.directive.block, host)
        # Certbot's server redirects its own names, and rejects the others.
        lines = lines if _serves(server) or not behind else [*walk(server.directive.block)]
        return [
            line
            for line in lines
            if (to := _https_host(line))
            if to == host or to[0] == "$" or any(one.is_named(to) for one in behind)
        ]


def _serves(server: NginxServer) -> bool:
    """Return whether a server has pages or an upstream, apart from ACME's challenges."""
    block = [one for one in server.directive.block if "acme-challenge" not in "".join(one.words)]
    return any(
        one.name in ("root", "alias", "try_files") or one.name.endswith("_pass")
        for one in walk(block)
    )


def _without_tls(server: NginxServer, port: int, is_default: bool) -> list[Edit]:
    """Return the edits with which a server takes plain HTTP on a port, and needs no certificate."""
    edits, written = [], set()
    for listen in sorted(server.secure, key=lambda one: _port(one) != port):
        address = re.sub(r"(?<![^:])\d+$", str(port), listen.words[0])
        options = [word for word in listen.words[1:] if word not in _ONLY_FOR_TLS]
        stays_default = _port(listen) == port and "default_server" in listen.words
        line = " ".join([address, *["default_server"] * (is_default or stays_default), *options])
        is_spare = address in written or "quic" in options
        edits.append(
            Edit(listen.place, "delete this line" if is_spare else f"write `listen {line};`")
        )
        written |= set() if is_spare else {address}
    # nginx does not start without a certificate that a line names.
    return edits + [Edit(one.place, f"delete this `{one.name}`") for one in server.certificates]
