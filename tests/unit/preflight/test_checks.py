"""Each thing that preflight refuses, in the user's words; and a good inventory without findings."""

import ast
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import lock
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint.capacity import (
    check_capacity,
    room_lines,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint.ports import check_ports
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import placement
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.findings import Finding
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.hosts import InventoryHost
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.nodes import MAINTENANCE
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.hosts import (
    check_hosts,
    check_pool,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.inventory import (
    check_addresses,
    check_firewall,
    check_group_names,
    check_groups,
    check_names,
    check_objects,
    check_placement_variables,
    check_service_names,
    check_tags,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.variables import (
    check_overrides,
    check_texts,
    check_typed,
    check_values,
    check_variables,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.words import (
    Word,
    check_words,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import compose
from ansible_collections.monsterstack.swarm.tests.unit.machines import RECORDED, machine

G = 2**30


def host(name: str, **more: Any) -> InventoryHost:
    group = "managers" if name.startswith("m") else "workers"
    base = InventoryHost(
        name=name,
        group=group,
        address=f"198.18.0.{10 + int(name[1:]) + (10 if group == 'workers' else 0)}",
        labels={"zone": "a"},
    )
    return replace(base, **more)


def managers(count: int) -> list[InventoryHost]:
    return [host(f"m{number}") for number in range(1, count + 1)]


def texts(findings: Sequence[Finding]) -> list[str]:
    return [f"{finding.level} {finding}" for finding in findings]


def stack(**services: dict[str, Any]) -> compose.Compose:
    return compose.parse({"services": services})


GROUPS = {
    "one": (managers(1), []),
    "three and workers": ([*managers(3), host("w1")], []),
    "seven": (managers(7), []),
    "none": (
        [host("w1")],
        [
            "error managers: the group has no host, so the swarm has no manager. Put 1, 3, 5 or 7 "
            "hosts into it."
        ],
    ),
    "four": (
        managers(4),
        # The plan of a new swarm refuses it: what is left after a loss is looked after.
        [],
    ),
    "two": (
        managers(2),
        [],
    ),
    "nine": (
        managers(9),
        [
            "error managers: 9 managers slow every decision down and add no useful fault "
            "tolerance. Use at most 7, and make the others workers."
        ],
    ),
    "in two groups": (
        [host("m1"), host("m1", group="workers")],
        ["error m1: the host is in the groups managers and workers. Take it out of one of them."],
    ),
}


@pytest.mark.parametrize(("hosts", "expected"), GROUPS.values(), ids=GROUPS)
def test_a_wrong_manager_count_or_a_host_in_both_groups_is_rejected(
    hosts: list[InventoryHost], expected: list[str]
) -> None:
    assert texts(check_groups(hosts)) == expected


def test_a_host_named_like_a_group_of_other_hosts_is_rejected() -> None:
    hosts = [host("m1"), host("w1")]
    assert check_names(hosts, {"managers": ["m1"], "w1": ["w1"]}) == []
    found = texts(check_names(hosts, {"w1": ["w1", "w2"]}))
    assert found == [
        "error w1: a group with other hosts has this name too, so the name is ambiguous. Rename "
        "the host or the group."
    ]


def test_a_misspelt_node_group_is_rejected_with_a_suggestion() -> None:
    """A group named `worker` instead of `workers` is reported as a typo, not as low capacity."""
    nodes = [host("m1")]
    groups = {"all": ["m1", "w1"], "managers": ["m1"], "worker": ["w1"], "web": ["w1"]}
    assert texts(check_group_names(nodes, groups)) == [
        "error group worker: nothing reads a group of this name, so w1 would not be a node. Did "
        "you mean workers?"
    ]
    # A part of the workers, or machines of another kind.
    assert check_group_names([*nodes, host("w1")], groups) == []
    assert check_group_names(nodes, {"managers": ["m1"], "databases": ["d1"]}) == []


ADDRESSES = {
    "good": ([host("m1"), host("w1")], []),
    "the name is the address": ([replace(host("m1"), name="198.18.0.1", address=None)], []),
    "a host name": ([host("m1", address="m1.example.org")], []),
    "missing": (
        [host("m1", address=None)],
        [
            "error m1/ansible_host: the host has no address. Set ansible_host to the address that "
            "the other nodes reach it by."
        ],
    ),
    "not an address": (
        [host("m1", address="198.18.0.300")],
        ["error m1/ansible_host: 198.18.0.300 is not an IP address. Correct it."],
    ),
    "loopback": (
        [host("m1", address="127.0.0.1")],
        [
            "error m1/ansible_host: 127.0.0.1 is a loopback or unspecified address. Set it to the "
            "address that the other nodes reach it by."
        ],
    ),
    "loopback on this machine": ([host("m1", address="127.0.0.1", local=True)], []),
    "two nodes with one": (
        [host("m1"), host("w1", address="198.18.0.11")],
        ["error w1/ansible_host: 198.18.0.11 is the address of m1 too. Give each node its own."],
    ),
}


@pytest.mark.parametrize(("hosts", "expected"), ADDRESSES.values(), ids=ADDRESSES)
def test_a_missing_invalid_loopback_or_duplicate_address_is_rejected(
    hosts: list[InventoryHost], expected: list[str]
) -> None:
    assert texts(check_addresses(hosts)) == expected


ZONES: dict[str, tuple[list[InventoryHost], bool, list[str]]] = {
    "all have one": ([host("m1"), host("w1"), host("w2")], True, []),
    "nobody has one, nobody asks": ([host("m1", labels={}), host("w1", labels={})], False, []),
    "asked for": (
        [host("m1"), host("w1", labels={})],
        True,
        ["error w1/zone: the host has no zone, but the stack spreads tasks by zone."],
    ),
    "only others have one": (
        [host("w1"), host("w2", labels={})],
        False,
        ["error w2/zone: the host has no zone, but other hosts have a zone."],
    ),
    "a manager beside workers needs none": ([host("m1", labels={}), host("w1")], True, []),
    "a manager that works does": (
        [host("m1", labels={})],
        True,
        ["error m1/zone: the host has no zone, but the stack spreads tasks by zone."],
    ),
    "availability": (
        [host("w1", availability="off")],
        False,
        [
            "error w1/node_availability: 'off' is not an availability. Use one of active, pause, "
            "drain."
        ],
    ),
}


@pytest.mark.parametrize(("hosts", "spread", "expected"), ZONES.values(), ids=ZONES)
def test_a_missing_zone_or_an_invalid_availability_is_rejected(
    hosts: list[InventoryHost], spread: bool, expected: list[str]
) -> None:
    found = texts(check_placement_variables(hosts, spread))
    assert len(found) == len(expected)
    for text, start in zip(found, expected, strict=True):
        assert text.startswith(start)


PORTS: dict[str, tuple[compose.Compose | None, list[int], list[str]]] = {
    "good": (stack(web={"ports": ["5000:80"]}, api={"ports": ["5001:80", "53:53/udp"]}), [443], []),
    # GitLab and Gitea want it where the hosts' own SSH has moved.
    "the port that ssh has left": (stack(web={"ports": ["22:80"]}), [], []),
    "ssh": (
        stack(web={"ports": ["2222:80"]}),
        [],
        ["error service web: port 2222/tcp belongs to SSH."],
    ),
    "swarm's": (
        stack(web={"ports": ["2377:80", "7946:1/udp", "4789:2/udp"]}),
        [],
        [
            "error service web: port 2377/tcp belongs to Swarm's managers.",
            "error service web: port 7946/udp belongs to Swarm's nodes.",
            "error service web: port 4789/udp belongs to Swarm's overlay networks.",
        ],
    ),
    "two services": (
        stack(web={"ports": ["5000:80"]}, api={"ports": ["5000:81"]}),
        [],
        ["error service api: publishes port 5000/tcp, as does the service web."],
    ),
    "the same number over tcp and udp": (stack(a={"ports": ["53:53", "53:53/udp"]}), [], []),
    "the registry's": (
        stack(web={"ports": ["5000:80"]}),
        [5000],
        ["error service web: publishes port 5000/tcp, as does another service."],
    ),
    "reserved without a compose file": (
        None,
        [2377],
        ["error registry_port: port 2377/tcp belongs to Swarm's managers."],
    ),
    "no port": (None, [70000], ["error registry_port: 70000 is not a port."]),
    "chosen by Swarm": (stack(web={"ports": ["80"]}, api={"ports": ["80"]}), [], []),
}


@pytest.mark.parametrize(("document", "published", "expected"), PORTS.values(), ids=PORTS)
def test_a_reserved_duplicate_or_invalid_port_is_rejected(
    document: compose.Compose | None, published: list[int], expected: list[str]
) -> None:
    found = texts(check_ports(document, published, [2222]))
    assert len(found) == len(expected)
    for text, start in zip(found, expected, strict=True):
        assert text.startswith(start)


TAGS: dict[str, tuple[Any, str | None]] = {
    "text": ("2.0", None),
    "float": (2.1, "the tag came as the number 2.1, so a zero at its end may be lost"),
    "int": (2, "came as the number 2"),
    "slash": ("a/b", "'a/b' cannot be an image tag"),
    "empty": ("", "'' cannot be an image tag"),
    "dash first": ("-1", "cannot be an image tag"),
}


@pytest.mark.parametrize(("value", "piece"), TAGS.values(), ids=TAGS)
def test_a_numeric_or_malformed_image_tag_is_rejected(value: Any, piece: str | None) -> None:
    found = texts(check_tags({"tag": value}))
    assert len(found) == (1 if piece else 0)
    assert (piece or "") in "".join(found)
    assert all(text.startswith("error tag: ") for text in found)


WORDS = {
    "canary": Word("bool"),
    "canary_seconds": Word("number", least=5, most=3600),
    "serial": Word("whole", least=1),
    "side": Word("text", one_of=("left", "right")),
    "confirm": Word("name"),
    "node": Word("names"),
    "archive": Word("path"),
    "release": Word("whole", least=1, also=("previous",)),
}
WORDS_GIVEN: dict[str, tuple[dict[str, Any], list[str]]] = {
    "a text in place of a number": ({"release": "previous"}, []),
    "a number where a text may stand": ({"release": 3}, []),
    "neither the number nor the text": (
        {"release": "last"},
        ["error release: 'last' is not valid. Write a whole number from 1 up, or previous."],
    ),
    "all right": ({"canary": "true", "canary_seconds": "30", "serial": 2, "side": "left"}, []),
    "a truth that counts as none": (
        {"canary": "y"},
        ["error canary: 'y' is not valid. Write true or false."],
    ),
    "a real bool": ({"canary": False}, []),
    "not asked for": ({"tag": "x"}, []),
    "a misspelt bool": (
        {"canary": "ture"},
        ["error canary: 'ture' is not valid. Write true or false."],
    ),
    "no number": (
        {"canary_seconds": "soon"},
        ["error canary_seconds: 'soon' is not valid. Write a number from 5 to 3600."],
    ),
    "too small": (
        {"canary_seconds": 1},
        ["error canary_seconds: 1 is not valid. Write a number from 5 to 3600."],
    ),
    "infinite": (
        {"canary_seconds": "inf"},
        ["error canary_seconds: 'inf' is not valid. Write a number from 5 to 3600."],
    ),
    "not whole": (
        {"serial": "1.5"},
        ["error serial: '1.5' is not valid. Write a whole number from 1 up."],
    ),
    "whole, but not for int()": (
        {"serial": "5.0"},
        ["error serial: '5.0' is not valid. Write a whole number from 1 up."],
    ),
    "a bool for a number": (
        {"serial": True},
        ["error serial: True is not valid. Write a whole number from 1 up."],
    ),
    "another text": (
        {"side": "up"},
        ["error side: 'up' is not valid. Write left or right."],
    ),
    "nothing": (
        {"node": "", "canary": None, "archive": " "},
        [
            f"error {name}: it was given without a value. Give it one{rest}."
            for name, rest in {
                "canary": ", or remove the variable",
                "node": ": without it the run may change more than you intend",
                "archive": ", or remove the variable",
            }.items()
        ],
    ),
    "names": ({"node": "w1, w2.example", "confirm": "my-shop_2"}, []),
    "a file with spaces": ({"archive": "/backups of May/it's.cluster"}, []),
    "lines in a path": (
        {"archive": "/a\nb"},
        [
            "error archive: '/a\\nb' is not valid. Write a text of one line, without "
            "characters that print nothing."
        ],
    ),
    "a list for names": (
        {"node": ["w1"]},
        ["error node: ['w1'] is not valid. Write a text."],
    ),
    "a pattern of hosts": (
        {"node": "w*"},
        [
            "error node: 'w*' is not valid. Write names, separated by commas: letters, "
            "digits, '_', '.' and '-'."
        ],
    ),
    "a place outside": (
        {"confirm": "../x"},
        [
            "error confirm: '../x' is not valid. Write a name: letters, digits, '_', '.' "
            "and '-', the first a letter or digit."
        ],
    ),
    "lines after a truth": (
        {"canary": "true\n"},
        ["error canary: 'true\\n' is not valid. Write true or false."],
    ),
    "digits of another script": (
        {"serial": "\u0663"},
        ["error serial: '\u0663' is not valid. Write a whole number from 1 up."],
    ),
}


@pytest.mark.parametrize(("given", "expected"), WORDS_GIVEN.values(), ids=WORDS_GIVEN)
def test_extra_variables_are_validated_by_type_and_range(
    given: dict[str, Any], expected: list[str]
) -> None:
    assert texts(check_words(given, WORDS)) == expected


TYPED: dict[str, tuple[list[str], list[str]]] = {
    "known": (["canary", "canary_seconds"], []),
    "somebody else's": (["my_variable", "ansible_user"], []),
    "misspelt": (
        ["cannary"],
        ["error cannary: nothing here reads this extra variable. Did you mean canary?"],
    ),
}


@pytest.mark.parametrize(("typed", "expected"), TYPED.values(), ids=TYPED)
def test_a_misspelt_extra_variable_is_rejected_with_a_suggestion(
    typed: list[str], expected: list[str]
) -> None:
    assert texts(check_typed(typed, WORDS)) == expected


@pytest.mark.parametrize("slip", ["tga", "atg", "Tag", "TAG"])
def test_a_typo_in_a_short_extra_variable_gets_a_suggestion(slip: str) -> None:
    """`site.yml -e tga=2.0` must not silently apply the current release."""
    (found,) = texts(check_typed([slip, "gat", "done"], ["tag", "node"]))
    assert found.endswith("Did you mean tag?")


KNOWN = [
    "docker_engine_config",
    "swarm_autolock",
    "zone",
    "node_labels",
    "backup_recipients",
    "tag",
]
VARIABLES: dict[str, tuple[set[str], list[str]]] = {
    "known": ({"docker_engine_config", "zone"}, []),
    "somebody else's": ({"ansible_host", "my_variable", "lab_name", "tags"}, []),
    "a typing error": (
        {"swarm_autolok"},
        [
            "error swarm_autolok: nothing here has such a variable. Did you mean swarm_autolock? "
            "If it belongs to another playbook, name it in other_variables."
        ],
    ),
    "a typing error that would cost the backups": (
        {"backup_recipient"},
        [
            "error backup_recipient: nothing here has such a variable. Did you mean "
            "backup_recipients? If it belongs to another playbook, name it in other_variables."
        ],
    ),
    "nothing like it": (
        {"swarm_zzzz"},
        [
            "warning swarm_zzzz: it has a prefix of this collection's variables, but nothing "
            "reads it. If it belongs to another playbook, name it in other_variables."
        ],
    ),
    "only a little like it": (
        {"swarm_autoscaler"},
        [
            "warning swarm_autoscaler: it has a prefix of this collection's variables, but "
            "nothing reads it. Did you mean swarm_autolock? If it belongs to another playbook, "
            "name it in other_variables."
        ],
    ),
    "a near miss without our prefix": (
        {"node_label"},
        [
            "warning node_label: this looks like node_labels, but is not read. "
            "Did you mean node_labels?"
        ],
    ),
}


@pytest.mark.parametrize(("variables", "expected"), VARIABLES.values(), ids=VARIABLES)
def test_an_inventory_variable_that_resembles_a_known_one_is_reported(
    variables: set[str], expected: list[str]
) -> None:
    hosts = [host("m1", variables=frozenset(variables)), host("w1", variables=frozenset(variables))]
    found = check_variables(hosts, KNOWN, ["docker_engine_", "swarm_"])
    assert texts(found) == expected


def test_a_finding_about_a_host_variable_names_the_host() -> None:
    hosts = [host("m1"), host("w1", variables=frozenset({"swarm_autolok"}))]
    found = check_variables(hosts, KNOWN, ["swarm_"])
    assert [finding.where for finding in found] == ["w1/swarm_autolok"]


@pytest.mark.parametrize(
    ("values", "where"),
    [
        ({"m1": {"seconds": 60}, "w1": {"seconds": "60"}}, []),
        ({"m1": {"seconds": "soon"}, "w1": {"seconds": "soon"}}, ["seconds"]),
        ({"m1": {"seconds": "soon"}, "w1": {"seconds": 60}}, ["m1/seconds"]),
        ({"m1": {"mode": "manged"}, "w1": {}}, ["m1/mode"]),
    ],
    ids=["right", "everywhere", "on one host", "no such choice"],
)
def test_role_inputs_are_validated_against_their_argument_specs(
    values: dict[str, dict[str, Any]], where: list[str]
) -> None:
    specs: dict[str, dict[str, Any]] = {
        "seconds": {"type": "int"},
        "mode": {"type": "str", "choices": ["managed"]},
    }
    assert [finding.where for finding in check_values(values, specs)] == where


def info(name: str, **more: Any) -> dict[str, Any]:
    base: dict[str, Any] = {
        "os": {"supported": True, "pretty_name": "Debian 13", "arch": "x86_64"},
        "hostname": name,
        "memory_bytes": G,
        "disk_free_bytes": G,
        "cpus": 1,
        "addresses": [],
        "listening_tcp": [],
        "listening_udp": [],
        "engine": ENGINE,
        "python": "3.13.5",
        "swarm": {"state": "inactive", "node_id": None, "nodes": []},
        "stacks": {},
        "reserved": {},
        "time_epoch": 1000.0,
        "controller_before": 999.0,
        "controller_after": 1001.0,
    }
    return base | more


def seen(name: str, **more: Any) -> InventoryHost:
    return host(name, info=info(name, **more))


WEB = stack(web={"ports": ["5000:80"]})
ENGINE = machine("m1")["engine"]
PLUGINS = Path(__file__).resolve().parents[3] / "plugins"
BROKEN = RECORDED["daemon_json"]["broken"]
ACTIVE = {"state": "active", "node_id": "x", "nodes": []}
ALPINE = {"supported": False, "pretty_name": "Alpine", "arch": "x86_64"}
OTHER_STACK = {
    "blog": {"services": {"front": {"ports": [{"published": 5000, "protocol": "tcp"}]}}},
}


def listens(port: int, process: str | None) -> list[dict[str, Any]]:
    return [{"port": port, "address": "0.0.0.0", "process": process}]


HOSTS: dict[str, tuple[list[InventoryHost], list[str]]] = {
    "good": ([seen("m1"), seen("w1")], []),
    "not looked at": ([host("m1")], ["notice m1: could not be checked"]),
    "system, no engine": (
        [seen("m1", os=ALPINE, engine=machine("m1", engine="absent")["engine"])],
        ["error m1: Alpine is not a supported system. Use a system of docs/servers.md"],
    ),
    "system with an engine": (
        [seen("m1", os=ALPINE)],
        ["warning m1: Alpine is not a supported system."],
    ),
    "disk": (
        [seen("m1", disk_free_bytes=0)],
        ["warning m1: has 0 B left where Docker keeps its data. No image can be pulled there."],
    ),
    "memory": (
        [seen("m1", memory_bytes=300 * 2**20)],
        ["error m1: has 300 MiB of memory. Give it 400 MiB or more."],
    ),
    "an address that it had": (
        [
            seen(
                "w1",
                swarm={**ACTIVE, "node_addr": "192.0.2.99"},
                addresses=[{"address": "198.18.0.21"}],
            )
        ],
        ["warning w1: it joined the swarm as 192.0.2.99, and no longer has that address"],
    ),
    "live-restore": (
        [seen("m1", engine={**ENGINE, "live_restore": True})],
        ["error m1: live-restore is on, and Docker then joins no swarm. Remove live-restore"],
    ),
    "firewall of nftables": (
        [seen("m1", engine={**ENGINE, "firewall_backend": "nftables"})],
        ["error m1: firewall-backend is nftables, and Docker with it joins no swarm."],
    ),
    "containerd's disk": (
        [seen("m1", containerd_free_bytes=0, engine={**ENGINE, "containerd_root": "/srv/c"})],
        ["warning m1: has 0 B left where containerd keeps its data (/srv/c). No image can be"],
    ),
    "daemon.json": (
        [seen("m1", engine=machine("m1", daemon_json=BROKEN)["engine"])],
        ["error m1: /etc/docker/daemon.json cannot be read: it is not JSON"],
    ),
    "daemon.json that keeps an engine from starting holds nobody else up": (
        [seen("m1", engine=machine("m1", "A", engine="failed")["engine"])],
        ["warning m1: /etc/docker/daemon.json cannot be read: it is not JSON"],
    ),
    "an old Python": (
        [seen("m1", python="3.8.10")],
        ["error m1: its Python is 3.8.10. The modules need 3.9 or newer on the hosts"],
    ),
    "port taken": (
        [seen("m1", listening_tcp=listens(5000, "nginx"))],
        ["error m1: port 5000/tcp, which service web publishes, is taken by nginx. Stop nginx"],
    ),
    # The inventory knows the port that leads to it: `ansible_port: 2201` behind a router.
    "port of ssh": (
        [
            seen(
                "m1", ssh={"ports": [5000], "connection": None}, listening_tcp=listens(5000, "sshd")
            )
        ],
        ["error m1: port 5000/tcp, which service web publishes, belongs to SSH there. Publish"],
    ),
    "port taken by a container": (
        [seen("m1", listening_tcp=listens(5000, "dockerd"))],
        ["error m1: port 5000/tcp, which service web publishes, is taken by dockerd."],
    ),
    "port taken by a container of its own": (
        [
            seen(
                "m1",
                swarm=ACTIVE,
                listening_tcp=listens(5000, "docker-proxy"),
                container_ports=[
                    {"port": 5000, "protocol": "tcp", "container": "old", "service": ""}
                ],
            )
        ],
        ["error m1: port 5000/tcp, which service web publishes, is taken by the container old."],
    ),
    "port held by the swarm since Docker 29.8": (
        [seen("m1", swarm=ACTIVE, listening_tcp=listens(5000, "docker-proxy"))],
        [],
    ),
    "port held by an engine that is silent": (
        [seen("m1", **machine("m1", "A", engine="hung", listening_tcp=listens(5000, "dockerd")))],
        [],
    ),
    "port held by the swarm": (
        [seen("m1", swarm=ACTIVE, listening_tcp=listens(5000, "dockerd"))],
        [],
    ),
    "port of another program": ([seen("m1", listening_tcp=listens(5001, "nginx"))], []),
    "port of another stack": (
        [seen("m1", swarm=ACTIVE, stacks=OTHER_STACK)],
        ["error service web: port 5000/tcp is published by the service front of the stack blog"],
    ),
    "port of this stack": (
        [seen("m1", swarm=ACTIVE, stacks={"shop": OTHER_STACK["blog"]})],
        [],
    ),
    "clocks": (
        [seen("m1"), seen("w1", time_epoch=1020.0)],
        ["error m1, w1: their clocks are at least 18 s apart."],
    ),
    "clocks within what can be known": ([seen("m1"), seen("w1", time_epoch=1006.0)], []),
    "one host name twice": (
        [seen("m1", hostname="debian"), seen("w1", hostname="debian")],
        ["error m1, w1: these hosts all have the host name debian. Give each its own"],
    ),
    "address of no interface": (
        [seen("m1", addresses=[{"address": "198.18.9.9"}])],
        ["warning m1/ansible_host: none of its interfaces has the address 198.18.0.11."],
    ),
}


@pytest.mark.parametrize(("hosts", "expected"), HOSTS.values(), ids=HOSTS)
def test_host_facts_yield_the_expected_preflight_findings(
    hosts: list[InventoryHost], expected: list[str]
) -> None:
    found = texts(check_hosts(hosts, WEB, "shop", [], 400 * 2**20))
    assert len(found) == len(expected), found
    for text, start in zip(found, expected, strict=True):
        assert text.startswith(start)


@pytest.mark.parametrize(("python", "refused"), [("3.8.10", 1), ("3.9.2", 0), ("3.10.12", 0)])
def test_preflight_rejects_a_python_older_than_3_9(python: str, refused: int) -> None:
    found = check_hosts([seen("m1", python=python)], WEB, "shop", [], 400 * 2**20)
    assert sum(finding.level == "error" for finding in found) == refused


def test_host_info_loads_on_an_old_python_to_report_its_version() -> None:
    """What the refusal is made of comes from host_info, so that must load there."""
    for name in ("modules/_host_info", "module_utils/engine/host", "module_utils/engine/client"):
        source = (PLUGINS / f"{name}.py").read_text("utf-8")
        ast.parse(source, feature_version=(3, 9))
        assert "from __future__ import annotations" in source


def interface(address: str, prefix: int, name: str = "eth0") -> dict[str, Any]:
    return {"address": address, "family": "ipv4", "interface": name, "prefix": prefix}


NAMED = "m1.example.org"
TWO_NETWORKS = [interface("192.0.2.11", 24), interface("10.66.0.11", 24, "eth1")]
KNOWN_AT: dict[str, tuple[InventoryHost, list[str]]] = {
    "a name, and one address": (
        replace(seen("m1", addresses=[interface("192.0.2.11", 24)]), address=NAMED),
        [],
    ),
    "a name, and two addresses": (
        replace(seen("m1", addresses=TWO_NETWORKS), address=NAMED),
        [
            "error m1/ansible_host: m1.example.org is a name, and Swarm takes literal addresses "
            "only; the host has 192.0.2.11, 10.66.0.11. Set swarm_advertise_address to the one by "
            "which the nodes reach each other."
        ],
    ),
    "a name, and the wish": (
        replace(seen("m1", addresses=TWO_NETWORKS), address=NAMED, advertise="10.66.0.11"),
        [],
    ),
    "the wish is an interface": (
        replace(seen("m1", addresses=TWO_NETWORKS), address=NAMED, advertise="eth1"),
        [],
    ),
    "the wish is a name": (
        replace(seen("m1", addresses=TWO_NETWORKS), advertise="m1.example.org"),
        [
            "error m1/swarm_advertise_address: m1.example.org is neither an address nor an "
            "interface of the host. Swarm takes no names here: give it a literal address."
        ],
    ),
    "NAT": (
        replace(seen("m1", addresses=TWO_NETWORKS), address="203.0.113.7"),
        [
            "warning m1/ansible_host: none of its interfaces has the address 203.0.113.7. Swarm "
            "needs one that the host itself has: set swarm_advertise_address to the one by which "
            "the nodes reach each other (192.0.2.11, 10.66.0.11)."
        ],
    ),
    "NAT, and the wish": (
        replace(seen("m1", addresses=TWO_NETWORKS), address="203.0.113.7", advertise="10.66.0.11"),
        [],
    ),
}


@pytest.mark.parametrize(("one", "expected"), KNOWN_AT.values(), ids=KNOWN_AT)
def test_a_host_without_a_usable_advertise_address_is_reported(
    one: InventoryHost, expected: list[str]
) -> None:
    assert texts(check_hosts([one], None, "shop", [], 400 * 2**20)) == expected


MADE_WITH = {**ACTIVE, "address_pool": ["10.66.0.0/16"]}
POOLS: dict[str, tuple[InventoryHost, list[str], int, list[str]]] = {
    "apart": (seen("m1", addresses=TWO_NETWORKS), ["10.201.0.0/16"], 24, []),
    "an interface": (
        seen("m1", addresses=TWO_NETWORKS),
        ["10.201.0.0/16", "10.0.0.0/8"],
        24,
        [
            "error m1: 10.0.0.0/8, which overlay networks are cut from, overlaps the host's "
            "network 10.66.0.0/24 (eth1): tasks and hosts would not reach each other there. Set "
            "swarm_address_pool to networks that no host has: it is fixed later."
        ],
    ),
    "a route": (
        seen("m1", routes=[{"network": "10.201.7.0/24", "interface": "tun0"}]),
        ["10.201.0.0/16"],
        24,
        ["error m1: 10.201.0.0/16, which overlay networks are cut from, overlaps"],
    ),
    "Docker's own": (
        seen("m1", addresses=[interface("172.17.0.1", 16, "docker0")]),
        ["172.17.0.0/16"],
        24,
        [],
    ),
    "made with another one": (
        seen("m1", addresses=TWO_NETWORKS, swarm=MADE_WITH),
        ["x"],
        24,
        [
            "warning m1: 10.66.0.0/16, which overlay networks are cut from, overlaps",
        ],
    ),
    "no network": (
        seen("m1"),
        ["ten"],
        24,
        ["error swarm_address_pool: ten is not a network. Write one like 10.201.0.0/16."],
    ),
    "too small": (
        seen("m1"),
        ["10.201.0.0/26"],
        24,
        [
            "error swarm_subnet_size: a network of /24 does not fit into 10.201.0.0/26. Set it to "
            "26 or more, up to 29."
        ],
    ),
}


@pytest.mark.parametrize(("one", "wished", "size", "expected"), POOLS.values(), ids=POOLS)
def test_an_invalid_or_overlapping_address_pool_is_reported(
    one: InventoryHost, wished: list[str], size: int, expected: list[str]
) -> None:
    found = texts(check_pool([one], wished, size))
    assert len(found) == len(expected), found
    for text, start in zip(found, expected, strict=True):
        assert text.startswith(start)


CLIENT = {"ports": [22], "connection": {"client": "192.0.2.254", "address": "x", "port": 22}}
FROM = {
    "everywhere": ((), []),
    "among them": (("192.0.2.0/24",), []),
    "left out": (
        ("10.0.0.0/8",),
        [
            "warning m1/docker_engine_published_from: the networks leave out the controller, which "
            "the host knows as 192.0.2.254. The smoke test and the probe will fall back to "
            "a manager: add it, or its network, or set probe_from: manager."
        ],
    ),
}


@pytest.mark.parametrize(("networks", "expected"), FROM.values(), ids=FROM)
def test_published_ports_closed_to_the_controller_cause_a_warning(
    networks: tuple[str, ...], expected: list[str]
) -> None:
    one = replace(seen("m1", ssh=CLIENT), published_from=networks)
    assert texts(check_hosts([one], None, "shop", [], 400 * 2**20)) == expected


def test_ports_may_exclude_the_controller_if_a_manager_sends_the_probes() -> None:
    one = replace(seen("m1", ssh=CLIENT), published_from=("10.0.0.0/8",), asked_from_here=False)
    assert texts(check_hosts([one], None, "shop", [], 400 * 2**20)) == []


def test_a_hostname_in_the_firewall_networks_is_rejected() -> None:
    found = texts(check_firewall([host("m1", published_from=("office.example.org",))]))
    assert len(found) == 1
    assert "'office.example.org' is neither an address nor a network" in found[0]


def test_a_network_name_that_is_not_a_dns_label_is_rejected() -> None:
    """Said by Swarm when everything is built: `name must be valid as a DNS name component`."""
    names: dict[str, Any] = {
        "a.b": {},
        "own": {"name": "_own"},
        "ends-": None,
        "good": {"name": "a-b_c"},
        "theirs": {"external": True, "name": "x.y"},
    }
    document = compose.parse({"services": {"web": {"image": "a"}}, "networks": names})
    found = [str(one).partition(" ")[2] for one in check_service_names(document, "shop")]
    assert [text.partition(",")[0] for text in found] == [
        "a.b: shop_a.b is its name",
        "own: _own is its name",
        "ends-: shop_ends- is its name",
    ]


def test_the_configured_data_path_port_is_reserved_instead_of_the_default() -> None:
    document = stack(web={"ports": ["7777:80/udp", "4789:81/udp"]})
    found = texts(check_ports(document, [], [22], 7777))
    assert [text.partition(" Publish")[0] for text in found] == [
        "error service web: port 7777/udp belongs to Swarm's overlay networks."
    ]


def service(replicas: int, cpus: str, memory: str, **placement: Any) -> dict[str, Any]:
    resources = {"reservations": {"cpus": cpus, "memory": memory}}
    order = placement.pop("order", "stop-first")
    update = {"order": order, "parallelism": 1}
    return {
        "deploy": {
            "replicas": replicas,
            "resources": resources,
            "placement": placement,
            "update_config": update,
        }
    }


WORKERS_ONLY = {"constraints": ["node.role == worker"]}
ON_DB = {"constraints": ["node.labels.db == true"]}
THREE = [seen("m1"), seen("w1"), seen("w2")]
BUSY = seen(
    "w1",
    swarm={**ACTIVE, "node_id": "n1"},
    reserved={"n1": {"blog": {"cpus": 0.8, "memory_bytes": 0}}},
)
OWN = seen(
    "w1",
    swarm={**ACTIVE, "node_id": "n1"},
    reserved={"n1": {"shop": {"cpus": 0.8, "memory_bytes": 0}}},
)
DRAINED = seen(
    "w1",
    swarm={
        **ACTIVE,
        "node_id": "n1",
        "nodes": [{"id": "n1", "availability": "drain", "labels": {}}],
    },
)
LABELLED = seen(
    "w1",
    swarm={
        **ACTIVE,
        "node_id": "n1",
        "nodes": [{"id": "n1", "availability": "active", "labels": {"db": "true"}}],
    },
)
CAPACITY: dict[str, tuple[list[InventoryHost], dict[str, Any], dict[str, Any], list[str]]] = {
    "room": (THREE, service(3, "0.25", "128M", **WORKERS_ONLY), {}, []),
    "too big for any node": (
        THREE,
        service(1, "0", "2G"),
        {},
        ["error service web: 1 tasks reserve 0 CPU and 2048 MiB each, and only 0 fit"],
    ),
    "too many": (
        THREE,
        service(3, "0.6", "1M", **WORKERS_ONLY),
        {},
        [
            "error service web: 3 tasks reserve 0.6 CPU and 1 MiB each, and only 2 fit where "
            "node.role == worker (w1 takes 1 and then has 0.40 CPU and 1023 MiB free; w2 takes 1"
        ],
    ),
    "another stack is there": (
        [BUSY],
        service(1, "0.5", "1M"),
        {},
        ["error service web: 1 tasks reserve 0.5 CPU"],
    ),
    "our own reservations are free": ([OWN], service(1, "0.5", "1M"), {}, []),
    "a drained node takes nothing": (
        [DRAINED],
        service(1, "0.1", "1M"),
        {},
        ["error service web: no node takes tasks; w1 would and takes none, paused or drained."],
    ),
    "one machine: workers are the manager": (
        [seen("m1")],
        service(1, "0.1", "1M", **WORKERS_ONLY),
        {},
        ["notice service web: should run on workers, and there are none: it runs on the managers."],
    ),
    "a label that nobody has yet": (
        THREE,
        service(1, "0.1", "1M", **ON_DB),
        {},
        ["warning service web: needs a node with the label db, and no node has it yet."],
    ),
    "a label that somebody has with another value": (
        [seen("w1"), replace(seen("w2"), labels={"zone": "a", "db": "no"})],
        service(1, "0.1", "1M", **ON_DB),
        {},
        ["error service web: no node that takes tasks meets node.labels.db == true."],
    ),
    "a pin that will be set": (THREE, service(1, "0.1", "1M", **ON_DB), {"db": ["w1"]}, []),
    "a pin that is set": ([LABELLED], service(1, "0.1", "1M", **ON_DB), {"db": ["w2"]}, []),
    "a pin on a node that is too small": (
        THREE,
        service(1, "0.1", "2G", **ON_DB),
        {"db": ["w1"]},
        ["error service web: 1 tasks reserve 0.1 CPU and 2048 MiB each, and only 0 fit"],
    ),
    "max_replicas_per_node": (
        THREE,
        service(3, "0", "0", max_replicas_per_node=1, **WORKERS_ONLY),
        {},
        ["error service web: 3 tasks reserve 0 CPU and 0 B each, and only 2 fit"],
    ),
    "no room during an update": (
        THREE,
        service(2, "0.6", "1M", order="start-first", **WORKERS_ONLY),
        {},
        ["warning service web: an update starts 1 more task before it stops an old one"],
    ),
    "bad constraint": (
        THREE,
        service(1, "0", "0", constraints=["node.zone == a"]),
        {},
        ["error service web: 'node.zone == a' names 'node.zone'"],
    ),
}


@pytest.mark.parametrize(("hosts", "body", "pins", "expected"), CAPACITY.values(), ids=CAPACITY)
def test_a_service_that_cannot_be_placed_is_reported_with_the_reason(
    hosts: list[InventoryHost], body: dict[str, Any], pins: dict[str, Any], expected: list[str]
) -> None:
    found = texts(check_capacity(stack(web=body), hosts, ["shop"], pins))
    assert len(found) == len(expected), found
    for text, start in zip(found, expected, strict=True):
        assert text.startswith(start)


def holder(availability: str, **labels: str) -> InventoryHost:
    """The node with the label db, as its manager lists it."""
    listed = {"id": "n1", "availability": availability, "labels": {"db": "true", **labels}}
    return seen("w1", swarm={**ACTIVE, "node_id": "n1", "nodes": [listed]})


def test_a_node_in_maintenance_counts_as_capacity_but_a_drained_one_does_not() -> None:
    """A run during node maintenance must not advise moving the node's label to another node."""
    web = stack(web=service(1, "0.1", "1M", **ON_DB))
    worked_on = holder("pause", **{MAINTENANCE: "active"})
    assert check_capacity(web, [worked_on, seen("w2")], ["shop"], {}) == []
    # Nobody works on these: the operator left them so.
    for kept in (holder("drain"), holder("drain", **{MAINTENANCE: "drain"})):
        (finding,) = texts(check_capacity(web, [kept, seen("w2")], ["shop"], {}))
        assert "meets node.labels.db == true; w1 would and takes none" in finding
        assert "give a node that label" not in finding
        assert "Do not move the labels" in finding


@pytest.mark.parametrize("pins", [{}, {"db": ["w1", "w2"]}], ids=["a label", "a pin"])
def test_preflight_advises_against_moving_the_label_of_a_node_that_is_down(
    pins: dict[str, list[str]],
) -> None:
    """The node does not answer; nobody is told to give its label to another one."""
    listed = {"id": "n1", "hostname": "w1", "availability": "active", "labels": {"db": "true"}}
    manager = seen("m1", swarm={**ACTIVE, "node_id": "n0", "nodes": [listed]})
    silent = host("w1")
    web = stack(web=service(1, "0.1", "1M", **ON_DB))
    found = check_capacity(web, [manager, silent, seen("w2")], ["shop"], pins)
    (finding,) = texts(found)
    assert finding.startswith("warning service web: needs the node with the label db, w1, which")
    assert "node_labels" not in finding
    assert "Do not move the labels" in finding


@pytest.mark.parametrize(
    ("rules", "cpus"),
    [({"constraints": ["node.role == worker"]}, "0.1"), ({}, "99")],
    ids=["no place", "no room"],
)
def test_a_capacity_finding_names_the_unresponsive_nodes(rules: dict[str, Any], cpus: str) -> None:
    """If the workers are switched off, the advice is to restore them, not to give another node the
    worker role."""
    web = stack(web=service(1, cpus, "1M", **rules))
    (finding,) = texts(check_capacity(web, [seen("m1"), host("w1")], ["shop"], {}))
    assert "w1 did not respond, so its capacity is not counted" in finding
    assert "Restore the unresponsive nodes (doctor.yml shows the cause)" in finding
    assert "give a node that" not in finding


OVERRIDES: dict[str, tuple[Any, list[str]]] = {
    "nothing": ({}, []),
    "right": ({"port": 80, "page": {"replicas": 2}}, []),
    "misspelt": ({"prot": 80}, ["x.prot: nothing here has such a key. Did you mean x.port?"]),
    "misspelt below": (
        {"page": {"replica": 2}},
        ["x.page.replica: nothing here has such a key. Did you mean x.page.replicas?"],
    ),
    "unlike anything": ({"zzz": 1}, ["x.zzz: nothing here has such a key. Use page, port."]),
    "numbers that cannot be": (
        {"port": -5, "page": {"retries": 0, "parallelism": 0, "replicas": 0}},
        [
            "x.port: -5 is below 0. Use a higher number.",
            "x.page.retries: 0 is no number of tries. Use a higher number.",
            "x.page.parallelism: 0 is all tasks at once, so a bad release would reach all of "
            "them. Use a higher number.",
        ],
    ),
    "a number for a dictionary": (
        {"page": 2},
        ["x.page: 2 is not a dictionary. Give some of parallelism, replicas, retries."],
    ),
}


@pytest.mark.parametrize(("given", "findings"), OVERRIDES.values(), ids=OVERRIDES)
def test_an_unknown_key_or_invalid_value_in_overrides_is_rejected(
    given: Any, findings: list[str]
) -> None:
    page = {"replicas": 3, "retries": 4, "parallelism": 1}
    found = check_overrides("x", given, {"port": 5000, "page": page})
    assert [str(one) for one in found] == findings


def test_a_secret_that_is_not_a_string_is_rejected() -> None:
    """Preflight rejects a number, which would otherwise fail inside a filter with a raw Ansible
    error."""
    found = check_texts({"secret_key": 1234, "registry_password": "1234", "registry_key": ["a"]})
    assert texts(found) == [
        "error secret_key: it is not text. Write its value in quotes.",
        "error registry_key: it is not text. Write its value in quotes.",
    ]


# Each row: a file's configs, and those that would take a lock's name.
LOCKS: dict[str, tuple[Any, list[str]]] = {
    "none": (None, []),
    "like the stack's lock": ({"lock": {"file": "a"}, "locks": {"file": "b"}}, ["lock"]),
    "with a name of its own": ({"lock": {"file": "a", "name": "shop_rules"}}, []),
    "by its name": ({"rules": {"file": "a", "name": "shop_lock"}}, ["rules"]),
    "somebody else's": ({"lock": {"external": True}}, []),
    "the cluster's lock": ({"monsterstack.swarm.lock": {"external": True}}, [lock.CLUSTER]),
}


@pytest.mark.parametrize(("configs", "refused"), LOCKS.values(), ids=LOCKS)
def test_no_config_takes_the_name_of_a_lock(configs: Any, refused: list[str]) -> None:
    found = check_objects({"services": {}, "configs": configs}, "shop")
    assert [one.where for one in found] == [f"config {name}" for name in refused]


def test_secret_names_that_swarm_would_reject_are_reported_before_a_release() -> None:
    """An invalid secret name is a finding, not a raw Ansible error. A long config name is truncated
    to fit."""
    long = "postgres_replication_password"
    given = {long: {"file": "a"}, "my secret": {"file": "b"}, f"{long}_2": {"external": True}}
    document = {"services": {}, "secrets": given, "configs": {long: {"file": "a"}}}
    first, second = texts(check_objects(document, "customer-portal-production"))
    assert first.startswith(f"error secret {long}: customer-portal-production_{long}_")
    assert first.endswith(f"Shorten the name '{long}' or the stack's.")
    assert second.startswith("error secret my secret: 'my secret' cannot be a name in Swarm. Use")


ROOMY = {
    "image": "web",
    "deploy": {
        "replicas": 2,
        "update_config": {"order": "start-first"},
        "resources": {"reservations": {"cpus": "0.5", "memory": "64M"}},
    },
}
ROOM: dict[str, tuple[dict[str, Any], float, list[str]]] = {
    "room": ({}, 1.0, ["web: start-first needs 1 more task for a while, {each}: free on a, b"]),
    "room for none": (
        {},
        0.5,
        ["web: start-first needs 1 more task for a while, {each}: free nowhere"],
    ),
    "all at once": (
        {"update_config": {"order": "start-first", "parallelism": 0}},
        1.0,
        ["web: start-first needs 2 more tasks for a while, {each}: free on a, b"],
    ),
    "stop-first needs none": ({"update_config": {"order": "stop-first"}}, 1.0, []),
    "a limit for each node": (
        {"placement": {"max_replicas_per_node": 1}},
        1.0,
        ["web: start-first needs 1 more task for a while, {each}: free nowhere"],
    ),
}


@pytest.mark.parametrize(("deploy", "cpus", "expected"), ROOM.values(), ids=ROOM)
def test_the_plan_shows_which_nodes_have_capacity_for_a_start_first_update(
    deploy: dict[str, Any], cpus: float, expected: list[str]
) -> None:
    body = {**ROOMY, "deploy": {**ROOMY["deploy"], **deploy}}  # type: ignore[dict-item]
    document = compose.parse({"services": {"web": body}})
    nodes = [placement.Node(name, cpus=cpus, memory=2**30) for name in "ab"]
    found = room_lines(document, nodes, True, ["web", "gone"])
    assert found == [text.format(each="0.5 CPU and 64 MiB each") for text in expected]
