"""Rented servers: distributions, engine versions, kernels, other firewalls, MTUs."""

from dataclasses import replace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import host
from ansible_collections.monsterstack.swarm.plugins.module_utils.hosts import (
    packages,
    peer_rules,
    sysctl,
    system,
    versions,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.hosts.settings import (
    engine_refusals,
    engine_settings,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import networks
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.hosts import (
    InventoryHost,
    swarm_mtu,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight import servers
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.hosts import check_hosts
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import compose
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.preflight.distributions import (
    distribution,
)
from tests.unit.machines import machine
from tests.unit.preflight.test_checks import info

DOCKER = ["docker-ce", "docker-ce-cli", "containerd.io", "docker-buildx-plugin"]
DEBIAN = ["docker.io", "docker-cli", "docker-buildx"]
LIBRARIES = ["python3-docker", "python3-yaml", "python3-jsondiff"]
IDLE = {"kernel_features": {"idle_apparmor": True}}
FOR_PIP = ["python3-pip", "python3-requests", "python3-pyyaml"]


def server(name, package=None, cluster=None, buildx=True, libraries=True, **more):
    """host_info of `debian 13`; package: that of its engine, or None for a bare host."""
    os_id, version = name.split()
    manager = {"rocky": "dnf", "almalinux": "dnf", "alpine": ""}.get(os_id, "apt")
    return machine(
        "m1",
        cluster,
        engine="running" if package else "absent",
        os={"id": os_id, "version_id": version, "pretty_name": name, "package_manager": manager},
        kernel="6.12.0-55.el10.x86_64",
        engine_package=package,
        commands={"nft": True, "docker": bool(package), "buildx": bool(package) and buildx},
        python_libraries={"docker": libraries},
        **more,
    )


def planned(seen, **request):
    return packages.plan(seen, distribution(seen["os"]), packages.Request(**request))


INSTALLS = {
    "debian 12": (server("debian 12", libraries=False), {}, DOCKER + LIBRARIES, True),
    "debian 13": (server("debian 13"), {}, DEBIAN, False),
    "debian 13, Docker's": (server("debian 13"), {"source": "docker"}, DOCKER, True),
    "ubuntu 22.04": (server("ubuntu 22.04"), {}, DOCKER, True),
    "ubuntu 26.04": (server("ubuntu 26.04"), {}, DOCKER, True),
    "ubuntu's own": (
        server("ubuntu 24.04"),
        {"source": "distribution"},
        ["docker.io", "docker-buildx"],
        False,
    ),
    "rocky 9": (server("rocky 9.6", libraries=False), {}, DOCKER + FOR_PIP, True),
    "alma 10": (
        server("almalinux 10.0"),
        {},
        [*DOCKER, "kernel-modules-extra-6.12.0-55.el10.x86_64"],
        True,
    ),
    "no AppArmor parser": (server("debian 13", **IDLE), {}, [*DEBIAN, "apparmor"], False),
    "no parser, running": (server("debian 13", "docker.io", **IDLE), {}, [], False),
    "no parser, dnf": (server("rocky 9.6", **IDLE), {}, DOCKER, True),
    "the inventory's packages": (server("debian 12"), {"packages": ["moby"]}, ["moby"], False),
    "repository listed already": (
        server("debian 12", docker_sources=["/etc/apt/sources.list.d/docker.list"]),
        {},
        DOCKER,
        False,
    ),
    "installed, other source": (server("debian 13", "docker.io"), {"source": "docker"}, [], False),
    "no buildx, no builds": (server("ubuntu 24.04", "docker.io", buildx=False), {}, [], False),
    "no buildx": (
        server("ubuntu 24.04", "docker.io", buildx=False),
        {"builds": True},
        ["docker-buildx"],
        False,
    ),
    "unknown relative": (server("linuxmint 22", "snap", libraries=False), {}, LIBRARIES, False),
    "running without buildx": (
        server("debian 12", "docker.io", "c1", buildx=False),
        {"builds": True},
        [],
        False,
    ),
}


@pytest.mark.parametrize(
    ("seen", "asked", "missing", "repository"), INSTALLS.values(), ids=INSTALLS
)
def test_the_package_plan_follows_the_distribution_and_requested_source(
    seen, asked, missing, repository
):
    plan = planned(seen, **asked)
    assert (plan.missing, plan.repository, plan.refusals) == (missing, repository, [])
    assert plan.pip == ("python3-pip" in missing)


@pytest.mark.parametrize(
    ("name", "kernel", "xtables", "package"),
    [
        ("almalinux 10.1", "6.12.0-1.x86_64", False, "kernel-modules-extra-6.12.0-1.x86_64"),
        ("rocky 10.0", "6.12.0-1.aarch64+64k", False, "kernel-64k-modules-extra-6.12.0-1.aarch64"),
        ("almalinux 10.1", "6.18.1-1.el10.elrepo.x86_64", True, ""),
        ("almalinux 9.6", "5.14.0-1.x86_64", False, ""),
    ],
)
def test_kernel_modules_are_installed_only_where_they_are_missing(name, kernel, xtables, package):
    plan = planned({**server(name), "kernel": kernel, "kernel_features": {"xtables": xtables}})
    assert plan.kernel_modules == package
    assert plan.missing == DOCKER + [package] * bool(package)


REFUSED = {
    "present, and absent": (server("debian 13"), {"source": "present"}, "no Docker Engine"),
    "rocky has none": (server("rocky 9.6"), {"source": "distribution"}, "has no packages"),
    "20.10 cannot build": (
        server("debian 12"),
        {"source": "distribution", "builds": True},
        "buildx",
    ),
    "no version": (server("debian 12"), {"version": "latest"}, "docker_engine_version"),
    "no package manager": (server("alpine 3", "apk", libraries=False), {}, "neither apt nor dnf"),
}


@pytest.mark.parametrize(("seen", "asked", "why"), REFUSED.values(), ids=REFUSED)
def test_an_impossible_engine_installation_is_rejected_with_the_reason(seen, asked, why):
    (refusal,) = planned(seen, **asked).refusals
    assert why in refusal


@pytest.mark.parametrize(
    ("package", "source", "engine", "swapped"),
    [
        ("docker.io", "auto", "docker.io", False),
        ("docker.io", "docker", "docker-ce", True),
        ("docker-ce", "auto", "docker-ce", False),
        ("docker-ce", "present", None, False),
        ("snap", "docker", None, False),
    ],
)
@pytest.mark.parametrize("name", ["debian 13", "ubuntu 24.04"])
def test_an_upgrade_changes_the_source_only_on_request(name, package, source, engine, swapped):
    seen = server(name, package)
    plan = packages.upgrade(seen, distribution(seen["os"]), packages.Request(source))
    assert (next(iter(plan.engine), None), bool(plan.remove)) == (engine, swapped)


OFFERED = [f"5:{one}-1" for one in ["29.2.0", "28.10.0", "28.5.2", "28.2.2", "29.6.1", "26.1.4"]]


@pytest.mark.parametrize(
    ("pin", "encrypted", "chosen"),
    [
        ("", True, "28.10.0"),
        ("", False, "28.10.0"),
        ("29.2", False, "29.2.0"),
        ("28.5", True, "28.5.2"),
        ("29", True, "29.6.1"),
        ("26.1.4", True, "26.1.4"),
    ],
)
def test_the_engine_version_is_chosen_by_pin_and_encryption(pin, encrypted, chosen):
    assert versions.choose(OFFERED, pin, encrypted) == f"5:{chosen}-1"


@pytest.mark.parametrize(
    ("pin", "why"),
    [("29.2", "moby#51798"), ("28.2", "moby#50129"), ("2", "has no"), ("28.1", "has no")],
)
def test_a_known_bad_or_unavailable_engine_version_is_rejected(pin, why):
    with pytest.raises(ValueError, match=why):
        versions.choose(OFFERED, pin)


def test_package_versions_are_parsed_and_pinned_in_apt_and_dnf_syntax():
    madison = [
        " docker-ce | 5:28.5.2-1~debian.12~bookworm | http://x bookworm/stable amd64 Packages"
    ]
    (version,) = packages.offered(madison)
    assert packages.pinned(DOCKER[:3], version, "apt")[1:] == [
        "docker-ce-cli=5:28.5.2-1~debian.12~bookworm",
        "containerd.io",
    ]
    assert packages.pinned(DOCKER[:2], "3:28.5.2-1.el9", "dnf")[1] == "docker-ce-cli-28.5.2-1.el9"
    assert packages.pinned(DEBIAN[:2], "26.1.5-9", "apt") == ["docker.io=26.1.5-9", "docker-cli"]


def node(name, member=False, version="28.5.2", stacks=(), **kernel):
    facts = info(name, kernel_features={"ipvs": True, "esp": True, **kernel})
    facts["engine"] = {**facts["engine"], "version": version}
    facts["swarm"] = {**facts["swarm"], "state": "active" if member else "inactive"}
    return InventoryHost(name, "managers", info={**facts, "stacks": dict.fromkeys(stacks)})


def stack(encrypted=False, **web):
    network = {"driver_opts": {"encrypted": ""}} if encrypted else {}
    services = {"web": {"image": "web", "networks": ["inner"], **web}}
    return {"services": services, "networks": {"inner": network}}


MESH = stack(ports=["80:80"])
RELEASES = {
    "no IPVS, mesh": ([node("a", ipvs=False)], MESH, False, ["error"]),
    "no IPVS, registry": ([node("a", ipvs=False)], stack(), True, ["error"]),
    "no IPVS, not needed": ([node("a", ipvs=False)], stack(), False, []),
    "no IPVS, runs": ([node("a", True, stacks=["shop"], ipvs=False)], MESH, False, ["warning"]),
    "no ESP": ([node("a"), node("b", esp=False)], stack(True), True, ["error"]),
    "no ESP, unknown": ([node("a"), node("b", esp=None)], stack(True), True, []),
    "no ESP, alone": ([node("a", esp=False)], stack(True), True, []),
    "no ESP, switched off": (
        [node("a"), node("b", esp=False)],
        networks.unencrypted(stack(True)),
        True,
        [],
    ),
    "bad engine joins": ([node("a"), node("b", version="29.0.4")], stack(True), True, ["error"]),
    "bad engine is in": ([node("a"), node("b", True, "29.0.4")], stack(True), True, ["warning"]),
    "denied signals": (
        [node("a"), node("b", True, "29.10.0", stacks_apparmor=True)],
        stack(),
        True,
        ["warning"],
    ),
    "denied signals, new": ([node("a", stacks_apparmor=True)], stack(), True, ["warning"]),
    "denied signals, fixed": (
        [node("a", True, "29.10.1", stacks_apparmor=True)],
        stack(),
        True,
        [],
    ),
    "bad engine, harmless": ([node("a"), node("b", version="29.0.4")], stack(), True, []),
}


@pytest.mark.parametrize(("hosts", "file", "registry", "levels"), RELEASES.values(), ids=RELEASES)
def test_kernel_and_engine_defects_are_reported_only_if_they_affect_the_stack(
    hosts, file, registry, levels
):
    found = servers.check_release(hosts, compose.parse(file), "shop", registry)
    assert [(one.level, one.where) for one in found] == [(one, hosts[-1].name) for one in levels]


@pytest.mark.parametrize(
    ("code", "plan", "loadable"),
    [
        (0, "builtin esp4\n", True),
        (0, "insmod /lib/modules/a/xfrm_algo.ko \ninsmod /lib/modules/a/esp4.ko \n", True),
        (0, "insmod /lib/modules/a/xfrm_algo.ko \ninstall /bin/false \n", False),
        (1, "", False),
    ],
)
def test_a_kernel_module_is_loadable_unless_missing_or_disabled(code, plan, loadable):
    assert system.is_loadable(code, plan) is loadable


def test_the_esp_probe_distinguishes_supported_unsupported_and_unknown():
    assert system.esp_answer(0, "") is True
    assert system.esp_answer(2, "Error: Requested type not found.") is False
    assert system.esp_answer(1, "unshare: unshare failed: Operation not permitted") is None


def test_lock_holder_returns_the_pid_that_locks_the_file():
    locks = (
        "1: POSIX  ADVISORY  WRITE 812 fe:01:77 0 EOF\n2: POSIX  ADVISORY  WRITE 9 fe:01:7 0 EOF\n"
    )
    assert system.lock_holder(locks, {"fe:01:7": "lock"}) == 9
    assert system.lock_holder(locks, {"fe:02:7": "lock"}) is None


WANTED = {"vm.overcommit_memory": 1, "fs.inotify.max_user_instances": 1024}
LIMIT = "fs.inotify.max_user_instances"


def test_the_sysctl_file_of_earlier_versions_counts_as_up_to_date():
    earlier = (
        "# Written by monsterstack.swarm: edits are lost with its next run.\n"
        "fs.inotify.max_user_instances = 1024\nvm.overcommit_memory = 1\n"
    )
    assert sysctl.made_for(earlier) == sysctl.digest(WANTED)


def test_sysctl_keeps_a_higher_limit_of_the_host_but_not_a_different_mode():
    now = {LIMIT: "8192", "vm.overcommit_memory": "2"}
    kept = sysctl.higher(WANTED, now, "")
    assert kept == {LIMIT: "8192"}
    text = sysctl.file_for(WANTED, kept, ["vm.overcommit_memory"])
    assert [line for line in text.splitlines() if line[0] != "#"] == [f"{LIMIT} = 8192"]
    assert sysctl.made_for(text) == sysctl.digest(WANTED)
    assert sysctl.higher(WANTED, now, text) == kept
    assert sysctl.higher(WANTED, now, sysctl.text_of({LIMIT: 8192})) == {}, "we had set it"


MARK = "comment=6d6f6e73746572737461636b2e737761726d"
UFW = f"""\
### tuple ### allow tcp 22 0.0.0.0/0 any 0.0.0.0/0 in
### tuple ### allow tcp 2377 0.0.0.0/0 any 192.0.2.21 in {MARK}
### tuple ### allow esp any 0.0.0.0/0 any 192.0.2.21 in {MARK}
"""
FIREWALLD = """\
<zone><rule family="ipv4"><source address="192.0.2.9"/><accept/></rule>
  <rule family="ipv4" priority="-2377">
    <source address="192.0.2.21"/><port port="2377" protocol="tcp"/><accept/></rule>
  <rule family="ipv4" priority="-2377">
    <source address="192.0.2.21"/><protocol value="esp"/><accept/></rule>
</zone>"""


def test_only_our_own_ufw_and_firewalld_rules_are_parsed():
    ours = ["192.0.2.21 2377/tcp", "192.0.2.21 esp"]
    assert peer_rules.parse_ufw(UFW) == peer_rules.parse_firewalld(FIREWALLD) == ours


@pytest.mark.parametrize("name", ["ufw", "firewalld"])
def test_a_removed_node_loses_its_rules_and_no_other(name):
    both = peer_rules.wanted(["192.0.2.21", "192.0.2.22"], 8472)
    assert peer_rules.changes(name, both, both) == []
    commands = peer_rules.changes(name, both, peer_rules.wanted(["192.0.2.21"], 8472))
    text = " ".join(word for command in commands for word in command)
    assert all(command[1] == "delete" or "--remove" in command[-1] for command in commands)
    assert ("192.0.2.22" in text, "192.0.2.21" in text, "8472" in text) == (True, False, True)


def linked(name, mtu, cluster=None, settings="{}", **variables):
    addresses = [
        {"address": f"203.0.113.{name[1]}", "interface": "eth0", "mtu": 1400},
        {"address": f"10.0.0.{name[1]}", "interface": "eth1", "mtu": mtu},
    ]
    facts = machine(name, cluster, daemon_json=settings, addresses=addresses)
    return {"ansible_host": f"10.0.0.{name[1]}", "preflight_host": facts, **variables}


AT_1450 = '{"default-network-opts": {"overlay": {"com.docker.network.driver.mtu": "1450"}}}'
MTUS = {
    "smallest": ([linked("m1", 1500), linked("w2", 1450)], 1450),
    "jumbo frames": ([linked("m1", 9001)], 1500),
    "a running cluster keeps its own": ([linked("m1", 1450, "c1"), linked("w2", 1450)], 1500),
    "a new node gets it": ([linked("m1", 1500, "c1", AT_1450), linked("w2", 1500)], 1450),
    "the inventory's": ([linked("m1", 1500, "c1", AT_1450, swarm_mtu="1400")], 1400),
}


@pytest.mark.parametrize(("hosts", "mtu"), MTUS.values(), ids=MTUS)
def test_a_new_cluster_uses_the_smallest_mtu_and_a_running_one_keeps_its_own(hosts, mtu):
    hostvars = {one["preflight_host"]["hostname"]: one for one in hosts}
    assert swarm_mtu(hostvars, hostvars) == mtu


def test_only_a_reduced_mtu_is_written_to_the_engine_settings():
    plain = engine_settings({}, {})
    assert engine_settings(plain, {}, mtu=1500) == plain, "no engine of a running cluster restarts"
    small = engine_settings(plain, {}, mtu=1450)
    assert (networks.engine_mtu(small), small["mtu"]) == (1450, 1450)
    assert engine_settings(small, {}, mtu=0) == small
    assert engine_settings(small, {}, mtu=1500) == plain
    old = machine("m1")
    assert engine_refusals(small, old, "m1") == []
    old["engine"]["version"] = "20.10.24"
    assert "Docker 24" in engine_refusals(small, old, "m1")[0]


def test_an_address_behind_nat_is_rejected_before_the_join():
    def behind(name, **more):
        addresses = [{"address": f"10.0.0.{name[1]}", "interface": "eth0"}]
        facts = info(name, addresses=addresses, **more)
        return InventoryHost(name, "managers", f"203.0.113.{name[1]}", info=facts)

    def levels(*hosts):
        return [one.level for one in check_hosts(hosts, None, "", [], 0)]

    assert levels(behind("m1"), behind("m2")) == ["error", "error"]
    assert levels(behind("m1")) == ["warning"]
    joined = behind("m1", swarm={"state": "active", "node_addr": "203.0.113.1"})
    (found,) = check_hosts([replace(joined, advertise="10.0.0.1")], None, "", [], 0)
    assert "joined the swarm as 203.0.113.1" in found.problem


def test_images_of_the_containerd_store_can_be_removed():
    name = "registry.example.org/web@sha256:" + "0" * 64
    assert host.managed_images([{"RepoTags": [name], "RepoDigests": [name]}]) == {name: [name]}


@pytest.mark.parametrize(
    ("name", "state", "others", "expected"),
    [
        ("w1", "active", [], True),
        ("m1", "active", ["unknown"], True),
        ("m1", "active", ["down"], False),
        ("m1", "active", [], False),
        ("m1", "locked", [], False),
    ],
)
def test_only_an_active_node_with_live_peers_waits_for_them_after_a_restart(
    name, state, others, expected
):
    nodes = [{"id": "id-m1", "status": "ready"}, *({"id": "w", "status": one} for one in others)]
    facts = machine(name, "c1", nodes if name == "m1" else [], state=state)
    assert host.expects_peers(facts["swarm"]) is expected


def test_nodes_with_the_same_engine_bug_share_one_finding():
    hosts = []
    for name, version in (("m1", "29.8.0"), ("w1", "28.5.2"), ("w2", "29.8.0")):
        facts = {**info(name), "engine": {"version": version}}
        hosts.append(InventoryHost(name, "workers", info=facts))
    found = servers.check_engines(hosts, encrypted=True)
    assert [(one.where, one.level) for one in found] == [("m1, w2", "warning")]
