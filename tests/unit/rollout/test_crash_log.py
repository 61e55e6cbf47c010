"""A crash log on its way from the engine through the module and the action to the terminal."""

import json
import sys
import time

from tests.unit import mock_engine
from tests.unit.playing import ansible_playbook
from tests.unit.rollout.test_verdict import NODES, NOW, service, task

engine = mock_engine.engine


def test_the_log_is_printed_once_while_waiting_and_is_safe_to_print(engine, tmp_path):
    def crashes(_call):
        failed = task(f"t{len(engine.asked('GET /nodes'))}", "failed", age=NOW - time.time() - 60)
        return [{**failed, "Spec": {"ContainerSpec": {"Env": ["TOKEN=from-environment"]}}}]

    log = b"no table \x1b[2J from-environment from-a-file\n"
    engine.routes = {"GET /services": [service()], "GET /tasks": crashes, "GET /nodes": NODES}
    engine.routes |= {f"GET /tasks/t{number}/logs": log for number in range(5)}
    (tmp_path / "secret").write_text("from-a-file")
    options = {"stack": "shop", "timeout": 60, "fail": False, "docker_host": f"unix://{tmp_path}/s"}
    store = {"content": "{{ verdict | to_json }}", "dest": str(tmp_path / "result")}
    play = {
        "hosts": "m1",
        "connection": "local",
        "vars": {
            "ansible_python_interpreter": sys.executable,
            "stack_secrets": {"key": "{{ lookup('ansible.builtin.file', 'secret') }}"},
        },
        "tasks": [
            {"monsterstack.swarm.stack_verdict": options, "register": "verdict"},
            {"ansible.builtin.copy": store},
        ],
    }
    (tmp_path / "play.json").write_text(json.dumps([play]))
    done = ansible_playbook("-i", "m1,", tmp_path / "play.json")
    assert done.returncode == 0, done.stdout
    printed = [line for line in done.stdout.splitlines() if "no table" in line]
    assert printed == [r"    web | no table \x1b[2J ******** ********"], done.stdout
    assert done.stdout.index("no table") < done.stdout.index("shop_web: failed")
    result = (tmp_path / "result").read_text()
    assert "no table" in result
    assert "from-" not in result
