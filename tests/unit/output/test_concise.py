"""What a run prints with the collection's stdout callback."""

import json
import os
import re
import socket
import subprocess

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.phases import Phases
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.subcommands import (
    Invocation,
)
from tests.unit.playing import CONCISE
from tests.unit.stand_ins import OURS, PROJECT, Stage

HOSTS = {"m1": {}, "w1": {}}
# It ends only when the controller has shown its status, so its event cannot have come at its end.
MODULE = """
import time
from pathlib import Path
from ansible.module_utils.basic import AnsibleModule
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import progress

module = AnsibleModule({"call": {}})
progress.event("first event")
progress.status("half done")
for _try in range(600):
    if list(Path.home().glob(".ansible/tmp/*/monsterstack-status-m1")):
        progress.event("last event")
        module.exit_json(changed=False)
    time.sleep(0.1)
module.fail_json(msg="no status")
"""


def play(tmp_path, tasks, *options, **more):
    stage = Stage(tmp_path, {}, **more)
    stage.callback = CONCISE
    plays = [{"hosts": "all", "gather_facts": False, "tasks": tasks}]
    done = stage.play(plays, *options, hosts=HOSTS)
    lines = [re.sub(r"^ *\d+:\d\d  ", "", line) for line in done.output.splitlines()]
    return done, [line for line in lines if line and not line.startswith("still w")]


@pytest.mark.extended
def test_a_good_run_prints_changes_events_and_messages(tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path))
    file = tmp_path / "file"
    tasks = [
        {"name": "Unchanged", "set_fact": {"a": 1}},
        {"name": "Skipped", "command": "false", "when": False},
        {"name": "Change {{ a }}", "set_fact": {"b": 1}, "changed_when": True},
        {"block": [{"fail": {"msg": "handled"}}], "rescue": [{"set_fact": {"c": 1}}]},
        {"debug": {"msg": "hello"}, "run_once": True},
        {"debug": {"msg": "hunter2"}, "no_log": True},
        {f"{OURS}._volume_restore": {"call": "fill"}, "run_once": True},
        {"name": "Write", "copy": {"dest": str(file), "content": "new\n"}, "run_once": True},
    ]
    done, lines = play(tmp_path, tasks, "--diff", modules={"_volume_restore": MODULE})
    assert done.code == 0, done.output
    assert lines[:4] == [
        "Change 1: changed on m1, w1",
        "m1: hello",
        "m1: first event",
        "m1: last event",
    ]
    assert lines[-5:-3] == ["+new", "Write: changed on m1"]
    assert re.fullmatch(r"m1 : ok=\d+ +changed=2 +unreachable=0 +failed=0 .*", lines[-3])
    assert re.fullmatch(r"Finished in \d+ s\.", lines[-1])
    assert not re.search("Unchanged|Skipped|handled|hunter2|TASK|PLAY", done.output)


@pytest.mark.extended
def test_a_failed_run_ends_with_its_causes(tmp_path):
    refuse = {f"{OURS}.say": {"refuse": True, "lines": ["The cause.", "The remedy."]}}
    secret = {"name": "Secret", "fail": {"msg": "hunter2"}, "no_log": True}
    block = [{**refuse, "when": "inventory_hostname == 'm1'"}, secret]
    always = [{f"{OURS}.say": {"lines": "unlocked"}, "run_once": True}]
    done, lines = play(tmp_path, [{"block": block, "always": always}])
    assert done.code == 2, done.output
    assert lines[0] == "unlocked"
    assert re.fullmatch(r"Failed after \d+ s:", lines[3])
    assert lines[4:7] == ["The cause.", "The remedy.", "Secret failed on w1:"]
    assert "hunter2" not in done.output
    result = json.loads((tmp_path / "artifacts/staged/result.json").read_text())
    assert "The remedy." in json.dumps(result)


@pytest.mark.extended
def test_a_failed_stack_is_reported_while_the_others_continue(tmp_path):
    tasks = [
        {"group_by": {"key": "several_stacks"}, "changed_when": False},
        {"fail": {"msg": "No image.\nThe log."}, "when": "inventory_hostname == 'm1'"},
        {f"{OURS}.say": {"lines": "released"}},
    ]
    _done, lines = play(tmp_path, tasks)
    assert lines[:2] == ["m1 failed: No image.", "released"]
    assert lines.count("    The log.") == 1


@pytest.mark.extended
def test_each_phase_gets_one_heading(tmp_path):
    tags = ["swarm", "swarm", "registry", "stack", "swarm"]
    tasks = [{"set_fact": {"__phases": ["stack", "swarm"]}}]
    tasks += [{f"{OURS}.say": {"lines": tag}, "tags": [tag]} for tag in tags]
    _done, lines = play(tmp_path, tasks, "--limit=m1")
    assert lines[:8] == [
        "Creating a new cluster. Phases: 1 swarm, 2 images and stacks.",
        "Phase 1 of 2: swarm",
        *tags[:3],
        "Phase 2 of 2: images and stacks",
        *tags[3:],
    ]


