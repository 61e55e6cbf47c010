# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The questions of a plan, and the manager's answers. They are never registered or logged."""

from __future__ import annotations

import hashlib
import json
import time
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Any

from ..engine import observation
from ..engine.client import Engine
from ..engine.manager_tools import Tools
from ..model.api import Api

# The lint needs only their names, and their data are the files and records of all stacks.
ALL_CONFIGS = observation.request("/configs")


def placeholder(image: Api) -> str:
    """Return a made-up digest for an image. The manager replaces it with the real one."""
    return "sha256:" + hashlib.sha256(f"{image['name']}:{image['tag']}".encode()).hexdigest()


@dataclass(frozen=True)
class Observation:
    """The results of an ObserveCall, by tool call and by request."""

    results: dict[str, Any]
    responses: dict[str, observation.Response]
    now: float


@dataclass(frozen=True)
class ObserveCall:
    """What the controller needs to know. A tool call is the JSON of [method of Tools, *args]."""

    tool_calls: list[str]
    requests: list[str]

    def with_digests(self, images: Iterable[Api]) -> ObserveCall:
        """Replace the placeholders of these results of a look-up."""
        text = json.dumps([self.tool_calls, self.requests])
        for image in images:
            text = text.replace(placeholder(image), image["digest"])
        return ObserveCall(*json.loads(text))

    def run(self, engine: Engine, tools: Tools) -> Observation:
        """Run the tools, then send the requests. Raises ComposeError and EngineError."""
        methods: dict[str, Callable[..., Any]] = {
            "stack_config": tools.stack_config,
            "rehearse": tools.rehearse,
            "schedule_problem": tools.schedule_problem,
            "pull": tools.pull,
            "try_pull": tools.try_pull,
            "changed_files": tools.changed_files,
        }
        results, responses = {}, {}
        for call in self.tool_calls:
            method, *args = json.loads(call)
            results[call] = methods[method](*args)
        for name in self.requests:
            responses[name] = response = observation.respond(engine, name)
            if not 0 < response["status"] < 500:
                break  # without a leader, each further request would wait for its timeout
            if name == ALL_CONFIGS and response["status"] == 200:
                names = [config["Spec"]["Name"] for config in json.loads(response["text"])]
                response["text"] = json.dumps([{"Spec": {"Name": one}} for one in names])
        return Observation(results, responses, time.time())
