"""What a host says of itself, from recorded texts."""

import json
from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import host, host_parsers
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.sockets import parse_sockets
from ansible_collections.monsterstack.swarm.plugins.module_utils.hosts import (
    dockerd,
    node_certificate,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.preflight.distributions import (
    is_supported,
)

# A public certificate made for this test; its issuer is O=issuer, CN=swarm-ca.
CERTIFICATE = """\
-----BEGIN CERTIFICATE-----
MIIBfzCCASUCFBV5gzp3I7fP/eWFqJk0uPIxVIGrMAoGCCqGSM49BAMCMCQxDzAN
BgNVBAoMBmlzc3VlcjERMA8GA1UEAwwIc3dhcm0tY2EwHhcNMjYxMTIyMjEwOTI0
WhcNMjcwMjIwMjEwOTI0WjBgMSIwIAYDVQQKDBlrMmV4YW1wbGVjbHVzdGVyMDAw
MDAwMDAxMRUwEwYDVQQLDAxzd2FybS13b3JrZXIxIzAhBgNVBAMMGm4xZXhhbXBs
ZW5vZGUwMDAwMDAwMDAwMDAxMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEADSc
GC3dE9JHu+k0962XyAapibV8AWepvKtCxlGko7935Ue1yeJj/GldPgPSd4RwrodU
2mW+rsRqq4GPK/hUPTAKBggqhkjOPQQDAgNIADBFAiEAkmlWRvfacXJbhcjkuGZM
Om+OAP2dyvouC0nSIACeun4CID+Uqms5XPqQQ5mC1KEb5nQLhc7wjc4Pmj6U1UiX
ZNF3
-----END CERTIFICATE-----
"""

OS_CASES = {
    "debian 12": ('ID=debian\nVERSION_ID="12"\nVERSION_CODENAME=bookworm\n', "12", True),
    "debian 13": ('PRETTY_NAME="Debian 13"\nID=debian\nVERSION_ID="13"\n', "13", True),
    "ubuntu": ('ID=ubuntu\nVERSION_ID="24.04"\n', "24.04", True),
    "ubuntu without long support": ('ID=ubuntu\nVERSION_ID="24.10"\n', "24.10", False),
    "rocky": ('ID="rocky"\nVERSION_ID="9.6"\n', "9.6", True),
    "alma": ('ID="almalinux"\nVERSION_ID="10.1"\n', "10.1", True),
    "debian 11": ('ID=debian\nVERSION_ID="11"\n', "11", False),
    "debian testing has no version": ("ID=debian\nVERSION_CODENAME=forky\n", "", False),
    "another system": ('# comment\nID="alpine"\nVERSION_ID=3.20\n', "3.20", False),
    "nothing": ("", "", False),
}


@pytest.mark.parametrize(("text", "version", "supported"), OS_CASES.values(), ids=OS_CASES)
def test_os_release_gives_the_version_and_whether_it_is_supported(
    text: str, version: str, supported: bool
) -> None:
    found = host_parsers.parse_os_release(text)
    assert (found["version_id"], is_supported(found)) == (version, supported)


D = "@sha256:" + "ab" * 32
# Each row: an image of /images/json, whether a service or a build of ours brought it.
IMAGES: dict[str, tuple[dict[str, Any], bool]] = {
    "pulled for a service": ({"RepoTags": None, "RepoDigests": [f"redis{D}"]}, True),
    "the same, an older engine": (
        {"RepoTags": ["<none>:<none>"], "RepoDigests": [f"redis{D}"]},
        True,
    ),
    "pulled by somebody": ({"RepoTags": ["redis:8"], "RepoDigests": [f"redis{D}"]}, False),
    "built by the role": (
        {"RepoTags": ["reg:5/web:1", "reg:5/web:src-0a1b"], "RepoDigests": [f"reg:5/web{D}"]},
        True,
    ),
    "built by the role, and somebody's": (
        {"RepoTags": ["mine:1", "reg:5/web:src-0a1b"], "RepoDigests": [f"reg:5/web{D}"]},
        False,
    ),
    "never in a registry": ({"RepoTags": [], "RepoDigests": ["<none>@<none>"]}, False),
}


@pytest.mark.parametrize(("image", "ours"), IMAGES.values(), ids=IMAGES)
def test_only_images_of_services_and_our_builds_count_as_managed(
    image: dict[str, Any], ours: bool
) -> None:
    assert list(host.managed_images([image])) == (image["RepoDigests"] if ours else [])


def test_total_memory_is_parsed_into_bytes() -> None:
    assert host_parsers.parse_memory("MemTotal:        1004 kB\nMemFree: 1 kB\n") == 1004 * 1024
    assert host_parsers.parse_memory("") == 0


def test_addresses_leave_out_loopback_and_link_local() -> None:
    text = json.dumps(
        [
            {
                "ifname": "lo",
                "addr_info": [{"family": "inet", "local": "127.0.0.1", "scope": "host"}],
            },
            {
                "ifname": "vec0",
                "mtu": 1450,
                "addr_info": [
                    {"family": "inet", "local": "198.18.0.11", "prefixlen": 24, "scope": "global"},
                    {"family": "inet6", "local": "fe80::1", "prefixlen": 64, "scope": "link"},
                ],
            },
        ]
    )
    assert host_parsers.parse_addresses(text) == [
        {"address": "198.18.0.11", "family": "ipv4", "interface": "vec0", "prefix": 24, "mtu": 1450}
    ]
    assert host_parsers.parse_addresses("") == []


def test_routes_are_parsed_without_the_default_route() -> None:
    # Of a lab machine with two networks, with Docker: `ip -j route`.
    text = json.dumps(
        [
            {"dst": "default", "gateway": "198.18.66.254", "dev": "eth0", "flags": []},
            {"dst": "10.66.0.0/24", "dev": "eth1", "protocol": "kernel", "scope": "link"},
            {"dst": "172.17.0.0/16", "dev": "docker0", "flags": ["linkdown"]},
            {"type": "unreachable", "dst": "10.9.0.0/16", "flags": []},
        ]
    )
    assert host_parsers.parse_routes(text) == [
        {"network": "10.66.0.0/24", "interface": "eth1"},
        {"network": "172.17.0.0/16", "interface": "docker0"},
        {"network": "10.9.0.0/16", "interface": ""},
    ]
    assert host_parsers.parse_routes("") == []


@pytest.mark.parametrize(
    ("config", "root"),
    [
        (None, "/var/lib/containerd"),
        ('version = 3\nroot = "/srv/containerd"  # here\n', "/srv/containerd"),
        ("#root = '/a'\n[plugins]\n  root = '/b'\n", "/var/lib/containerd"),
    ],
    ids=["no file", "another", "of a plugin"],
)
def test_the_containerd_root_is_read_from_its_config_or_defaulted(
    config: str | None, root: str
) -> None:
    assert dockerd.containerd_root(config) == root


HEADER = "  sl  local_address rem_address   st tx:rx tr:when retrnsmt uid timeout inode\n"
SOCKET_CASES = {
    "tcp listening on all addresses": (
        "0: 00000000:0016 00000000:0000 0A 0:0 00:0 0 0 0 4711 1",
        "tcp",
        [(22, "0.0.0.0", "4711")],
    ),
    "tcp connected": ("0: 0100007F:0016 0100007F:D431 01 0:0 00:0 0 0 0 4712 1", "tcp", []),
    "tcp on loopback": (
        "0: 0100007F:1388 00000000:0000 0A 0:0 00:0 0 0 0 4713 1",
        "tcp",
        [(5000, "127.0.0.1", "4713")],
    ),
    "tcp over IPv6": (
        "0: 00000000000000000000000001000000:0947 0:0 0A 0:0 00:0 0 0 0 4714 1",
        "tcp",
        [(2375, "::1", "4714")],
    ),
    "udp": (
        "0: 00000000:12B5 00000000:0000 07 0:0 00:0 0 0 0 4715 2",
        "udp",
        [(4789, "0.0.0.0", "4715")],
    ),
}


@pytest.mark.parametrize(("line", "protocol", "expected"), SOCKET_CASES.values(), ids=SOCKET_CASES)
def test_only_listening_sockets_are_parsed_from_proc_net(
    line: str, protocol: str, expected: list[tuple[int, str, str]]
) -> None:
    assert parse_sockets(HEADER + line, protocol) == expected


def test_the_node_identity_is_read_from_the_certificate_subject() -> None:
    found = node_certificate.parse_certificate(CERTIFICATE)
    life = found.pop("not_before"), found.pop("not_after")
    assert found == {
        "node_id": "n1examplenode0000000000001",
        "role": "worker",
        "cluster_id": "k2examplecluster000000001",
    }
    assert life == ("2026-11-22T21:09:24Z", "2027-02-20T21:09:24Z")


@pytest.mark.parametrize(
    "text", ["", "-----BEGIN CERTIFICATE-----\n!!\n-----END"], ids=["no", "bad"]
)
def test_an_unreadable_certificate_gives_none_for_every_field(text: str) -> None:
    assert set(node_certificate.parse_certificate(text).values()) == {None}


DAEMON_CASES = {
    "missing": (None, None, False),
    "empty": (" ", None, False),
    "an object": ('{"live-restore": true}', {"live-restore": True}, False),
    "not JSON": ("{live-restore}", None, True),
    "not an object": ("[1]", None, True),
}


@pytest.mark.parametrize(("text", "value", "wrong"), DAEMON_CASES.values(), ids=DAEMON_CASES)
def test_daemon_json_is_parsed_or_reported_as_invalid(
    text: str | None, value: object, wrong: bool
) -> None:
    settings, problem = dockerd.parse_daemon_json(text)
    assert settings == value
    assert (problem is not None) == wrong


CERT = {"node_id": "n1", "role": "worker", "cluster_id": "c1", "not_after": "2027-01-01T00:00:00Z"}
SWARM_CASES = {
    "no engine": ({}, CERT, ("inactive", None, None, None)),
    "not in a swarm, an old certificate lies around": (
        {"Swarm": {"LocalNodeState": "inactive", "NodeID": ""}},
        CERT,
        ("inactive", None, None, None),
    ),
    "worker: the cluster id is the certificate's": (
        {"Swarm": {"LocalNodeState": "active", "NodeID": "n1", "ControlAvailable": False}},
        CERT,
        ("active", "n1", "c1", "worker"),
    ),
    "manager": (
        {
            "Swarm": {
                "LocalNodeState": "active",
                "NodeID": "n2",
                "ControlAvailable": True,
                "Cluster": {"ID": "c2"},
            }
        },
        {},
        ("active", "n2", "c2", "manager"),
    ),
    "locked manager": (
        {"Swarm": {"LocalNodeState": "locked", "NodeID": ""}},
        {**CERT, "role": "manager"},
        ("locked", "n1", "c1", "manager"),
    ),
}


@pytest.mark.parametrize(("info", "certificate", "expected"), SWARM_CASES.values(), ids=SWARM_CASES)
def test_the_swarm_summary_combines_engine_info_and_node_certificate(
    info: dict[str, object], certificate: dict[str, str | None], expected: tuple[object, ...]
) -> None:
    found = host.summarise_swarm(info, certificate, "-----BEGIN PRIVATE KEY-----")
    assert (found["state"], found["node_id"], found["cluster_id"], found["role"]) == expected


ASKED = {"ID": "c1", "Spec": {"EncryptionConfig": {"AutoLockManagers": True}}}


@pytest.mark.parametrize(
    ("cluster", "key", "locks"),
    [
        (ASKED, "-----BEGIN PRIVATE KEY-----", True),
        ({"ID": "c1"}, "-----BEGIN ENCRYPTED PRIVATE KEY-----", False),
        ({}, "-----BEGIN ENCRYPTED PRIVATE KEY-----\nkek-version: 224\n", True),
        ({}, "-----BEGIN PRIVATE KEY-----", False),
        ({}, "", False),
    ],
)
def test_autolock_is_read_from_the_key_file_without_a_cluster_spec(
    cluster: dict[str, object], key: str, locks: bool
) -> None:
    info = {"Swarm": {"LocalNodeState": "active", "Cluster": cluster}}
    assert host.summarise_swarm(info, {}, key)["autolock"] is locks


def service(name: str, stack: str = "", **more: object) -> dict[str, object]:
    labels = {host.STACK_LABEL: stack} if stack else {}
    return {"ID": name, "Spec": {"Name": name, "Labels": labels, **more}}


def test_services_are_summarised_by_stack_without_their_environment() -> None:
    web = service(
        "shop_web",
        "shop",
        Mode={"Replicated": {"Replicas": 3}},
        TaskTemplate={
            "ContainerSpec": {
                "Image": "web:1@sha256:aa",
                "Env": ["PASSWORD=x"],
                "Secrets": [{"SecretName": "shop_pin_0123456789ab", "SecretID": "x"}],
                "Mounts": [
                    {"Type": "volume", "Source": "shop_data", "Target": "/data"},
                    {"Type": "volume", "Source": "shop_ro", "Target": "/ro", "ReadOnly": True},
                    {"Type": "bind", "Source": "/srv/shop", "Target": "/srv"},
                ],
            },
            "Resources": {"Reservations": {"NanoCPUs": 250_000_000, "MemoryBytes": 64}},
        },
        EndpointSpec={"Ports": [{"PublishedPort": 5000, "TargetPort": 80, "Protocol": "tcp"}]},
    )
    found = host.summarise_services([web, service("alone", Mode={"Global": {}})])
    assert len(found["shop"]["services"]["web"].pop("spec_sha256")) == 64
    assert found["shop"]["services"]["web"] == {
        "image": "web:1@sha256:aa",
        "mode": "replicated",
        "replicas": 3,
        "ports": [{"published": 5000, "target": 80, "protocol": "tcp", "mode": "ingress"}],
        "cpus": 0.25,
        "memory_bytes": 64,
        "secrets": ["shop_pin_0123456789ab"],
        "volumes": ["shop_data"],
        "stopped": False,
        "under_way": False,
        "plain_volumes": ["shop_data", "shop_ro"],
        "may_end": False,
    }
    assert found[""]["services"]["alone"]["mode"] == "global"
    assert "PASSWORD" not in json.dumps(found)


def test_a_running_or_paused_update_counts_as_under_way() -> None:
    def under_way(state: str) -> bool:
        one = {**service("shop_web", "shop"), "UpdateStatus": {"State": state}}
        return bool(host.summarise_services([one])["shop"]["services"]["web"]["under_way"])

    assert [under_way(state) for state in ("updating", "paused", "completed")] == [
        True,
        True,
        False,
    ]


def test_the_digest_of_a_spec_changes_with_anything_in_it() -> None:
    def digest(*env: str) -> str:
        template = {"ContainerSpec": {"Env": list(env)}}
        found = host.summarise_services([service("shop_web", "shop", TaskTemplate=template)])
        return str(found["shop"]["services"]["web"]["spec_sha256"])

    assert digest("A=1") == digest("A=1")
    assert digest("A=1") != digest("A=2")


def test_reserved_counts_only_placed_tasks_that_are_to_run() -> None:
    spec = {"Resources": {"Reservations": {"NanoCPUs": 100_000_000, "MemoryBytes": 10}}}

    def task(node: str | None, desired: str) -> dict[str, object]:
        return {"ServiceID": "s", "NodeID": node, "DesiredState": desired, "Spec": spec}

    tasks = [
        task("a", "running"),
        task("a", "running"),
        task("a", "shutdown"),
        task(None, "running"),
    ]
    assert host.summarise_reserved(tasks, [service("s", "shop")]) == {
        "a": {"shop": {"cpus": 0.2, "memory_bytes": 20}}
    }


def test_the_hosts_file_is_parsed_and_the_first_entry_wins() -> None:
    text = "127.0.0.1 localhost lo # a comment\n\n# 192.0.2.1 no\n192.0.2.2 registry\n::1 localhost"
    assert host_parsers.parse_hosts(text) == {
        "localhost": "127.0.0.1",
        "lo": "127.0.0.1",
        "registry": "192.0.2.2",
    }


def test_dockerd_flags_are_mapped_to_daemon_json_keys() -> None:
    words = ["/usr/sbin/dockerd", "-H", "fd://", "--log-opt", "tag=x", "--log-driver=journald", ""]
    assert dockerd.flags_of("\0".join(words)) == ["log-driver", "log-opts"]
    for old in ("-g\0/srv", "--graph=/srv"):
        assert dockerd.flags_of(f"dockerd\0{old}") == ["data-root"]
