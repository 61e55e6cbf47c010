# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Visit a site as a browser does: its pages, their files, and a form with a password field."""

from __future__ import annotations

import re
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum
from urllib.parse import quote, urlencode, urljoin, urlsplit

from ..model.route_targets import Route, in_url, route_at
from ..rollout import page_parts, route_marks
from ..rollout.page_parts import Page
from .route_requests import Response

MOST_PAGES, MOST_FILES, MOST_SECTIONS, MOST_REDIRECTS = 12, 60, 8, 8
MOST_BYTES = 32 * 2**20  # of all scripts and styles
FOREIGN = "https://route-check.invalid"
# It takes the route that serves the URL, the URL, further headers, and the body of a POST.
Sender = Callable[[Route, str, Mapping[str, str], "bytes | None"], Response]


class Distrust(Enum):
    """Why a form refuses a browser."""

    SCHEME = "scheme"  # it accepts the site's origin with http://
    HOST = "host"  # it accepts only a request without an origin


@dataclass(frozen=True)
class Loaded:
    url: str
    response: Response
    is_submission: bool = False

    @property
    def is_html(self) -> bool:
        return "html" in self.response.headers.get("content-type", "").lower()

    @property
    def is_empty(self) -> bool:
        """Only some types are read, so for the others the announced length decides."""
        is_unread = not self.is_html and self.response.headers.get("content-length") != "0"
        return not (is_unread or self.response.body.strip())

    @property
    def page(self) -> Page:
        return Page(self.url, self.response.body if self.is_html else b"")


@dataclass(frozen=True)
class RefusedForm:
    page: Loaded
    status: int
    distrust: Distrust


