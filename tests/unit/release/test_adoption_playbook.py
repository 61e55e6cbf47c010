"""A stack that was deployed by hand is taken over: Docker's own client and our modules work here on
a swarm that only keeps what it is given."""

import base64
import copy
import http.server
import itertools
import json
import os
import re
import shutil
import socketserver
import subprocess
import threading
import urllib.parse
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.unit.function_stand_ins import CREATE, DEPLOY, LINT, PRUNE
from tests.unit.playing import needs_client
from tests.unit.stand_ins import OURS, PROJECT, Answers, Played, Stage

pytestmark = needs_client

LEGACY = PROJECT / "molecule/release/stacks/legacy"
DIGEST = "sha256:" + "ab" * 32


class Swarm(socketserver.ThreadingMixIn, socketserver.UnixStreamServer):
    """What a manager's engine answers, as far as a stack's deployment asks."""

    daemon_threads = True

    def __init__(self, path: str) -> None:
        super().__init__(path, Engine)
        self.numbers = itertools.count(1)
        self.kept: dict[str, list[dict[str, Any]]] = {
            kind: [] for kind in ("services", "secrets", "configs", "networks", "tasks", "nodes")
        }
        self.writes: list[str] = []

    def spec(self, name: str) -> dict[str, Any]:
        """A service's Spec, to be read or changed by hand."""
        return next(one["Spec"] for one in self.kept["services"] if one["Spec"]["Name"] == name)

    def keep(self, kind: str, body: dict[str, Any]) -> str:
        """As the engine keeps it: with ids for names, and with its own defaults."""
        number = f"{kind}{next(self.numbers)}"
        if kind == "networks":
            self.kept[kind].append({**body, "Id": number, "Scope": "swarm"})
            return number
        if kind == "services":
            template = body["TaskTemplate"]
            ids = {one["Name"]: one["Id"] for one in self.kept["networks"]}
            for network in template.get("Networks") or ():
                network["Target"] = ids[network["Target"]]
            template["ContainerSpec"]["Isolation"] = "default"
            template["Runtime"] = "container"
            body["EndpointSpec"]["Mode"] = "vip"
        self.kept[kind].append({"ID": number, "Version": {"Index": 1}, "Spec": body})
        return number


def has_label(item: dict[str, Any], label: str) -> bool:
    name, equals, value = label.partition("=")
    labels = (item.get("Spec") or item).get("Labels") or {}
    return labels.get(name) == value if equals else name in labels


class Engine(http.server.BaseHTTPRequestHandler):
    """The interface of such an engine."""

    protocol_version = "HTTP/1.1"
    server: Swarm

    def log_message(self, *args: Any) -> None:
        """Nobody reads it."""

    def answer(self, body: Any, status: int = 200) -> None:
        data = json.dumps(body).encode()
        self.send_response_only(status)
        self.send_header("Api-Version", "1.45")
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(data)

    def do_HEAD(self) -> None:
        self.do_GET()

    def do_GET(self) -> None:
        url = urllib.parse.urlsplit(self.path)
        path = re.sub(r"^/v1[.]\d+", "", url.path).strip("/")
        if path == "info":
            return self.answer({"Swarm": {"LocalNodeState": "active", "ControlAvailable": True}})
        if path.startswith("distribution/"):
            platforms = [{"architecture": "amd64", "os": "linux"}]
            return self.answer({"Descriptor": {"digest": DIGEST}, "Platforms": platforms})
        if path not in self.server.kept:
            return self.answer({"message": f"no {path}"}, 200 if path == "_ping" else 404)
        filters = json.loads(urllib.parse.parse_qs(url.query).get("filters", ["{}"])[0])
        found = self.server.kept[path]
        for label in filters.get("label", ()):
            found = [item for item in found if has_label(item, label)]
        return self.answer(found)

    def do_DELETE(self) -> None:
        _version, kind, number = self.path.partition("?")[0].strip("/").split("/")
        self.server.kept[kind] = [item for item in self.server.kept[kind] if item["ID"] != number]
        self.answer({})

    def do_POST(self) -> None:
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        kind = self.path.split("/")[2]
        if kind == "configs" and body["Name"] in [
            c["Spec"]["Name"] for c in self.server.kept[kind]
        ]:
            self.answer({"message": "it exists already"}, 409)
            return
        self.server.writes.append(f"{kind} {body['Name']}")
        number = self.server.keep(kind, body)
        self.answer({"ID": number, "Id": number}, 201)


@pytest.fixture
def swarm(tmp_path: Path) -> Iterator[Swarm]:
    """A swarm on which somebody has deployed the stack `legacy` by hand."""
    path = str(tmp_path / "s")
    with Swarm(path) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        shutil.copytree(LEGACY, tmp_path / "stacks/legacy")
        done = subprocess.run(
            [
                "docker",
                "-H",
                f"unix://{path}",
                "stack",
                "deploy",
                "-c",
                "docker-stack.yml",
                "legacy",
            ],
            cwd=LEGACY,
            env={**os.environ, "GREETING": "hello"},
            capture_output=True,
            text=True,
            check=False,
        )
        assert done.returncode == 0, done.stderr
        server.writes.clear()
        yield server
        server.shutdown()


