"""The command that runs before Docker starts, in a network namespace of its own."""

import json
import os
import subprocess

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.hosts.workarounds import (
    DELETE_STALE_LINKS,
)


@pytest.mark.skipif(os.geteuid() != 0, reason="creating links needs root")
def test_only_dockers_unused_vxlan_links_are_deleted():
    stale, kept = ["vx-001003-w41d2", "vx-00100a-t37p1"], ["vx-001004-aaaaa", "vx-office", "vxlan0"]
    steps = [
        f"ip link add {name} type vxlan id {number} dstport 4789"
        for number, name in enumerate(stale + kept, start=1)
    ]
    steps += [
        f"ip link set {kept[0]} up",
        DELETE_STALE_LINKS,
        DELETE_STALE_LINKS,
        "ip -json link show type vxlan",
    ]
    links = subprocess.check_output(["unshare", "--net", "sh", "-ec", "\n".join(steps)])
    assert [link["ifname"] for link in json.loads(links) if link] == kept
