"""Nodes that are drained and worked on, one at a time, while the probe counts lost requests."""

import json
import re

import pytest

from tests.machines import shop
from tests.machines.cluster import LEFT_BY_FAILURE, PROJECT, cluster, note, until
from tests.machines.life import boot_id, leader, listed
from tests.machines.shop import SUITE, rare

pytestmark = [pytest.mark.machines, pytest.mark.scenario("maintenance")]

MAINTENANCE = "playbooks/maintenance.yml"
LABEL = "monsterstack.swarm.maintenance"


@pytest.fixture(autouse=True)
def _reactivate(undo):
    """A run that fails can leave a node drained."""

    def reactivate():
        for node_id, (_name, _role, labels) in shop.members(cluster().managers[0]).items():
            if LABEL in labels:
                update = f"docker node update --availability active --label-rm {LABEL} {node_id}"
                cluster().managers[0].run(update)

    undo(reactivate)


def availability(node):
    """With whether the node is marked as in maintenance."""
    spec = shop.inspect(node)["Spec"]
    return spec["Availability"], LABEL in spec["Labels"]


def probed(run):
    return [probe["host"] for probe in run.result["probes"]]


@pytest.mark.parametrize("which", ["the leader and a worker", pytest.param("all", marks=rare)])
def test_a_reboot_loses_no_request_and_no_data(which):
    nodes = cluster().nodes if which == "all" else (leader(), shop.data_worker())
    names = [node.name for node in nodes]
    shop.spread()
    data, boots = shop.write_data(), {node: boot_id(node) for node in cluster().nodes}
    named = [] if which == "all" else [f"node={','.join(names)}"]
    run = shop.succeed(MAINTENANCE, "do=reboot", *named)
    note(SUITE, f"reboot: {which}", **shop.figures(run))
    assert run.lost == 0, run.output
    # The last probe is that of the rebalance.
    assert sorted(probed(run)[:-1]) == sorted(names), run.output
    assert {node for node in boots if boot_id(node) != boots[node]} == set(nodes)
    assert shop.is_spread(), run.output
    assert {availability(node) for node in nodes} == {("active", False)}
    shop.wait_until_served(data)


@rare
def test_engine_settings_restart_only_the_engines_that_get_them(tmp_path, undo):
    key, nodes = "max-concurrent-downloads", (shop.spare_manager(), shop.spare_worker())
    names = sorted(node.name for node in nodes)
    back = ("do=engine", "rebalance=false", json.dumps({"docker_engine_config": {key: None}}))

    def configured():
        files = {node.name: node.run("cat /etc/docker/daemon.json") for node in cluster().nodes}
        return sorted(name for name, text in files.items() if json.loads(text).get(key) == 5)

    def variables(group):
        return {one: {"docker_engine_config": {key: 5}} if one in nodes else {} for one in group}

    groups = {"managers": variables(cluster().managers), "workers": variables(cluster().workers)}
    undo(lambda: configured() and shop.succeed(MAINTENANCE, *back))
    shop.spread()
    before = shop.engine_starts()
    run = shop.site_with(tmp_path, groups)
    assert run.code == 0, run.output
    note(SUITE, "an engine setting on two nodes", **shop.figures(run))
    assert (run.lost, sorted(probed(run)), configured()) == (0, names, names), run.output
    after = shop.engine_starts()
    assert sorted(name for name in before if before[name] != after[name]) == names
    again = shop.site_with(tmp_path, groups)
    assert (again.code, again.changed) == (0, 0), again.output

    run = shop.succeed(MAINTENANCE, *back)
    assert (run.lost, sorted(probed(run)), configured()) == (0, names, []), run.output


@rare
def test_dockers_data_move_to_another_disk(tmp_path, undo):
    """With the task file of docs/nodes.md."""
    node, data = shop.data_worker(), shop.write_data()
    page = (PROJECT / "docs/nodes.md").read_text("utf-8")
    (tasks,) = re.findall(r"```yaml\n(# move.yml\n.*?)```", page, re.DOTALL)
    (tmp_path / "move.yml").write_text(tasks)
    undo(
        node.run,
        "systemctl stop docker.socket docker containerd; for name in docker containerd; do"
        " test -L /var/lib/$name && rm /var/lib/$name && mv -T /srv/$name /var/lib/$name; done;"
        " systemctl start containerd docker",
    )
    words = (f"do={tmp_path / 'move.yml'}", f"node={node.name}", "rebalance=false")
    run = shop.succeed(MAINTENANCE, *words)
    assert run.lost == 0, run.output
    assert node.run("docker info --format '{{.DockerRootDir}}'").strip() == "/srv/docker"
    assert node.run("realpath /var/lib/containerd").strip() == "/srv/containerd"
    shop.wait_until_served(data)
    before = shop.engine_starts()
    shop.succeed("site.yml")
    assert shop.engine_starts() == before


@rare
def test_failed_work_reactivates_the_node_and_stops_the_run(tmp_path):
    mark = f"/run/{tmp_path.parent.name}-{tmp_path.name}"
    tasks = tmp_path / "tasks.yml"
    tasks.write_text(
        f"- ansible.builtin.command: touch {mark}\n- ansible.builtin.command: /bin/false\n"
    )
    run = shop.play(MAINTENANCE, f"do={tasks}", "node=w1,w2")
    marked = [node.name for node in cluster().nodes if node.run(f"rm -fv {mark}")]
    assert "w1" in shop.errors(run)
    assert (marked, run.lost) == (["w1"], 0), run.output
    assert {availability(node) for node in cluster().workers} == {("active", False)}


@rare
def test_a_node_that_does_not_come_back_stays_drained_until_the_advised_run(tmp_path, undo):
    victim = shop.spare_worker()
    off = json.dumps([str(PROJECT / "bin/lab"), "-i", str(cluster().inventory), "off", victim.name])
    tasks = tmp_path / "tasks.yml"
    tasks.write_text(
        "- ansible.builtin.command: sync\n"
        f"- ansible.builtin.command: {{argv: {off}}}\n"
        "  delegate_to: localhost\n"
        "  become: false\n"
        "  vars: {ansible_connection: local}\n"
        "- ansible.builtin.wait_for_connection: {timeout: 10}\n"
    )
    undo(cluster().lab, "on", victim.name)
    run = shop.play(MAINTENANCE, f"do={tasks}", f"node={victim.name}")
    assert f"-e do=nothing -e node={victim.name}" in shop.errors(run)
    assert run.lost == 0, run.output
    cluster().lab("on", victim.name)
    until(lambda: listed()[victim.name] == "Ready", 120, "the node is back")
    assert availability(victim) == ("drain", True)
    words = ("-e", "do=nothing", "-e", f"node={victim.name}", "-e", "rebalance=false")
    run = cluster().playbook(MAINTENANCE, *words, meant=[LEFT_BY_FAILURE])
    assert run.code == 0, run.output
    assert availability(victim) == ("active", False)
