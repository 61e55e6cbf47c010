# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read a Caddyfile with its imports, or the command `caddy reverse-proxy`."""

import posixpath
import re
from collections.abc import Iterator, Sequence
from dataclasses import replace

from .proxy_entrances import CaddyAddress, CaddyCommand, CaddySites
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

_FILE = "/etc/caddy/Caddyfile"
_TOKEN = re.compile(r"""#[^\n]*|\n|"(?:[^"\\]|\\.)*"|`[^`]*`|\S+""")
_VARIABLE = re.compile(r"\{\$(\w+)(?::([^}]*))?\}")
_PLAIN = re.compile(r"http://[^:]*(?::(\d+))?|[^:]*:(80)|:(?!443$)(\d+)")
# These options of `caddy reverse-proxy` reject no request, and change no response.
_NEUTRAL_OPTIONS = ("--from", "-f", "--to", "-t", "--access-log", "--debug", "--internal-certs")
_TRUST = "`trusted_proxies private_ranges`"


def settings(files: ContainerFiles) -> Settings | None:
    """Return the settings, or None if neither the command nor the project has any."""
    command = files.service.command
    if found := re.search(r"\bcaddy reverse-proxy\b(.*)", command):
        place = files.application.place(files.service, "command")
        return _of_command(found[1].replace("=", " ").split(), place)
    given = re.search(r"\bcaddy .*(?:--config|-c)[= ](\S+)", command)
    path = posixpath.join(files.service.built.folder, given[1]) if given else _FILE
    if not (text := files.text(path)):
        return None
    reader = _Reader(files, posixpath.dirname(path))
    sites = reader.expanded(reader.parsed(text), 0)
    options = sites.pop(0).block if sites and not sites[0].name else []
    if sites and not sites[0].block:  # the only site needs no braces
        sites = [replace(sites[0], block=sites[1:])]
    is_stock = not command or ("caddy run" in command and ".sh" not in command)
    result = Settings(does_more=reader.has_gaps or files.is_foreign(path) or not is_stock)
    trusts = any(one.name == "trusted_proxies" for one in walk(options))
    for site in sites:
        addresses = " ".join([site.name, *site.words]).replace(",", " ").split()
        _add_site(result, addresses, site.block, trusts)
    ports = ["".join(one.words) for one in options if one.name == "http_port"]
    result.entrances = CaddySites(
        [address for site in sites for address in reader.addresses(site)],
        int(next(filter(str.isdecimal, ports), 80)),
        reader.has_gaps,
    )
    return result


def _of_command(words: Sequence[str], place: str) -> Settings:
    result, option = Settings(), ""
    addresses = []
    for word in words:
        if word.startswith("-"):
            option = word
            result.does_more |= option not in _NEUTRAL_OPTIONS
        elif option in ("--to", "-t"):
            result.add_pass(word, is_root=True)
        elif option in ("--from", "-f"):
            addresses.append(word)
    _add_addresses(result, addresses or ["localhost"])
    text = addresses[-1] if addresses else "localhost"
    address = CaddyAddress(text, text, text, Directive(text, [], place), place)
    result.entrances = CaddyCommand(CaddySites([address]), place)
    return result


