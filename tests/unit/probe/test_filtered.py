"""A port that is filtered for the controller, told from a service that is down."""

import socket
from unittest.mock import Mock

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.secure import Ways
from ansible_collections.monsterstack.swarm.plugins.module_utils.probe import filtered
from ansible_collections.monsterstack.swarm.plugins.module_utils.probe import sender as probe
from ansible_collections.monsterstack.swarm.plugins.module_utils.probe.filtered import (
    DROPPED,
    OPEN,
    OWN,
    REFUSED,
)

# The nodes a and b are A and B inside. Each row: both scans; what is filtered, what is unchecked.
CASES = {
    "all open": ({"a": OPEN, "b": OPEN}, {}, {}, []),
    "only 22, 80 and 443": (
        {"a": DROPPED, "b": DROPPED, "https://a": OPEN},
        {"A": OWN, "B": OPEN},
        {"a": "A", "b": "B"},
        [],
    ),
    "only Swarm's ports between the nodes": (
        {"a": DROPPED, "b": DROPPED, "https://a": OPEN},
        {"A": OWN, "B": DROPPED},
        {"a": "A"},
        ["b"],
    ),
    "a node refuses": ({"a": DROPPED, "b": DROPPED}, {"A": OWN, "B": REFUSED}, {"a": "A"}, []),
    "a node is down": ({"a": OPEN, "b": DROPPED}, {"B": DROPPED}, {}, []),
    "the service is down": ({"a": DROPPED, "b": DROPPED}, {"A": DROPPED, "B": DROPPED}, {}, []),
    "the edge and a virtual IP": (
        {"a": OPEN, "b": OPEN, "https://a": REFUSED, "https://v": DROPPED},
        {"https://A": OWN, "https://v": OPEN},
        {"https://a": "https://A", "https://v": "https://v"},
        [],
    ),
    "the edge is down": ({"a": OPEN, "https://a": REFUSED}, {"https://A": REFUSED}, {}, []),
}


@pytest.mark.parametrize(("outside", "inside", "reached", "unchecked"), CASES.values(), ids=CASES)
def test_a_port_reachable_only_from_inside_counts_as_filtered(outside, inside, reached, unchecked):
    pairs = filtered.inside_targets(outside, ["a", "b"], ["A", "B"])
    assert set(pairs.values()) == set(inside)
    found = filtered.classify(outside, pairs, inside)
    assert (found.inside, list(found.unchecked)) == (reached, unchecked)


def test_a_scan_distinguishes_own_open_dropped_and_refused_ports(monkeypatch):
    monkeypatch.setattr(filtered, "CONNECT_TIMEOUT", 0.5)
    with socket.create_server(("127.0.0.1", 0)) as own:
        port = own.getsockname()[1]
        with (
            socket.create_server(("127.0.0.2", port)),
            # Linux drops connection attempts while the backlog is full, as a firewall does.
            socket.create_server(("127.0.0.3", port), backlog=0),
            socket.create_connection(("127.0.0.3", port)),
        ):
            targets = [*(f"127.0.0.{last}" for last in range(1, 5)), f"https://127.0.0.2:{port}"]
            states = filtered.scan(Ways(port, {"host": "shop.example"}), targets)
    assert list(states.values()) == [OWN, OPEN, DROPPED, REFUSED, OPEN]


def test_a_timeout_is_a_dropped_connection_on_python_3_9(monkeypatch):
    timeout = type("timeout", (OSError,), {})  # not yet a TimeoutError in that version
    monkeypatch.setattr(socket, "timeout", timeout)
    monkeypatch.setattr(socket, "create_connection", Mock(side_effect=timeout))
    assert filtered.scan(Ways(80, None), ["127.0.0.1"]) == {"127.0.0.1": DROPPED}


def test_an_excluded_node_is_removed_from_both_address_lists():
    asked = {"folder": "x", "port": 80, "addresses": ["a", "b"], "inside": ["A", "B"]}
    part = probe.part_of(asked, "a", without=["a"])
    assert (part["addresses"], part["inside"]) == (["b"], ["B"])
