# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Send one request to a receiver of notifications, from the controller or from a node."""

from __future__ import annotations

import urllib.request
from collections.abc import Mapping
from http.client import HTTPException
from urllib.error import HTTPError


class _NoRedirects(urllib.request.HTTPRedirectHandler):
    """The token is for one host only."""

    def redirect_request(self, *_arguments: object, **_options: object) -> None:
        return None


def deliver_to(url: str, headers: Mapping[str, str], body: bytes | None, seconds: float) -> str:
    """POST a body, or else GET. Return the error or "", but no text that may hold the URL."""
    request = urllib.request.Request(url, body, {"User-Agent": "monsterstack.swarm", **headers})
    try:
        urllib.request.build_opener(_NoRedirects).open(request, timeout=seconds).close()
    except HTTPError as problem:
        return f"HTTP status {problem.code}"
    except (OSError, ValueError, HTTPException) as problem:
        cause = getattr(problem, "reason", problem)
        return getattr(cause, "strerror", None) or type(cause).__name__
    return ""
