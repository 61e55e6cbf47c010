"""From Docker's responses to the poller's state."""

import io
import json
from urllib.parse import unquote

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import lock
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import modes, nodes, stopped
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.stored import (
    RELEASE_LABEL,
    read_records,
)
from stacks.map.swarmwatch import model
from stacks.map.swarmwatch.config import Config, ConfigError, Login
from stacks.map.swarmwatch.engine import Engine, entries
from stacks.map.swarmwatch.poller import Poller, pause
from tests.map import standin

RECORDED = standin.ROOT / "tests/unit/recorded"


def test_labels_are_those_of_the_collection():
    assert (model.LOCK, model.LEASE, model.STACK) == (lock.CLUSTER, lock.LEASE, lock.STACK)
    assert (model.LOCK, model.LONGEST_LEASE) == (lock.LABEL, lock.LONGEST_LEASE)
    assert (model.MAINTENANCE, model.STOPPED) == (nodes.MAINTENANCE, stopped.LABEL)
    assert (model.RELEASE, model.RUNS_ONCE) == (RELEASE_LABEL, modes.RUNS_ONCE)


def test_recorded_releases_are_read_as_the_collection_reads_them():
    configs = json.loads((RECORDED / "releases.json").read_text())["configs"]
    ours = {(one.number, one.tag, one.verdict) for one in map(model.read_release, configs) if one}
    assert ours
    assert ours == {(r["number"], r["tag"], r["verdict"]) for r in read_records(configs)}


@pytest.mark.parametrize("size", [1, 2, 7, 1000])
@pytest.mark.parametrize("objects", [[], [{"a": "ü],"}, {"b": [{"c": 1}]}]], ids=["none", "two"])
def test_a_list_is_read_in_pieces_of_any_size(objects, size):
    stream = io.BytesIO(json.dumps(objects, ensure_ascii=False, indent=1).encode())
    assert list(entries(lambda _most: stream.read(size))) == objects


@pytest.mark.parametrize("body", [b"", b'[{"a": 1}', b'[{"a": 1},{"b"', b"<html>", b"{}"])
def test_half_a_list_is_an_error(body):
    with pytest.raises(ValueError, match="the response is"):
        list(entries(io.BytesIO(body).read))


@pytest.mark.parametrize(
    ("reference", "parts"),
    [
        ("redis", ("redis", "latest")),
        ("host:5000/redis", ("host:5000/redis", "latest")),
        ("host:5000/redis:8@sha256:ab", ("host:5000/redis", "8")),
        ("redis@sha256:0123456789abcdef", ("redis", "0123456789ab")),
    ],
)
def test_image_parts(reference, parts):
    assert model.image_parts(reference) == parts


@pytest.mark.parametrize(
    ("error", "reason"),
    [
        ("", ""),
        ("task: non-zero exit (137)", "exit code 137"),
        ("task: non-zero exit (1): dockerexec: unhealthy container", "its health check failed"),
        ("No such image: shop:2", "its image cannot be pulled"),
        ('exec: "run -p x": executable file not found in $PATH', "its command is not in the image"),
        ("failed to mount local volume: data: password=x", "a volume or folder cannot be mounted"),
        ("no suitable node (1 node not available)", "no suitable node (1 node not available)"),
        ("expanding env failed: TOKEN=x", "status.yml shows Docker's message"),
    ],
)
def test_errors_lose_what_they_quote(error, reason):
    assert model.reason(error) == reason


def test_a_node_that_is_still_joining():
    node = model.read_node({"ID": "abc", "Spec": {"Role": "manager"}, "Status": {}})
    assert (node.name, node.reachable, node.up) == ("abc", None, True)


@pytest.mark.parametrize(
    ("failure", "no_quorum"),
    [
        ((500, standin.NO_LEADER), True),
        ((500, "rpc error: code = DeadlineExceeded desc = context deadline exceeded"), True),
        ("hang", True),
        ((403, "Request forbidden by administrative rules."), False),
        ((503, "No server is available to handle this request."), False),
    ],
)
def test_why_the_swarm_does_not_answer(swarm, address, failure, no_quorum):
    swarm.failure = failure
    state = Poller(Engine(address, read_seconds=0.5 if failure == "hang" else 30)).poll()
    assert (bool(state.error), state.no_quorum, state.cluster) == (True, no_quorum, None)


def test_no_proxy_is_not_a_lost_quorum():
    state = Poller(Engine(("127.0.0.1", standin.free_port()))).poll()
    assert (bool(state.error), state.no_quorum) == (True, False)


def test_one_manager_without_a_leader_is_passed_over(swarm, poller, monkeypatch):
    answer = swarm.answer
    lost = (500, {"message": standin.NO_LEADER})
    monkeypatch.setattr(swarm, "answer", lambda at: lost if len(swarm.requests) % 2 else answer(at))
    assert len(poller.poll().cluster.nodes) == 6


def test_history_is_read_only_for_services_that_move(swarm, poller):
    def history_requests():
        swarm.requests.clear()
        poller.poll()
        return [unquote(one) for one in swarm.requests if "shutdown" in one]

    assert len(history_requests()) == 1
    assert history_requests() == []
    [task] = swarm.wanted("map_map")
    task["DesiredState"] = "shutdown"
    [request] = history_requests()
    assert f'"service":["{task["ServiceID"]}"]' in request
    swarm.end(task)
    assert len(history_requests()) == 1
    assert history_requests() == []
    assert [one.state for one in poller.state.cluster.tasks if one.id == task["ID"]] == ["shutdown"]


@pytest.mark.parametrize(("cost", "seconds"), [(0.01, 2), (0.1, 4), (5, 15)])
def test_a_large_cluster_is_read_less_often(cost, seconds):
    assert pause(2, cost) == seconds


def test_a_release_is_seen_as_soon_as_its_lock_goes(swarm, poller):
    swarm.config("map_lock", lock.new_config("map", {})["Labels"], {})
    poller.poll()
    swarm.configs.pop()
    swarm.release("map", 2, "2.0")
    assert poller.poll().cluster.current_releases["map"].tag == "2.0"


def test_tasks_of_a_removed_service_are_left_out(swarm, poller):
    poller.poll()
    gone = swarm.services.pop("map_map")["ID"]
    state = poller.poll()
    assert not state.error
    assert gone not in {task.service for task in state.cluster.tasks} | set(state.failures)


@pytest.mark.parametrize(
    "env",
    [
        {"DOCKER_HOST": "unix:///var/run/docker.sock"},
        {"DOCKER_HOST": "tcp://socket:port"},
        {"PORT": "70000"},
        {"POLL_SECONDS": "nan"},
        {"POLL_SECONDS": "2s"},
    ],
    ids=str,
)
def test_a_wrong_setting_is_named(env):
    with pytest.raises(ConfigError, match=next(iter(env))):
        Config.from_env("map", env)


@pytest.mark.parametrize("password", [None, "", "admin\n"])
def test_there_is_no_default_password(tmp_path, password):
    (tmp_path / "session_key").write_text("k" * 32)
    if password is not None:
        (tmp_path / "password").write_text(password)
    with pytest.raises(ConfigError, match="/password "):
        Login.from_env({"SECRETS": str(tmp_path)})
