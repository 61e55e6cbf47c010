"""A release completes a translated Compose file from its images, and reads each image once."""

import socket
import subprocess

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.dialect import (
    images as dialect_images,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import commands
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import EngineError
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import runner as lint
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
    compose,
    conversion,
    routes,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.compose_values import (
    ComposeError,
)
from ansible_collections.monsterstack.swarm.tests.unit.dialect.test_translation import (
    ROUTES,
    read,
    web,
)
from ansible_collections.monsterstack.swarm.tests.unit.stackfile.test_start_order import (
    Cluster,
    needs_client,
)

REGISTRY = {
    "plain:1": {"Volumes": {"/run": {}}},
    "plain:2": {},
    "distroless:1": {},
    "checked:1": {"Healthcheck": {"Test": ["CMD", "true"]}},
    "data:1": {"Volumes": {"/data/": {}}},
    "data:2": {"Volumes": {"/data": {}}},
}
START = {"start_period", "start_interval"}


class Manager(Cluster):
    """A manager that pulls from REGISTRY."""

    api = "1.44"

    def __init__(self, folder):
        super().__init__()
        self.folder, self.images, self.containers, self.run = folder, {}, [], commands.run

    def command(self, words, text=None):
        if words[1] != "pull":
            return self.run(words, text)
        if words[-1] not in REGISTRY:
            return 1, "", "denied"
        self.images[words[-1]] = {"Config": REGISTRY[words[-1]]}
        return 0, "", ""

    def get(self, path, **query):
        return {"ApiVersion": self.api} if path == "/version" else super().get(path, **query)

    def find(self, path):
        return self.images.get(path.split("/")[2])

    def post(self, _path, body):
        self.containers.append(body["Image"])
        return {"Id": body["Image"]}

    def raw(self, method, path, _query):
        if method == "DELETE":
            self.containers.remove(path.split("/")[2])
        elif "distroless" in path:
            raise EngineError(404, "")

    def plan(self, image, pulls=True, **body):
        document = read(self.folder, web(image=image, **body), routes=ROUTES).document
        labels = routes.labels_of("shop", ROUTES)
        return self.compare(
            conversion.completed(document, {}, {}, {}, {}, labels),
            pulls=pulls,
            volumes={},
        )


@pytest.fixture
def manager(tmp_path, monkeypatch):
    made = Manager(tmp_path)
    monkeypatch.setattr(commands, "run", made.command)
    return made


def service(found):
    return compose.parse(found.compose).services["web"]


@needs_client
@pytest.mark.parametrize(
    ("image", "order", "check", "rules"),
    [
        ("plain:1", "start-first", {"test", "interval", *START}, []),
        ("checked:1", "start-first", START, []),
        ("distroless:1", "start-first", set(), ["health-missing"]),
        ("data:1", "stop-first", {"test", "interval", *START}, []),
    ],
)
def test_the_image_decides_the_update_and_is_read_once(manager, image, order, check, rules):
    found = manager.plan(image)
    assert (service(found).update.order, service(found).rollback.order) == (order, order)
    assert set(found.compose["services"]["web"].get("healthcheck", ())) == check
    assert [f.rule for f in lint.lint(compose.parse(found.compose), "shop", lint.Swarm())] == rules
    manager.record(found.compose)
    manager.images.clear()
    assert manager.plan(image).compose == found.compose
    assert (manager.images, manager.containers) == ({}, [])
    assert manager.roll_back(1).changes == {}


@needs_client
def test_a_volume_of_the_image_stays_through_a_dry_run_a_release_and_a_rollback(manager):
    first = manager.plan("data:1")
    (volume,) = service(first).volumes
    assert any(volume.source in line for line in first.plan_lines)
    assert any(volume.source in rule for rule in service(first).constraints)
    manager.record(first.compose)
    assert service(manager.plan("data:2", pulls=False)).volumes == (volume,)
    assert "data:2" not in manager.images
    second = manager.plan("data:2")
    manager.record(second.compose)
    assert service(second).volumes == service(manager.roll_back(1)).volumes == (volume,)


@needs_client
def test_an_image_that_cannot_be_read_is_not_released(manager):
    with pytest.raises(ComposeError, match="denied"):
        manager.plan("private:1")


@pytest.mark.parametrize(
    ("address", "code"),
    [
        ("0.0.0.0", 0),
        ("::", 0),
        ("127.0.0.1", 1),
        ("127.8.9.1", 1),
        ("::1", 1),
        ("::ffff:127.0.0.1", 1),
    ],
)
def test_the_added_health_check_passes_once_others_can_connect(address, code):
    with socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET) as server:
        server.bind((address, 0))
        command = dialect_images.listening_check(server.getsockname()[1])["test"][1:]
        assert subprocess.run(command, check=False).returncode == 1
        server.listen()
        done = subprocess.run(command, check=False, capture_output=True, text=True)
        assert (done.returncode, "loopback" in done.stdout) == (code, bool(code))


@needs_client
def test_a_running_service_gets_a_corrected_check(manager, monkeypatch):
    old = {**dialect_images.listening_check(80), "test": ["CMD", "/bin/sh", "-c", "exit 0"]}
    with monkeypatch.context() as patch:
        patch.setattr(dialect_images, "listening_check", lambda _port: old)
        released = manager.plan("plain:1").compose
    manager.record(released)
    assert "loopback" in service(manager.plan("plain:1")).healthcheck.test[-1]


def start_interval(found):
    return found.compose["services"]["web"]["healthcheck"].get("start_interval")


@needs_client
@pytest.mark.parametrize(
    ("image", "body"), [("plain:2", {}), ("plain:1", {"environment": {"A": "1"}})]
)
def test_only_new_tasks_are_checked_more_often(manager, image, body):
    manager.api = "1.43"
    earlier = manager.plan("plain:1")
    assert start_interval(earlier) is None
    manager.record(earlier.compose)
    manager.api = "1.44"
    assert manager.plan("plain:1").changes == {}
    changed = manager.plan(image, **body)
    assert start_interval(changed) == "250ms"
    manager.record(changed.compose)
    assert manager.plan(image, **body).changes == {}
    assert start_interval(manager.roll_back(1)) is None


@needs_client
@pytest.mark.parametrize(("own", "interval"), [({}, "250ms"), ({"start_interval": "7s"}, "7s")])
def test_a_users_check_keeps_its_own_start_interval(manager, own, interval):
    found = manager.plan("plain:1", healthcheck={"test": ["CMD", "true"], **own})
    assert start_interval(found) == interval
