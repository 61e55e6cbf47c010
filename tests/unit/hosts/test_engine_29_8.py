"""The checks on facts recorded from Docker 29.8.0, where docker-proxy holds ingress ports.

The swarm published 5000 and the registry's 5443, and a plain container on w1 published 5999.
"""

import json
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.hosts import docker_rules
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.hosts import InventoryHost
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.node_ports import (
    check_node_ports,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import compose

RECORDED = json.loads((Path(__file__).parents[1] / "recorded/engine_29_8.json").read_text("utf-8"))
HOSTS = [
    InventoryHost(name, "managers" if name == "m1" else "workers", info=info)
    for name, info in RECORDED["host_info"].items()
]


@pytest.mark.parametrize(
    ("port", "expected"),
    [
        (5000, []),
        (8080, []),
        (5999, [("error", "w1", "port-taken")]),
        (22, [("error", "m1", "port-reserved"), ("error", "w1", "port-reserved")]),
    ],
    ids=["the stack's own", "free", "a plain container's", "SSH's"],
)
def test_only_foreign_or_reserved_ports_are_errors_on_docker_29_8(port, expected):
    document = compose.parse({"services": {"web": {"ports": [f"{port}:80"]}}})
    found = check_node_ports(HOSTS, document, [5443])
    assert [(one.level, one.where, one.rule) for one in found] == expected


def test_the_iptables_rules_are_complete_without_the_docker_ingress_chain():
    rules = RECORDED["iptables_save"]
    flushed = [one for one in rules if not one.startswith("-A FORWARD")]
    assert not docker_rules.lacks_rules(0, "\n".join(rules), "")
    assert docker_rules.lacks_rules(0, "\n".join(flushed), "")
