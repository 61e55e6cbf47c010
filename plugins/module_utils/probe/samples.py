# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate the probe's samples: statistics, the report, and the verdict on a canary."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass
from typing import Any

from ..engine.secure import SCHEME


@dataclass(frozen=True)
class Sample:
    """The result of one request. `problem` is empty if the response was correct.

    `version` is the response's X-Version, or empty. `reopened` means that a kept connection, or any
    connection to the edge, broke before the response began, and that the request was repeated as
    browsers do (RFC 9112, 9.3.1).
    """

    at: float
    node: str
    kept: bool
    seconds: float
    kind: str = "ok"
    problem: str = ""
    version: str = ""
    reopened: bool = False


def percentile(values: Sequence[float], share: float) -> float | None:
    """Return the nearest-rank percentile; `share` is from 0 to 1."""
    if not values:
        return None
    ordered = sorted(values)
    rank = max(1, -(-len(ordered) * round(share * 1000) // 1000))
    return ordered[min(rank, len(ordered)) - 1]


def longest_gap(samples: Iterable[Sample]) -> float:
    """Return the most seconds between the starts of two consecutive successful requests."""
    ordered = sorted(samples, key=lambda sample: sample.at)
    good = [sample.at for sample in ordered if sample.kind == "ok"]
    if not ordered:
        return 0.0
    # An outage at either end counts too.
    marks = [ordered[0].at, *good, ordered[-1].at]
    return max(after - before for before, after in zip(marks, marks[1:]))


def summarise(samples: Sequence[Sample], started: float = 0.0) -> dict[str, Any]:
    """Return the probe's report. `started` is the Unix time of the first request.

    {requests, failed, by_kind{kind: count}, by_node{node: {requests, failed}},
    by_connection{fresh|kept: {requests, failed}}, failed_by_version{version: count}, reopened,
    seconds{p50, p95, p99, max} of correct responses or null, versions[{version, first, last,
    requests}], longest_gap, duration, started, failures[{at, node, kept, kind, problem, version}]
    (the first 50 of each kind through each node)}. All times are seconds after the start.
    """
    ordered = sorted(samples, key=lambda sample: sample.at)
    bad = [sample for sample in ordered if sample.kind != "ok"]
    right = [sample.seconds for sample in ordered if sample.kind == "ok"]
    latency = {
        name: _rounded(percentile(right, share))
        for name, share in (("p50", 0.5), ("p95", 0.95), ("p99", 0.99), ("max", 1.0))
    }
    versions: dict[str, dict[str, Any]] = {}
    for sample in ordered:
        if sample.version:
            entry = versions.setdefault(
                sample.version,
                {"version": sample.version, "first": round(sample.at, 2), "last": 0, "requests": 0},
            )
            entry["last"] = round(sample.at, 2)
            entry["requests"] += 1
    return {
        "requests": len(ordered),
        "failed": len(bad),
        "by_kind": _count(sample.kind for sample in bad),
        "by_node": _shares(ordered, lambda sample: sample.node),
        "by_connection": _shares(ordered, lambda sample: "kept" if sample.kept else "fresh"),
        "failed_by_version": _count(sample.version for sample in bad),
        "reopened": sum(sample.reopened for sample in ordered),
        "seconds": latency,
        "versions": list(versions.values()),
        "longest_gap": round(longest_gap(ordered), 2),
        "duration": round(ordered[-1].at, 2) if ordered else 0.0,
        "started": started,
        "failures": [
            {
                key: value
                for key, value in asdict(sample).items()
                if key in ("at", "node", "kept", "kind", "problem", "version")
            }
            for sample in _few_of_each(bad, 50)
        ],
    }


def _few_of_each(bad: Iterable[Sample], most: int) -> list[Sample]:
    """Keep `most` failures per kind and node, so that a dead node cannot hide other failures."""
    seen: dict[tuple[str, str], int] = {}
    chosen: list[Sample] = []
    for sample in bad:
        key = (sample.kind, sample.node)
        seen[key] = seen.get(key, 0) + 1
        if seen[key] <= most:
            chosen.append(sample)
    return chosen


def _rounded(value: float | None) -> float | None:
    return None if value is None else round(value, 4)


def _count(words: Iterable[str]) -> dict[str, int]:
    counts: dict[str, int] = {}
    for word in words:
        counts[word] = counts.get(word, 0) + 1
    return dict(sorted(counts.items()))


def _shares(samples: Iterable[Sample], key: Callable[[Sample], str]) -> dict[str, dict[str, int]]:
    shares: dict[str, dict[str, int]] = {}
    for sample in samples:
        share = shares.setdefault(key(sample), {"requests": 0, "failed": 0})
        share["requests"] += 1
        share["failed"] += sample.kind != "ok"
    return dict(sorted(shares.items()))


def lines(report: Mapping[str, Any]) -> list[str]:
    """Format a report for the terminal."""
    if not report["requests"]:
        return ["probe: no request was sent"]
    took = report["seconds"]
    times = (
        "  ".join(f"{name} {took[name] * 1000:.0f} ms" for name in ("p50", "p95", "p99", "max"))
        if took["p50"] is not None
        else "no correct response"
    )
    text = [
        f"probe: {report['requests']} requests in {report['duration']:.0f} s, "
        f"{report['failed']} failed; {times}; longest gap {report['longest_gap']:.1f} s",
    ]
    for entry in report["versions"]:
        text.append(
            f"  version {entry['version']}: {entry['requests']} responses"
            f" from {entry['first']:.1f} s"
            f" to {entry['last']:.1f} s"
        )
    if report["reopened"]:
        text.append(f"  {report['reopened']} kept connections had been closed and were reopened")
    for kind, count in report["by_kind"].items():
        first = next(f for f in report["failures"] if f["kind"] == kind)
        nodes = sorted({f["node"] for f in report["failures"] if f["kind"] == kind})
        text.append(
            f"  failed: {count} x {kind} through {', '.join(nodes)}, the first after "
            f"{first['at']:.1f} s: {first['problem']}"
        )
    return text


def verdict(
    samples: Sequence[Sample], version: str, seconds: float, max_failures: int = 0
) -> tuple[str, str]:
    """Evaluate the samples taken during a canary, and return (bad, good or waiting; reason).

    The canary is bad after more than `max_failures` failures, and good once `version` has responded
    for `seconds`.
    """
    bad = [sample for sample in samples if sample.kind != "ok"]
    if len(bad) > max_failures:
        by_canary = sum(sample.version == version for sample in bad)
        first = min(bad, key=lambda sample: sample.at)
        return "bad", (
            f"{len(bad)} of {len(samples)} requests failed, {by_canary} of them with a response "
            f"from {version}; the first: {first.problem}"
        )
    seen = [sample.at for sample in samples if sample.version == version]
    latest = max((sample.at for sample in samples), default=0.0)
    if seen and latest - min(seen) >= seconds:
        return (
            "good",
            f"{len(seen)} responses by {version} in {latest - min(seen):.0f} s, none wrong",
        )
    return "waiting", f"{len(seen)} responses by {version} so far"


# The kinds of failure in which no response arrived.
_NO_RESPONSE = frozenset({"timeout", "refused", "reset", "unreachable", "overload"})


def is_unheard(samples: Sequence[Sample]) -> bool:
    """Return whether no request got a response, which suggests a blocked network path."""
    return bool(samples) and all(sample.kind in _NO_RESPONSE for sample in samples)


def from_first_response(nodes: Iterable[str]) -> Callable[[Sample], bool]:
    """Return a filter for the samples of a port that these nodes are about to open.

    Requests to a node count from the first one that gets a response, right or wrong. Those to the
    edge always count.
    """
    opened = {node: math.inf for node in nodes if not node.startswith(SCHEME)}

    def counts(sample: Sample) -> bool:
        if sample.node in opened and sample.kind not in _NO_RESPONSE:
            opened[sample.node] = min(opened[sample.node], sample.at)
        # Compare send times: an earlier request may time out after the first response.
        return sample.at >= opened.get(sample.node, 0.0)

    return counts
