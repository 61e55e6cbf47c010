"""What diagnostics find on a host beside the files that the roles wrote."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import (
    audit,
    cis,
    doctor,
    status,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.hosts import sysctl
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import routes
from ansible_collections.monsterstack.swarm.tests.unit.diagnostics.test_cis import container, facts
from ansible_collections.monsterstack.swarm.tests.unit.diagnostics.test_doctor import Cluster

KERNEL = {
    "as written": ("vm.swappiness", 10, "10\n", True),
    "changed by hand": ("vm.swappiness", 10, "60\n", False),
    "a lower limit": ("vm.max_map_count", 262144, "65530\n", False),
    "a higher limit": ("vm.max_map_count", 262144, "1048576\n", True),
    "unreadable": ("vm.swappiness", 10, None, True),
    "no plain number": ("kernel.sysrq", "0x10", "16\n", True),
}


@pytest.mark.parametrize(("name", "wanted", "now", "holds"), KERNEL.values(), ids=KERNEL)
def test_changed_sysctls_are_detected_and_higher_limits_accepted(name, wanted, now, holds):
    assert sysctl.in_force(sysctl.text_of({name: wanted}), {sysctl.place(name): now}.get) is holds


@pytest.mark.parametrize(
    ("name", "reported"), [("registry:5443", True), ("own:80", True), ("old.example", False)]
)
def test_only_registries_in_use_have_to_respond(name, reported):
    cluster = Cluster()
    (page,) = cluster.status["services"]
    cluster.status["services"].append({**page, "full_name": "registry", "image": "registry"})
    cluster.checkups["w1"]["registries"] = {name: {"not_after": None, "error": "timed out"}}
    places = [one.where for one in doctor.diagnose(cluster.case())]
    assert (f"registry {name}" in places) is reported


@pytest.mark.parametrize("host", ["*.example.com", "*.my-shop.example"])
def test_the_certificate_of_a_wildcard_route_is_checked(host):
    route = {"host": host, "service": "web", "port": 80, "path": "/a", "answer_within": "5s"}
    spec = {"Name": "shop_web", "Labels": routes.labels_of("shop", [route])["web"]}
    assert status.summarise_service({"ID": "x", "Spec": spec})["hosts"] == [host]


@pytest.mark.parametrize(
    ("line", "settings", "ports"),
    [
        ("dockerd\0-H\0fd://", None, set()),
        ("dockerd\0-H\0tcp://0.0.0.0:4243", None, {4243}),
        ("dockerd", {"hosts": ["unix:///run/docker.sock", "tcp://[::]:4243"]}, {4243}),
        ("dockerd\0--host=tcp://:4243\0--tlsverify", None, set()),
    ],
)
def test_the_audit_finds_the_api_on_any_port(line, settings, ports):
    assert cis.plain_api_ports(line, settings) == ports


@pytest.mark.parametrize(("is_idle", "result"), [(False, "pass"), (True, "fail")])
def test_a_profile_that_the_engine_cannot_load_fails_the_audit(is_idle, result):
    rows = audit.merge({"m1": cis.evaluate({**facts(container()), "idle_apparmor": is_idle})})
    assert next(row["result"] for row in rows if row["number"] == "5.2") == result


@pytest.mark.parametrize(("options", "result"), [([], "exception"), (["name=apparmor"], "fail")])
def test_apparmor_is_excused_only_where_the_host_lacks_it(options, result):
    node = facts(container(AppArmorProfile="unconfined"))
    node["info"]["SecurityOptions"] += options
    rows = audit.merge({"m1": cis.evaluate(node)})
    assert next(row["result"] for row in rows if row["number"] == "5.2") == result
