"""Which of many cases run on machines: each run takes the next ones of every group."""

from __future__ import annotations

import os
import random
from collections.abc import Iterable

import pytest

ALL = "all"


def left_out(cases: Iterable[tuple[str, str, int]], seed: int) -> set[str]:
    """Return the cases that do not run. A case is (name, group, how many of the group run).

    The next seed continues in each group where this one stops.
    """
    groups: dict[tuple[str, int], list[str]] = {}
    for name, group, count in cases:
        groups.setdefault((group, count), []).append(name)
    return {
        name
        for (_group, count), names in groups.items()
        for position, name in enumerate(sorted(names))
        if (position - seed * count) % len(names) >= count
    }


def take_seed(config: pytest.Config, selection: str, advance: bool) -> int:
    """Return the number in SEED, or the next one that pytest's cache has for this selection."""
    given = os.environ.get("SEED", "")
    if given.isdecimal():
        return int(given)
    if given not in ("", ALL):
        raise pytest.UsageError(f"SEED={given}: give a number, or {ALL}.")
    # With a fixed start, every fresh checkout would run the same sample.
    seed = random.randrange(10_000)
    if cache := getattr(config, "cache", None):
        key = f"seeds/{selection}"
        seed = cache.get(key, seed)
        cache.set(key, seed + advance)
    return seed
