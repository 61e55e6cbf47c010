"""A release says when a site pauses, and its relay holds the requests meanwhile."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.dialect import (
    images as dialect_images,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import pause_notice
from ansible_collections.monsterstack.swarm.plugins.module_utils.edge.isolation import Move
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import commands
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
    compose,
    pauses,
    relay,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.relay import RELAY
from ansible_collections.monsterstack.swarm.tests.unit.dialect.test_images import Manager
from ansible_collections.monsterstack.swarm.tests.unit.dialect.test_translation import (
    ROUTES,
    read,
    web,
)
from ansible_collections.monsterstack.swarm.tests.unit.edge.test_isolation import (
    EDGE,
    isolate,
    routed,
    running,
    stack,
)
from ansible_collections.monsterstack.swarm.tests.unit.stackfile.test_start_order import (
    needs_client,
)

MEDIA = {"type": "volume", "source": "media", "target": "/media"}


@pytest.mark.parametrize(
    ("deploy", "nodes", "expected"),
    [
        ({}, 1, True),
        ({"update_config": {"order": "start-first"}}, 1, False),
        ({"replicas": 0}, 1, False),
        ({"replicas": 2}, 1, False),
        ({"replicas": 2, "update_config": {"parallelism": 0}}, 1, True),
        ({"replicas": 2, "update_config": {"parallelism": 2}}, 1, True),
        ({"mode": "global"}, 1, True),
        ({"mode": "global"}, 3, False),
        ({"mode": "replicated-job"}, 1, False),
    ],
)
def test_a_service_pauses_if_all_its_tasks_stop_first(deploy, nodes, expected):
    service = compose.parse({"services": {"web": {"image": "app", "deploy": deploy}}})
    assert pauses.pauses(service.services["web"], nodes) is expected


@pytest.mark.parametrize(
    ("deploy", "order"),
    [
        ({}, "stop-first"),
        ({"labels": {pauses.CONCURRENT: "true"}}, "start-first"),
        ({"labels": [f"{pauses.CONCURRENT}=/media"]}, "start-first"),
        ({"labels": {pauses.CONCURRENT: "other"}}, "stop-first"),
        ({"update_config": {"order": "start-first"}}, "start-first"),
    ],
)
def test_a_service_with_a_volume_stops_first_unless_marked_concurrent(tmp_path, deploy, order):
    given = {**web(volumes=["media:/media"], deploy=deploy), "volumes": {"media": None}}
    translated = compose.parse(read(tmp_path, given, routes=ROUTES).document)
    assert translated.services["web"].update.order == order
    assert translated.translated["web"].ready_port == ROUTES[0]["port"]


@needs_client
def test_a_running_service_with_a_volume_gets_a_missing_healthcheck(tmp_path, monkeypatch):
    manager = Manager(tmp_path)
    monkeypatch.setattr(commands, "run", manager.command)
    with monkeypatch.context() as patch:
        patch.setattr(dialect_images, "_add_check", lambda *_args: None)
        released = manager.plan("data:1").compose
    manager.record(released)
    assert manager.plan("data:1").compose["services"]["web"]["healthcheck"]
    update = manager.plan("data:2")
    assert "healthcheck" in update.compose["services"]["web"]
    assert any(pauses.CONCURRENT in line for line in update.plan_lines)


def shop(image="app:1", **more):
    return stack(web={**routed("web", image), "volumes": [MEDIA], **more})


def without_waiting(document):
    """Return the file as an earlier version deployed it."""
    body = document["services"][RELAY]
    old = relay.service(relay.ports_in(relay.labels_of(body)), EDGE)
    return {**document, "services": {**document["services"], RELAY: {**body, **old}}}


def test_only_the_requests_of_a_pausing_service_wait():
    document = isolate(stack(web=routed("web"), api=routed("api", order="start-first"))).document
    assert relay.waiting_in(document) == {"shop_web"}
    body = document["services"][RELAY]
    sections = body["environment"]["CONFIG"].split("listen ")[1:]
    assert [one.partition("-")[0] for one in sections if "retries 30" in one] == ["shop_web"]


def test_an_earlier_relay_is_replaced_before_the_next_pause_and_not_in_a_takeover():
    old = without_waiting(isolate(shop()).document)
    assert isolate(shop(), running(old)).document == old
    assert isolate(shop("app:2"), running(old), Move.NONE).steps == []
    update = isolate(shop("app:2"), running(old))
    assert [step["services"] for step in update.steps] == [[RELAY]]
    assert isolate(shop("app:3"), running(update.document)).steps == []


def notice(before, after, reasons, prepare=dict):
    entries = {"web": {"action": "changed", "reasons": reasons, "replicas_from": 1}}
    old, new = (prepare(isolate(one).document) for one in (before, after))
    return " ".join(pause_notice.lines("shop", new, entries, old, 1))


def test_the_plan_names_the_volume_the_wait_and_the_setting():
    text = notice(shop(), shop("app:2"), ["image"])
    assert all(part in text for part in ("volume media", "30 s", "update_config.order"))
    assert "30 s" not in notice(shop(), shop("app:2"), ["image"], without_waiting)


def test_the_plan_announces_a_pause_only_if_the_task_is_replaced():
    relabelled = shop(deploy=routed("web", labels={"team": "a"})["deploy"])
    assert notice(shop(), relabelled, ["config"]) == ""
    assert "volume media" in notice(shop(), shop(environment={"A": "1"}), ["config"])
