# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Send the smoke test's HTTP requests, and validate the responses as a client would."""

from __future__ import annotations

import http.client
import re
import time
import urllib.parse
from collections.abc import Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor
from typing import Any, NamedTuple

from ..engine.secure import OPTIONS, SCHEME, Ways
from ..model.addresses import with_port
from ..model.text import as_lines, headline

REQUEST_TIMEOUT = 5.0  # seconds
PAUSE = 0.5  # seconds between two attempts
MAX_PARALLEL = 16
PNG_SIGNATURE = b"\x89PNG\r\n\x1a\n"
PNG_END = b"IEND\xaeB`\x82"
# The options of the module http_smoke and of its action plugin.
SPEC: dict[str, Any] = {
    "asked_from": {"type": "str", "choices": ["controller", "host"], "default": "host"},
    "addresses": {"type": "list", "elements": "str", "required": True},
    "inside": {"type": "list", "elements": "str", "default": []},
    "port": {"type": "int", "required": True},
    "checks": {
        "type": "list",
        "elements": "dict",
        "required": True,
        "options": {
            "name": {"type": "str", "required": True},
            "path": {"type": "str", "required": True},
            "form": {"type": "dict"},
            "status": {"type": "int", "default": 200},
            "content_type": {"type": "str"},
            "contains": {"type": "str"},
            "png": {"type": "bool", "default": False},
            "header": {"type": "dict"},
        },
    },
    "edge": {"type": "dict", "options": OPTIONS},
    "timeout": {"type": "int", "default": 60},
}
# The remedy for a controller that reaches the nodes by SSH, but not their published ports.
FROM_A_MANAGER = (
    "send the requests from a manager: run the same command with -e probe_from=manager, or set "
    "probe_from: manager in the inventory."
)


class Answer(NamedTuple):
    """An HTTP response and its duration. Header names are in lower case."""

    status: int
    headers: dict[str, str]
    body: bytes
    seconds: float


def in_request(path: Any) -> str:
    """Percent-encode a path as browsers do: `/über uns` becomes `/%C3%BCber%20uns`."""
    return urllib.parse.quote(str(path), safe="/?&=%:;@+,$!*'()~#[]")


def ask(node: str, ways: Ways, check: Mapping[str, Any], timeout: float) -> Answer:
    """Send one request on a new connection: a GET, or a POST if the check has a form.

    Raises OSError (also for time-outs) and http.client.HTTPException.
    """
    started = time.monotonic()
    connection = ways.connect(node, timeout)
    try:
        form = check.get("form")
        headers = {
            "User-Agent": "monsterstack.swarm smoke test",
            "Accept-Language": "en",
            **ways.headers(node),
        }
        path = in_request(check["path"])
        if form:
            headers["Content-Type"] = "application/x-www-form-urlencoded"
            connection.request("POST", path, urllib.parse.urlencode(form), headers)
        else:
            connection.request("GET", path, headers=headers)
        response = connection.getresponse()
        body = response.read()
        fields = {name.lower(): value for name, value in response.getheaders()}
        return Answer(response.status, fields, body, time.monotonic() - started)
    finally:
        connection.close()


def judge(check: Mapping[str, Any], answer: Answer) -> str | None:
    """Return how a response fails the check, or None if it passes."""
    wanted_status = check.get("status") or 200
    if answer.status != wanted_status:
        return f"status {answer.status} instead of {wanted_status}"
    content_type = answer.headers.get("content-type", "").partition(";")[0]
    if check.get("content_type") and content_type != check["content_type"]:
        return f"content type {content_type or 'missing'} instead of {check['content_type']}"
    if check.get("contains") and check["contains"].encode() not in answer.body:
        return f"the body lacks {check['contains']!r}"
    if check.get("png") and not (
        answer.body.startswith(PNG_SIGNATURE) and answer.body.endswith(PNG_END)
    ):
        return "the body is not a complete PNG"
    for name, pattern in (check.get("header") or {}).items():
        value = answer.headers.get(name.lower(), "")
        if not re.fullmatch(pattern, value):
            return f"header {name} is {value or 'missing'} instead of {pattern}"
    return None


