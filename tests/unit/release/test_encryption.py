"""New networks are encrypted, and an existing one changes only on request."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.release import (
    encryption,
    obstacles,
)

ON = {"driver_opts": {"encrypted": "true"}}
IMPLICIT = {"services": {"web": {"image": "web"}, "db": {"image": "db"}}}
DEFINITIONS = {
    "empty": (None, ON),
    "options": ({"driver_opts": {"a": "b"}}, {"driver_opts": {"a": "b", "encrypted": "true"}}),
    "own value": ({"driver_opts": {"encrypted": ""}}, {"driver_opts": {"encrypted": ""}}),
    "external": ({"external": True}, {"external": True}),
    "another driver": ({"driver": "macvlan"}, {"driver": "macvlan"}),
}


@pytest.mark.parametrize(("written", "expected"), DEFINITIONS.values(), ids=DEFINITIONS)
def test_only_the_stacks_own_overlay_networks_get_the_option(written, expected):
    services = {"web": {"image": "web", "networks": ["back"]}}
    document = {"services": services, "networks": {"back": written}}
    assert encryption.encrypted("shop", document)["networks"] == {"back": expected}


def service(stack, name):
    spec = {
        "Name": f"{stack}_{name}",
        "Labels": {"com.docker.stack.namespace": stack},
        "Mode": {"Replicated": {}},
        "TaskTemplate": {"Networks": [{"Target": "n1"}]},
    }
    return {"ID": spec["Name"], "Spec": spec}


OWN = [service("shop", "web"), service("shop", "db")]
# The existing network's options, its services, `recreate`; is it encrypted, is it recreated?
RELEASES = {
    "new": (None, [], [], True, False),
    "encrypted": ({"encrypted": "true"}, OWN, [], True, False),
    "plain": ({}, OWN, [], False, False),
    "plain and unused": ({}, [], [], False, False),
    "some services named": ({}, OWN, ["web"], False, False),
    "all services named": ({}, OWN, ["web", "db"], True, True),
    "another stack uses it": ({}, [*OWN, service("blog", "web")], ["web", "db"], False, False),
}


@pytest.mark.parametrize("row", RELEASES.values(), ids=RELEASES)
def test_a_release_recreates_a_plain_network_only_with_all_its_services(row):
    options, services, recreate, is_encrypted, is_recreated = row
    networks = [] if options is None else [{"Id": "n1", "Name": "shop_default", "Options": options}]
    tasks = [{"ServiceID": entry["ID"], "Status": {"State": "running"}} for entry in services]
    cluster = (services, tasks, networks, recreate)
    document = encryption.for_release("shop", IMPLICIT, *cluster)
    assert document.get("networks") == ({"default": ON} if is_encrypted else None)
    assert bool(obstacles.find("shop", document, *cluster).networks) is is_recreated


def status(nodes, name="shop_default", stack="shop", encrypted=False):
    names = ["shop_web", "shop_db"]
    return {
        "networks": [{"name": name, "stack": stack, "encrypted": encrypted}],
        "services": [{"full_name": full_name, "stack": "shop"} for full_name in names],
        "tasks": [
            {"service": full_name, "node": node, "state": "running", "networks": [name]}
            for full_name, node in zip(names, nodes, strict=True)
        ],
    }


def test_the_doctor_names_the_command_for_a_plain_network_on_two_nodes():
    (finding,) = encryption.findings(status("ab"))
    assert finding.level == "error"
    assert finding.remedy.endswith("rolling_update.yml -e stack=shop -e recreate=db,web")


@pytest.mark.parametrize(
    "seen",
    [status("aa"), status("ab", encrypted=True), status("ab", "ingress", "")],
    ids=["one node", "encrypted", "ingress"],
)
def test_the_doctor_accepts_other_networks(seen):
    assert not list(encryption.findings(seen))
