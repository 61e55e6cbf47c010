"""The map's login and its one data route."""

import gzip
from dataclasses import replace

import pytest

from stacks.map.swarmwatch import web
from stacks.map.swarmwatch.config import Login
from stacks.map.swarmwatch.engine import Engine
from stacks.map.swarmwatch.poller import Poller
from tests.map import standin

LOGIN = Login("admin", standin.PASSWORD, "a-session-key-for-tests")
FORM = {"user": LOGIN.user, "password": LOGIN.password}
BASIC = (LOGIN.user, LOGIN.password)


@pytest.fixture
def board():
    return web.Board()


@pytest.fixture
def poller(address, board):
    return Poller(Engine(address, read_seconds=30), board.show)


@pytest.fixture
def client(board, poller):
    return web.create_app(LOGIN, board, poller).test_client()


@pytest.mark.parametrize(
    "auth",
    [None, ("admin", ""), ("admin", "admin"), ("root", LOGIN.password), ("ädmin", "ü")],
    ids=str,
)
def test_nothing_without_the_login(client, poller, auth):
    poller.poll()
    form = dict(zip(FORM, auth or (), strict=False))
    assert client.post("/login", data=form).status_code == 401
    assert client.get("/api/cluster", auth=auth).json == {"error": "login_required"}
    assert client.get("/", auth=auth).location == "login"
    assert client.get("/healthz").status_code == 200


@pytest.mark.parametrize(("scheme", "secure"), [("http", False), ("https", True)])
def test_logging_in_and_out(client, scheme, secure):
    client.post("/login", data=FORM, headers={"X-Forwarded-Proto": scheme})
    cookie = client.get_cookie("map_session")
    assert (cookie.secure, cookie.http_only) == (secure, True)
    assert client.get("/api/cluster").status_code == 200
    client.post("/logout")
    assert client.get("/api/cluster").status_code == 401


@pytest.mark.parametrize(("password", "status"), [(LOGIN.password, 200), ("another-password", 401)])
def test_a_session_outlives_the_task_but_not_the_password(client, board, poller, password, status):
    client.post("/login", data=FORM)
    later = web.create_app(replace(LOGIN, password=password), board, poller).test_client()
    later.set_cookie("map_session", client.get_cookie("map_session").value)
    assert later.get("/api/cluster").status_code == status


def test_viewers_cause_no_request_to_docker(client, swarm, poller):
    poller.poll()
    swarm.requests.clear()
    plain = client.get("/api/cluster", auth=BASIC)
    packed = client.get("/api/cluster", auth=BASIC, headers={"Accept-Encoding": "gzip"})
    assert gzip.decompress(packed.data) == plain.data
    assert swarm.requests == []


def test_an_unchanged_picture_is_not_sent_again(client, swarm, poller):
    poller.poll()
    known = {"If-None-Match": client.get("/api/cluster", auth=BASIC).headers["ETag"]}
    poller.poll()
    same = client.get("/api/cluster", auth=BASIC, headers=known)
    assert (same.status_code, "X-Age-Seconds" in same.headers) == (304, True)
    swarm.power_off("w1")
    poller.poll()
    assert client.get("/api/cluster", auth=BASIC, headers=known).json["cluster"]["level"] == "bad"


def test_the_last_picture_stays_and_ages(client, swarm, board, poller):
    assert client.get("/api/cluster", auth=BASIC).json == {"error": "starting", "cluster": None}
    read = poller.poll().cluster.at
    swarm.failure = (500, standin.NO_LEADER)
    poller.poll()
    served = client.get("/api/cluster", auth=BASIC).json
    assert (served["error"], len(served["cluster"]["nodes"])) == ("no_quorum", 6)
    assert board.served.at == read
    swarm.failure = None
    poller.poll()
    assert client.get("/api/cluster", auth=BASIC).json["error"] is None
    assert board.served.at > read