class _Reader:
    """Parses the files. With `has_gaps`, Caddy may read a file that the project lacks."""

    def __init__(self, files: ContainerFiles, folder: str) -> None:
        self.files, self.folder, self.has_gaps = files, folder, False
        self.snippets: dict[str, list[Directive]] = {}

    def _filled(self, text: str) -> str:
        values = {**self.files.service.built.variables, **self.files.service.environment}
        # A site whose address is an unset variable stays a site.
        return _VARIABLE.sub(lambda one: values.get(one[1]) or one[2] or "unset", text)

    def addresses(self, site: Directive) -> Iterator[CaddyAddress]:
        for place, line in site.lines.items():
            for word in re.findall(r"[^\s,]+", re.sub(r"(?:^|\s)(?:#|\{(?!\S)).*", "", line)):
                for text in self._filled(word).replace(",", " ").split():
                    yield CaddyAddress(text.strip('"'), word, line, site, place)

    def parsed(self, text: Text) -> list[Directive]:
        numbered = enumerate(text.content.split("\n"), text.first_line)
        written = {f"{text.file}:{number}": line.strip() for number, line in numbered}
        text = Text(f"{self._filled(text.content)}\n", text.file, text.first_line)
        blocks: list[list[Directive]] = [[]]
        line: Directive | None = None
        for token in _TOKEN.finditer(text.content):
            word = token[0]
            if word == "{":
                if not line:
                    blocks[-1].append(line := Directive("", [], text.place(token.start())))
                blocks, line = [*blocks, line.block], None
            elif word == "}":
                self.has_gaps |= len(blocks) == 1
                blocks, line = blocks[:-1] or blocks, None
            elif word == "\n":
                line = line if line and [line.name, *line.words][-1].endswith(",") else None
            elif not word.startswith("#"):
                place = text.place(token.start())
                if line:
                    line.words.append(word.strip('"`'))
                else:
                    blocks[-1].append(line := Directive(word, [], place))
                line.lines[place] = written.get(place, "")
        self.has_gaps |= len(blocks) > 1
        return blocks[0]

    def expanded(self, directives: Sequence[Directive], depth: int) -> list[Directive]:
        """Return the directives with the snippets and files that they import."""
        result = []
        for one in directives:
            if one.name.startswith("("):
                self.snippets[one.name.strip("()")] = one.block
            elif one.name == "import" and one.words:
                self.has_gaps |= depth >= MOST_DEPTH
                imported = self._imported(one.words[0]) if depth < MOST_DEPTH else []
                result += self.expanded(imported, depth + 1)
            else:
                result.append(replace(one, block=self.expanded(one.block, depth)))
        return result

    def _imported(self, name: str) -> list[Directive]:
        if name in self.snippets:
            return self.snippets[name]
        texts = self.files.matching(pattern := posixpath.join(self.folder, name))
        self.has_gaps |= self.files.is_foreign(pattern) or not (texts or "*" in name)
        return [one for text in texts for one in self.parsed(text)]


def _add_addresses(result: Settings, addresses: Sequence[str]) -> None:
    for address in addresses:
        if plain := _PLAIN.fullmatch(address):
            result.ports.append(int(plain[1] or plain[2] or plain[3] or 80))
        result.tls |= not plain
        result.does_more |= "/" in address.rpartition("://")[2]


def _add_site(
    result: Settings, addresses: Sequence[str], block: Sequence[Directive], trusts: bool
) -> None:
    _add_addresses(result, addresses)
    for one in walk(block):
        if one.name not in ("reverse_proxy", "php_fastcgi"):
            continue
        targets = [word for word in one.words if word[:1] not in "/@*"]
        targets += [word for line in one.block if line.name == "to" for word in line.words]
        is_root = one in block and all(word[:1] not in "/@" for word in one.words)
        for target in targets:
            result.add_pass(target, is_root)
        result.does_more |= not is_root
        result.lost_schemes += _lost_schemes(one, trusts)
    result.does_more |= not all(map(_is_plain, block))


def _lost_schemes(passing: Directive, trusts: bool) -> list[LostScheme]:
    """Caddy replaces the header of a client that it does not trust."""
    trusts |= any(line.name == "trusted_proxies" for line in passing.block)
    for line in passing.block:
        if line.name == "header_up" and "".join(line.words[:1]).lower() == PROTO:
            if line.words[-1] not in ("{scheme}", "{http.request.scheme}", "http"):
                return []
            remedy = "Delete this line" if trusts else f"Write {_TRUST} in its place"
            return [LostScheme(line.place, remedy)]
    remedy = f"Add the line {_TRUST} to the block of this {passing.name}"
    return [] if trusts else [LostScheme(passing.place, remedy)]


def _is_plain(directive: Directive) -> bool:
    """Return whether a site's directive leaves every request to the application."""
    first = "".join(directive.words[:1]).lower()
    match directive.name:
        case "reverse_proxy":
            return all(map(_is_plain, directive.block))
        case "header_up":
            return bool(FORWARDING.fullmatch(first))
        case "tls":
            return all(line.name != "client_auth" for line in directive.block)
        case "header":
            names = [first] if first else [line.name.lower() for line in directive.block]
            return names == [HSTS]
        case "redir":
            return bool(re.fullmatch(r"https://[^/]+\{uri\}", first))
    return directive.name in ("encode", "log", "to", "trusted_proxies", "flush_interval")
