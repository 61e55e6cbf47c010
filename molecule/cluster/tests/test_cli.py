"""The command monsterstack with large data, guarded access and lost nodes.

These tests need three managers and the cluster's registry, but neither workers nor `shop`.
"""

import contextlib
import hashlib
import json
import os
import re
import secrets
import shutil
import socket
import subprocess
import sys
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret

from lab import login
from tests.machines import shop
from tests.machines.cluster import PROJECT, cluster, environment, note, until
from tests.machines.storage import image
from tests.machines.tiny import Tiny
from tests.unit.cli.test_terminal import in_terminal

pytestmark = [pytest.mark.machines, pytest.mark.scenario("ha")]

STACK, USER, TOKEN = "clitest", "clitest", "the token of this test"
MEGABYTE = 2**20
# The image has Python and cat, and no shell.
DOCKERFILE = """
FROM {base} AS base
RUN mkdir /bare && cp -rL --parents /usr/bin/cat /usr/bin/python3 \
    $(ldd /usr/bin/python3 | grep -o '/[^ ]*') /usr/lib/python3.*/*.py \
    /usr/lib/python3.*/encodings /usr/lib/python3.*/collections /usr/lib/python3.*/re /bare
FROM scratch
COPY --from=base /bare /
"""
# The program greets each client, and logs numbered lines with its version and container.
PROGRAM = """
import itertools, os, socket, threading, time
def greet(server):
    while True:
        with server.accept()[0] as client:
            client.sendall(b"hello")
threading.Thread(target=greet, args=[socket.create_server(("", 8000))]).start()
for number in itertools.count(1):
    print(f"v{os.environ['VERSION']} {socket.gethostname()} {number}.", flush=True)
    time.sleep(1)
"""


class Command:
    """Runs the launcher that bin/demo installs, for the test's stack."""

    def __init__(self, folder):
        self.stack, self.launcher = Tiny(folder, STACK), folder / "monsterstack"
        self.settings = {"cwd": PROJECT, "env": environment()}
        install = ["bash", "-ec", 'source bin/lib.sh; install_command "$0"', folder]
        variables = os.environ | {"VIRTUAL_ENV": sys.prefix}
        subprocess.run(install, cwd=PROJECT, env=variables, check=True)

    def words(self, name, *more):
        return [name, "-i", str(cluster().inventory), "-s", STACK, *more]

    def run(self, *words):
        line = [self.launcher, *self.words(*words)]
        return subprocess.run(
            line,
            input="",
            capture_output=True,
            text=True,
            timeout=600,
            check=False,
            **self.settings,
        )

    def in_terminal(self, *words):
        return in_terminal(self.words(*words), **self.settings)

    def deploy(self, version):
        write_stack(self.stack.folder, version)
        done = self.run("deploy", "--stacks-dir", str(self.stack.stacks), "--tag", "1")
        assert done.returncode == 0, done.stdout + done.stderr


def write_stack(folder, version):
    """Write `web` for all nodes but the second manager, and `idle` without tasks for that one."""
    spare = cluster().managers[1].name
    common = {
        "image": STACK + "/bare:${TAG:-1}",
        "build": {"context": "image"},
        "command": ["python3", "-Sc", PROGRAM],
        "environment": {"VERSION": str(version)},
        "secrets": ["token"],
        "stop_grace_period": "1s",
    }
    web = {
        "mode": "global",
        "placement": {"constraints": [f"node.hostname != {spare}"]},
        "update_config": {"parallelism": 0, "monitor": "2s"},
    }
    idle = {"replicas": 0, "placement": {"constraints": [f"node.hostname == {spare}"]}}
    services = {"web": common | {"deploy": web}, "idle": common | {"deploy": idle}}
    document = {"services": services, "secrets": {"token": {"file": "token"}}}
    (folder / "image").mkdir(exist_ok=True)
    (folder / "image/Dockerfile").write_text(DOCKERFILE.format(base=image()))
    (folder / "token").write_text(TOKEN)
    (folder / "docker-stack.yml").write_text(json.dumps(document))


@pytest.fixture(autouse=True)
def _shop_is_served():
    """Replace the suite's fixture, because no test here uses `shop`."""


@pytest.fixture(scope="module")
def command(tmp_path_factory):
    command = Command(tmp_path_factory.mktemp("cli"))
    shutil.copytree(shop.STACKS, command.stack.stacks, dirs_exist_ok=True)
    try:
        command.deploy(1)
        yield command
    finally:
        command.stack.remove()


@pytest.mark.read_only
def test_forward_needs_no_shell_in_the_image(command):
    def is_greeted():
        with socket.create_connection(("127.0.0.1", port), 60) as client:
            return client.recv(5, socket.MSG_WAITALL) == b"hello"

    assert command.run("shell", "web").returncode in (126, 127)
    with command.in_terminal("forward", "web", "0:8000") as terminal:
        port = int(terminal.expect(r"127\.0\.0\.1:(\d+) ")[1])
        until(is_greeted, 30, "a response")
        terminal.type("\x03")
        assert terminal.wait() == 130


@pytest.mark.read_only
@pytest.mark.parametrize("service", ["web", "idle"])
def test_run_has_the_private_image_the_secret_and_the_network(command, service):
    manager, spare = cluster().managers[:2]
    private = command.stack.spec(service)["TaskTemplate"]["ContainerSpec"]["Image"]
    assert private.startswith("registry.swarm.internal:")
    spare.run(f"docker image rm -f {private}; ! docker image inspect {private}")
    program = (
        "import socket, sys; peer = socket.create_connection(('tasks.web', 8000), 30); "
        "print(peer.recv(5).decode(), open('/run/secrets/token').read()); sys.exit(3)"
    )
    done = command.run("run", service, "--", "python3", "-Sc", program)
    assert (done.returncode, done.stdout) == (3, f"hello {TOKEN}\n"), done.stderr
    assert not manager.run("docker service ls -q --filter label=monsterstack.swarm.run")


