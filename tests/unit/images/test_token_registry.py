"""Logins at a real registry with token authentication, by a real engine that is a whole swarm."""

import base64
import json
import os
import socket
import time
from collections.abc import Callable, Iterator
from dataclasses import asdict
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread
from typing import Any

import docker
import pytest
from ansible.module_utils.testing import patch_module_args

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import envelope, host
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import Engine
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.pulls import Login
from ansible_collections.monsterstack.swarm.plugins.module_utils.images import (
    lookup as image_lookup,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.images import (
    removal as image_removal,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.images.supply_order import (
    Order,
    Pending,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import pipelines
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import store as records
from ansible_collections.monsterstack.swarm.plugins.modules import (
    _images_supply,
    _registry_logins,
)
from tests.unit import real_registry
from tests.unit.mock_engine import task_of
from tests.unit.stand_ins import OURS, Played, Stage, role

WHY_NOT = real_registry.why_not()
pytestmark = [pytest.mark.waits, pytest.mark.skipif(bool(WHY_NOT), reason=WHY_NOT)]

READS = {"username": "deploy", "password": "may-only-pull"}


@pytest.fixture(scope="module")
def place(tmp_path_factory: pytest.TempPathFactory) -> Iterator[real_registry.Place]:
    """Two names for one registry: the cluster's own, 127.0.0.1, and somebody else's, localhost."""
    shared = tmp_path_factory.getbasetemp().parent / "programs"
    accounts = real_registry.Accounts(
        {"ci": ("may-push", {"pull", "push"}), "deploy": ("may-only-pull", {"pull"})}
    )
    folder = tmp_path_factory.mktemp("registry")
    with real_registry.registry_and_engine(real_registry.unpack(shared), folder, accounts) as found:
        yield found


@pytest.fixture
def other(place: real_registry.Place) -> str:
    return place.registry.replace("127.0.0.1", "localhost")


def play(
    place: real_registry.Place,
    folder: Path,
    monkeypatch: pytest.MonkeyPatch,
    registries: list[dict[str, str]],
    *tasks: dict[str, Any],
) -> Played:
    """Logs in as a release does, then these tasks; nothing stands in for any module."""
    monkeypatch.setenv("HOME", str(folder))  # where the Docker command keeps logins
    monkeypatch.setenv("DOCKER_HOST", place.engine)
    (login,) = role(
        "registry",
        "login.yml",
        registry_mode="external",
        registry_host="127.0.0.1",
        registry_port=int(place.registry.partition(":")[2]),
        registry_user="ci",
        registry_password="may-push",
        registry_credentials_dir=str(folder),
        registry_manager="m1",
        registry_logins=registries,
    )
    login["tasks"] += tasks
    login["module_defaults"] = {f"group/{OURS}.engine": {"docker_host": place.engine}}
    return Stage(folder / "stage", {}).play([login])


def until(true: Callable[[], Any], what: str) -> None:
    end = time.monotonic() + 60
    while not true():
        assert time.monotonic() < end, what
        time.sleep(0.2)


@pytest.mark.extended
def test_a_node_pulls_with_the_login_of_the_inventory(
    place: real_registry.Place, other: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    digest = real_registry.push(place, "shop/web", "1.0", "ci")
    place.client.swarm.init("127.0.0.1", "127.0.0.1:0")
    try:
        # As it was deployed before the inventory had a login.
        image = f"{other}/shop/web:1.0@{digest}"
        service = place.client.services.create(image, command=["/none"], name="shop_web")
        until(
            lambda: "rejected" in {task["Status"]["State"] for task in service.tasks()},
            "the node pulls without a login",
        )
        done = play(
            place,
            tmp_path,
            monkeypatch,
            [{"address": f"https://{other}/shop", **READS}],
            {
                **task_of("_image_info", "look_up", {"references": [f"{other}/shop/web:1.0"]}),
                "register": "found",
            },
            {"ansible.builtin.debug": {"msg": "digest={{ found.images[0].digest }}"}},
            {
                **task_of("_registry_logins", "renew", {"registries": [place.registry, other]}),
                "register": "given",
            },
            {"ansible.builtin.debug": {"msg": "given={{ given.services }}"}},
        )
        assert done.code == 0, done.output
        assert f"digest={digest}" in done.output
        assert "given=['shop_web']" in done.output
        assert READS["password"] not in done.output
        until(place.client.images.list, "the node does not pull with the login")
    finally:
        place.client.swarm.leave(force=True)


@pytest.mark.extended
def test_an_image_lookup_can_use_logins_that_are_not_stored(
    place: real_registry.Place, other: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    digest = real_registry.push(place, "shop/dry", "1.0", "ci")
    wanted = {"references": [f"{other}/shop/dry:1.0"]}
    done = play(
        place,
        tmp_path,
        monkeypatch,
        [],
        {**task_of("_image_info", "look_up", wanted), "register": "without"},
        {
            **task_of(
                "_image_info", "look_up", {**wanted, "logins": [{"address": other, **READS}]}
            ),
            "register": "with",
        },
        {
            "ansible.builtin.debug": {
                "msg": "{{ without.images[0].error }}, {{ with.images[0].digest }}"
            }
        },
    )
    assert done.code == 0, done.output
    assert f"unauthorized, {digest}" in done.output


def test_a_rejected_login_is_reported_without_its_password(
    place: real_registry.Place, other: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    wrong = {"address": other, "username": "deploy", "password": "not-the-right-one"}
    done = play(place, tmp_path, monkeypatch, [wrong])
    assert done.code != 0
    assert f"m1: no login at the registry {other}" in done.output
    assert "Check these logins under `registries` in the inventory." in done.output
    assert wrong["password"] not in done.output


def test_a_login_check_distinguishes_unauthorized_from_unreachable(
    place: real_registry.Place,
) -> None:
    """As doctor.yml asks: nothing is stored."""
    engine = Engine(place.engine)
    with socket.create_server(("127.0.0.1", 0)) as closed:
        silent = f"127.0.0.1:{closed.getsockname()[1]}"
    answers = [
        _registry_logins.ask(engine, login).error
        for login in (
            Login(place.registry, **READS),
            Login(place.registry, "deploy", "wrong"),
            Login(silent, **READS),
        )
    ]
    assert answers == [None, "unauthorized", "unreachable"]


def test_tags_are_listed_with_token_authentication(
    place: real_registry.Place, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    for tag in ("1.9", "1.10"):
        real_registry.push(place, "shop/api", tag, "ci")
    trusted = tmp_path / place.registry
    trusted.mkdir()
    (trusted / "ca.crt").write_bytes(place.certificate.read_bytes())
    monkeypatch.setattr(image_lookup, "CERTIFICATES", tmp_path)
    assert image_lookup.list_tags(f"{place.registry}/shop/api", READS) == ["1.9", "1.10"]
    assert image_lookup.list_tags(f"{place.registry}/shop/none", READS) == []
    assert image_lookup.list_tags(f"{place.registry}/shop/api", None) is None


def test_images_that_no_release_uses_are_removed_from_the_node(place: real_registry.Place) -> None:
    """Each release has another image; two of them are remembered, as a rollback needs them."""
    engine, client = Engine(place.engine), place.client
    client.swarm.init("127.0.0.1", "127.0.0.1:0")
    try:
        service, retired = None, {}
        names = [f"{place.registry}/shop/old", *(f"{place.registry}/shop/v{n}" for n in (1, 2, 3))]
        images = []
        for number, name in enumerate(names):
            digest = real_registry.push(place, name.partition("/")[2], "1", "ci")
            images.append(f"{name}@{digest}")
            client.api.pull(images[-1], auth_config=READS)
            image = f"{name}:1@{digest}"
            if service:
                service.reload()
                service.update(image=image)
            else:
                labels = {"com.docker.stack.namespace": "shop"}
                mode = docker.types.ServiceMode("replicated", 0)
                service = client.services.create(image, name="shop_web", labels=labels, mode=mode)
            given = {"tag": str(number), "verdict": "converged", "who": "ann", "secrets": []}
            params: dict[str, Any] = {
                "stack": "shop",
                "compose": None,
                "scale": {},
                "tag_from": {},
                "given_sha256": None,
                "keep": 1,
                **given,
            }
            retired[number] = records.record(engine, params, False)["retired"]
        assert retired == {0: [], 1: [], 2: [images[0]], 3: [images[1], images[0]]}

        client.images.get(images[1]).tag("mine", "1")  # now it is somebody's own
        there = host.managed_images(engine.get("/images/json"))
        assert images[0] in there
        assert images[1] not in there
        holds = client.containers.create(images[0], "/none")
        assert "conflict" in image_removal.remove(engine, there[images[0]])
        holds.remove()
        assert image_removal.remove(engine, there[images[0]]) == ""
        left = host.managed_images(engine.get("/images/json"))
        assert set(there) - set(left) == {images[0]}
    finally:
        client.swarm.leave(force=True)


@pytest.mark.extended
def test_an_image_is_pushed_with_a_login_that_is_not_stored(place, other, tmp_path, monkeypatch):
    digest = real_registry.push(place, "acme/web", "src-1", "ci")
    programs = real_registry.unpack(tmp_path.parents[1] / "programs")
    monkeypatch.setenv("PATH", f"{programs}/bin:{os.environ['PATH']}")
    done = play(place, tmp_path, monkeypatch, [{"address": other, **READS}])
    assert done.code == 0, done.output
    order = Order(
        folder=str(tmp_path / "builds"),
        tags=[asdict(Pending(f"{other}/acme/web", "2", "src-1", digest, is_stored=True))],
        push_login={"address": other, "username": "ci", "password": "may-push"},
    )
    key = envelope.new_key()
    args = {"order": envelope.seal(asdict(order), key), "key": key, "docker_host": place.engine}
    args["_ansible_remote_tmp"] = str(tmp_path / ".ansible/tmp")
    with patch_module_args(args), pytest.raises(SystemExit, match="0"):
        _images_supply.main()
    assert place.client.api.inspect_distribution(f"{other}/acme/web:2", READS)
    stored = json.loads((tmp_path / ".docker/config.json").read_text())["auths"][other]["auth"]
    assert base64.b64decode(stored) == b"deploy:may-only-pull"
    assert not list(tmp_path.glob(".ansible/**/config.json"))
    for tag in ("2", "src-1"):
        place.client.images.remove(f"{other}/acme/web:{tag}", force=True)


def test_the_swarm_remembers_the_newest_pipeline_of_each_stack(place):
    engine = Engine(place.engine)
    place.client.swarm.init("127.0.0.1", "127.0.0.1:0")
    try:
        assert pipelines.mark(engine, "shop", 20, dry=True)
        changed = [pipelines.mark(engine, "shop", number) for number in (9, 10, 10)]
        assert changed == [True, True, False]
        assert [n for n in (9, 10, 11) if pipelines.outdated(engine, "shop", n)] == [9]
        assert not pipelines.outdated(engine, "shop-mr-1", 1)
        pipelines.mark(engine, "shop", 1)  # as with force, after the numbering was restarted
        assert list(pipelines.marks(engine, "shop")) == [1]
    finally:
        place.client.swarm.leave(force=True)


class Hub(BaseHTTPRequestHandler):
    """Docker Hub's two refusals, by the image's name."""

    def do_GET(self) -> None:
        status, code = (429, "TOOMANYREQUESTS") if "busy" in self.path else (401, "DENIED")
        body = json.dumps({"errors": [{"code": code, "message": "no"}]}).encode()
        self.send_response(200 if self.path == "/v2/" else status)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_args: object) -> None:
        """Quiet."""


def test_docker_hub_errors_are_classified_as_rate_limited_or_unauthorized(
    place: real_registry.Place,
) -> None:
    with ThreadingHTTPServer(("127.0.0.1", 0), Hub) as server:
        Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        busy, misspelt = (
            image_lookup.ask(
                Engine(place.engine), f"127.0.0.1:{server.server_port}/{name}", "1", {}
            )
            for name in ("busy", "ngnix")
        )
        server.shutdown()
    assert busy[1] == "rate_limited", busy
    assert misspelt[1] == "unauthorized", misspelt
    assert "denied" in str(misspelt[2])


@pytest.mark.extended
def test_standby_images_are_pulled_once_and_failures_are_returned(place, monkeypatch):
    engine, name = Engine(place.engine), f"{place.registry}/shop/standby"
    image = f"{name}@{real_registry.push(place, 'shop/standby', '1', 'ci')}"
    images = [f"{name}@sha256:{'0' * 64}", image]
    right, wrong = Login("", **READS), Login("", "deploy", "wrong")
    for free_share, login in (1, right), (0, wrong):
        monkeypatch.setattr(_registry_logins, "MIN_FREE_SHARE", free_share)
        assert len(_registry_logins.pull_all(engine, images, login)) == 1
        assert image not in host.managed_images(engine.get("/images/json"))
    assert len(_registry_logins.pull_all(engine, images, right)) == 1
    assert image in host.managed_images(engine.get("/images/json"))
    assert _registry_logins.pull_all(engine, [image], wrong) == []
