# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read an nginx configuration with its includes, as far as they are in the project."""

import posixpath
import re
from collections.abc import Iterator, Mapping, Sequence

from .proxy_entrances import NginxServer, NginxServers
from .proxy_files import ContainerFiles, Text
from .proxy_settings import (
    FORWARDING,
    HSTS,
    MOST_DEPTH,
    PROTO,
    Directive,
    LostScheme,
    Settings,
    walk,
)

_MAIN_FILES = ("/etc/nginx/nginx.conf", "/usr/local/openresty/nginx/conf/nginx.conf")
# The main files of the official image, of Alpine and of Debian include these.
_SITES = ("/etc/nginx/conf.d/*.conf", "/etc/nginx/http.d/*.conf", "/etc/nginx/sites-enabled/*")
_DEBIANS_SITE = "/etc/nginx/sites-available/default"
# The official image fills in the variables of these files, and writes them to conf.d.
_TEMPLATES = "/etc/nginx/templates/*.conf.template"
_TOKEN = re.compile(
    r"""#[^\n]*|[{};]|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|(?:\$\{\w+\}|\\.|[^\s{;])+""", re.S
)
_VARIABLE = re.compile(r"\$(?:\{(\w+)\}|(\w+))")
_PASSES = ("proxy_pass", "fastcgi_pass", "uwsgi_pass", "scgi_pass", "grpc_pass")
# These directives neither reject a request nor change its response.
_NEUTRAL = re.compile(
    r"user|pid|daemon|worker_\w+|events|use|multi_accept|http|upstream|server|listen|http2|map"
    r"|server_(?:name|tokens|names_hash_\w+)|types(?:_hash_\w+)?|default_type|charset|resolver\w*"
    r"|(?:access|error)_log|log_format|sendfile|tcp_\w+|keepalive\w*|gzip(?!_static)\w*|set"
    r"|client_max_body_size|\w+_timeout|ssl_(?!verify|client|crl)\w+"
    r"|proxy_(?:pass|http_version|redirect|cache_bypass|\w*buffer\w*)"
)
# nginx and Certbot supply these two files, which have only types and TLS settings.
_NEUTRAL_FILES = ("mime.types", "options-ssl-nginx.conf")
_TO_HTTPS = re.compile(r"30[1278] https://[^/\s]+\$request_uri")


def settings(files: ContainerFiles) -> Settings | None:
    """Return the settings, or None if the project has no configuration for nginx."""
    reader = _Reader(files)
    if not (directives := reader.main()):
        return None
    result = Settings(does_more=reader.has_gaps)
    http = [one for outer in directives if outer.name == "http" for one in outer.block]
    groups = {
        one.words[0]: [to.words[0] for to in _named(one.block, "server") if "down" not in to.words]
        for one in _named(http, "upstream")
    }
    servers = [one for one in http if one.name == "server"]
    result.entrances = NginxServers(
        [_add_server(result, one, groups, _header_lines(http, [])) for one in servers]
    )
    rest = [one for one in (*directives, *http) if one.name not in ("http", "server")]
    result.does_more |= not all(map(_is_neutral, rest))
    return result


def _named(directives: Sequence[Directive], *names: str) -> list[Directive]:
    return [one for one in directives if one.name in names and one.words]


class _Reader:
    """Parses the files. With `has_gaps`, nginx may read a file that the project lacks."""

    def __init__(self, files: ContainerFiles) -> None:
        self.files, self.has_gaps, self.folder = files, False, "/etc/nginx"
        command = files.service.command
        self.given = re.findall(r"\b(?:nginx|openresty) (?:.* )?-c (/[^\s;]+)", command)
        found = re.findall(r"envsubst[^<]*< *(/[^\s>]+) *> *(/[^\s;&]+)", command)
        self.written = {target: source for source, target in found}
        # A script may write anything into the configuration.
        self.has_gaps = bool(re.search(r"\.sh\b|\b(?:sed|cp|mv|ln|cat|echo|printf) ", command))
        self.has_gaps |= bool(files.matching("/docker-entrypoint.d/*"))

    def main(self) -> list[Directive]:
        for path in self.given or _MAIN_FILES:
            if texts := self._texts(path):
                self.folder = posixpath.dirname(path)
                return self._parsed(texts[0], 0)
        if self.given:
            return []
        sites = [text for pattern in (*_SITES, _DEBIANS_SITE) for text in self._texts(pattern)]
        block = [one for text in sites for one in self._parsed(text, 0)]
        return block and [Directive("http", [], "", block)]

    def _texts(self, pattern: str) -> list[Text]:
        self.has_gaps |= self.files.is_foreign(pattern)
        wanted = re.escape(pattern).replace(r"\*", "[^/]*")
        sources = [self.written[path] for path in self.written if re.fullmatch(wanted, path)]
        sources += [_TEMPLATES] if re.fullmatch(wanted, "/etc/nginx/conf.d/default.conf") else []
        self.has_gaps |= any(map(self.files.is_foreign, sources))
        templates = [text for source in sources for text in self.files.matching(source)]
        values = {**self.files.service.built.variables, **self.files.service.environment}
        filled = [Text(_filled(one.content, values), one.file, one.first_line) for one in templates]
        return [*self.files.matching(pattern), *filled]

    def _parsed(self, text: Text, depth: int) -> list[Directive]:
        blocks: list[list[Directive]] = [[]]
        words: list[re.Match[str]] = []
        for token in _TOKEN.finditer(text.content):
            if token[0] == "}" and not words:
                self.has_gaps |= len(blocks) == 1
                blocks = blocks[:-1] or blocks
            elif token[0] in ";{" and words:
                name, *rest = (word[0].strip("\"'") for word in words)
                directive, words = Directive(name, rest, text.place(words[0].start())), []
                blocks[-1] += self._included(rest[0], depth) if _is_include(directive) else []
                blocks[-1] += [] if _is_include(directive) else [directive]
                blocks += [directive.block] if token[0] == "{" else []
            elif token[0][0] not in "#;{":
                words.append(token)
        self.has_gaps |= bool(words) or len(blocks) > 1
        return blocks[0]

    def _included(self, name: str, depth: int) -> list[Directive]:
        if posixpath.basename(name) in _NEUTRAL_FILES:
            return []
        texts = self._texts(posixpath.join(self.folder, name)) if depth < MOST_DEPTH else []
        self.has_gaps |= not texts and ("*" not in name or depth >= MOST_DEPTH)
        return [one for text in texts for one in self._parsed(text, depth + 1)]