def test_an_early_task_with_a_later_tag_skips_no_phase():
    phases = Phases(["registry", "virtual_address", "stack"])
    headings = [phases.enter([tag]) for tag in ("registry", "stack", "virtual_address", "stack")]
    assert [heading and heading.split()[1] for heading in headings] == ["1", None, "2", "3"]


@pytest.mark.extended
def test_the_last_plays_of_site_yml_repeat_no_verdict(tmp_path):
    summary, links = yaml.safe_load((PROJECT / "playbooks/site.yml").read_text())[-2:]
    hosts = {"m1": {"stack": "good", "release_summary": {"lines": ["stack good: converged"]}}}
    hosts |= {"w1": {"stack": "bad"}, "w2": {"stack": "off"}}
    hosts["w3"] = {**hosts["m1"], "stack": "edge"}
    for number, host in enumerate(hosts.values(), 1):
        inputs = {"hosts": [f"192.0.2.{number}"], "print_url": host["stack"] != "edge"}
        host |= {
            "ansible_host": "127.0.0.1",
            "preflight_inputs": {"stacks": {host["stack"]: inputs}},
        }
    tasks = [{"group_by": {"key": "several_stacks"}}]
    plays = [
        {"hosts": "all", "gather_facts": False, "tasks": tasks},
        {**summary, "hosts": "m1"},
        links,
    ]
    for stopped, expected in ((["off"], ["bad"]), (["off", "bad"], [])):
        facts = json.dumps({"__cluster": {"stopped": stopped}})
        done = Stage(tmp_path / stopped[-1], {}).play(plays, "-e", facts, hosts=hosts)
        assert done.code == 0, done.output
        assert re.findall(r"^stack (\w+)", done.output, re.M) == expected
        assert re.findall(r"^URL: (.*)", done.output, re.M) == ["https://192.0.2.1/"]
        assert "None" not in done.output


@pytest.mark.extended
def test_verbose_output_uses_ansibles_default_format(tmp_path):
    tasks = [{"name": "Refuse", f"{OURS}.say": {"refuse": True, "lines": "The cause."}}]
    done, lines = play(tmp_path, tasks, "-v", "--limit=m1")
    assert "TASK [Refuse]" in done.output
    assert lines.count("The cause.") == 1


@pytest.mark.extended
def test_a_command_in_a_warning_gets_the_inventory(tmp_path):
    module = MODULE.partition("progress.event")[0]
    module += 'module.warn("Run: ansible-playbook playbooks/doctor.yml"); module.exit_json()'
    tasks = [{f"{OURS}._volume_restore": {"call": "fill"}}]
    done, lines = play(tmp_path, tasks, modules={"_volume_restore": module})
    (warning,) = (line for line in lines if "Run: " in line)
    assert re.search(r"doctor\S* -i \S*inventory/mine", warning), done.output


@pytest.mark.parametrize("options", [[], ["-v"]], ids=["concise", "verbose"])
@pytest.mark.extended
def test_a_run_continues_after_its_output_pipe_is_closed(tmp_path, options):
    # The output exceeds Python's buffer, so Ansible writes it while it awaits the task's result.
    tasks = [
        {f"{OURS}.say": {"lines": ["x" * 100] * 1000}},
        {"file": {"path": str(tmp_path / "ended"), "state": "touch"}},
    ]
    playbook = tmp_path / "play.yml"
    playbook.write_text(json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}]))
    pipeline = 'timeout -s KILL 50 ansible-playbook -i localhost, -c local "$@" 2>&1 | head -c 1'
    done = subprocess.run(
        ["bash", "-o", "pipefail", "-c", pipeline, "bash", playbook, *options],
        cwd=PROJECT,
        env={**os.environ, "ANSIBLE_STDOUT_CALLBACK": CONCISE},
        stdout=subprocess.DEVNULL,
        check=False,
    )
    assert (done.returncode, (tmp_path / "ended").exists()) == (0, True)


@pytest.mark.extended
def test_a_rescued_smoke_test_gives_its_advice_once(tmp_path, monkeypatch):
    for name, value in Invocation().environment().items():
        monkeypatch.setenv(name, value)
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        smoke = {"addresses": ["127.0.0.1"], "port": closed.getsockname()[1], "timeout": 1}
        smoke |= {"asked_from": "controller", "checks": [{"name": "page", "path": "/"}]}
        block = [{f"{OURS}._http_smoke": smoke, "register": "smoked"}]
        rescue = [{f"{OURS}.say": {"refuse": True, "lines": "{{ smoked.findings }}"}}]
        done, lines = play(tmp_path, [{"block": block, "rescue": rescue}], "--limit=m1")
    assert done.code == 2, done.output
    assert ["monsterstack doctor" in line for line in lines if "doctor" in line] == [True]
