# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Copy the samples of a probe on a host to a folder on the controller.

Readers of that folder need not know where the probe runs.
"""

import json
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

from ansible.errors import AnsibleError

from ...module_utils.engine.waiting import wait_until
from ...module_utils.probe.files import ProbeFolder, alive, identity, this_process

# How often the samples are fetched within a lease: every 5 s of 60.
FETCHES = 12
POLL_SECONDS = 0.1


@dataclass(frozen=True)
class Relay:
    """Fetches samples from the host `name` until its probe ends.

    `ask` runs the module there. If it raises AnsibleError for an unreachable host, the relay
    retries, and the host keeps the samples meanwhile.
    """

    folder: ProbeFolder
    name: str
    lease: float
    ask: Callable[[Mapping[str, Any]], Mapping[str, Any]]

    def work(self, owner: int, begun: Mapping[str, Any], began_at: float) -> None:
        """Relay samples until the probe ends or the process `owner` exits.

        `begun` is the module's first result, received at `began_at` by the controller's clock.
        """
        head = {
            "started": began_at - float(begun["age"]),
            **this_process(),
            "owner": identity(owner),
            "asked_from": self.name,
        }
        problem = ""
        try:
            with self.folder.samples_file.open("w", encoding="utf-8", buffering=1) as out:
                out.write(json.dumps(head) + "\n")
                problem = self._fetch(owner, begun, out.write)
        except BaseException as error:
            problem = f"its samples were not fetched completely ({error!r})"
            raise
        finally:
            self.folder.end(problem)

    def _fetch(self, owner: int, begun: Mapping[str, Any], write: Callable[[str], Any]) -> str:
        """Copy samples until the probe ends, and return its error or an empty string."""
        place, offset = str(begun["place"]), int(begun["offset"])
        give_up: float | None = None
        while True:
            self._wait(owner)
            if not alive(owner):
                return "its playbook is gone"
            end = self.folder.is_to_end()
            response, why = self._read(place, offset, end)
            if why is None:
                write(str(response["text"]))
                offset, give_up = int(response["offset"]), None
                if response["ended"]:
                    self._read(place, offset, end, forget=True)
                    return str(response["problem"])
            elif end:
                give_up = give_up or time.monotonic() + self.lease
                if time.monotonic() > give_up:
                    return f"{why}; its last samples were not fetched"

    def _wait(self, owner: int) -> None:
        """Wait until the next fetch is due, or the probe is asked to stop."""
        seconds = self.lease / FETCHES
        wait_until(lambda: self.folder.is_to_end() or not alive(owner), seconds, POLL_SECONDS)

    def _read(
        self, place: str, offset: int, end: bool, forget: bool = False
    ) -> tuple[Mapping[str, Any], str | None]:
        """Return (response, None), or ({}, the reason why the request failed)."""
        asked = {"state": "read", "place": place, "offset": offset, "end": end, "forget": forget}
        try:
            response = self.ask(asked)
        except AnsibleError as error:
            time.sleep(POLL_SECONDS)
            return {}, f"the host does not respond ({error})"
        if response.get("failed") or "ended" not in response:
            time.sleep(POLL_SECONDS)
            return {}, f"the host did not send its samples ({response.get('msg') or 'no reason'})"
        return response, None
