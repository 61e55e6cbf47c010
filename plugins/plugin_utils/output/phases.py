# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tracks which phase a first site.yml is in."""

from collections.abc import Collection

# The phases after preflight, by the tag of their tasks, in the order of site.yml.
TITLES = {
    "docker_engine": "Docker Engine",
    "swarm": "swarm",
    "registry": "registry",
    "shared_storage": "shared storage",
    "virtual_address": "virtual IP",
    "stack": "images and stacks",
    "volume_backup": "backups",
}
FACT = "__phases"  # site.yml sets this fact to the tags of the phases that will run.


class Phases:
    """The phases of one run. They begin in order, because a task may have a later phase's tag."""

    def __init__(self, tags: Collection[str] = ()) -> None:
        self._tags = [tag for tag in TITLES if tag in tags]
        self._current = 0

    def overview(self) -> str:
        """Return the line that lists all phases."""
        titles = (f"{number} {TITLES[tag]}" for number, tag in enumerate(self._tags, 1))
        return f"Creating a new cluster. Phases: {', '.join(titles)}."

    def enter(self, task_tags: Collection[str]) -> str | None:
        """Return the heading of the phase that a task with these tags begins, if it begins one."""
        for number, tag in enumerate(self._tags, 1):
            if tag in task_tags and number == self._current + 1:
                self._current = number
                return f"Phase {number} of {len(self._tags)}: {TITLES[tag]}"
        return None
