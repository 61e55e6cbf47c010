"""The doctor runs every check of site.yml's preflight."""

import ast
import inspect
import json
import re

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import doctor
from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.from_preflight import (
    added,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import host
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.check_names import (
    CHECKS,
    Subject,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.findings import (
    error,
    notice,
    warning,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.calls import (
    preflight,
    preflight_report,
)
from ansible_collections.monsterstack.swarm.tests.unit.diagnostics.test_doctor import (
    ADDRESSES,
    Cluster,
)
from tests.unit.stand_ins import OURS, PROJECT, Stage

ROUTE = {"network": "10.201.7.0/24", "interface": "tun0"}


def load(path):
    return yaml.safe_load((PROJECT / path).read_text("utf-8"))


def complete_facts(cluster):
    """Add the facts that only preflight reads."""
    for facts in cluster.infos.values():
        facts |= {"files": {}, "stacks": {}, "reserved": {}, "memory_bytes": 2**33}
        facts |= {"python_libraries": {}, "commands": {"docker": True, "buildx": True, "nft": True}}
        facts["os"] |= {"id": "debian", "version_id": "13", "package_manager": "apt", "like": []}


def test_the_doctor_skips_only_preflight_steps_without_checks():
    """A stopped stack is rejected there, but only for playbooks that set preflight_started."""
    assert "preflight_started" not in load("playbooks/site.yml")[0]["vars"]
    for step in preflight_report.PREPARING:
        source = inspect.getsource(preflight.STEPS[step])
        used = {node.attr for node in ast.walk(ast.parse(source)) if hasattr(node, "attr")}
        assert not used & {"validate", "protect", "report_credentials", "warnings"}, step
        assert len(re.findall(r"raise |[.]reject[(]", source)) == source.count(
            "preflight_started"
        ), step


def test_the_doctor_gives_preflight_the_inputs_of_site_yml():
    site = load("playbooks/site.yml")[0]["vars"]
    # These say what a run does, and not what it checks.
    acting = ("parts", "start", "roles", "skip_unreachable", "lock")
    checking = {key: site[key] for key in site if key.removeprefix("preflight_") not in acting}
    assert checking == preflight_report.AS_SITE


def test_the_doctor_repeats_the_same_steps_for_each_stack():
    steps = load("roles/preflight/tasks/each_stack.yml")[0]["vars"]["__preflight_steps"]
    assert tuple(steps) == preflight_report.OF_EACH_STACK


def test_the_doctor_checks_every_role_that_can_reject_a_setting():
    roles = load("playbooks/site.yml")[0]["vars"]["preflight_roles"]
    needs = {role: str(load(f"roles/{role}/vars/main.yml")[f"{role}_needs"]) for role in roles}
    rejecting = [role for role, text in needs.items() if "refusals" in text]
    assert tuple(rejecting) == preflight_report.REJECTING


def test_the_address_pool_is_checked_without_the_inventory():
    cluster = Cluster()
    cluster.infos["m1"]["swarm"]["address_pool"] = ["10.201.0.0/16"]
    cluster.infos["w1"]["routes"] = [ROUTE]
    found = [one for one in doctor.diagnose(cluster.case()) if one.where != "raft"]
    assert [(one.level, one.where, one.rule) for one in found] == [
        ("warning", "w1", "address-pool")
    ]


@pytest.mark.parametrize("name", [n for n in CHECKS if CHECKS[n].subject is not Subject.CLUSTER])
def test_no_check_of_preflight_is_dropped(name):
    (found,) = added([error("m1", "a", "b", name)], [], nodes_out=False)
    level = "error" if CHECKS[name].subject is Subject.HOSTS else "warning"
    assert (found.rule, found.level) == (name, level)


SAID = [warning("swarm", "It is odd.", ""), warning("w1", "no IPVS", "", "kernel-ipvs")]


@pytest.mark.parametrize(
    ("finding", "nodes_out", "count"),
    [
        (warning("swarm", "It is odd", "", "cluster-plan"), False, 0),
        (error("w1", "no IPVS for web", "", "kernel-ipvs"), False, 0),
        (error("w2", "no IPVS for web", "", "kernel-ipvs"), False, 1),
        (warning("w1", "its disk is full", "", "node-disk"), False, 0),
        (notice("w1", "could not be checked"), False, 0),
        (error("service web", "no room", "", "place-memory"), False, 1),
        (error("service web", "no room", "", "place-memory"), True, 0),
        (error("w1/zone", "no zone", "", "inventory-hosts"), True, 1),
    ],
)
def test_each_problem_is_reported_once(finding, nodes_out, count):
    assert len(added([finding], SAID, nodes_out)) == count


@pytest.mark.extended
def test_the_doctor_reports_the_warnings_and_errors_of_site_yml(tmp_path):
    """site.yml prints its warnings, and stops where it compares the stacks."""
    cluster = Cluster()
    complete_facts(cluster)
    cluster.infos["m1"]["swarm"] |= {
        "address_pool": ["10.201.0.0/16"],
        "zeros": ["Raft.ElectionTick"],
    }
    cluster.infos["w1"]["routes"] = [ROUTE]
    cluster.infos["w2"]["engine"]["proxy"] = {"https": True}
    cluster.infos["w2"]["container_ports"] = [
        {"port": 8080, "protocol": "tcp", "container": "old", "service": ""}
    ]
    for name in ("shop", "blog"):
        (tmp_path / "stacks" / name).mkdir(parents=True)
        port = {"published": 8080 if name == "blog" else 8081, "target": 80, "mode": "host"}
        services = {"web": {"image": "nginx:1", "ports": [port, "9000:90"]}}
        (tmp_path / "stacks" / name / "compose.yml").write_text(json.dumps({"services": services}))
    hosts = {
        name: {"ansible_host": ADDRESSES[name], "preflight_host": facts}
        for name, facts in cluster.infos.items()
    }
    inventory = {"stacks": ["shop", "blog"], "stacks_dir": str(tmp_path / "stacks")}

    # Preflight of site.yml, with each host's own facts. These are too few for the roles.
    site = load("playbooks/site.yml")[:2]
    site[0]["vars"]["preflight_roles"] = []
    stage = Stage(tmp_path, {f"{OURS}._stack_lock": [({}, {})]})
    action = "from ansible.plugins.action import ActionBase\nclass ActionModule(ActionBase):\n"
    action += (
        "    def run(self, tmp=None, task_vars=None): return dict(task_vars['preflight_host'])\n"
    )
    stage._put(stage.swarm / "plugins/action/_host_info.py", action)
    done = stage.play(site, "--check", hosts=hosts, **inventory)
    assert done.code != 0, done.output
    of_site = " ".join(done.output.split())

    for name, checkup in cluster.checkups.items():
        hosts[name]["swarm_checkup"] = checkup
    hosts["m1"]["__swarm_status"] = cluster.status
    hosts["w1"] |= {"docker_engine_config": {"live-restore": True}, "docker_engine_take_over": True}
    done = stage.play(load("playbooks/doctor.yml")[-1:], hosts=hosts, **inventory)
    assert done.code == 0, done.output
    report = json.loads((tmp_path / "artifacts/doctor.json").read_text())
    warned = [one for one in report["findings"] if one["level"] == "warning"]
    assert sorted((one["check"], one["where"]) for one in warned) == [
        ("", "swarm"),
        ("address-pool", "w1"),
        ("engine-proxy", "w2"),
        ("node-settings", "w1"),
        ("port-taken", "stack blog: service web"),
        ("port-taken", "w2"),
    ], done.output
    for one in warned:
        assert one["problem"] in of_site or one["check"] == "node-settings", of_site
    named = {name for name in (*CHECKS, "port-taken") if f"[{name}]" in of_site}
    assert named <= {one["check"] for one in warned}
    assert not (tmp_path / "inventory/credentials").exists()


@pytest.mark.extended
def test_the_doctor_prints_the_command_for_each_pending_update(tmp_path):
    cluster, image = Cluster(), "registry.example.org/postgres/pgcluster"
    digest = f"@sha256:{'ab' * 32}"
    running = [
        {
            "Spec": {
                "Name": f"{stack}_{name}",
                "Labels": {host.STACK_LABEL: stack},
                "TaskTemplate": {"ContainerSpec": {"Image": f"{image}:1.0{digest}"}},
            }
        }
        for stack, name in (("postgres", "member"), ("map", "socket"))
    ]
    cluster.infos["m1"]["stacks"] = host.summarise_services(running)
    cluster.infos["w1"]["sources"] = {image + digest: "earlier"}
    hosts = {
        name: {"ansible_host": ADDRESSES[name], "preflight_host": facts}
        for name, facts in cluster.infos.items()
    }
    hosts["w1"]["node_labels"] = {"postgres": "true"}
    plays = load("playbooks/doctor.yml")[-1:]
    done = Stage(tmp_path, {}).play(plays, hosts=hosts, stacks=["postgres", "map", "portainer"])
    report = json.loads((tmp_path / "artifacts/doctor.json").read_text())
    remedies = [one["remedy"] for one in report["findings"] if one["check"] == "stack-updates"]
    assert sorted(remedy.partition("rolling_update.yml ")[2] for remedy in remedies) == [
        "-e stack=postgres"
    ], done.output


def test_a_run_detects_an_exposed_loopback_port_and_build_context_secrets(tmp_path):
    cluster, folder = Cluster(), tmp_path / "stacks/shop"
    folder.mkdir(parents=True)
    (folder / "Dockerfile").write_text("FROM scratch\n")
    (folder / "compose.yml").write_text('services: {web: {build: ., ports: ["127.0.0.1:81:80"]}}')
    spec = {"Name": "shop_web", "Labels": {host.STACK_LABEL: "shop"}}
    spec["EndpointSpec"] = {"Ports": [{"PublishedPort": 81, "TargetPort": 80}]}
    cluster.infos["m1"] |= {"stacks": host.summarise_services([{"Spec": spec}]), "ports": {}}
    hosts = {
        name: {"ansible_host": ADDRESSES[name], "preflight_host": facts}
        for name, facts in cluster.infos.items()
    }
    plays = load("playbooks/doctor.yml")[-1:]
    line = "inputs={{ __inputs.port }},{{ __inputs.build.web.withheld[0] }}."
    plays.insert(0, {**plays[0], "hosts": "m1", "tasks": [{f"{OURS}.say": {"lines": line}}]})
    given = {"stacks_dir": str(folder.parent), "backup_dir": str(folder / "old")}
    done = Stage(tmp_path, {}).play(plays, hosts=hosts, stacks=["shop"], **given)
    assert "inputs=81,old." in done.output, done.output
    report = json.loads((tmp_path / "artifacts/doctor.json").read_text())
    found = [one for one in report["findings"] if one["check"] == "port-exposed"]
    assert [(one["level"], one["where"]) for one in found] == [("error", "stack shop: service web")]


@pytest.mark.extended
def test_the_doctor_reports_rejections_by_their_checks_and_goes_on(tmp_path):
    cluster, folder = Cluster(), tmp_path / "stacks/shop"
    folder.mkdir(parents=True)
    (folder / "compose.yml").write_text('services: {web: {image: "nginx:1", ports: ["8080:80"]}}')
    complete_facts(cluster)
    spec = {"Name": "shop_web", "Labels": {host.STACK_LABEL: "shop"}}
    cluster.infos["m1"] |= {
        "stacks": host.summarise_services([{"Spec": spec}]),
        "ports": {},
        "owners": {"shop": "other"},
        "replacement": {"nodes": [{"name": "w3", "node_id": "id-w3"}], "lacks_images": True},
    }
    cluster.infos["w2"]["container_ports"] = [
        {"port": 8080, "protocol": "tcp", "container": "old", "service": ""}
    ]
    hosts = {
        name: {"ansible_host": ADDRESSES[name], "preflight_host": facts}
        for name, facts in cluster.infos.items()
    }
    for name, checkup in cluster.checkups.items():
        hosts[name]["swarm_checkup"] = checkup
    hosts["m1"]["__swarm_status"] = cluster.status
    given = {"stacks": ["shop"], "stacks_dir": str(folder.parent), "project_name": "mine"}
    done = Stage(tmp_path, {}).play(load("playbooks/doctor.yml")[-1:], hosts=hosts, **given)
    assert "RejectedError" not in done.output, done.output
    assert done.output.count("this name belongs to") == 1, done.output
    report = json.loads((tmp_path / "artifacts/doctor.json").read_text())
    found = {(item["check"], item["where"]): item for item in report["findings"]}
    assert ("port-taken", "w2") in found, done.output
    for key in (("project-owner", "stack shop"), ("stack-recovery", "registry")):
        assert found[key]["level"] == "warning"
        assert found[key]["remedy"].endswith("site.yml stops at this check.")
