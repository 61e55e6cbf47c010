# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluates a smoke test without the nodes that went down after preflight."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from typing import Any

from ..engine.secure import SCHEME
from ..model.api import Api
from . import smoke


def has_unanswered(result: Api) -> bool:
    """Return whether a request of this result of http_smoke got no response."""
    problems = (one["problem"] or "" for one in result.get("results", ()))
    return any(problem.startswith(smoke.NO_ANSWER) for problem in problems)


def down_nodes(nodes: Iterable[Api], hosts: Mapping[str, str]) -> list[str]:
    """Return the inventory names of the `nodes` that are down; `hosts` has them by host name.

    A reinstalled machine may be listed twice, and is down only if both nodes are.
    """
    states: dict[str, set[str]] = {}
    for node in nodes:
        states.setdefault(node["hostname"], set()).add(node["status"])
    return [name for hostname, name in hosts.items() if states.get(hostname) == {"down"}]


def without_nodes(result: Api, options: Api, down: Collection[str]) -> dict[str, Any]:
    """Return http_smoke's result without the requests that the nodes `down` did not respond to.

    `options` are the test's, in which `nodes` has the inventory names of `addresses` and `inside`.
    A test that no other node took part in has checked nothing, and stays failed.
    """
    addresses = {
        address
        for key in ("addresses", "inside")
        if len(options[key]) == len(options["nodes"])
        for name, address in zip(options["nodes"], options[key])
        if name in down
    }
    lost = {
        entry["address"]
        for entry in result["results"]
        if entry["address"].removeprefix(SCHEME) in addresses
        and (entry["problem"] or "").startswith(smoke.NO_ANSWER)
    }
    rest = [one for one in result["results"] if one["address"] not in lost]
    return smoke.outcome(rest, int(options["port"])) if lost and rest else dict(result)
