"""Which of many cases run on machines: a sample that its seed reproduces."""

from __future__ import annotations

import random
from collections.abc import Iterable

ALL = "all"


def left_out(cases: Iterable[tuple[str, str, int]], seed: str) -> set[str]:
    """The names of the cases that do not run. A case is (name, group, how many of the group run).

    Each group draws for itself, so a selection of tests does not change what a seed means.
    """
    groups: dict[tuple[str, int], list[str]] = {}
    for name, group, count in cases if seed != ALL else ():
        groups.setdefault((group, count), []).append(name)
    return {
        name
        for (group, count), names in groups.items()
        for name in random.Random(f"{seed} {group}").sample(sorted(names), len(names))[count:]
    }
