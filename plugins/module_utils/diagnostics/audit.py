# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Merge the nodes' CIS checks into one report, and apply the accepted exceptions."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any

from .cis import CHECKS

MESH = (
    "the routing mesh listens on all addresses of a node; the registry's port is open only to "
    "nodes, and docker_engine_firewall closes the others to all but docker_engine_published_from "
    "(default: everywhere)"
)
# The accepted problems of each check, as (regular expression, reason). The inventory and the
# services' labels can add more; any other problem fails the check.
EXCEPTIONS = {
    "1.1.2": [(".*", "these users are as good as root: check that you trust each of them")],
    "2.1": [(".*", "a rootless engine has no overlay networks, so it cannot be in a Swarm")],
    "2.2": [
        (
            ".*",
            "no task is attached to docker0: services talk in overlay networks of their "
            "own, and containers that you start by hand may need this traffic",
        )
    ],
    "2.9": [
        (
            ".*",
            "4.1 and 5.4 check the privileges of tasks; shifted user ids "
            "would break the file ownership in existing volumes",
        )
    ],
    "2.12": [(".*", "only root can open the engine's socket, and no plugin can restrict root")],
    "2.13": [
        (
            ".*",
            "where logs are sent is the operator's choice (docker_engine_config); by "
            "default they stay on the node, in bounded files",
        )
    ],
    "2.15": [(".*", "live-restore and Swarm exclude each other")],
    "2.16": [(".*", "connections from a node to its own published ports need it")],
    "4.1": [
        (
            "registry(:.*)?",
            "the registry's image runs as root and owns its volume so; it has no capabilities",
        ),
        (
            "edge_(files|socket): .*",
            "the edge's own programs read Docker's socket and hand files over as root, "
            "without other capabilities",
        ),
    ],
    "4.5": [(".*", "images are pinned to digests, which are stricter than a signed tag")],
    "4.6, 5.27": [
        (
            "registry(:.*)?",
            "the operator chooses its image, which may have no HTTP client",
        ),
        (
            "edge_(files|pages|socket): .*",
            "what the edge runs beside its proxies ends by itself where it cannot work",
        ),
    ],
    "5.2": [("[^:]*", "no AppArmor in this kernel: switch it on where the distribution has it")],
    "5.4": [("edge_files: .*: CAP_CHOWN", "the proxy, which is not root, gets its files so")],
    "5.8": [("edge_proxy: (80|443)(, (80|443))*", "HTTP and HTTPS are what the edge is for")],
    "5.14": [(".*", MESH)],
    "5.15": [
        (
            ".*",
            "on-failure never restarts a task that ended with 0, and a budget of 5 is "
            "spent by drains",
        )
    ],
    "5.29": [
        ("registry(:.*)?", "the module that makes the registry's service cannot set it"),
        ("edge_.*", "limits of memory bound the edge's processes"),
    ],
    "5.32": [
        ("edge_socket: .*", "it serves only the edge's proxies, and only the paths they need")
    ],
    "7.1": [("1", "one manager is a small cluster's choice; three survive the loss of one")],
    "7.2": [(".*", MESH)],
    "7.3": [
        (
            "ingress is not encrypted",
            "Docker creates it; its traffic is as encrypted as the clients sent it",
        ),
        ("edge_default is not encrypted", "nothing is sent through it"),
    ],
    "7.5": [
        (
            ".*",
            "a locked manager waits for its key at every boot: swarm_autolock turns that on",
        )
    ],
}


def merge(
    by_node: Mapping[str, Iterable[Mapping[str, Any]]],
    exceptions: Mapping[str, Mapping[str, str]] | None = None,
) -> list[dict[str, Any]]:
    """Merge the checks of all nodes into [{number, title, result, problems, reason}].

    `result` is pass, exception, fail or "not here". A problem of all nodes is listed once, and a
    failed check lists only unexcused problems. `exceptions` come from the inventory: {number:
    {problems: regular expression, reason}}. Raises ValueError for an exception with an unknown
    number or no reason.
    """
    known = dict(EXCEPTIONS)
    for number, own in (exceptions or {}).items():
        if number not in {check.number for check in CHECKS} or not own.get("reason"):
            raise ValueError(
                f"the exception {number!r} is of no check here, or has no reason: give "
                "{number: {problems: regular expression, reason: why}}."
            )
        known[number] = [(own.get("problems", ".*"), own["reason"]), *known.get(number, [])]
    rows: list[dict[str, Any]] = []
    answers = {node: {row["number"]: row for row in found} for node, found in by_node.items()}
    for check in CHECKS:
        nodes_with: dict[str, list[str]] = {}
        excused: dict[str, str] = {}
        applicable = 0
        for node, found in answers.items():
            excused |= found[check.number].get("excused") or {}
            problems = found[check.number]["problems"]
            applicable += problems is not None
            for problem in problems or []:
                nodes_with.setdefault(problem, []).append(node)
        reasons = {
            problem: next(
                (
                    why
                    for pattern, why in known.get(check.number, ())
                    if re.fullmatch(pattern, problem)
                ),
                excused.get(problem, ""),
            )
            for problem in nodes_with
        }
        bad = [problem for problem, why in reasons.items() if not why]
        result = "pass" if applicable else "not here"
        if nodes_with:
            result = "fail" if bad else "exception"
        rows.append(
            {
                "number": check.number,
                "title": check.title,
                "result": result,
                "problems": [
                    problem
                    if len(nodes_with[problem]) == applicable
                    else f"{', '.join(nodes_with[problem])}: {problem}"
                    for problem in bad or nodes_with
                ],
                "reason": "" if bad else "; ".join(dict.fromkeys(reasons.values())),
            }
        )
    return rows


def table(
    by_node: Mapping[str, Iterable[Mapping[str, Any]] | None],
    exceptions: Mapping[str, Mapping[str, str]] | None = None,
) -> dict[str, Any]:
    """Return the merged `rows`, their `counts`, `markdown` and `failed` checks, and the `nodes`.

    Nodes without results are left out. Raises ValueError as `merge` does.
    """
    responded = {name: checks for name, checks in by_node.items() if checks}
    rows = merge(responded, exceptions)
    results = [row["result"] for row in rows]
    return {
        "rows": rows,
        "counts": {result: results.count(result) for result in sorted(set(results))},
        "markdown": markdown(rows),
        "failed": [
            f"{row['number']} {row['title']}: {'; '.join(row['problems'])}"
            for row in rows
            if row["result"] == "fail"
        ],
        "nodes": list(responded),
    }


def markdown(rows: Iterable[Mapping[str, Any]]) -> str:
    """Render merged rows as a Markdown table."""
    lines = ["| CIS | check | result | what was seen | reason |", "|---|---|---|---|---|"]
    for row in rows:
        cells = (
            row["number"],
            row["title"],
            row["result"],
            "; ".join(row["problems"]),
            row["reason"],
        )
        lines.append("| " + " | ".join(str(cell).replace("|", "/") for cell in cells) + " |")
    return "\n".join(lines) + "\n"
