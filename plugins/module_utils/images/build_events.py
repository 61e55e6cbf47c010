# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Turns a build's log into progress messages."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field

from ..engine import progress
from ..model.detail import Detail

SLOW_STEP_SECONDS = 3.0
# These match BuildKit's plain progress, but not a step's own output, which begins with a time. An
# instruction's arguments are left out, because BuildKit expands build arguments in them.
STEP = re.compile(r"#(\d+) \[(?:(\S+) )?(?:\S+ )* *(\d+/\d+)\] ([A-Z]+)\b")
DONE = re.compile(r"#(\d+) DONE ([\d.]+)s$")
EXPORT = re.compile(r"#\d+ (?:\[(\S+)\] )?exporting to image$")


@dataclass
class Build:
    """Reads the log of `docker buildx bake`; `names` are the images' names by bake's targets."""

    names: Mapping[str, str]
    _steps: dict[str, str] = field(default_factory=dict)
    _printed: set[str] = field(default_factory=set)

    def report(self, line: str) -> None:
        """Send what a line of the log means to the controller."""
        event, status = self.read(line)
        if event:
            progress.event(Detail(event))
        if status:
            progress.status(status)

    def read(self, line: str) -> tuple[str, str]:
        """Return the event and the status for a line of the log. Each may be empty."""
        if found := STEP.match(line):
            self._steps[found[1]] = f"{self._image(found[2])}: step {found[3]} ({found[4]})"
            return "", f"building {self._steps[found[1]]}"
        if found := EXPORT.match(line):
            name = self._image(found[1])
            return self._once(name, f"{name}: built, pushing"), f"pushing {name}"
        found = DONE.match(line)
        if found and found[1] in self._steps and float(found[2]) >= SLOW_STEP_SECONDS:
            return self._once(found[1], f"{self._steps[found[1]]} took {float(found[2]):.0f} s"), ""
        return "", ""

    def _image(self, target: str | None) -> str:
        """Return a target's image name. Bake's log names no target if there is only one."""
        return self.names.get(target or "") or ", ".join(self.names.values())

    def _once(self, key: str, text: str) -> str:
        """Return `text` only once per key, because BuildKit repeats an interrupted step's lines."""
        new = key not in self._printed
        self._printed.add(key)
        return text if new else ""
