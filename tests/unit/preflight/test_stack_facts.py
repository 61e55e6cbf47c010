"""The controller computes host_info's facts about stacks from a manager's recorded responses."""

import base64
import json
import socketserver
import sys
import tempfile
import threading
import zlib
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler
from urllib.parse import parse_qsl, urlsplit

import pytest

from ansible_collections.monsterstack.swarm.plugins.action._host_info import facts_of
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import envelope, lock
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import EngineError
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight import stack_requests
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import history
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.stored import RELEASE_LABEL
from tests.unit.preflight.test_host_info import INFO
from tests.unit.records import test_standing
from tests.unit.records.test_history import record, service
from tests.unit.stand_ins import OURS, Stage

PASSWORD = "correct-horse-battery"
SHOP = {lock.STACK: "shop"}


def stored(name, labels, content=None):
    data = base64.b64encode(json.dumps(content).encode()).decode()
    return {"ID": name, "Spec": {"Name": name, "Labels": labels, "Data": data}}


class Manager:
    """An engine with the healthy stack shop. It fails after `limit` requests."""

    def __init__(self, limit=100):
        self.limit, self.requests = limit, 0
        web = {"ID": "web", **service(env=[f"PASSWORD={PASSWORD}"], labels=SHOP)}
        release = record(given_sha256="x", spec_hashes={"web": history.spec_hash(web["Spec"])})
        self.lists = {path: test_standing.Manager().get(path) for path in ("/tasks", "/nodes")}
        self.lists["/services"], self.lists["/info"] = [web], INFO
        self.lists["/secrets"] = [
            stored("shop_db_1", SHOP),
            stored("shop_eu_db_0123456789ab", {lock.STACK: "shop_eu"}),
        ]
        self.lists["/configs"] = [
            stored("shop_release_1", {**SHOP, RELEASE_LABEL: "1"}, release),
            stored("shop_page", SHOP),
            stored("blog_lock", {lock.LABEL: "1"}),
        ]

    def get(self, path, filters=None):
        self.requests += 1
        if self.requests > self.limit:
            raise EngineError(500, "no leader")
        found = self.lists.get(path, [])
        for label in filters["label"] if filters and path != "/tasks" else ():
            key, _equals, value = label.partition("=")
            found = [entry for entry in found if key in entry["Spec"]["Labels"]]
            found = [entry for entry in found if value in ("", entry["Spec"]["Labels"][key])]
        return found

    def record(self):
        return stack_requests.record(self, ["shop"], self.lists["/nodes"])


@contextmanager
def serving(manager):
    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            url = urlsplit(self.path)
            query = {key: json.loads(value) for key, value in parse_qsl(url.query)}
            body = json.dumps(manager.get(url.path.removeprefix("/v1.41"), **query))
            self.wfile.write(f"HTTP/1.0 200 OK\r\n\r\n{body}".encode())

    with (
        tempfile.TemporaryDirectory() as folder,
        socketserver.UnixStreamServer(f"{folder}/engine", Handler) as server,
    ):
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"unix://{folder}/engine"
        server.shutdown()


def test_one_call_returns_the_verdict_and_prints_no_environment(tmp_path):
    python, raw = tmp_path / "python", tmp_path / "raw"
    python.write_text(f'#!/bin/sh\n{sys.executable} "$@" | tee -a {raw}\n')
    python.chmod(0o755)
    expected = ["facts.releases.shop.standing.stands", "facts.locks == ['blog_lock']"]
    with serving(Manager()) as socket:
        options = {"services": "yes", "releases": "shop,blog", "docker_host": socket}
        tasks = [
            {f"{OURS}._host_info": options, "register": "facts"},
            {"assert": {"that": [*expected, "'recording' not in facts"]}},
        ]
        done = Stage(tmp_path / "stage", {}).play(
            [{"hosts": "m1", "tasks": tasks}], "-vvv", ansible_python_interpreter=str(python)
        )
    assert done.code == 0, done.output
    assert raw.read_text().count('"recording"') == 1
    assert PASSWORD not in done.output + raw.read_text()


def test_a_sealed_value_needs_its_key():
    key = envelope.new_key()
    sealed = envelope.seal({"Env": [PASSWORD]}, key)
    assert envelope.unseal(sealed, key) == {"Env": [PASSWORD]}
    with pytest.raises(zlib.error):
        envelope.unseal(sealed, envelope.new_key())


def test_configs_other_than_records_stay_on_the_manager():
    text = json.dumps(Manager().record())
    assert "shop_release_1" in text
    assert "shop_page" not in text


def test_task_age_is_measured_by_the_managers_clock():
    recording = Manager().record()
    assert facts_of(recording)["releases"]["shop"]["standing"]
    recording["now"] -= 60  # when the tasks started
    assert facts_of(recording)["releases"]["shop"]["standing"] is None


@pytest.mark.parametrize("limit", range(7))
def test_a_missing_list_fails_without_further_requests(limit):
    manager = Manager(limit)
    with pytest.raises(EngineError):
        manager.record()
    assert manager.requests == limit + 1


@pytest.mark.parametrize("limit", range(7, 10))
def test_a_missing_snapshot_leaves_the_history_without_a_verdict(limit):
    manager = Manager(limit)
    shop = facts_of(manager.record())["releases"]["shop"]
    assert (shop["current"]["number"], shop["standing"]) == (1, None)
    assert manager.requests == limit + 1
