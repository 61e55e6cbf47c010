"""A run that will stop a site says so, and asks in a terminal."""

import json
import os
import pty
import subprocess
from dataclasses import asdict

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.nodes.single_points import (
    Interruption,
    find,
    stopped_by,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.subcommands import (
    Invocation,
)
from tests.unit.stand_ins import PROJECT

NODES = [
    {
        "ID": name,
        "Spec": {"Role": "manager", "Availability": "active", "Labels": {}},
        "Status": {"State": "ready"},
        "Description": {"Hostname": name},
    }
    for name in ("m1", "m2")
]
DATA = {"Mounts": [{"Type": "volume", "Source": "shop_data", "Target": "/data"}]}
PINNED = {"Placement": {"Constraints": ["node.hostname == m1"]}, "ContainerSpec": DATA}
PORT = {"EndpointSpec": {"Ports": [{"PublishedPort": 80}]}}
# By service: its Spec, and the nodes of its tasks.
RUNNING = {
    "shop_db": ({"TaskTemplate": PINNED}, ["m1"]),
    "shop_web": ({"UpdateConfig": {"Order": "start-first"}, **PORT}, ["m1"]),
    "shop_api": (PORT, ["m1", "m2"]),
    "shop_worker": ({}, ["m2"]),
    "shop_stopped": ({}, []),
    "shop_job": ({"Mode": {"ReplicatedJob": {}}}, ["m1"]),
    "registry": ({"TaskTemplate": PINNED}, ["m1"]),
    "monitoring_prometheus": ({"TaskTemplate": PINNED}, ["m1"]),
}


def points(nodes=NODES):
    services, tasks = [], []
    for name, (spec, places) in RUNNING.items():
        labels = {"com.docker.stack.namespace": name.rpartition("_")[0]}
        usual = {"Name": name, "Labels": labels, "TaskTemplate": {}, "Mode": {"Replicated": {}}}
        services.append({"ID": name, "Spec": usual | spec})
        tasks += [{"ServiceID": name, "NodeID": n, "DesiredState": "running"} for n in places]
    return find(services, tasks, nodes)


@pytest.mark.parametrize(
    ("nodes", "interruption", "targets", "stopped"),
    [
        (NODES, "engine", ["m1"], ["shop_db", "shop_web"]),
        (NODES, "drain", ["m1"], ["shop_db"]),
        (NODES, "drain", ["m2"], []),
        (NODES[:1], "drain", ["m1"], ["shop_db", "shop_web"]),
        (NODES, "restart", list(RUNNING), ["shop_db"]),
        (NODES, "restart", ["shop_web"], []),
    ],
)
def test_only_services_without_another_task_stop(nodes, interruption, targets, stopped):
    assert stopped_by(points(nodes), Interruption(interruption), targets) == stopped


@pytest.mark.extended
@pytest.mark.parametrize(
    ("answer", "options", "yes", "code"),
    [
        ("y", [], False, 0),
        ("", [], False, 2),
        (None, [], False, 0),
        ("", [], True, 0),
        ("", ["--check"], False, 0),
    ],
    ids=["yes", "Enter", "no terminal", "--yes", "a dry run"],
)
def test_downtime_is_always_announced_but_prompts_only_in_a_terminal(
    tmp_path, answer, options, yes, code
):
    facts = {"swarm": {"node_id": "m1"}, "single_points": [asdict(one) for one in points()]}
    inventory, playbook = tmp_path / "hosts.json", tmp_path / "play.yml"
    inventory.write_text(json.dumps({"managers": {"hosts": {"m1": {"preflight_host": facts}}}}))
    arguments = {"interruption": "engine", "nodes": ["m1"]}
    task = {"monsterstack.swarm._controller": {"call": "downtime.confirm", "arguments": arguments}}
    playbook.write_text(json.dumps([{"hosts": "m1", "gather_facts": False, "tasks": [task]}]))
    keyboard, terminal = pty.openpty()
    command = ["ansible-playbook", "-i", inventory, playbook, *options]
    variables = {
        "ANSIBLE_CONFIG": str(PROJECT / "ansible.cfg"),
        **Invocation(yes=yes).environment(),
    }
    with subprocess.Popen(
        command if answer is None else ["setsid", "--wait", "--ctty", *command],
        cwd=tmp_path,
        env=os.environ | variables,
        stdin=subprocess.DEVNULL if answer is None else terminal,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    ) as process:
        output = ""
        for line in process.stdout:
            output += line
            # Ansible drops what was typed before it reads.
            for _attempt in range(100 if "[y/N]" in line else 0):
                os.write(keyboard, f"{answer}\r".encode())
                try:
                    process.wait(0.3)
                    break
                except subprocess.TimeoutExpired:
                    continue
    os.close(keyboard)
    os.close(terminal)
    assert process.returncode == code, output
    assert "shop_db, shop_web" in output
    assert ("[y/N]" in output) is (answer is not None and not options and not yes)