@pytest.fixture
def password(undo):
    """Give the first manager a user who must come through the second, and needs this for sudo."""
    (node, bastion), password = cluster().managers[:2], secrets.token_hex()
    key = login.key(cluster().machines).with_suffix(".pub").read_text().strip()
    undo(node.run, f"rm -f /etc/sudoers.d/{USER}; userdel -rf {USER}")
    node.run(
        f"set -e; useradd -m {USER}; echo {USER}:{password} | chpasswd; mkdir ~{USER}/.ssh;"
        f" echo 'from=\"{bastion.address}\" {key}' >~{USER}/.ssh/authorized_keys;"
        f" echo '{USER} ALL=(ALL) ALL' >/etc/sudoers.d/{USER}"
    )
    return password


@pytest.mark.read_only
@pytest.mark.usefixtures("command")
def test_exec_through_a_bastion_with_a_vault_and_a_sudo_password(password, tmp_path):
    def read_token(option, answer):
        words = ["exec", "web", option, "--", "cat", "/run/secrets/token"]
        with in_terminal(words, cwd=tmp_path / "group_vars", env=variables) as terminal:
            terminal.expect("password.*: ")
            terminal.type(f"{answer}\r")
            code = terminal.wait()
        print(terminal.text)
        assert answer not in terminal.text
        return code, TOKEN in terminal.text

    (node, bastion), key = cluster().managers[:2], login.key(cluster().machines)
    variables = {name: text for name, text in os.environ.items() if not name.startswith("ANSIBLE_")}
    host = {
        "ansible_host": node.address,
        "ansible_user": USER,
        "ansible_ssh_common_args": f"-F ssh_config -o ProxyJump=ops@{bastion.address}",
        "stacks": [STACK],
    }
    (tmp_path / "group_vars").mkdir()
    (tmp_path / "ansible.cfg").write_text("[defaults]\ninventory = hosts.yml\n")
    (tmp_path / "hosts.yml").write_text(json.dumps({"managers": {"hosts": {node.name: host}}}))
    (tmp_path / "ssh_config").write_text(
        f"IdentitiesOnly yes\nIdentityFile {key}\nUserKnownHostsFile {key.parent}/known_hosts\n"
    )
    assert read_token("-K", "mistyped") == (255, False)
    assert read_token("-K", password) == (0, True)
    vault = VaultLib().encrypt(f"ansible_become_password: '{password}'", VaultSecret(b"sesame"))
    (tmp_path / "group_vars/all.yml").write_bytes(vault)
    assert read_token("-J", "sesame") == (0, True)


def assert_each_line_once(text):
    numbers = defaultdict(list)
    for container, number in re.findall(r"\| v\d (\w+) (\d+)\.", text):
        numbers[container].append(int(number))
    assert len(numbers) > 1, text
    for container, own in numbers.items():
        assert own == list(range(1, len(own) + 1)), container


def expect_new(terminal, pattern):
    """Wait for a pattern in the output that has not been read yet."""
    terminal.expect(rf"(?s)\A.{{{len(terminal.text)}}}.*?{pattern}")


def test_logs_continue_through_the_loss_of_nodes_and_the_quorum(command, undo):
    survivor, spare, victim = cluster().managers
    undo(cluster().lab, "on", spare.name, victim.name)
    with command.in_terminal("logs", "-f", "-n", "9999") as terminal:
        terminal.expect(rf"{victim.name} +\| v\d \w+ 3\.")
        shop.power_off(spare, victim)
        terminal.expect(rf"(?m)^{victim.name}: ")
        expect_new(terminal, rf"{survivor.name} +\| v")
        with command.in_terminal("logs", "-f", "web") as started_later:
            started_later.expect(rf"{survivor.name} +\| v")
        assert command.run("exec", "web", "--", "cat", "/run/secrets/token").stdout == TOKEN
        cluster().lab("on", spare.name, victim.name)
        expect_new(terminal, rf"{victim.name} +\| v\d \w+ 1\.")
    assert_each_line_once(terminal.text)


def peak_megabytes(status):
    """Return the largest peak memory in the text of /proc/PID/status files."""
    return max(map(int, re.findall(r"VmHWM:\s+(\d+)", status))) // 1024


def test_exec_passes_a_gigabyte_both_ways_in_constant_memory(command):
    def upload():
        with process.stdin:
            for _block in range(1024):
                sent.update(block := os.urandom(MEGABYTE))
                process.stdin.write(block)
            remote = "for p in $(pgrep -f 'monsterstack-read[y]'); do cat /proc/$p/status; done"
            return {
                "controller_mb": peak_megabytes(Path(f"/proc/{process.pid}/status").read_text()),
                "node_mb": peak_megabytes(node.run(remote)),
            }

    node, sent = cluster().nodes[-1], hashlib.sha256()
    line = [command.launcher, *command.words("exec", "web", "--node", node.name, "--", "cat")]
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    with (
        subprocess.Popen(line, **pipes, **command.settings) as process,
        ThreadPoolExecutor() as pool,
        contextlib.ExitStack() as cleanup,
    ):
        cleanup.callback(process.kill)
        received = pool.submit(hashlib.file_digest, process.stdout, "sha256")
        peaks = pool.submit(upload).result(900)
        assert (process.wait(120), received.result().digest()) == (0, sent.digest())
    note(shop.SUITE, "exec: 1 GB both ways", **peaks)
    assert max(peaks.values()) < 100