NO_ANSWER = "no answer"
CERTIFICATE_ERROR = "CERTIFICATE_VERIFY_FAILED"  # in the text of ssl.SSLCertVerificationError


def _unreachable(first: Mapping[str, str]) -> list[str]:
    return [address for address, problem in first.items() if problem.startswith(NO_ANSWER)]


def is_wrong(results: Iterable[Mapping[str, Any]]) -> bool:
    """Return whether the service itself fails, and not just the path through some nodes. A node's
    path is broken if its first check got no response. `results` has each node's {address, check,
    problem} entries, up to its first problem."""
    first: dict[str, str] = {}
    problems: dict[str, str] = {}
    for result in results:
        first.setdefault(result["address"], result["problem"] or "")
        if result["problem"]:
            problems[result["address"]] = result["problem"]
    off = _unreachable(first)
    # A rejected certificate is the edge's fault, and no request has reached the service.
    untrusted = [address for address in off if CERTIFICATE_ERROR in first[address]]
    if untrusted and len(off) == len(first):
        return False
    return len(off) == len(first) or any(address not in off for address in problems)


def run_check(node: str, ways: Ways, check: Mapping[str, Any], timeout: float) -> str | None:
    """Send one request and return its problem, which may be a network error, or None."""
    try:
        return judge(check, ask(node, ways, check, timeout))
    except (OSError, http.client.HTTPException) as error:
        return f"{NO_ANSWER} ({error or type(error).__name__})"


def _check_node(node: str, ways: Ways, params: Mapping[str, Any]) -> list[dict[str, Any]]:
    """Run all checks through one node, and stop at the first that keeps failing."""
    deadline = time.monotonic() + params["timeout"]
    results = []
    for check in params["checks"]:
        attempts = 0
        while True:
            attempts += 1
            problem = run_check(node, ways, check, REQUEST_TIMEOUT)
            if problem is None or time.monotonic() + PAUSE > deadline:
                break
            time.sleep(PAUSE)
        results.append(
            {
                "address": node,
                "check": check["name"],
                "attempts": attempts,
                "problem": problem,
            }
        )
        if problem:
            break
    return results


def look(params: Mapping[str, Any]) -> dict[str, Any]:
    """Run all checks through all nodes in parallel, and return the result of http_smoke.

    `params` are as in SPEC.
    """
    ways = Ways(params["port"], params.get("edge"))
    with ThreadPoolExecutor(max_workers=MAX_PARALLEL) as pool:
        nodes = ways.nodes(params["addresses"])
        answers = pool.map(lambda node: _check_node(node, ways, params), nodes)
        results = [result for node in answers for result in node]
    return outcome(results, params["port"])


def outcome(results: list[dict[str, Any]], port: int) -> dict[str, Any]:
    """Build the result of http_smoke for these entries of its `results`."""
    problems = _problems(results, port)
    if not problems:
        return {"changed": False, "results": results}
    lines = ["Not every node responds correctly:", *problems]
    if any("certificate is not valid for" in problem for problem in problems):
        lines.append("A new host gets its certificate in a run of site.yml for all stacks.")
    lines.append("Run playbooks/doctor.yml to find the cause.")
    return _failed(lines, results, is_wrong(results))


def _problems(results: Iterable[Mapping[str, Any]], port: int) -> list[str]:
    return [
        f"{_url(result['address'], port)}: {result['check']}: {result['problem']}"
        for result in results
        if result["problem"]
    ]


def _url(node: str, port: int) -> str:
    return node if node.startswith(SCHEME) else f"http://{with_port(node, port)}"


def _failed(lines: list[str], results: list[dict[str, Any]], wrong: bool) -> dict[str, Any]:
    return {
        "changed": False,
        "failed": True,
        "msg": headline(lines),
        "findings": as_lines(lines),
        "results": results,
        "wrong": wrong,
    }
