# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the module _release_act stages. The call has secrets, so nothing registers or logs it."""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from ..engine import private_files
from ..engine.client import Engine
from . import staging


@dataclass
class StageCall:
    """What must exist before a deployment. `names` and `contents` are by kind and short name."""

    stack: str
    encryption: bool
    names: dict[str, dict[str, str]]
    networks: list[str] = field(default_factory=list)
    contents: dict[str, dict[str, Any]] = field(default_factory=dict, repr=False)
    files: dict[str, str] = field(default_factory=dict, repr=False)  # texts by path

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
        return any(done)
