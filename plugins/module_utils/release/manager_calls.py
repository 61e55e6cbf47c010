# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The two calls of the module _release_plan. They are never registered or logged."""

from __future__ import annotations

import json
import time
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from ..engine import observation, private_files, startup_file
from ..engine.client import Engine
from ..engine.manager_tools import Tools
from . import staging

# The lint needs only their names, and their data are the files and records of all stacks.
ALL_CONFIGS = observation.request("/configs")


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

    def run(self, engine: Engine, tools: Tools) -> Observation:
        """Run the tools, then send the requests. Raises ComposeError and EngineError."""
        results, responses = {}, {}
        for call in self.tool_calls:
            method, *args = json.loads(call)
            results[call] = getattr(tools, method)(*args)
        for name in self.requests:
            responses[name] = response = observation.respond(engine, name)
            if not 0 < response["status"] < 500:
                break  # without a leader, each further request would wait for its timeout
            if name == ALL_CONFIGS and response["status"] == 200:
                names = [config["Spec"]["Name"] for config in json.loads(response["text"])]
                response["text"] = json.dumps([{"Spec": {"Name": one}} for one in names])
        return Observation(results, responses, time.time())


@dataclass
class StageCall:
    """What must exist before a deployment. `names` and `contents` are by kind and short name."""

    stack: str
    encryption: bool
    names: dict[str, dict[str, str]]
    networks: list[str] = field(default_factory=list)
    contents: dict[str, dict[str, Any]] = field(default_factory=dict, repr=False)
    files: dict[str, str] = field(default_factory=dict, repr=False)  # texts by path
    cache: dict[str, str] = field(default_factory=dict, repr=False)  # startup files by folder

    @property
    def has_work(self) -> bool:
        return bool(self.networks or any(self.contents.values()) or self.files)

    def without_existing(self, engine: Engine) -> StageCall:
        """Leave out the networks and configs that Swarm has, which may save the whole call."""
        if not (self.networks or self.contents.get("config")):
            return self
        networks = {network["Name"] for network in engine.get("/networks")}
        stored = {config["Spec"]["Name"] for config in engine.get("/configs")}
        names, given = self.names["config"], self.contents.get("config", {})
        configs = {name: given[name] for name in given if names[name] not in stored}
        missing = [name for name in self.networks if name not in networks]
        return replace(self, networks=missing, contents={**self.contents, "config": configs})

    def run(self, engine: Engine) -> bool:
        """Do the work, and return whether there was any. Raises EngineError and OSError."""
        done: list[object] = []
        if self.networks:
            done += staging.create_networks(engine, self.networks, self.encryption)
        for kind, contents in self.contents.items():
            if contents:
                done += staging.create_objects(engine, self.stack, kind, self.names[kind], contents)
        done += [private_files.ensure(Path(path), text) for path, text in self.files.items()]
        for folder, source in self.cache.items():
            startup_file.install(Path(folder), source)
        return any(done)
