# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find in a page and its scripts what a browser loads, follows, submits and calls."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from html.parser import HTMLParser
from urllib.parse import urldefrag, urljoin, urlsplit

SCRIPT, STYLE = "script", "style sheet"
LOCAL = r"localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1\]"
_IMPORT = re.compile(r"""\b(?:from|import) ?\(?["'`](\.{0,2}/[\w./@~-]{1,200}\.m?js)["'`]""")
_SECTION = re.compile(r"""["'`}](/[a-zA-Z][\w-]{1,30})(?:/[\w/${}.:-]{0,100})?["'`?]""")
# A path with a record's number or UUID leads to no login, and a careless one may change the record.
_RECORD = re.compile(r"/(?:\d+|[0-9a-f-]{24,})(?:/|$)")


@dataclass
class Form:
    """A form that is sent with POST. `fields` are empty, except the hidden ones."""

    action: str
    fields: list[tuple[str, str]] = field(default_factory=list)
    has_password: bool = False


@dataclass(frozen=True)
class Address:
    """An address in a script that works only on a laptop, or only between containers."""

    host: str
    port: str
    section: str  # the first segment of its path, such as /api, or ""
    is_parsed: bool  # it is the argument of `new URL`
    scheme: str  # such as http or ws, or "" if the script has none before the host

    def __str__(self) -> str:
        return f"{self.host}:{self.port}"


class Page(HTMLParser):
    """The parts of an HTML page, with absolute URLs. `files` has SCRIPT or STYLE by URL."""

    def __init__(self, url: str, body: bytes) -> None:
        super().__init__()
        self.url = self._base = url
        self.files: dict[str, str] = {}
        self.links: list[str] = []
        self.forms: list[Form] = []
        self.inline = ""  # the text of its scripts and styles
        self._form: Form | None = None
        with suppress(AssertionError):  # the parser raises it for some invalid declarations
            self.feed(body.decode(errors="replace"))

    @property
    def login(self) -> Form | None:
        return next((form for form in self.forms if form.has_password), None)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        given = {name: (value or "").strip() for name, value in attrs}
        with suppress(ValueError):  # an address is invalid
            if tag in ("form", "input", "textarea", "select"):
                self._add_to_form(tag, given)
            elif address := given.get("src" if tag == "script" else "href"):
                self._add_address(tag, given, urldefrag(urljoin(self._base, address))[0])

    def handle_endtag(self, tag: str) -> None:
        if tag == "form":
            self._form = None

    def handle_data(self, data: str) -> None:
        if getattr(self, "cdata_elem", None) in ("script", "style"):
            self.inline += data

    def _add_address(self, tag: str, given: dict[str, str], url: str) -> None:
        relations = given.get("rel", "").lower().split()
        if tag == "base":
            self._base = url
        elif tag == "script" and "nomodule" not in given:
            self.files[url] = SCRIPT
        elif tag == "link" and "stylesheet" in relations:
            self.files[url] = STYLE
        elif tag == "link" and ("modulepreload" in relations or given.get("as") == "script"):
            self.files[url] = SCRIPT
        elif tag == "a" and not _RECORD.search(urlsplit(url).path):
            self.links.append(url)

    def _add_to_form(self, tag: str, given: dict[str, str]) -> None:
        kind = given.get("type", "").lower()
        if tag == "form":
            self._form = None
            if given.get("method", "").lower() == "post":
                action = given.get("action")
                self._form = Form(urljoin(self._base, action) if action else self.url)
                self.forms.append(self._form)
        elif self._form and "disabled" not in given:
            self._form.has_password |= kind == "password"
            if given.get("name") and kind not in ("checkbox", "radio", "submit", "file"):
                value = given.get("value", "") if kind == "hidden" else ""
                self._form.fields.append((given["name"], value))


def imports(script: str, url: str) -> list[str]:
    """Return the URLs of the modules that a script seems to import."""
    return [urljoin(url, path) for path in _IMPORT.findall(script)]


def sections(scripts: Iterable[str]) -> list[str]:
    """Return the first segments of the paths in scripts, such as /api, the most frequent first."""
    counts = Counter(section for script in scripts for section in _SECTION.findall(script))
    return [section for section, _count in counts.most_common()]


def addresses(script: str, ports: Collection[str], services: Collection[str]) -> Iterator[Address]:
    """Yield the local addresses with one of `ports`, and the URLs with a service's name and a port.

    Many libraries contain localhost without a port, or with one of their own.
    """
    names = "|".join([LOCAL, *map(re.escape, services)])
    for found in re.finditer(rf"({names}):(\d{{2,5}})(?!\w)(?:\\?(/[\w-]{{1,30}}))?", script):
        before = script[max(0, found.start() - 24) : found.start()]
        prefix = re.search(r"(https?|wss?):\\?/\\?/\Z", before)
        scheme = prefix[1] if prefix else ""
        if re.fullmatch(LOCAL, found[1]):
            is_meant = found[2] in ports and not re.search(r"[\w.-]\Z", before)
        else:
            is_meant = bool(scheme)
        if is_meant:
            is_parsed = bool(re.search(r"""new URL\(["'`]http://\Z""", before))
            yield Address(found[1], found[2], found[3] or "", is_parsed, scheme)
