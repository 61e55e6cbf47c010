# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The manager's engine and tools, for code that runs on the controller.

Each question that has no answer yet costs a module call. Callers announce the questions that they
expect, and the next call takes these along. So a wrong guess costs time, but changes no result.
"""

import json
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ...module_utils.engine.manager_tools import Tools
from ...module_utils.engine.observation import RecordedEngine, request
from ...module_utils.release.manager_calls import Observation, ObserveCall


def image_request(reference: str) -> str:
    return request(f"/images/{reference}/json")


class RemoteManager(RecordedEngine, Tools):
    """Asks each question once, through `observe`."""

    def __init__(self, observe: Callable[[ObserveCall], Observation]) -> None:
        super().__init__({}, 0.0)
        self._observe = observe
        self._results: dict[str, Any] = {}
        self._tool_calls: list[str] = []
        self._requests: list[str] = []
        self._pulls: dict[tuple[str, bool], str] = {}  # the names of the announced calls

    def expect(self, *requests: str) -> None:
        self._requests += requests

    def expect_tool(self, method: Callable[..., object], *args: object) -> str:
        """Announce a call of a method of Tools, and return the call's name."""
        self._tool_calls.append(json.dumps([method.__name__, *args]))
        return self._tool_calls[-1]

    def expect_pulls(self, references: Mapping[str, bool]) -> None:
        """Announce a call of `pull`, before the first question."""
        for wanted in references.items():
            self._pulls[wanted] = self.expect_tool(Tools.try_pull, *wanted)

    def get(self, path: str, **query: Any) -> Any:
        name = request(path, **query)
        # A server error may have ended with a leader election, so its request is sent again.
        if name not in self.responses or not 0 < self.responses[name]["status"] < 500:
            self.responses.pop(name, None)
            self._requests.insert(0, name)  # the manager stops at the first server error
            self._fetch()
        return super().get(path, **query)

    def stack_config(self, text: str) -> tuple[int, str, str]:
        code, output, error = self._run(Tools.stack_config, text)
        return code, output, error

    def rehearse(self, stack: str, text: str) -> dict[str, dict[str, Any]]:
        return dict(self._run(Tools.rehearse, stack, text))

    def schedule_problem(self, when: str, timezone: str) -> str:
        return str(self._run(Tools.schedule_problem, when, timezone))

    def pull(self, references: Mapping[str, bool]) -> dict[str, dict[str, Any]]:
        found: dict[str, dict[str, Any]] = {}
        for wanted in references.items():
            found |= self._results.get(self._pulls.get(wanted, ""), {})
        references = {name: shell for name, shell in references.items() if name not in found}
        if found and not references:
            return found
        # The lint must see the pulled images, and what other stacks have taken during the pull.
        self.responses.clear()
        self.expect(*map(image_request, references))
        return found | dict(self._run(Tools.pull, references))

    def try_pull(self, reference: str, needs_shell: bool) -> dict[str, dict[str, Any]]:
        return dict(self._run(Tools.try_pull, reference, needs_shell))

    def changed_files(self, old: str, new: str, folders: Sequence[str]) -> list[str]:
        return list(self._run(Tools.changed_files, old, new, folders))

    def _run(self, method: Callable[..., object], *args: object) -> Any:
        if (call := self.expect_tool(method, *args)) not in self._results:
            self._fetch()
        return self._results[call]

    @property
    def expected(self) -> ObserveCall:
        """The announced questions that have no answer yet."""
        calls = [call for call in dict.fromkeys(self._tool_calls) if call not in self._results]
        requests = [name for name in dict.fromkeys(self._requests) if name not in self.responses]
        return ObserveCall(calls, requests)

    def learn(self, observation: Observation) -> None:
        """Keep the answers of a call."""
        self._results |= observation.results
        self.responses |= observation.responses
        self.recorded_at = self.recorded_at or observation.now  # the first call has the snapshot

    def _fetch(self) -> None:
        self.learn(self._observe(self.expected))