def _is_include(directive: Directive) -> bool:
    return directive.name == "include" and bool(directive.words)


def _filled(text: str, values: Mapping[str, str]) -> str:
    return _VARIABLE.sub(lambda found: values.get(found[1] or found[2], found[0]), text)


def _add_server(
    result: Settings,
    server: Directive,
    groups: Mapping[str, Sequence[str]],
    inherited: Sequence[Directive],
) -> NginxServer:
    listens = [one.words for one in _named(server.block, "listen")] or [["80"]]
    plain = [words[0].rpartition(":")[2] for words in listens if not {"ssl", "quic"} & {*words}]
    result.ports += [int(port) for port in plain if port.isdecimal()]
    redirects = [one for one in walk(server.block) if _is_redirect(one)]
    result.tls |= len(plain) < len(listens) or bool(redirects)
    values = {one.words[0][1:]: one.words[-1] for one in _named([*walk(server.block)], "set")}
    passes = list(_passes(server.block, "", inherited))
    for directive, path, _headers in passes:
        address = _filled(directive.words[0], values)
        group = re.sub(r"^\w+://|[/$].*", "", address)
        for member in groups.get(group) or [group]:
            result.add_pass(address.replace(group, member, 1), path == "/")
    lost = [one for line, _path, headers in passes for one in _lost_schemes(line, headers)]
    # Requests from the edge never reach a server that has only TLS.
    result.lost_schemes += lost if plain else ()
    has_root = any(path == "/" for _directive, path, _headers in passes)
    is_whole = has_root if passes else bool(redirects or _named(server.block, "return"))
    is_plain = all(_is_plain(one, "/", bool(passes)) for one in server.block)
    result.does_more |= not (is_whole and is_plain)
    return NginxServer(server, lost)


def _header_lines(block: Sequence[Directive], outer: Sequence[Directive]) -> Sequence[Directive]:
    """Return the lines that set a block's headers. One of its own replaces all inherited ones."""
    own = _named(block, "proxy_set_header", "fastcgi_param", "uwsgi_param")
    return [*own, *(one for one in outer if one.name not in {line.name for line in own})]


def _passes(
    block: Sequence[Directive], path: str, outer: Sequence[Directive]
) -> Iterator[tuple[Directive, str, Sequence[Directive]]]:
    """Yield each directive that passes requests on, with its location and its headers."""
    headers = _header_lines(block, outer)
    for one in block:
        if one.name in _PASSES and one.words:
            yield one, path, headers
        yield from _passes(one.block, _path_of(one) if one.name == "location" else path, headers)


def _path_of(location: Directive) -> str:
    return " ".join(word for word in location.words if word != "^~")


def _lost_schemes(passing: Directive, headers: Sequence[Directive]) -> Iterator[LostScheme]:
    for line in headers:
        header, value = line.words[0], line.words[-1]
        is_used = line.name.partition("_")[0] == passing.name.partition("_")[0]
        is_proto = header.lower().removeprefix("http_").replace("_", "-") == PROTO
        if is_used and is_proto and value in ("$scheme", "${scheme}", "http"):
            corrected = f"{line.name} {header} $http_x_forwarded_proto;"
            yield LostScheme(line.place, f"Write `{corrected}`")


def _is_redirect(directive: Directive) -> bool:
    return directive.name == "return" and bool(_TO_HTTPS.fullmatch(" ".join(directive.words)))


def _is_plain(directive: Directive, path: str, passes: bool) -> bool:
    """Return whether a directive leaves all to the application. Its server `passes` requests on."""
    block, words = directive.block, directive.words
    if directive.name == "location":
        path = _path_of(directive)
        if "well-known/acme-challenge" in path:
            return not _named([*walk(block)], *_PASSES)
        # A location without either serves files.
        responds = _named(block, "proxy_pass", "return")
        is_same = path == "/" or not any(
            one.words[0].count("/") > 2 for one in _named(block, "proxy_pass")
        )
        return bool(responds) and is_same and all(_is_plain(one, path, passes) for one in block)
    if directive.name == "if":
        is_by_address = re.match(r"\( ?\$(?:host|scheme)\b", " ".join(words))
        return bool(is_by_address) and all(_is_plain(one, path, passes) for one in block)
    if directive.name == "return":
        rejects_all = not passes and words in (["404"], ["444"])
        return path == "/" and (_is_redirect(directive) or rejects_all)
    return _is_neutral(directive)


def _is_neutral(directive: Directive) -> bool:
    first = "".join(directive.words[:1]).lower()
    if directive.name == "proxy_set_header":
        return bool(FORWARDING.fullmatch(first))
    if directive.name == "add_header":
        return first == HSTS
    return bool(_NEUTRAL.fullmatch(directive.name))
