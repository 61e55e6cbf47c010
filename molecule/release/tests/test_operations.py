"""The daily playbooks around a release. One of the group `operations` runs each time."""

import json
import re

import pytest

from tests.machines.cluster import cluster, until
from tests.machines.storage import service
from tests.machines.tiny import PROBE, program

pytestmark = [
    pytest.mark.machines,
    pytest.mark.scenario("rollout"),
    pytest.mark.sampled(1, "operations"),
]


def succeeds(run):
    assert run.code == 0, run.output
    return run


def task_ids(tiny):
    return {task["ID"] for task in cluster().tasks(f"{tiny.name}_web")}


def test_scaling_loses_nothing_and_lasts(tiny):
    tiny.write(
        {"web": tiny.web()}, probe=PROBE, settings={"port": tiny.port, "web": {"replicas": 2}}
    )
    file = tiny.folder / "compose.yml.j2"
    counted = '"replicas": {{ settings.web.replicas }}'
    file.write_text(file.read_text().replace('"replicas": 2', counted))
    succeeds(tiny.release("1", "probe=false"))
    for replicas in (5, 3):
        assert succeeds(tiny.run("playbooks/scale.yml", f"web={replicas}")).lost == 0
        assert len(task_ids(tiny)) == replicas
    assert succeeds(tiny.run("site.yml")).changed == 0


def test_a_restart_loses_nothing_and_is_no_drift(tiny):
    tiny.up()
    before = task_ids(tiny)
    assert succeeds(tiny.run("playbooks/restart.yml", "service=web")).lost == 0
    assert len(task_ids(tiny) - before) == 2
    assert succeeds(tiny.run("site.yml")).changed == 0


def test_a_stopped_stack_stays_stopped_and_starts_as_it_was(tiny):
    tiny.up()
    specs = cluster().specs()
    succeeds(tiny.run("playbooks/stop.yml"))
    assert not cluster().containers(f"{tiny.name}_web")
    for playbook in ("site.yml", "playbooks/status.yml", "playbooks/doctor.yml"):
        assert succeeds(tiny.run(playbook)).changed == 0
    rejected = tiny.release("2")
    assert (rejected.code != 0, task_ids(tiny)) == (True, set()), rejected.output
    succeeds(tiny.run("playbooks/start.yml"))
    assert cluster().specs() == specs
    assert succeeds(tiny.run("site.yml")).changed == 0


def test_logs_exec_and_the_probe_reach_all_tasks(tiny, start):
    tiny.up()
    containers = cluster().containers(f"{tiny.name}_web")
    for node, container in containers:
        node.run(f"docker exec {container} sh -c 'echo said by $HOSTNAME >/proc/1/fd/1'")
    logs = succeeds(tiny.run("playbooks/logs.yml", "service=web", "since=5m", "grep=said by"))
    lines = [line for line in logs.output.splitlines() if "| said by" in line]
    assert {line.split()[-1] for line in lines} == {container for _node, container in containers}
    assert lines == sorted(lines)

    # \377 is no UTF-8.
    command = r"cmd=echo {{ 1 + 1 }} in $HOSTNAME; printf 'before\377after\n'; exit 3"
    run = tiny.run("playbooks/exec.yml", "service=web", command)
    assert run.code != 0, run.output
    assert any(f"{{{{ 1 + 1 }}}} in {one}" in run.output for _node, one in containers), run.output
    assert "beforeafter" in run.output
    assert "exit code 3" in run.output

    alone = start(
        "playbooks/probe.yml", "duration=5", "probe_rate=20", "fail_on_loss=true"
    ).finish()
    assert (alone.run.code, alone.report["requests"], alone.failed) == (0, 100, 0), alone.run.output
    assert set(alone.report["by_node"]) == {node.address for node in cluster().nodes}


def test_the_lint_finds_all_problems_at_once(tiny, tmp_path):
    web = tiny.web(deploy={"restart_policy": {"condition": "on-failure"}})
    nowhere = program("pass", deploy={"placement": {"constraints": ["node.hostname == nobody"]}})
    images = {"python": "{{ lab_mirror }}/debian-python:gone"}
    tiny.write({"web": web, "nowhere": nowhere}, images=images)
    run = tiny.run("playbooks/lint.yml", f"report={tmp_path / 'lint.json'}")
    assert run.code != 0, run.output
    rules = {one["rule"] for one in json.loads((tmp_path / "lint.json").read_text())["findings"]}
    assert {"restart-on-failure", "place-none", "image-missing"} <= rules


def test_the_history_leads_back_and_outlives_the_services(tiny, tmp_path):
    tiny.up()
    succeeds(tiny.release("2", "probe=false"))
    assert tiny.run("playbooks/rollback.yml", "release=999").code != 0
    assert tiny.recorded() == [1, 2]
    assert succeeds(tiny.run("playbooks/rollback.yml", "release=1")).lost == 0
    tiny.responds_as("1")
    listed = succeeds(tiny.run("playbooks/releases.yml")).output
    assert re.search(r"^\* 3: 1, converged", listed, re.M), listed

    cluster().managers[0].run(f"docker service rm {tiny.name}_web")
    succeeds(tiny.run("playbooks/status.yml", f"page={tmp_path / 'status.html'}"))
    assert tiny.name in (tmp_path / "status.html").read_text()
    assert "3: 1, converged" in succeeds(tiny.run("playbooks/releases.yml")).output


def test_teardown(make_stack):
    """It needs the stack's name, and removes data only if that is asked for too."""
    stack, manager = make_stack("doomed"), cluster().managers[0]
    (stack.folder / "token").write_text("a token")
    document = {
        "services": {"web": service("data:/data", secrets=["token"])},
        "volumes": {"data": {}},
        "secrets": {"token": {"file": "token"}},
    }
    (stack.folder / "docker-stack.yml").write_text(json.dumps(document))
    stack.succeed()
    home, others = stack.node(), cluster().stack_tasks("bystander")
    assert stack.run("playbooks/teardown.yml").code != 0
    assert stack.node() == home

    stack.succeed("playbooks/teardown.yml", confirm="doomed")
    mine = "--filter label=com.docker.stack.namespace=doomed"
    for kind in ("service", "network", "secret", "config"):
        until(lambda kind=kind: not manager.run(f"docker {kind} ls -q {mine}"), 30, kind)
    assert "doomed_data" in home.run("docker volume ls -q")
    assert stack.succeed("playbooks/teardown.yml", confirm="doomed").changed == 0
    stack.succeed("playbooks/teardown.yml", confirm="doomed", volumes=True)
    assert "doomed_data" not in home.run("docker volume ls -q")
    assert cluster().stack_tasks("bystander") == others


def test_a_named_check_is_skipped_and_the_others_are_not(tiny, undo):
    worker = cluster().workers[0]
    undo(worker.run, "systemctl stop listener")
    worker.run(f"systemd-run --unit listener python3 -m http.server -d /mnt {tiny.port}")
    until(lambda: worker.run(f"ss -Hlnt sport = :{tiny.port}"), 30, "the listener")
    tiny.write({"web": tiny.web(deploy={"replicas": 1})})
    rejected = tiny.release("1", "skip_checks=host-clock")
    assert (rejected.code != 0, tiny.services()) == (True, set()), rejected.output
    assert "[port-taken]" in rejected.errors
    run = succeeds(tiny.release("1", "skip_checks=port-taken"))
    assert run.verdicts == {"web": "converged"}
    assert "[port-taken]" in run.output
