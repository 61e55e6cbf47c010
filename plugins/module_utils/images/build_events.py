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
END = re.compile(r"#(\d+) (?:DONE ([\d.]+)s|CACHED|CANCELED|ERROR: .*)$")
EXPORT = re.compile(r"#(\d+) (?:\[(\S+)\] )?exporting to image$")
PUSH = re.compile(r"#(\d+) pushing layers\b")


@dataclass
class Build:
    """Reads the log of `docker buildx bake`; `names` are the images' names by bake's targets."""

    names: Mapping[str, str]
    _steps: dict[str, str] = field(default_factory=dict)
    _exports: dict[str, str] = field(default_factory=dict)
    _running: dict[str, str] = field(default_factory=dict)  # each status by BuildKit's number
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
        event = ""
        if found := STEP.match(line):
            self._steps[found[1]] = f"{self._image(found[2])}: step {found[3]} ({found[4]})"
            self._running[found[1]] = f"building {self._steps[found[1]]}"
        elif found := EXPORT.match(line):
            name = self._exports[found[1]] = self._image(found[2])
            self._running.setdefault(found[1], f"exporting {name}")
            event = self._once(name, f"{name}: built")
        elif (found := PUSH.match(line)) and found[1] in self._exports:
            self._running[found[1]] = f"pushing {self._exports[found[1]]}"
        elif (found := END.match(line)) and self._running.pop(found[1], None):
            if found[1] in self._steps and float(found[2] or 0) >= SLOW_STEP_SECONDS:
                text = f"{self._steps[found[1]]} took {float(found[2]):.0f} s"
                event = self._once(found[1], text)
        else:
            return "", ""
        return event, self._status()

    def _status(self) -> str:
        """Bake builds all images at once, so one's export says nothing about the others."""
        steps = [text for number, text in self._running.items() if number in self._steps]
        left = [name for name in self.names.values() if name not in self._exports.values()]
        waiting = [f"building {', '.join(left)}"] if left else []
        return next(
            iter([*reversed(steps), *self._running.values(), *waiting]), "finishing the build"
        )

    def _image(self, target: str | None) -> str:
        """Return a target's image name. Bake's log names no target if there is only one."""
        return self.names.get(target or "") or ", ".join(self.names.values())

    def _once(self, key: str, text: str) -> str:
        """Return `text` only once per key, because BuildKit repeats an interrupted step's lines."""
        new = key not in self._printed
        self._printed.add(key)
        return text if new else ""
