"""A module's messages to the controller, the heartbeat, and the last lines of a run."""

import json
import os
import subprocess
import threading
from dataclasses import asdict
from types import SimpleNamespace

import pytest
from ansible import constants

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import progress as wire
from ansible_collections.monsterstack.swarm.plugins.module_utils.probe.sender import Sample
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output import printing, progress
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.failures import (
    HIDDEN,
    Failures,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.heartbeat import Heartbeat


@pytest.fixture(autouse=True)
def own_run(tmp_path, monkeypatch):
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path))
    monkeypatch.setattr(progress, "DELAY_SECONDS", 0)
    monkeypatch.setattr(progress, "STOP_SECONDS", 60)
    monkeypatch.setattr(wire, "LAST_SECONDS", 60)


def shell(command):
    done = subprocess.run(["sh", "-c", command], capture_output=True, check=False)
    return done.returncode, b"Welcome!\n" + done.stdout


def test_events_arrive_while_the_module_runs_and_none_is_lost_at_its_end():
    received, came = [], threading.Event()
    follower = progress.Follower(shell, lambda *message: (received.append(message), came.set()))
    sender = wire.Sender(follower.pipe)
    sender.events.append((wire.EVENT, "first"))
    assert came.wait(60)
    later = [f"event {number}" for number in range(2 * wire.MOST_EVENTS + 1)]
    sender.events += [(wire.EVENT, text) for text in later]
    sender.close()
    follower.stop()
    assert [text for kind, text in received if kind == wire.EVENT] == ["first", *later]
    assert not os.path.exists(follower.pipe)


def test_short_work_costs_one_command_and_returns_its_other_events(monkeypatch):
    monkeypatch.setattr(progress, "PAUSE_SECONDS", 600)
    commands, paused = [], threading.Event()
    follower = progress.Follower(
        lambda command: commands.append(command) or shell(command),
        lambda kind, _text: kind == wire.STATUS and paused.set(),
    )
    monkeypatch.setenv(wire.VARIABLE, follower.pipe)
    wire.event("building")
    wire.pause()
    assert paused.wait(60)
    wire.event("built")
    assert wire.unsent() == {wire.UNSENT: [(wire.EVENT, "built")]}
    assert wire.unsent() == {}
    follower.stop()
    assert commands == [progress.READ.format(follower.pipe)]


def test_a_module_without_events_leaves_no_pipe():
    codes, started = [], threading.Event()

    def run(command):
        started.set()
        code, output = shell(command)
        codes.append(code)
        return code, output

    follower = progress.Follower(run, print)
    assert started.wait(60)
    follower.stop()
    assert progress.TIMED_OUT not in codes
    assert not os.path.exists(follower.pipe)


@pytest.mark.filterwarnings("error")
def test_a_broken_connection_only_ends_the_messages():
    tried = threading.Semaphore(0)

    def broken(command):
        tried.release()
        raise OSError(command)

    follower = progress.Follower(broken, print)
    assert tried.acquire(timeout=60)  # pylint: disable=consider-using-with
    follower.stop()


@pytest.mark.parametrize("name", ["missing", "file", "link"])
def test_a_module_writes_to_nothing_but_a_pipe(name, tmp_path, monkeypatch):
    monkeypatch.setattr(wire, "FIRST_SECONDS", 0)
    (tmp_path / "file").write_text("kept")
    (tmp_path / "link").symlink_to("file")
    sender = wire.Sender(str(tmp_path / name))
    sender.events.append((wire.EVENT, "event"))
    sender.close()
    assert sorted(os.listdir(tmp_path)) == ["file", "link"]
    assert (tmp_path / "file").read_text() == "kept"


def test_the_heartbeat_prints_only_after_silence(tmp_path):
    lines = []
    display = SimpleNamespace(display=lambda line, **_more: lines.append(line.split("  ", 1)[1]))
    heartbeat = Heartbeat(display, 0)
    heartbeat.running = {"m1": ("Install", 0), "w1": ("Install", 1)}
    for now in range(15):
        heartbeat.tick(now)
    printing.run_file("printed").unlink()  # as if a task printed: its time changes
    progress.set_status("m1", "web 1/3 replicas")
    samples = [Sample(0, "m1", False, 0.1), Sample(1, "m1", False, 0.1, "timeout", '"kind": "ok"')]
    rows = [{"started": 0}, *map(asdict, samples)]
    (tmp_path / "rows").write_text("".join(f"{json.dumps(row)}\n" for row in rows) + '{"at": 2')
    progress.count_requests(tmp_path / "rows")
    for now in range(15, 30):
        heartbeat.tick(now)
    heartbeat.running = {}
    heartbeat.tick(100)
    assert lines == [
        "still waiting (12 s): Install on m1, w1",
        "still waiting (27 s): web 1/3 replicas; 1 of 2 requests lost",
    ]


REFUSAL = {"msg": "a (and 1 more line)", "findings": ["a", "b"], printing.UNPRINTED: True}
COMMAND = {"msg": "non-zero return code", "stdout": "working", "stderr": "no such table"}
HEAD = "Do {} failed on m1, m2:"
FAILURES = {
    "a refusal": (REFUSAL, ["a", "b"]),
    "a refusal in a loop": ({"msg": "One or more items failed", "results": [REFUSAL]}, ["a", "b"]),
    "a command": (COMMAND, [HEAD, "    non-zero return code", "    no such table"]),
    "a loop": (
        {"msg": "items failed", "results": [{"msg": "good"}, {"failed": True, "msg": "bad"}]},
        [HEAD, "    bad"],
    ),
    "a package": ({"msg": "no package", "results": ["x"]}, [HEAD, "    no package"]),
    "no_log": ({"censored": "hidden", "msg": "hunter2"}, [HEAD, f"    {HIDDEN}"]),
}


@pytest.mark.parametrize(("result", "lines"), FAILURES.values(), ids=FAILURES)
def test_a_failure_of_two_hosts_is_reported_once(result, lines):
    failures = Failures()
    for host in ("m1", "m2"):
        failures.failed(host, "Do {}", result)
    assert failures.take() == lines
    assert failures.take() == []


def test_a_rescued_failure_adds_only_what_the_rescue_left_out():
    failures = Failures()
    failures.rescued("m1", "Migrate", COMMAND)
    assert failures.take() == []
    failures.said(["The hook failed: non-zero return code"])
    failures.failed("m1", "Stop", REFUSAL)
    assert failures.take() == ["Earlier, Migrate failed on m1:", "    no such table", "a", "b"]
