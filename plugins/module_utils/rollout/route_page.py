# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find an address in a response that shows that the application does not know its public URL."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping
from contextlib import suppress
from html.parser import HTMLParser
from urllib.parse import urljoin, urlsplit

from ..model.route_targets import in_url, is_local

# The attribute with the address, and the element's name in messages.
ELEMENTS = {
    "form": ("action", "a form"),
    "script": ("src", "a script"),
    "base": ("href", "a link"),
    "link": ("href", "a link"),
    "a": ("href", "a link"),
    "img": ("src", "an image"),
    "iframe": ("src", "a frame"),
    # A page with relative links, such as Gitea's, still names its own URL for link previews.
    "meta": ("content", "a link preview"),
}
# A response's headers and cookies hint at the setting that makes its server trust the edge.
SETTINGS = (
    (r"server: [gu]\w*corn", 'FORWARDED_ALLOW_IPS="*"'),
    (r"csrftoken=", "SECURE_PROXY_SSL_HEADER in Django"),
    (r"x-powered-by: express", 'app.set("trust proxy", "uniquelocal") in Express'),
    (r"laravel.session=", "trustProxies in Laravel's bootstrap/app.php"),
    (r"server: nginx", "proxy_set_header X-Forwarded-Proto $http_x_forwarded_proto in nginx"),
)
# An open page may need these files again, or others that they import.
_LOADED = re.compile(r"/[\w./~@%+=-]+\.(?:m?js|css|wasm)", re.ASCII)
MOST_LINKED = 50
ANY_SETTING = "10.0.0.0/8 among its trusted proxies"


class _Addresses(HTMLParser):
    def __init__(self) -> None:
        super().__init__()
        self.found: dict[str, list[str]] = {tag: [] for tag in ELEMENTS}

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        given = dict(attrs)
        has_address = tag != "meta" or given.get("property") in ("og:url", "og:image")
        if tag in ELEMENTS and has_address and (address := given.get(ELEMENTS[tag][0])):
            self.found[tag].append(address.strip())


def _addresses(page: bytes) -> dict[str, list[str]]:
    parser = _Addresses()
    with suppress(AssertionError):  # the parser raises it for some invalid declarations
        parser.feed(page.decode(errors="replace"))
    return parser.found


def linked_files(page: bytes, url: str, host: str) -> list[str]:
    """Return the paths of the scripts and styles that a page loads from `host`."""
    found, paths = _addresses(page), []
    for address in (*found["script"], *found["link"]):
        with suppress(ValueError):
            target = urlsplit(urljoin(urljoin(url, next(iter(found["base"]), "")), address))
            if target.hostname == host and _LOADED.fullmatch(target.path):
                paths.append(target.path)
    return list(dict.fromkeys(paths))[:MOST_LINKED]


def wrong_origin(address: str, url: str, port: int, names: Collection[str] = ()) -> str:
    """Return the origin of an address in the response to `url` if clients cannot use it, or "".

    `port` is the container's, and `names` are those of the service inside the cluster.
    """
    try:
        target, site = urlsplit(urljoin(url, address)), urlsplit(url).hostname or ""
        host, number = target.hostname or "", target.port
    except ValueError:
        return ""
    if target.scheme not in ("http", "https") or not re.fullmatch(r"[\w.:-]+", host, re.ASCII):
        return ""
    if host == site:
        is_plain = target.scheme == "http" and number in (None, 80, 443)
        is_wrong = is_plain or (number == port and number != 443)
    else:
        is_wrong = is_local(host) or host in names
    return f"{target.scheme}://{in_url(host)}{f':{number}' if number else ''}" if is_wrong else ""


def wrong_in_page(page: bytes, url: str, port: int, names: Collection[str] = ()) -> tuple[str, str]:
    """Return the first wrong origin in an HTML page and its kind of element, or empty texts."""
    for tag, addresses in _addresses(page).items():
        for address in addresses:
            if origin := wrong_origin(address, url, port, names):
                return origin, ELEMENTS[tag][1]
    return "", ""


def trust_settings(headers: Mapping[str, str], cookies: Iterable[str]) -> list[str]:
    """Return the settings with which the responding servers trust the edge, the likeliest first."""
    text = "\n".join([*(f"{name}: {value}" for name, value in headers.items()), *cookies]).lower()
    return [setting for pattern, setting in SETTINGS if re.search(pattern, text)]


def variables_with(origin: str, site: str, environment: Iterable[str]) -> list[str]:
    """Return the names of the variables that have an origin, or else only its wrong host."""
    values = dict(entry.partition("=")[::2] for entry in environment)
    target = urlsplit(origin)
    is_only_scheme = target.hostname == site and not target.port
    whole = re.escape(origin if is_only_scheme else target.netloc)
    scheme = "" if is_only_scheme else "(?:https?://)?"
    pattern = re.compile(rf"(?:^|[\s,=\"']){scheme}{whole}(?![\w.:-])", re.IGNORECASE)
    found = [name for name, value in values.items() if pattern.search(value)]
    part = "http" if is_only_scheme else "" if target.hostname == site else target.hostname
    return sorted(found or (name for name, value in values.items() if part and value == part))
