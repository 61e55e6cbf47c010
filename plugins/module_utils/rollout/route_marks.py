# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Recognise a debug page and a host filter in an application's responses."""

from __future__ import annotations

import re
from dataclasses import dataclass

from .route_result import DebugPage

# No application has this path. Werkzeug's debugger responds to the query on every path.
MISSING_PATH = "monsterstack-route-check"
MISSING = f"{MISSING_PATH}?__debugger__=yes&cmd=resource&f=debugger.js"
REFUSALS = (400, 403, 421)
_NODE_FRAME = r"(?:\s|&nbsp;|<br>|\\n)+at [^\n]{0,300}?:\d+:\d+"


@dataclass(frozen=True)
class _Mark:
    """A debug page's own markup, which a page that quotes it has only in escaped form."""

    page: DebugPage
    statuses: range
    pattern: str


_GOOD, _ERROR, _SERVER_ERROR = range(200, 201), range(400, 600), range(500, 600)
_MARKS = (
    _Mark(DebugPage.DJANGO, _ERROR, r'id="explanation">\s*<p>[^<]*<code>DEBUG = True</code>'),
    # Django's page for a refused form has the same sentence.
    _Mark(DebugPage.DJANGO, _ERROR, r"<p>[^<]*help section[^<]*<code>DEBUG = True</code>"),
    _Mark(DebugPage.RAILS, _ERROR, r"<p><code>Rails\.root: "),
    _Mark(DebugPage.WERKZEUG, _ERROR, r'<script src="\?__debugger__=yes&'),
    _Mark(DebugPage.WERKZEUG, _GOOD, r"\A[^<]{0,200}\bEVALEX_TRUSTED\b"),
    _Mark(DebugPage.VITE, _GOOD, r'<script type="module" src="(?:/[\w-]+)*/@vite/client">'),
    # A 404 page may show a blog's posts, so only the traceback of the 404 itself counts.
    _Mark(DebugPage.NODE, _ERROR, rf"NotFoundError: Not Found{_NODE_FRAME}"),
    _Mark(DebugPage.NODE, _SERVER_ERROR, rf"Error\b[^\n]{{0,300}}?{_NODE_FRAME}"),
    _Mark(
        DebugPage.TRACEBACK,
        _SERVER_ERROR,
        r'Traceback \(most recent call last\)|<div class="traceback-container">|#0 /\S+\(\d+\): ',
    ),
)


def debug_page(status: int, body: bytes) -> DebugPage | None:
    """Return the kind of debug page that a response is."""
    text = body.decode(errors="replace")
    marks = (mark for mark in _MARKS if status in mark.statuses)
    return next((mark.page for mark in marks if re.search(mark.pattern, text)), None)


def filters_host(for_domain: int, for_localhost: int) -> bool:
    """Return whether two statuses of one page show that the application rejects the domain."""
    if for_domain in REFUSALS:
        return for_localhost < 500 and for_localhost not in REFUSALS
    return for_domain == 404 and for_localhost == 200
