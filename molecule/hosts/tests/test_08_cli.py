"""The live commands of monsterstack, in a real terminal."""

import http.client
import json
import re
import shlex
import termios

import pytest

from tests.machines.cluster import PROJECT, cluster, environment, until
from tests.machines.storage import service
from tests.unit.cli.test_terminal import in_terminal

pytestmark = [pytest.mark.machines, pytest.mark.read_only]

COUNT = 'i=0; while :; do i=$$((i+1)); echo "$$AGE-$$SLOT $$i."; sleep 1; done'


@pytest.fixture(scope="module", autouse=True)
def stack():
    web = service(on="node.role==worker", command=["python3", "-m", "http.server", "8000"])
    count = service(command=["sh", "-c", COUNT], environment=["AGE=old", "SLOT={{.Task.Slot}}"])
    count["deploy"]["replicas"] = 2
    text = json.dumps({"version": "3.8", "services": {"web": web, "count": count}})
    manager = cluster().managers[0]
    try:
        manager.run(f"printf %s {shlex.quote(text)} | docker stack deploy -c - clitest")
        until(lambda: cluster().containers("clitest_web"), 180, "a task of web")
        yield
    finally:
        # A later run of the doctor would report what is left.
        until(is_removed, 120, "the stack is removed")


def is_removed():
    cluster().managers[0].run("docker stack rm clitest")
    left = "docker ps -aq --filter label=com.docker.stack.namespace=clitest"
    return not any(node.run(left) for node in cluster().nodes)


def start(command, *words):
    words = [command, "-i", str(cluster().inventory), "-s", "clitest", *words]
    return in_terminal(words, cwd=PROJECT, env=environment() | {"NO_COLOR": ""})


def test_a_shell_has_the_terminals_size_keys_and_exit_code():
    with start("shell", "web") as terminal:
        terminal.expect("[#$] ")
        # The loop is one job, because bash continues its own loop if Ctrl-C meets an exiting stty.
        terminal.type("sh -c 'while sleep 1; do stty size; done'\r")
        terminal.expect("24 80")
        termios.tcsetwinsize(terminal.keyboard, (31, 99))
        terminal.expect("31 99")
        terminal.type("\x03")
        terminal.expect("(?s)31 99.*[#$] ")
        terminal.type("exit 7\r")
        assert terminal.wait() == 7


def test_logs_have_each_line_once_through_an_update():
    with start("logs", "-f", "-n", "9999", "count") as terminal:
        terminal.expect(r"old-1 3\.")
        terminal.expect(r"old-2 3\.")
        cluster().managers[0].run("docker service update -d --env-add AGE=new clitest_count")
        terminal.expect(r"new-1 3\.")
        terminal.expect(r"new-2 3\.")
        text = terminal.text  # Ctrl-C makes a terminal discard unread output
        terminal.type("\x03")
        assert terminal.wait() == 130
    assert len(set(re.findall(r"\x1b\[[39]\dm", terminal.text))) > 1
    for task in ("old-1", "old-2", "new-1", "new-2"):
        numbers = list(map(int, re.findall(rf"{task} (\d+)\.", text)))
        assert numbers == list(range(1, len(numbers) + 1))


def test_forward_reaches_a_port_that_is_not_published():
    def is_served():
        connection = http.client.HTTPConnection(address, timeout=60)
        connection.request("GET", "/")
        return b"Directory listing" in connection.getresponse().read()

    with start("forward", "web", "0:8000") as terminal:
        address = terminal.expect(r"(127\.0\.0\.1:\d+) ")[1]
        until(is_served, 60, "a response")
        terminal.type("\x03")
        assert terminal.wait() == 130


def test_a_one_off_task_is_removed_after_ctrl_c():
    jobs = "docker service ls -q --filter label=monsterstack.swarm.run=clitest_count"
    with start("run", "count", "--", "sh", "-c", "getent hosts web; sleep 600") as terminal:
        terminal.expect(r"\d +web")
        assert cluster().managers[0].run(jobs)
        terminal.type("\x03")
        assert terminal.wait() == 130
    until(lambda: not cluster().managers[0].run(jobs), 60, "no job")
