"""Releases of a bundled stack, whose service specs Docker's client makes."""

import base64
import json
import shutil
from dataclasses import asdict, dataclass, field
from pathlib import Path

import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.comparison import (
    cluster as comparison,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import rehearsal
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import history
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.stored import RELEASE_LABEL
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
    objects,
    relay,
    routes,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import plain_stacks
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.documents import (
    complete_stack,
)

PROJECT = Path(__file__).resolve().parents[3]
DOCKER = shutil.which("docker")


@dataclass(frozen=True)
class Stack:
    """`definition` has the values of the templates in definition.yml."""

    folder: Path
    definition: dict = field(default_factory=dict)
    env: dict = field(default_factory=dict)


def definition_of(folder, given):
    own = yaml.safe_load((folder / "definition.yml").read_text())["stack_definition"]
    for entry in own.get("config_folders", ()):
        if "{{" in entry["folder"]:
            entry["folder"] = "postgres" if "postgres" in entry["folder"] else ""
    for route in own.get("routes", ()):
        route["host"] = f"{route['service']}.example.org"
    return {key: value for key, value in own.items() if not isinstance(value, str)} | given


class Swarm:
    """The services and configs of one stack, behind the reading half of the engine's API."""

    def __init__(self):
        self.services, self.configs = [], {}

    def get(self, path, **_query):
        if path.startswith("/distribution/"):
            return {"Descriptor": {"digest": f"sha256:{'1' * 64}"}}
        configs = [{"Spec": spec} for spec in self.configs.values()]
        return {"/services": self.services, "/configs": configs}.get(path, [])

    def forward(self, _method, path):
        found = {"Swarm": {"ControlAvailable": True}, "Scope": "swarm"}
        is_object = path.endswith("/info") or "/networks/" in path
        return json.dumps(found if is_object else []).encode(), {"api-version": "1.45"}

    def store(self, name, data, labels=None):
        self.configs[name] = {"Name": name, "Labels": labels, "Data": base64.b64encode(data)}

    def compare(self, stack):
        folder, name = PROJECT / stack.folder, stack.folder.name
        definition = definition_of(folder, stack.definition)
        read = plain_stacks.read(folder, Definition.of(definition), stack.env).read
        assert read.findings == []
        configs = objects.full_names(name, read.configs, "key", None, "config")
        for short, full in configs.items():
            self.store(full, objects.content_bytes(read.configs[short]))
        text = complete_stack(
            read.document,
            configs=configs,
            routes=routes.labels_of(name, definition.get("routes", ())),
            as_text=True,
        )
        values = plain_stacks.values_of(PROJECT / "stacks/edge", Definition(), {})
        options = comparison.Options(
            name,
            text,
            jobs=definition.get("before", ()),
            edge=asdict(relay.Edge.of(values, True)),
        )
        return comparison.compare(self, options, DOCKER)[0]

    def release(self, stack):
        found, name = self.compare(stack), stack.folder.name
        if not found.deploy_needed:
            return found
        secrets = [one["name"] for one in found.compose.get("secrets", {}).values()]
        coming = {"secrets": secrets, "configs": list(self.configs)}
        specs = rehearsal.rehearsed(DOCKER, self, name, found.text, coming)
        for spec in specs.values():
            spec["Mode"].get("Replicated", {}).setdefault("Replicas", 1)  # the engine's default
        self.services = [{"ID": k, "Version": {"Index": 1}, "Spec": v} for k, v in specs.items()]
        number = len(self.configs) + 1
        about = {"tag": "1", "verdict": "converged", "who": "", "when": "", "secrets": secrets}
        running = history.running_state(self.services, name)
        record = history.make_record(number, name, running, found.compose, None, **about)
        self.store(f"release{number}", json.dumps(record).encode(), {RELEASE_LABEL: ""})
        return found


def deployed(stack):
    swarm = Swarm()
    swarm.release(stack)
    return swarm
