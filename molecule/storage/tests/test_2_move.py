"""volume_move.yml keeps every file and its attributes, also when it is interrupted."""

import os
import signal
import subprocess

from tests.machines.cluster import PROJECT, cluster, environment, note, until
from tests.machines.storage import FILL, LISTING, service

MOVE = "playbooks/volume_move.yml"


def test_a_killed_move_loses_nothing_and_the_next_one_completes_it(make_stack):
    stack = make_stack("move")
    stack.write({"web": service("data:/data", on="node.hostname == w1")}, {"data": {}})
    stack.succeed()
    stack.inside("python3", "-c", FILL)
    w1, w2 = cluster().node("w1"), cluster().node("w2")
    w2.run("docker volume create move_data; echo old >/var/lib/docker/volumes/move_data/_data/old")
    assert stack.succeed(MOVE, "--check", volume="data", to="w2").changed > 0

    command = ["ansible-playbook", "-i", cluster().inventory]
    command += stack.words(MOVE, volume="data", to="w2")
    # Ansible's own callback prints a task's name when it starts; ours prints it when it has ended.
    verbose = {**environment(), "ANSIBLE_STDOUT_CALLBACK": "default"}
    with subprocess.Popen(
        command, cwd=PROJECT, env=verbose, stdout=subprocess.PIPE, start_new_session=True
    ) as moving:
        try:
            for line in moving.stdout:
                if line.startswith(b"TASK") and b"Copy while the services run" in line:
                    stack.inside("sh", "-c", "echo late >/data/late")
                    listing = stack.inside("python3", "-c", LISTING)
                if line.startswith(b"TASK") and b"Copy the rest, and verify" in line:
                    break
        finally:
            os.killpg(moving.pid, signal.SIGKILL)
    assert moving.returncode == -signal.SIGKILL
    until(lambda: "volume_copy" not in w2.run("cat /proc/[0-9]*/cmdline"), 60, "an idle node")

    run = stack.succeed(MOVE, volume="data", to="w2", lock_wait=150)
    note("storage", "move to a node", seconds=run.seconds)
    assert (stack.node(), stack.inside("python3", "-c", LISTING)) == (w2, listing)
    assert w1.run("cat /var/lib/docker/volumes/move_data/_data/late") == "late\n"
    assert w2.run("cat /var/lib/docker/volumes/move_data-replaced-*/_data/old") == "old\n"
    assert "monsterstack-move" not in w1.run("docker ps -a; docker images; docker network ls")

    # The first release, and the stack file, still say w1.
    assert stack.run("playbooks/rollback.yml", release=1).code != 0
    tasks = cluster().stack_tasks("move")
    stack.write({"web": service("data:/data", on="node.hostname == w2")}, {"data": {}})
    stack.succeed()
    assert cluster().stack_tasks("move") == tasks
