"""What a run reads from the inventory and tells at its end."""

from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.model.hosts import (
    InventoryHost,
    inventory_labels,
    node_addresses,
    node_specs,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.inventory import (
    check_placement_variables,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.summary import (
    release_summary,
)

HOSTS: dict[str, dict[str, Any]] = {
    "m1": {"zone": "a", "ansible_host": "192.0.2.1", "preflight_host": {"hostname": "alpha"}},
    "w1": {"zone": "b", "node_labels": {"disk": "ssd"}, "node_availability": "drain"},
}


def test_node_specs_carry_labels_pins_and_availability_from_the_inventory() -> None:
    replaced = [{"name": "w1", "id": "old", "role": "worker"}]
    assert node_specs(HOSTS, ["m1", "w1"], {"redis": ["w1"]}, replaced) == [
        {"hostname": "alpha", "labels": {"zone": "a"}, "pins": []},
        {
            "hostname": "w1",
            "labels": {"zone": "b", "disk": "ssd"},
            "pins": ["redis"],
            "availability": "drain",
            "inherits": "old",
        },
    ]


NO_ZONE: dict[str, dict[str, Any]] = {
    "not said": {},
    "empty": {"zone": ""},
    "null": {"zone": None},
    "a space": {"zone": " "},
    "empty as a label": {"zone": "a", "node_labels": {"zone": ""}},
}


@pytest.mark.parametrize("variables", NO_ZONE.values(), ids=NO_ZONE)
def test_an_empty_zone_is_treated_as_no_zone_everywhere(variables: dict[str, Any]) -> None:
    assert "zone" not in inventory_labels(variables)
    assert node_specs({"n": variables}, ["n"], {})[0]["labels"] == {}
    lines = release_summary(
        RESULT, "shop", "1", False, {"current": None}, {"w1": variables}, ["w1"], 80, {}
    )
    assert "zone" not in "".join(lines[:2])
    one = InventoryHost("w1", "workers", "192.0.2.1", labels=inventory_labels(variables))
    other = InventoryHost("w2", "workers", "192.0.2.2", labels={"zone": "b"})
    assert check_placement_variables([one], False) == []
    assert [f.where for f in check_placement_variables([one, other], False)] == ["w1/zone"]


ZONES: dict[str, tuple[dict[str, Any], str]] = {
    "a word": ({"zone": "a"}, "a"),
    "a number": ({"zone": 0}, "0"),
    "a label": ({"node_labels": {"zone": "b"}}, "b"),
    "the label counts more": ({"zone": "a", "node_labels": {"zone": "b"}}, "b"),
    "yes": ({"zone": True}, "true"),
}


@pytest.mark.parametrize(("variables", "zone"), ZONES.values(), ids=ZONES)
def test_the_zone_label_comes_from_node_labels_or_the_zone_variable(
    variables: dict[str, Any], zone: str
) -> None:
    assert inventory_labels(variables)["zone"] == zone


RESULT: dict[str, Any] = {
    "verdict": "converged",
    "services": {
        "page": {
            "verdict": "converged",
            "running": 3,
            "desired": 3,
            "nodes": ["alpha", "w1", "w1"],
            "digest": "sha256:0123456789abcdef",
            "message": "",
        }
    },
}
KEPT: dict[str, tuple[dict[str, Any] | None, bool, str]] = {
    "first": (None, False, "first release, tag 1.0"),
    "kept": ({"tag": "1.0"}, False, "kept tag 1.0, no service changed"),
    "asked": ({"tag": "1.0"}, True, "tag 1.0 as requested"),
    "changed": ({"tag": "0.9"}, True, "changed from tag 0.9 to 1.0"),
}


@pytest.mark.parametrize(("current", "asked", "text"), KEPT.values(), ids=KEPT)
def test_the_summary_shows_the_tag_change_the_placement_and_the_urls(
    current: dict[str, Any] | None, asked: bool, text: str
) -> None:
    cluster = {"workers": True, "zones": True}
    lines = release_summary(
        RESULT, "shop", "1.0", asked, {"current": current}, HOSTS, HOSTS, 80, cluster
    )
    assert lines[0] == f"stack shop, release 1.0: converged ({text})"
    assert lines[1] == "  page 3/3  sha256:0123456789ab  zone a: m1; zone b: w1 x2"
    assert lines[-1] == "on every node: http://192.0.2.1:80/  http://w1:80/"


def test_a_restored_stack_without_a_record_is_not_called_new() -> None:
    lines = release_summary(RESULT, "shop", "1.0", False, {}, HOSTS, HOSTS, 80, {}, is_restore=True)
    assert "first release" not in lines[0]


def test_the_summary_mentions_changes_even_if_the_tag_is_kept() -> None:
    """A run that repairs half-updated services must not report that nothing changed."""
    current = {"current": {"tag": "1.0"}}
    lines = release_summary(
        RESULT, "shop", "1.0", False, current, HOSTS, HOSTS, 80, {}, deployed=True
    )
    assert lines[0].endswith("converged (kept tag 1.0, with the changes above)")


NUMBERS = {
    "the first": (1, None, {"deployed": True}, ["  recorded as number 1"]),
    "a later one": (5, 3, {"deployed": True}, ["  recorded as number 5; number 3 ran before"]),
    "a manual change undone": (3, 3, {"deployed": True}, []),
    "no-op": (3, 3, {}, []),
    "dry run": (4, 3, {"deployed": True, "dry": True}, []),
}


@pytest.mark.parametrize(("number", "before", "run", "expected"), NUMBERS.values(), ids=NUMBERS)
def test_the_summary_shows_the_release_numbers_needed_for_a_rollback(number, before, run, expected):
    result = {**RESULT, "record": {"number": number, "tag": "1.0"}}
    running = {"current": before and {"number": before, "tag": "1.0"}}
    lines = release_summary(result, "shop", "1.0", False, running, HOSTS, HOSTS, 80, {}, **run)
    assert [line for line in lines if "number" in line] == expected


@pytest.mark.parametrize(("nodes", "said"), [(["w1", "w1"], True), (["w1", "alpha"], False)])
def test_the_summary_advises_a_rebalance_if_all_tasks_are_on_one_node(
    nodes: list[str], said: bool
) -> None:
    page = {**RESULT["services"]["page"], "nodes": nodes}
    lines = release_summary(
        {**RESULT, "services": {"page": page}}, "shop", "1", False, {}, HOSTS, HOSTS, 80, {}
    )
    told = "    all on w1: rebalance.yml spreads its tasks"
    assert (told in lines) == said


@pytest.mark.parametrize(
    ("current", "text"),
    [({"tag": "0.9"}, "the last good release is 0.9"), (None, "there is no good release yet")],
)
def test_a_dry_run_summary_does_not_report_a_completed_release(
    current: dict[str, str] | None, text: str
) -> None:
    running = {"current": current}
    lines = release_summary(RESULT, "shop", "1.0", True, running, HOSTS, HOSTS, 80, {}, dry=True)
    assert lines[0] == f"stack shop, release 1.0: dry run, the stack would change; {text}"
    assert not any("converged" in line or "changed from" in line for line in lines)


def test_the_summary_notes_a_cluster_without_workers_or_zones() -> None:
    cluster = {"workers": False, "zones": False}
    lines = release_summary(RESULT, "shop", "1", False, {}, HOSTS, ["m1"], 80, cluster)
    assert any("no workers" in line for line in lines)
    assert any("no zones" in line for line in lines)


def test_a_plain_stack_file_gets_no_line_about_workers_or_zones():
    cluster, files = {"workers": False, "zones": False}, {"files": ["compose.yml"]}
    lines = release_summary(RESULT, "shop", "1", False, {}, HOSTS, ["m1"], 0, cluster, files=files)
    assert not [line for line in lines if "workers" in line or "zones" in line]


ROUTED = {"routes": {"web": {"a": "b"}}, "hosts": ["a.example"]}


@pytest.mark.parametrize(
    ("port", "more", "count"),
    [
        (80, {}, 1),
        (0, ROUTED, 1),
        (80, ROUTED, 1),
        (0, {**ROUTED, "smoke": [{"path": "/"}]}, 0),
        (0, {}, 0),
    ],
    ids=["port", "route", "both", "smoke test", "neither"],
)
def test_a_served_stack_without_checks_is_told_to_add_smoke_tests(port, more, count):
    files = {"files": ["compose.yml"], **more}
    given = ("shop", "1", False, {}, HOSTS, ["m1"], port, {})
    lines = release_summary(RESULT, *given, deployed=True, files=files)
    assert sum("`smoke`" in line for line in lines) == count


def test_a_requested_route_shows_its_response_and_needs_no_smoke_test():
    route = {"stack": "shop", "service": "web", "url": "https://a.example/", "state": "ok"}
    result = {**RESULT, "routes": [{**route, "status": 200, "certificate": "verified"}]}
    given, files = ("shop", "1", False, {}, HOSTS, ["m1"], 0, {}), {"files": ["a.yml"], **ROUTED}
    lines = release_summary(result, *given, deployed=True, files=files)
    assert lines[-1] == "  https://a.example/: 200, certificate verified"


def test_the_summary_shows_manually_scaled_services() -> None:
    scale = {"web": {"replicas": 6, "instead_of": 3}}
    cluster = {"workers": True, "zones": True}
    lines = release_summary(RESULT, "shop", "1", False, {}, HOSTS, ["m1"], 80, cluster, scale)
    assert any("web was scaled to 6 replicas" in line and "(3)" in line for line in lines)
    dry = release_summary(RESULT, "shop", "1", False, {}, HOSTS, ["m1"], 80, cluster, scale, True)
    assert any("web would be scaled to 6 replicas" in line for line in dry)
    six = {"running": {"web": {"replicas": 6}}}
    dry = release_summary(RESULT, "shop", "1", False, six, HOSTS, ["m1"], 80, cluster, scale, True)
    assert any("web was scaled to 6 replicas" in line for line in dry)


ADDRESSES: dict[str, tuple[dict[str, Any], dict[str, str]]] = {
    "in the Swarm": ({"ansible_host": "192.0.2.1", "node_addr": "10.0.0.1"}, {"n": "10.0.0.1"}),
    "in none yet": ({"ansible_host": "192.0.2.1"}, {"n": "192.0.2.1"}),
    "a name": ({"ansible_host": "n.example.org"}, {"n": "10.0.0.7"}),
    "this very machine": ({}, {"n": "10.0.0.7"}),
    "not looked at": ({"ansible_host": "192.0.2.1", "gone": True}, {}),
}


@pytest.mark.parametrize(("host", "expected"), ADDRESSES.values(), ids=ADDRESSES)
def test_a_node_address_comes_from_the_swarm_the_inventory_or_an_interface(
    host: dict[str, Any], expected: dict[str, str]
) -> None:
    info = {
        "swarm": {"node_addr": host.pop("node_addr", None)},
        "addresses": [
            {"family": "ipv6", "address": "2001:db8::7"},
            {"family": "ipv4", "address": "10.0.0.7"},
        ],
    }
    hostvars = {"n": {**host, "preflight_host": {} if host.pop("gone", False) else info}}
    assert node_addresses(hostvars, ["n"]) == expected


def test_the_address_of_an_unresponsive_node_comes_from_the_node_list() -> None:
    """keepalived rejects a host name as a peer. A manager that is off still needs an address, or
    site.yml fails on all other hosts."""
    listed = [{"hostname": "m3", "addr": "10.0.0.3"}, {"hostname": "m5", "addr": "0.0.0.0"}]
    seen = {"swarm": {"node_addr": "10.0.0.1", "nodes": listed}}
    hostvars: dict[str, dict[str, Any]] = {
        "m1": {"preflight_host": seen},
        "m3.example.org": {},
        "m4": {"ansible_host": "m4.example.org"},
        "m5": {"ansible_host": "10.0.0.5"},  # it led, without an advertise address
    }
    assert node_addresses(hostvars, hostvars, "nodes") == {
        "m1": "10.0.0.1",
        "m3.example.org": "10.0.0.3",
        "m4": "m4.example.org",
        "m5": "10.0.0.5",
    }


@pytest.mark.parametrize(
    ("routes", "origins"),
    [({"web": {"a": "b"}}, ["https://a.example", "https://b.example"]), (None, [])],
    ids=["with the edge", "without it"],
)
def test_the_hosts_of_routes_are_named(routes, origins):
    files = {"routes": routes, "hosts": ["a.example", "b.example", "a.example"]}
    lines = release_summary(RESULT, "shop", "1", False, {}, HOSTS, ["m1"], 0, {}, files=files)
    assert [word for word in " ".join(lines).split() if "https://" in word] == origins


@pytest.mark.parametrize("fixed", [{"eligible_nodes": 1}, {"start_first": False}], ids=str)
def test_no_rebalance_is_advised_that_cannot_help(fixed) -> None:
    page = {**RESULT["services"]["page"], "nodes": ["w1", "w1"], **fixed}
    lines = release_summary(
        {**RESULT, "services": {"page": page}}, "shop", "1", False, {}, HOSTS, HOSTS, 80, {}
    )
    assert not [line for line in lines if "rebalance" in line]


@pytest.mark.parametrize(("recorded", "count"), [({"number": 4}, 1), (None, 0)])
def test_a_rollback_names_the_release_that_it_restored(recorded, count):
    more = {"deployed": True, "files": {"recorded": recorded}}
    lines = release_summary(RESULT, "shop", "1", False, {}, HOSTS, HOSTS, 80, {}, **more)
    assert lines.count("  rolled back to number 4") == count


def test_a_dry_run_without_changes_names_its_scheduled_jobs():
    job = {"running": 0, "desired": 0, "nodes": [], "verdict": "converged"}
    result = {**RESULT, "services": {"mail": job, "off": job}}
    options = {"dry": True, "differs": False, "scheduled": ["mail"]}
    lines = release_summary(result, "shop", "1", False, {}, HOSTS, ["m1"], 80, {}, **options)
    assert "nothing would change" in lines[0]
    assert [line.strip() for line in lines[1:3]] == ["mail (scheduled job)", "off 0/0"]


@pytest.mark.parametrize(("node", "shown"), [("alpha", "m1"), ("w1", "w1"), ("other", "other")])
def test_a_host_name_that_differs_gets_its_inventory_name(node, shown):
    result = {**RESULT, "services": {"page": {**RESULT["services"]["page"], "nodes": [node]}}}
    lines = release_summary(result, "shop", "1", False, {}, HOSTS, HOSTS, 80, {})
    assert lines[1].split()[-1] == shown