def adopt(tmp_path: Path, *words: str, then: bool = False) -> Played:
    """The last play of adopt.yml and, with `then`, the release of the site.yml that comes after."""
    (*_before, last) = yaml.safe_load((PROJECT / "playbooks/adopt.yml").read_text())
    imported = PROJECT / "playbooks" / last["ansible.builtin.import_playbook"]
    wired = yaml.safe_load(imported.read_text())[0]
    taking = {**wired, "vars": {**wired["vars"], **last["vars"]}}
    common = {
        "hosts": "managers",
        "gather_facts": False,
        "vars_files": [str(PROJECT / "playbooks/vars/common.yml")],
        "module_defaults": {f"group/{OURS}.engine": {"docker_host": f"unix://{tmp_path}/s"}},
    }
    inputs = {"name": f"{OURS}.preflight", "tasks_from": "inputs.yml"}
    preflight = {"name": "As the preflight does", "ansible.builtin.import_role": inputs}
    stack = {"name": f"{OURS}.stack", "rolespec_validate": False}  # as in the role release
    file = tmp_path / "managers/legacy/compose.yml"
    seen = f"{{{{ lookup('ansible.builtin.file', '{file}', rstrip=false) | hash('sha256') }}}}"
    next_run = {
        **common,
        "tasks": [{"name": "The next site.yml", "ansible.builtin.import_role": stack}],
        "vars": {
            **wired["vars"],
            "preflight_host": {"files": {str(file): seen}},
            "images_resolved": "{{ __inputs.known }}",
            "release_recorded": False,
            "release_keeps_images": False,
        },
    }
    free: dict[str, Any] = {"others": [], "current": None, "secrets": [], "versions": {}}
    good = {"verdict": "converged", "services": {}, "report": [], "timeline": [], "ill_before": []}
    answers: Answers = {
        f"{OURS}._stack_lock": [({}, free)],
        f"{OURS}.stack_verdict": [({}, good)],
        LINT: [({}, {"errors": [], "room": []})],
        **{name: [({}, {})] for name in (CREATE, DEPLOY, PRUNE, "community.docker.docker_stack")},
    }
    given = ["stack=legacy", f"stacks_dir={tmp_path}/stacks", *words]
    stage = tmp_path / f"stage{len(list(tmp_path.glob('stage*')))}"
    return Stage(stage, answers).play(
        [{**common, "tasks": [preflight]}, {**taking, **common}, *([next_run] if then else [])],
        *(word for one in given for word in ("-e", one)),
        stack_dir=str(tmp_path / "managers"),
        secret_key="k",
        preflight_host={"files": {}},
        preflight_plan={"primary": "m1"},
    )


def record(swarm: Swarm) -> dict[str, Any]:
    """The release that was written down last."""
    found: dict[str, Any] = json.loads(base64.b64decode(swarm.kept["configs"][-1]["Spec"]["Data"]))
    return found


@pytest.mark.extended
def test_adoption_changes_no_service_and_the_next_run_is_a_no_op(
    tmp_path: Path, swarm: Swarm
) -> None:
    swarm.spec("legacy_web")["Mode"]["Replicated"]["Replicas"] = 5
    before = copy.deepcopy(swarm.kept["services"])
    done = adopt(tmp_path, then=True)
    assert done.code == 0, done.output
    assert swarm.writes == ["configs legacy_release_1"]
    assert swarm.kept["services"] == before
    assert "web keeps its 5 replicas until the file has another number than 2." in done.output
    # The release and the compose file on the manager; nothing by the next run.
    assert len(re.findall("^changed: ", done.output, re.MULTILINE)) == 2, done.output
    assert not done.of("docker_stack", DEPLOY, CREATE, PRUNE)
    taken = record(swarm)
    assert taken["images"]["web"] == f"python:3.15-slim@{DIGEST}"
    assert set(taken["adopted"].values()) == {"legacy_token", "legacy_page"}


@pytest.mark.extended
def test_a_file_that_differs_from_the_cluster_is_rejected_unless_forced(
    tmp_path: Path, swarm: Swarm
) -> None:
    (tmp_path / "stacks/legacy/.env").write_text("GREETING=a secret greeting")
    (tmp_path / "stacks/legacy/page.html").write_text("new")
    refused = adopt(tmp_path)
    assert refused.code != 0
    said = " ".join(refused.output.split())
    for line in (
        "web: environment GREETING: not the same in the file and in the cluster",
        "web: configs page: another content in the file than in the cluster (legacy_page)",
    ):
        assert line in said, refused.output
    assert "a secret greeting" not in refused.output
    assert not swarm.writes
    forced = adopt(tmp_path, "force=true")
    assert forced.code == 0, forced.output
    # The next run hands over what has no hash here.
    assert set(record(swarm)["config_hashes"]) == {"agent"}
    assert set(record(swarm)["adopted"].values()) == {"legacy_token"}


@pytest.mark.extended
def test_a_release_lists_manual_changes_to_a_service(tmp_path: Path, swarm: Swarm) -> None:
    """A release overwrites manual changes, so it lists each variable and label that it removes."""
    assert adopt(tmp_path).code == 0
    web = swarm.spec("legacy_web")
    web["TaskTemplate"]["ContainerSpec"].setdefault("Env", []).append("FOO=bar")
    web["Labels"]["own"] = "mine"
    done = adopt(tmp_path, then=True)
    assert done.deployments, done.output
    for line in (
        "by hand since then: environment FOO: only in the cluster",
        "by hand since then: deploy.labels own: only in the cluster",
    ):
        assert line in done.output
    assert done.output.count("by hand since then") == 2, done.output


@pytest.mark.usefixtures("swarm")
@pytest.mark.extended
def test_adopting_a_stack_that_does_not_run_is_rejected(tmp_path: Path) -> None:
    shutil.move(tmp_path / "stacks/legacy", tmp_path / "stacks/legasy")
    done = adopt(tmp_path, "stack=legasy")
    assert done.code != 0
    said = "Nothing of a stack legasy runs in this swarm. It has legacy."
    assert said in " ".join(done.output.split()), done.output
