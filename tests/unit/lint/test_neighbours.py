"""Services of several stacks in one network."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import neighbours
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import relay

NAMES = ("edge", "monitoring", "app_default", "prod_default", "dev_default", "app_inner")
NETWORKS = [{"Id": f"id-{n}", "Name": n, "Internal": n.endswith("inner")} for n in NAMES]
ROUTED = {"traefik.enable": "true"}


def service(full, *networks, labels=(), env=()):
    stack, _bar, name = full.partition("_")
    attached = [{"Target": f"id-{one}", "Aliases": [name]} for one in networks]
    return {
        "Spec": {
            "Name": full,
            "Labels": {"com.docker.stack.namespace": stack, **dict(labels)},
            "TaskTemplate": {"Networks": attached, "ContainerSpec": {"Env": list(env)}},
        }
    }


def pair(stack, web, api):
    return [service(f"{stack}_web", *web), service(f"{stack}_api", *api)]


OTHER = service("dev_api", "edge", "monitoring", "dev_default")
CASES = {
    "edge sorts first": (pair("prod", *[["edge", "prod_default"]] * 2), ["prod_web"]),
    "the own api has no route": (
        pair("prod", ["edge", "prod_default"], ["prod_default"]),
        ["prod_web"],
    ),
    "the own network sorts first": (pair("app", *[["edge", "app_default"]] * 2), []),
    "but is internal": (pair("app", *[["edge", "app_inner"]] * 2), ["app_web"]),
    "another shared network": (pair("prod", *[["monitoring", "prod_default"]] * 2), ["prod_web"]),
    "nothing shared": (pair("prod", *[["prod_default"]] * 2), []),
}


@pytest.mark.parametrize(("services", "callers"), CASES.values(), ids=CASES)
def test_a_short_name_that_resolves_to_another_stack_gets_a_warning(services, callers):
    members = neighbours.running_members([*services, OTHER], NETWORKS)
    found = neighbours.check_names(members)
    assert [(one.where, one.level, one.rule) for one in found] == [
        (f"service {name}", "warning", "route-neighbour") for name in callers
    ]
    assert neighbours.check_names(members, "dev") == found
    assert neighbours.check_names(members, "blog") == []


def test_a_stack_file_gives_the_same_members_as_its_running_services():
    both = {"networks": {"default": None, "watch": None}}
    networks = {"watch": {"name": "monitoring", "external": True}}
    document = {"services": {"web": both, "api": both}, "networks": networks}
    running = pair("prod", *[["monitoring", "prod_default"]] * 2)
    planned = neighbours.planned_members("prod", document, ())
    assert planned == neighbours.running_members(running, NETWORKS)


EXPOSED = {
    "beside another stack": ([service("dev_web", "edge")], ROUTED, ["stack prod"]),
    "beside relays": (
        [service("dev_edge-relay", "edge"), service("edge_proxy", "edge")],
        ROUTED,
        [],
    ),
    "on purpose": ([service("dev_web", "edge")], {**ROUTED, relay.SHARED: "true"}, []),
}


@pytest.mark.parametrize(("others", "labels", "places"), EXPOSED.values(), ids=EXPOSED)
def test_the_doctor_names_routed_services_that_others_reach(others, labels, places):
    found = neighbours.check_running(
        [service("prod_web", "edge", labels=labels), *others], NETWORKS
    )
    assert [one.where for one in found] == places


@pytest.mark.parametrize(
    ("value", "linked"),
    [("URL=http://auth_api:80", True), ("URL=http://auth_api-2", False), ("URL=http://api", False)],
)
def test_services_that_name_each_other_are_linked(value, linked):
    services = [service("prod_web", "edge", env=[value]), service("auth_api", "edge")]
    found = [neighbours.linked(stack, services, NETWORKS) for stack in ("prod", "auth")]
    assert found == ([{"web": "auth_api"}, {"api": "prod_web"}] if linked else [{}, {}])
