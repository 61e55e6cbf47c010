"""What a released version deployed keeps its tasks until the update that we name.

That version's own code renders and records the stacks, and Docker's client makes their specs.
"""

import base64
import importlib
import json
import shutil
import subprocess
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import rehearsal
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import waiting
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.stored import RELEASE_LABEL
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import objects

PROJECT = Path(__file__).resolve().parents[3]
RELEASED = ["a54c0fa1", pytest.param("1f23ccce", marks=pytest.mark.extended)]
# This relay lacks only the wait during a pause. That needs no command: the first release with a
# pause updates the relay beforehand.
UNANNOUNCED = {("released_a54c0fa1", "monitoring"): {"edge-relay"}}
DOCKER = shutil.which("docker")
NOTES = PROJECT / "molecule/takeover/stacks/notes"
FORMER_PATHS = {
    "module_utils.lint.comparison": "module_utils.checks.comparison",
    "module_utils.records.history": "module_utils.release.history",
    "module_utils.stackfile.relay": "module_utils.model.relay",
    "module_utils.stackfile.routes": "module_utils.model.routes",
    "plugin_utils.stackfile.documents": "plugin_utils.documents",
    "plugin_utils.stackfile.plain_stacks": "plugin_utils.plain_stacks",
}

pytestmark = [
    pytest.mark.skipif(not DOCKER, reason="Docker's client is not installed."),
    pytest.mark.waits,
]


@dataclass(frozen=True)
class Version:
    package: str
    root: Path

    def load(self, module):
        """Import a file of the library by today's path, also from a version before its move."""
        if not (self.root / "plugins" / f"{module.replace('.', '/')}.py").exists():
            module = FORMER_PATHS[module]
        return importlib.import_module(f"{self.package}.plugins.{module}")


@dataclass(frozen=True)
class Stack:
    """`definition` has the values of the templates in definition.yml."""

    folder: Path
    definition: dict = field(default_factory=dict)
    env: dict = field(default_factory=dict)


TODAY = Version("ansible_collections.monsterstack.swarm", PROJECT)
EDGE = Path("stacks/edge")
STACKS = {
    "edge": Stack(EDGE),
    "edge behind a proxy": Stack(
        EDGE,
        {"files": ["docker-stack.yml", "behind-proxy.yml"], "profiles": ["acme"]},
        {"TRUSTED_PROXIES": "192.0.2.0/24", "RATE_LIMIT": "70", "FRAME_OPTIONS": "DENY"},
    ),
    "postgres": Stack(Path("stacks/postgres"), {"files": ["docker-stack.yml", "monitored.yml"]}),
    "monitoring": Stack(
        Path("stacks/monitoring"),
        {
            "profiles": ["grafana", "watchdog"],
            "before": ["check-rules", "check-receivers", "check-dashboards"],
        },
    ),
    "map": Stack(Path("stacks/map")),
    "application": Stack(NOTES, env={"IMAGE": "notes:1"}),
    "sticky sessions": Stack(
        NOTES,
        {"routes": [{"host": "example.org", "service": "web", "port": 80, "sticky": True}]},
        {"IMAGE": "notes:1"},
    ),
}


@pytest.fixture(scope="module", params=RELEASED)
def earlier(request, tmp_path_factory):
    commit, package = request.param, f"released_{request.param}"
    root = tmp_path_factory.mktemp("released")
    git = ["git", "-c", "safe.directory=*", "-C", PROJECT, "archive", f"--prefix={package}/"]
    packed = subprocess.run([*git, commit, "plugins", "stacks"], capture_output=True, check=False)
    if packed.returncode:
        pytest.skip(f"this checkout's history does not reach back to {commit}.")
    subprocess.run(["tar", "-x", "-C", root], input=packed.stdout, check=True)
    with pytest.MonkeyPatch.context() as patch:
        patch.syspath_prepend(root)
        yield Version(package, root / package)


def definition_of(folder, given):
    own = yaml.safe_load((folder / "definition.yml").read_text())["stack_definition"]
    for entry in own.get("config_folders", ()):
        if "{{" in entry["folder"]:
            entry["folder"] = "postgres" if "postgres" in entry["folder"] else ""
    for route in own.get("routes", ()):
        route["host"] = f"{route['service']}.example.org"
    return {key: value for key, value in own.items() if not isinstance(value, str)} | given


def as_argument(plain_stacks, definition):
    """Return a definition as this version of plain_stacks takes it; earlier ones take the data."""
    is_typed = hasattr(plain_stacks, "Definition")
    return plain_stacks.Definition.of(definition) if is_typed else definition


