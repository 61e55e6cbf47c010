# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Send a stack's smoke tests from a manager, with the new images and then with production's."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from ..probe import filtered, smoke
from .rehearsal import SmokeTest

SECONDS = 10  # for each test, whose service has converged already


class SmokeTests:
    """`options` are those of smoke.look. `keep` renews the run's locks."""

    def __init__(self, options: Mapping[str, Any], keep: Callable[[], None]) -> None:
        self._options, self._keep = options, keep
        self._checks = list(options.get("checks") or ())
        self._targets: list[list[str]] = [[] for _check in self._checks]

    def note_targets(self) -> None:
        """Find where each test passes now. A node may lack the port, or be closed to this one."""
        for check, targets in zip(self._checks, self._targets):
            results = self._results(self._options, check)
            targets[:] = [result["address"] for result in results if not result["problem"]]

    def repeat(self) -> list[SmokeTest]:
        """Send each test to the targets where it has passed."""
        tests = []
        for check, targets in zip(self._checks, self._targets):
            results = self._results(filtered.narrowed(self._options, targets), check)
            problem = next((result["problem"] for result in results if result["problem"]), "")
            expects_success = 200 <= int(check.get("status") or 200) < 300
            tests.append(SmokeTest(check["name"], problem, bool(targets), expects_success))
        return tests

    def _results(self, options: Mapping[str, Any], check: Any) -> list[dict[str, Any]]:
        self._keep()
        # smoke.look stops at the first test that fails, so it gets one at a time.
        return list(smoke.look({**options, "checks": [check], "timeout": SECONDS})["results"])
