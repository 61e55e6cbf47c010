"""A fact rejects, and what rests on an engine's internals only warns on an untested engine."""

from dataclasses import replace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import doctor
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import host
from ansible_collections.monsterstack.swarm.plugins.module_utils.hosts import versions
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import swarmkit
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.placement import Node
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight import servers
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.hosts import check_hosts
from ansible_collections.monsterstack.swarm.tests.unit.preflight.test_checks import (
    ACTIVE,
    ENGINE,
    OTHER_STACK,
    WEB,
    listens,
    seen,
    stack,
)

LEVELS = pytest.mark.parametrize(
    ("version", "level"), [("29.8.2", "error"), ("29.10.0", "warning")]
)
FAULTS = pytest.mark.parametrize(
    ("version", "level"),
    [("29.8.2", "error"), ("29.10.1", "error"), ("30.0.0", "warning"), ("dev", "warning")],
)
OURS = {"shop": OTHER_STACK["blog"]}
HOST_MODE = stack(web={"ports": [{"published": 5000, "target": 80, "mode": "host"}]})


def judged(one, document=WEB, published=()):
    return [(f.level, f.rule) for f in check_hosts([one], document, "shop", published, 0)]


def container(service=""):
    labels = {"com.docker.swarm.service.name": service} if service else {}
    ports = [
        {"IP": address, "PrivatePort": 80, "PublicPort": 5000, "Type": "tcp"}
        for address in ("0.0.0.0", "::")
    ]
    listed = {"Id": "c1", "Names": ["/old"], "Labels": labels}
    return host.container_ports([{**listed, "Ports": [*ports, {"PrivatePort": 9, "Type": "tcp"}]}])


@pytest.mark.parametrize(
    ("process", "stacks", "containers", "document", "level"),
    [
        ("docker-proxy", OURS, [], WEB, None),
        ("dockerd", OURS, [], WEB, None),
        ("future-proxy", OURS, [], WEB, "warning"),
        ("nginx", {}, [], WEB, "error"),
        ("dockerd", {}, container(), WEB, "error"),
        (None, {}, container(), WEB, "error"),
        ("docker-proxy", {}, container(), HOST_MODE, "warning"),
        ("docker-proxy", OURS, container("shop_web"), HOST_MODE, None),
    ],
)
def test_a_port_conflict_is_rated_by_the_process_or_container_holding_it(
    process, stacks, containers, document, level
):
    facts = {"stacks": stacks, "ports": {}, "container_ports": containers}
    one = seen("m1", swarm=ACTIVE, listening_tcp=listens(5000, process), **facts)
    assert judged(one, document) == ([(level, "port-taken")] if level else [])


def test_a_container_is_found_without_a_listening_socket():
    assert container() == [{"port": 5000, "protocol": "tcp", "container": "old", "service": ""}]
    assert judged(seen("m1", container_ports=container())) == [("error", "port-taken")]


@pytest.mark.parametrize(
    ("version", "untested"),
    [(None, False), ("26.1.5+dfsg1", False), ("29.8.2", False), ("29.9.0", True), ("dev", True)],
)
def test_newer_and_unparsable_engine_versions_count_as_untested(version, untested):
    assert versions.is_untested(version) is untested


@pytest.mark.parametrize(
    ("version", "bugs"),
    [("29.8.1", 1), ("29.8.2", 1), ("29.9.0", 1), ("29.10.0", 0), ("29.4.3", 1), ("29.5.0", 0)],
)
def test_known_bugs_are_listed_only_for_affected_engine_versions(version, bugs):
    assert len(versions.bugs_of(version)) == bugs


@LEVELS
def test_the_nftables_backend_is_an_error_only_on_tested_engines(version, level):
    engine = {**ENGINE, "version": version, "firewall_backend": "nftables"}
    assert judged(seen("m1", engine=engine)) == [(level, "engine-nftables")]


@FAULTS
def test_live_restore_is_an_error_within_the_tested_major_version(version, level):
    engine = {**ENGINE, "version": version, "live_restore": True}
    assert judged(seen("m1", engine=engine)) == [(level, "engine-live-restore")]


@pytest.mark.parametrize("settings", [{"iptables": False}, {"features": {"swarm-nftables": True}}])
def test_nftables_is_accepted_with_settings_that_allow_swarm(settings):
    engine = {**ENGINE, "firewall_backend": "nftables", "daemon_json": settings}
    assert judged(seen("m1", engine=engine)) == []


@FAULTS
def test_missing_ipvs_is_an_error_within_the_tested_major_version(version, level):
    one = seen("m1", engine={**ENGINE, "version": version}, kernel_features={"ipvs": False})
    assert [found.level for found in servers.check_kernels([one], "a port", "")] == [level]


@LEVELS
def test_a_newer_engine_with_nftables_may_need_other_modules(version, level):
    engine = {**ENGINE, "version": version, "firewall_backend": "nftables"}
    one = seen("m1", engine=engine, kernel_features={"ipvs": False})
    assert [found.level for found in servers.check_kernels([one], "a port", "")] == [level]


@FAULTS
def test_lost_endpoints_are_errors_within_the_tested_major_version(version, level):
    case = doctor.Case([seen("m1", engine={**ENGINE, "version": version})], {}, {}, 0)
    assert case.error_unless_untested("service web", "it is lost", "").level == level


@LEVELS
def test_an_unknown_capability_is_only_a_warning_on_an_untested_engine(version, level):
    node = replace(Node("m1", "manager", 2, 2**30), engine=version)
    document = {"services": {"web": {"image": "a", "cap_add": ["NEW"], "working_dir": "srv"}}}
    assert [one.level for one in swarmkit.check("shop", document, [node])] == ["error", level]


@FAULTS
def test_lost_iptables_rules_are_errors_within_the_tested_major_version(version, level):
    one = seen("m1", swarm=ACTIVE, engine={**ENGINE, "version": version}, docker_rules_lost=True)
    explained = doctor.Explained()
    (found,) = doctor.check_rules(doctor.Case([one], {}, {}, 0), explained)
    assert (found.level, bool(explained.without_rules)) == (level, level == "error")
