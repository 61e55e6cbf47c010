"""The login that runs beside preflight, with an ssh that only notes its arguments."""

import json
import os
import subprocess

import pytest

from tests.unit.cli import test_main
from tests.unit.cli.test_main import write
from tests.unit.playing import PROJECT

project = test_main.project
# A call that begins during the slow login is noted before it.
SSH = """#!/bin/sh
case $* in *true) sleep 1 ;; *) cat >/dev/null ;; esac
echo "$*" >>calls
echo '{"changed": false}'
"""
CONFIG = """
[defaults]
inventory = inventory
interpreter_python = /usr/bin/python3
[ssh_connection]
pipelining = True
ssh_executable = ./ssh
"""
PLAY = """
- import_playbook: monsterstack.swarm.options
  vars: {preflight_reads_stack: true}
- hosts: managers
  gather_facts: false
  tasks: [monsterstack.swarm._patches: {call: list_pending}]
"""


@pytest.mark.extended
def test_only_a_command_that_has_worked_logs_in_early_and_ansible_waits_for_it(project, tmp_path):
    write(project / "ssh", SSH).chmod(0o755)
    write(project / "ansible.cfg", CONFIG)
    variables = {"ANSIBLE_COLLECTIONS_PATH": f"{PROJECT}/collections", "LC_ALL": "C.UTF-8"}
    variables["XDG_CACHE_HOME"] = str(tmp_path / "cache")

    def calls(address):
        host = {"ansible_host": address, "ansible_ssh_common_args": "-J {{ stack }}.invalid"}
        host |= {"stacks_dir": "stacks", "ansible_port": 2222}
        write(project / "inventory/hosts.yml", json.dumps({"managers": {"hosts": {"m1": host}}}))
        log, play = write(project / "calls"), write(project / "play.yml", PLAY)
        command = ["ansible-playbook", play, "-u", "ann", "-T", "7", "-e", "stack=monsterstack"]
        subprocess.run(command, env=os.environ | variables, input=b"", check=True)
        return log.read_text().splitlines()

    (first,) = calls("one.invalid")
    early, second = calls("one.invalid")
    assert second == first
    assert first.startswith(early.split(maxsplit=3)[3].removesuffix("true"))
    assert early.startswith("-oBatchMode=yes -oStrictHostKeyChecking=yes")
    (moved,) = calls("two.invalid")
    assert "one.invalid" not in moved