@dataclass
class Visit:
    """One visit, which requests only `routes`. Its fields have what it has seen so far."""

    send: Sender
    routes: Sequence[Route]
    deadline: float  # by time.monotonic
    pages: list[Loaded] = field(default_factory=list)  # also a missing page in each section
    missing: dict[str, tuple[str, int]] = field(default_factory=dict)  # kind and status, by URL
    texts: dict[str, str] = field(default_factory=dict)  # scripts and styles, by URL
    form: RefusedForm | None = None
    blank: str = ""  # what the route responds with in place of a page
    _left_for: str = ""  # the host outside the routes that a redirect has led to
    _cookies: dict[str, dict[str, str]] = field(default_factory=dict)

    def run(self, url: str) -> None:
        """Raises TimeoutError after the deadline, and what `send` raises."""
        first = self._open(url)
        if self._left_for:
            self.blank = f"a redirect to {self._left_for}"
        elif first and first.response.status == 200 and first.is_empty:
            self.blank = "an empty page"
        if not first or first.response.status >= 500:
            return
        shown = [first.page]
        if login := first if shown[0].login else self._find_login(shown[0]):
            shown.append(login.page)
            self._try_form(login)
        self._load_files(shown)
        self._open(f"{url.rstrip('/')}/{route_marks.MISSING}")
        # Behind a proxy of the stack, another program may serve a section such as /api.
        for section in page_parts.sections(self.texts.values())[:MOST_SECTIONS]:
            self._open(urljoin(first.url, f"{section}/{route_marks.MISSING}"))

    def _route(self, url: str) -> Route | None:
        try:
            return route_at(url, self.routes)
        except ValueError:
            return None

    def _request(
        self, url: str, headers: Mapping[str, str], body: bytes | None = None
    ) -> Response | None:
        """Send a request with its host's cookies. Return None if no checked route has the URL."""
        route = self._route(url)
        if not route or not route.is_checked or route.is_grpc:
            return None
        if time.monotonic() > self.deadline:
            raise TimeoutError("the site is too slow")
        jar = self._cookies.setdefault(route.host, {})
        cookie = {"Cookie": "; ".join(jar.values())} if jar else {}
        response = self.send(route, url, {**headers, **cookie}, body)
        pairs = (text.partition(";")[0] for text in response.cookies)
        jar |= {pair.partition("=")[0]: pair for pair in pairs if pair.isprintable()}
        return response

    def _get(self, url: str, accepted: str = "text/html,*/*") -> Loaded | None:
        """Follow redirects while they stay on the routes."""
        for _hop in range(MOST_REDIRECTS):
            response = self._request(url, {"Accept": accepted})
            if not (response or self._route(url)):
                self._left_for = _host_of(url)
            if not response or not response.location:
                return Loaded(url, response) if response else None
            try:
                url = urljoin(url, response.location)
            except ValueError:
                break
        return None

    def _open(self, url: str) -> Loaded | None:
        if loaded := self._get(url):
            self.pages.append(loaded)
        return loaded

    def _find_login(self, page: Page) -> Loaded | None:
        links = [url for url in dict.fromkeys(page.links) if url != page.url and self._route(url)]
        links.sort(key=lambda url: urlsplit(url).path.rstrip("/").count("/"))
        for url in links[:MOST_PAGES]:
            if (loaded := self._open(url)) and loaded.page.login:
                return loaded
        return None

    def _try_form(self, login: Loaded) -> None:
        """Submit a form empty. A refusal counts only if another origin gets further."""
        host = in_url(urlsplit(login.url).hostname or "")
        own = self._submit(login, f"https://{host}")
        if not own:
            return
        self.pages.append(own)
        if own.response.status < 400 or own.response.status in (401, 429):
            return
        foreign = self._submit(self._get(login.url), FOREIGN)
        if not foreign or not _is_alike(foreign, own, False):
            return
        is_fixed = _is_alike(foreign, own, True)
        for distrust, origin in ((Distrust.SCHEME, f"http://{host}"), (Distrust.HOST, "")):
            other = self._submit(self._get(login.url), origin)
            if not other or other.response.status >= 500:
                return
            if not _is_alike(other, own, is_fixed):
                # A limit on attempts changes the response too, but for every origin.
                again = self._submit(self._get(login.url), f"https://{host}")
                if again and _is_alike(again, own, is_fixed):
                    self.form = RefusedForm(login, own.response.status, distrust)
                return

    def _submit(self, login: Loaded | None, origin: str) -> Loaded | None:
        """Submit the form of a page that was just loaded: a token may be valid only once."""
        if not login or not (form := login.page.login):
            return None
        headers = {
            "Content-Type": "application/x-www-form-urlencoded",
            "Sec-Fetch-Site": "cross-site" if origin == FOREIGN else "same-origin",
        }
        if origin:
            headers |= {"Origin": origin, "Referer": origin + path_of(login.url)}
        response = self._request(form.action, headers, urlencode(form.fields).encode())
        return Loaded(form.action, response, is_submission=True) if response else None

    def _load_files(self, pages: Sequence[Page]) -> None:
        self.texts |= {page.url: page.inline for page in pages}
        named = {url: kind for page in pages for url, kind in page.files.items()}
        waiting, size = [url for url in named if self._route(url)], 0
        for number, url in enumerate(waiting):
            if number >= MOST_FILES or size >= MOST_BYTES:
                break
            if not (loaded := self._get(url, "*/*")) or loaded.response.status == 429:
                continue
            status, body = loaded.response.status, loaded.response.body
            # A server with a fallback sends its index page in place of a missing file.
            if status >= 400 or (loaded.is_html and body.lstrip().startswith(b"<")):
                self.missing |= {url: (named[url], status)} if url in named else {}
                continue
            self.texts[url], size = body.decode(errors="replace"), size + len(body)
            imported = dict.fromkeys(page_parts.imports(self.texts[url], loaded.url))
            waiting += [one for one in list(imported)[:MOST_FILES] if one not in waiting]


def _is_alike(one: Loaded, other: Loaded, by_text: bool) -> bool:
    """Compare two submissions by status, and by text or else by whether the form is offered again.

    A response may break off, so a text is like its own beginning.
    """
    if one.response.status != other.response.status:
        return False
    shorter, longer = sorted((one.response.body, other.response.body), key=len)
    has_same_form = bool(one.page.login) == bool(other.page.login)
    return longer.startswith(shorter) or (has_same_form and not by_text)


def _host_of(url: str) -> str:
    """Return a URL's host if it is safe to print, or ""."""
    found = re.match(r"https?://([\w.-]{1,253})(?:[:/?#]|$)", url, re.ASCII)
    return found[1] if found else ""


def path_of(url: str) -> str:
    """Return a URL's path in ASCII, without the query, which may hold a token."""
    return quote(urlsplit(url).path or "/", safe="/%@~+,=[]()")[:200]
