"""A release closes a stack's networks, and only its owner's consent opens them again."""

import re

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import openings, outside
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.host import STACK_LABEL
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import history
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import obstacles
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.config import (
    ReleaseRequest,
    StackConfig,
    StackState,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import compose, routes
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.gate import Consent
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.planner import Planner
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.documents import (
    complete_stack,
)
from tests.unit.comparison import test_private_site as private
from tests.unit.comparison.test_private_site import with_docker

ALL = ["edge-relay", "web", "worker"]
NETWORKS = ["behind-edge-shop", "shop_default"]


class Shop(private.Shop):
    """Like Docker's client, it creates the missing networks and never changes one."""

    def __init__(self):
        super().__init__()
        self.networks = {"edge": {"Id": "edge", "Name": "edge", "Driver": "overlay"}}

    def get(self, path, **query):
        if path == "/networks":
            return [one for name, one in self.networks.items() if name != "edge" or not query]
        if path == "/tasks":
            state = {"DesiredState": "running", "Status": {"State": "running"}, "Slot": 1}
            return [
                {"ID": one["ID"], "ServiceID": one["ID"], "Spec": one["Spec"]["TaskTemplate"]}
                | state
                for one in self.services
            ]
        return super().get(path, **query)

    def expect(self, *_requests):
        """The planner announces its questions."""

    def _released(self, text, **options):
        if (found := self.compare(text, **options)).rejections:
            return found
        super()._released(text, **options)
        for name in found.obstacles.get("networks", ()):
            del self.networks[name]
        for name, body in obstacles.own_networks("shop", compose.parse(found.compose)).values():
            network = {"Id": name, "Name": name, "Driver": "overlay"}
            network |= {key.title(): bool(body.get(key)) for key in ("internal", "attachable")}
            network["Labels"] = {**body.get("labels", {}), STACK_LABEL: "shop"}
            self.networks.setdefault(name, {**network, "Options": body.get("driver_opts")})
        return found

    @property
    def internal(self):
        return sorted(name for name, one in self.networks.items() if one.get("Internal"))

    def load_findings(self):
        services, tasks, networks = map(self.get, ("/services", "/tasks", "/networks"))
        members = openings.running_members("shop", services, tasks, networks)
        return openings.before_load("shop", False, members, services)


@with_docker
def test_the_printed_steps_close_a_running_stack_and_open_it_again():
    shop = Shop()
    shop.deploy()
    assert [one.rule for one in shop.load_findings()] == [openings.OPEN, openings.OUTSIDE]

    closing = shop.deploy(outside=False, is_marked=True, consent=Consent.CLOSE)
    assert (closing.obstacles["services"], closing.rejections) == (ALL, [])
    assert "the services can no longer reach outside addresses" in closing.plan_lines
    assert (shop.internal, shop.load_findings()) == (NETWORKS, [])
    assert not shop.deploy(outside=False).deploy_needed

    *_why, remedy = shop.deploy(outside=True).rejections
    assert shop.internal == NETWORKS
    recreate = re.search(r"recreate=(\S+)$", remedy)[1].split(",")
    assert shop.deploy(outside=True, recreate=recreate[1:]).rejections
    assert not shop.deploy(outside=True, recreate=recreate).rejections
    assert shop.internal == []
    assert not shop.deploy(outside=True).deploy_needed


@with_docker
def test_the_plan_promises_no_wait_at_the_edge_for_a_recreated_service():
    shop = Shop()
    shop.deploy()
    web = {"image": "web:2", "deploy": {"update_config": {"order": "stop-first"}}}
    labels = routes.labels_of("shop", private.ROUTES)
    text = complete_stack({"services": {"web": web}}, routes=labels, as_text=True)
    assert "the site pauses" in str(shop.compare(text).plan_lines)
    plan = str(shop.compare(text, outside=False).plan_lines)
    assert "clients get no response" in plan
    assert "the site pauses" not in plan


@with_docker
def test_rollbacks_and_older_clones_keep_the_state_without_recreating_anything():
    shop = Shop()
    shop.deploy()
    shop.deploy("2", outside=False)
    for found in (shop.roll_back(1), shop.deploy("3")):
        assert (found.obstacles, outside.is_closed(found.compose)) == ({}, True)
    shop.deploy("3", outside=True, recreate=ALL)
    found = shop.roll_back(2)
    assert (found.obstacles, outside.is_closed(found.compose)) == ({}, False)
    assert not any(body.get("internal") for body in found.compose["networks"].values())


@with_docker
def test_a_real_recovery_replaces_the_networks_that_its_rehearsal_has_left():
    shop = Shop()
    shop.deploy(outside=False)
    shop.services, shop.configs = [], {}
    found = shop.deploy()
    assert (sorted(found.obstacles["networks"]), found.obstacles["harmless"]) == (NETWORKS, True)
    assert shop.internal == []


@with_docker
def test_the_step_that_starts_a_first_relay_creates_its_network_closed():
    shop = Shop()
    services = {"web": {"image": "web:1"}}
    shop._released(complete_stack({"services": services}, as_text=True), outside=False)
    first = shop.deploy(outside=False).steps[0]
    assert first["services"] == ["edge-relay"]
    assert compose.load(first["text"])["networks"]["edge-relay"]["internal"] is True


@with_docker
@pytest.mark.parametrize(
    ("config", "expected"),
    [
        ({}, []),
        ({"outside": False}, [("warning", openings.OUTSIDE)]),
        ({"outside": True, "repeats_jobs": True}, [("error", openings.OPEN)] * 2),
        (
            {"outside": False, "repeats_jobs": True},
            [("error", openings.OPEN)] * 2 + [("error", openings.OUTSIDE)],
        ),
    ],
    ids=["production", "closed", "rehearsed", "closed and rehearsed"],
)
def test_a_release_names_a_port_and_a_rehearsed_one_is_rejected_for_it(config, expected):
    shop = Shop()
    services = {"web": {"image": "web:1"}, "chat": {"image": "chat:1", "ports": ["7000:7000"]}}
    labels = routes.labels_of("shop", private.ROUTES)
    text = complete_stack({"services": services}, routes=labels, as_text=True)
    document = shop.compare(text, outside=config.get("outside")).compose
    request = ReleaseRequest(StackConfig("shop", "1", **config), StackState())
    found = Planner(shop, request, {})._check_openings(document)
    assert [(one["level"], one["rule"]) for one in found] == expected


def test_only_the_own_overlay_networks_close_and_a_files_internal_one_never_opens():
    networks = {
        "back": {"labels": ["team=shop"]},
        "vault": {"internal": True},
        "lan": {"driver": "macvlan"},
        "other": {"external": True},
    }
    document = {"services": {"web": {"image": "a", "networks": [*networks]}}, "networks": networks}
    closed = outside.closed("shop", document)["networks"]
    assert [key for key, body in closed.items() if body.get("internal")] == ["back", "vault"]
    opened = outside.opened({"networks": closed})["networks"]
    assert opened == {**networks, "back": {"labels": {"team": "shop"}}}


def test_a_changed_key_alone_is_no_run_without_changes():
    assert len({history.given_sha256("x", outside=one) for one in (None, True, False)}) == 3