class Swarm:
    """The services and configs of one stack, behind the reading half of the engine's API."""

    def __init__(self):
        self.services, self.configs, self.draft = [], {}, {}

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

    def compare(self, version, stack, defer=True):
        folder, name = version.root / stack.folder, stack.folder.name
        definition = definition_of(folder, stack.definition)
        plain = version.load("plugin_utils.stackfile.plain_stacks")
        read = plain.read(folder, as_argument(plain, definition), stack.env).read
        assert read.findings == []
        configs = objects.full_names(name, read.configs, "key", None, "config")
        for short, full in configs.items():
            self.store(full, objects.content_bytes(read.configs[short]))
        routes = version.load("module_utils.stackfile.routes")
        self.draft = read.document
        text = version.load("plugin_utils.stackfile.documents").complete_stack(
            read.document,
            configs=configs,
            routes=routes.labels_of(name, definition.get("routes", ())),
            as_text=True,
        )
        values = plain.values_of(version.root / EDGE, as_argument(plain, {}), {})
        comparison = version.load("module_utils.lint.comparison")
        options = comparison.Options(
            name,
            text,
            jobs=definition.get("before", ()),
            edge=asdict(version.load("module_utils.stackfile.relay").Edge.of(values, True)),
            defer=defer,
            move=comparison.Move.SAFE if defer else comparison.Move.ALL,
        )
        return comparison.compare(self, options, DOCKER)[0]

    def release(self, version, stack, defer=True):
        found, name = self.compare(version, stack, defer), stack.folder.name
        if not found.deploy_needed:
            return found
        secrets = [one["name"] for one in found.compose.get("secrets", {}).values()]
        coming = {"secrets": secrets, "configs": list(self.configs)}
        specs = rehearsal.rehearsed(DOCKER, self, name, found.text, coming)
        for spec in specs.values():
            spec["Mode"].get("Replicated", {}).setdefault("Replicas", 1)  # the engine's default
        self.services = [{"ID": k, "Version": {"Index": 1}, "Spec": v} for k, v in specs.items()]
        records, number = version.load("module_utils.records.history"), len(self.configs) + 1
        about = {"tag": "1", "verdict": "converged", "who": "", "when": "", "secrets": secrets}
        running = records.running_state(self.services, name)
        record = records.make_record(number, name, running, found.compose, None, **about)
        self.store(f"release{number}", json.dumps(record).encode(), {RELEASE_LABEL: ""})
        return found

    def tasks(self):
        return {one["ID"].partition("_")[2]: one["Spec"]["TaskTemplate"] for one in self.services}

    def waiting_for_the_doctor(self):
        facts = next(iter(waiting.service_facts(self.services).values()))
        return waiting.services(self.draft, facts["services"])


def deployed(version, stack):
    swarm = Swarm()
    swarm.release(version, stack)
    return swarm


@pytest.mark.parametrize("stack", STACKS.values(), ids=STACKS)
def test_a_takeover_keeps_all_tasks_and_the_named_update_applies_everything(earlier, stack):
    swarm, fresh = deployed(earlier, stack), deployed(TODAY, stack).tasks()
    before = swarm.tasks()
    outdated = sorted(name for name in before if before[name] != fresh[name])
    for name in UNANNOUNCED.get((earlier.package, stack.folder.name), ()):
        outdated.remove(name)

    first = swarm.release(TODAY, stack)
    assert swarm.tasks() == before
    assert not first.deploy_needed, first.plan_lines  # a release would run hooks and migrations
    assert first.waiting == swarm.waiting_for_the_doctor() == outdated

    assert swarm.release(TODAY, stack, defer=False).waiting == []
    assert swarm.tasks() == fresh
    assert swarm.waiting_for_the_doctor() == []
    assert not swarm.compare(TODAY, stack).deploy_needed


def test_a_new_image_brings_the_waiting_changes_of_its_service(earlier):
    swarm, stack = deployed(earlier, STACKS["application"]), Stack(NOTES, env={"IMAGE": "notes:2"})
    assert swarm.release(TODAY, stack).waiting == ["postgres-proxy"]
    assert swarm.waiting_for_the_doctor() == ["postgres-proxy"]
    assert swarm.tasks()["web"] == deployed(TODAY, stack).tasks()["web"]


def test_a_new_extension_is_released_without_new_tasks(earlier):
    swarm = deployed(earlier, STACKS["application"])
    before, main = swarm.tasks(), {"services": ["web", "migrate"], "extensions": ["vector"]}
    stack = replace(STACKS["application"], definition={"databases": {"main": main}})
    assert swarm.release(TODAY, stack).deploy_needed
    assert swarm.tasks() == before
    assert not swarm.compare(TODAY, stack).deploy_needed


def test_every_variable_of_the_edge_still_applies_at_once(earlier):
    stack = STACKS["edge behind a proxy"]
    old, new = deployed(earlier, stack), deployed(TODAY, stack)
    plain = TODAY.load("plugin_utils.stackfile.plain_stacks")
    values = plain.values_of(PROJECT / EDGE, as_argument(plain, {}), stack.env)
    del values["NODES"]  # Swarm changes a placement in place
    for variable, value in values.items():
        changed = replace(stack, env={**stack.env, variable: f"1{value}"})
        affected = new.compare(TODAY, changed).with_action("changed")
        assert not {*affected} & {*old.compare(TODAY, changed).waiting}, variable
