"""Smoke test and probe from a host, through Ansible itself: real playbooks, modules and processes,
and a real server of the loopback. Ansible's connection `local` stands for SSH."""

import contextlib
import json
import os
import signal
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Any, ClassVar

import pytest
from ansible.errors import AnsibleError

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.daemon import detach
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.lock import begun
from ansible_collections.monsterstack.swarm.plugins.module_utils.probe.files import (
    ProbeFolder,
    alive,
)
from ansible_collections.monsterstack.swarm.plugins.modules._availability_probe import read
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.probe.relay import Relay

PROJECT = Path(__file__).resolve().parents[3]

CHECK = {"path": "/", "contains": "hello"}
LEASE = 30  # seconds: what was seen is fetched every 2.5 s; a busy machine takes its time
SHORT_LEASE = 12  # a busy computer asks late


class Page(BaseHTTPRequestHandler):
    """Answers rightly, but for /bad, and remembers when it was asked last."""

    asked: ClassVar[float] = 0.0
    protocol_version = "HTTP/1.1"

    def do_GET(self) -> None:
        Page.asked = time.monotonic()
        self.send_response(500 if self.path == "/bad" else 200)
        self.send_header("X-Version", "2")
        self.send_header("Content-Length", "5")
        self.end_headers()
        self.wfile.write(b"hello")

    def log_message(self, *_args: object) -> None:
        """Quiet."""


class Bench:
    """A folder with an inventory of one host, m1, and what is left in that host's /tmp."""

    def __init__(self, folder: Path, host_tmp: Path, port: int) -> None:
        self.folder, self.host_tmp = folder, host_tmp
        self.inventory = folder / "hosts.json"
        m1 = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
        self.inventory.write_text(json.dumps({"managers": {"hosts": {"m1": m1}}}))
        self.probe: dict[str, Any] = {
            "asked_from": "host",
            "folder": str(folder / "probe"),
            "addresses": ["127.0.0.1"],
            "port": port,
            "check": CHECK,
            "rate": 40,
            "duration": 120,
            "lease": LEASE,
        }

    def start(self, *tasks: dict[str, Any]) -> subprocess.Popen[str]:
        """A playbook with these tasks on m1."""
        play = self.folder / "play.json"
        play.write_text(json.dumps([{"hosts": "m1", "gather_facts": False, "tasks": tasks}]))
        settings = {"ANSIBLE_CONFIG": str(PROJECT / "ansible.cfg"), "ANSIBLE_NOCOLOR": "1"}
        settings["ANSIBLE_STDOUT_CALLBACK"] = "default"
        return subprocess.Popen(
            ["ansible-playbook", "-i", str(self.inventory), str(play)],
            cwd=PROJECT,
            env={**os.environ, **settings, "TMPDIR": str(self.host_tmp)},
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            start_new_session=True,
        )

    def play(self, *tasks: dict[str, Any]) -> tuple[int, str]:
        """(exit code, output with single blanks)."""
        process = self.start(*tasks)
        output, _none = process.communicate(timeout=120)
        return process.returncode, " ".join(output.split())

    def task(self, state: str, **more: Any) -> dict[str, Any]:
        task = {"state": state, "probe": self.probe, **more}
        return {"monsterstack.swarm._availability_probe": task, "register": state}

    @property
    def report(self) -> dict[str, Any]:
        found: dict[str, Any] = json.loads((self.folder / "probe/report.json").read_text())
        return found

    def places(self) -> list[ProbeFolder]:
        """The folders of probes on the host."""
        return [ProbeFolder(path) for path in self.host_tmp.glob("monsterstack-probe-*")]

    def tidy(self) -> None:
        """End what a killed run left: it would keep its samples for a while."""
        for place in self.places():
            pid = json.loads(place.samples_file.read_text().splitlines()[0])["pid"]
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        # Ansible's workers have sessions of their own, and without their parent they wait for ever.
        for process in Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                if str(self.folder).encode() in (process / "cmdline").read_bytes():
                    os.kill(int(process.name), signal.SIGKILL)


@pytest.fixture
def bench(tmp_path: Path, port: int) -> Iterator[Bench]:
    # Ansible makes a socket there. Its path may have 107 characters; pytest's folder is too deep.
    with tempfile.TemporaryDirectory(prefix="m1-") as host_tmp:
        made = Bench(tmp_path, Path(host_tmp), port)
        yield made
        made.tidy()


def until(condition: Callable[[], bool], seconds: float) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < deadline, f"not within {seconds} s"
        time.sleep(0.05)


SHOW = {"ansible.builtin.debug": {"msg": "{{ watched.verdict }}: {{ watched.why }}"}}
SLEEP = {"ansible.builtin.wait_for": {"timeout": 2}}


@pytest.mark.parametrize("asked_from", ["controller", "host"])
@pytest.mark.extended
def test_the_probe_works_the_same_from_the_controller_and_from_a_host(
    bench: Bench, asked_from: str
) -> None:
    """Begun, watched as a canary is, ended and reported."""
    bench.probe["asked_from"] = asked_from
    code, said = bench.play(
        bench.task("started"),
        bench.task("watched", version="2", seconds=2, timeout=10),
        SHOW,
        bench.task("stopped", fail_on_loss=True),
    )
    assert code == 0, said
    assert "good:" in said
    report = bench.report
    assert report["requests"] > 60
    assert (report["failed"], report["longest_gap"] < 1) == (0, True)
    assert report["versions"][0]["version"] == "2"
    assert report["asked_from"] == {"controller": "controller", "host": "m1"}[asked_from]
    # One request of each time: none is missing, none stands there twice.
    samples = ProbeFolder(bench.folder / "probe").read()[1]
    assert [round(sample.at * 40) for sample in sorted(samples, key=lambda one: one.at)] == list(
        range(len(samples))
    )
    until(lambda: not bench.places(), 10)


@pytest.mark.extended
def test_a_probe_on_a_host_reports_failed_requests(bench: Bench) -> None:
    bench.probe |= {"check": {"path": "/bad"}, "runs": True}
    code, said = bench.play(
        bench.task("started"),
        bench.task("watched", version="2", seconds=2, timeout=10),
        SHOW,
        bench.task("stopped", fail_on_loss=True),
    )
    assert code == 2
    assert "bad:" in said
    assert "status 500" in said
    [file] = bench.folder.glob("probe/2*/report.json")
    report = json.loads(file.read_text())
    assert report["failed"] == report["requests"] > 0
    assert "probe_from" not in said, "what answers wrongly is not far away"


@pytest.mark.extended
def test_a_probe_runs_for_its_whole_duration(bench: Bench) -> None:
    bench.probe["duration"] = 3
    code, said = bench.play(bench.task("completed"))
    assert code == 0, said
    assert said.count("120 requests in 3 s, 0 failed") == 1
    assert bench.report["requests"] == 120
    assert bench.report["failed"] == 0


@pytest.mark.extended
def test_the_probe_on_a_host_stops_after_the_run_is_killed(bench: Bench) -> None:
    """kill -9 of all that runs on the controller: what runs on the host ends by itself."""
    bench.probe["lease"] = SHORT_LEASE
    process = bench.start(bench.task("started"), {"ansible.builtin.wait_for": {"timeout": 300}})
    samples = bench.folder / "probe/samples.jsonl"
    until(lambda: samples.exists() and samples.read_text().count("\n") > 20, 30)
    relay = json.loads(samples.read_text().splitlines()[0])["pid"]
    os.killpg(process.pid, signal.SIGKILL)
    process.wait()
    killed = time.monotonic()
    until(lambda: not alive(relay), 30)
    [place] = bench.places()
    # A question that was on its way may have come in after that.
    until(place.has_ended, SHORT_LEASE + 20)
    assert Page.asked - killed < SHORT_LEASE + 20
    assert "results were not fetched" in place.problem()


@pytest.mark.extended
def test_a_probe_that_lost_its_samples_fails_with_a_partial_report(bench: Bench) -> None:
    """The host is restarted: its /tmp is empty."""
    process = bench.start(bench.task("started"), SLEEP, SLEEP, bench.task("stopped"))
    samples = bench.folder / "probe/samples.jsonl"
    until(lambda: samples.exists() and samples.read_text().count("\n") > 20, 30)
    [place] = bench.places()
    place.forget()
    output, _none = process.communicate(timeout=60)
    assert process.returncode == 2, output
    said = " ".join(output.split())
    assert "The probe from m1 did not cover the whole time: its samples are gone" in said
    assert bench.report["requests"] >= 20
    assert f"probe: {bench.report['requests']} requests" in said


@pytest.mark.extended
def test_a_probe_without_responses_suggests_probing_from_a_manager(bench: Bench) -> None:
    bench.probe |= {"asked_from": "controller", "port": 1}
    code, said = bench.play(
        bench.task("started"),
        bench.task("watched", version="2", seconds=2, timeout=10),
        SHOW,
        bench.task("stopped"),
        {"ansible.builtin.debug": {"msg": "{{ stopped.lines }}"}},
    )
    assert code == 0, said
    assert said.count("-e probe_from=manager") == 2, said


# The relay, while the host cannot be reached


class Away:
    """The module's own `read` on this machine, behind a connection that may be cut."""

    def __init__(self, options: dict[str, Any]) -> None:
        self.options = options
        self.cut = False
        self.broken: Exception | None = None

    def __call__(self, more: Any) -> dict[str, Any]:
        if self.cut:
            raise AnsibleError("Connection timed out")
        if self.broken:
            raise self.broken
        return read({"probe": self.options, **more})


def begin(bench: Bench, lease: float) -> tuple[ProbeFolder, Away, threading.Thread]:
    """A probe of the host and its relay, in a thread of this very process, which owns both."""
    bench.probe |= {"lease": lease, "request_timeout": 2}
    place = ProbeFolder(bench.host_tmp / "monsterstack-probe-x")
    place.folder.mkdir()
    detach(lambda: place.work_on_lease(bench.probe), place.note_failure)
    place.begun()
    lines, _end = place.read_from(0)
    said = {"place": str(place.folder), "offset": lines.index("\n") + 1, "age": 0.0}
    here = ProbeFolder(bench.folder / "probe")
    here.prepare()
    away = Away(bench.probe)
    relay = Relay(here, "m1", lease, away)
    thread = threading.Thread(target=relay.work, args=(os.getpid(), said, time.time()))
    thread.start()
    here.begun()
    return here, away, thread


@pytest.mark.waits
@pytest.mark.extended
def test_an_interrupted_connection_loses_no_samples(bench: Bench) -> None:
    here, away, thread = begin(bench, lease=12)
    time.sleep(1.5)
    away.cut = True
    time.sleep(3)
    before = len(here.read()[1])
    threading.Timer(2, lambda: setattr(away, "cut", False)).start()
    assert here.stop(20) == ""
    thread.join()
    samples = here.read()[1]
    assert len(samples) > before + 100
    assert sorted(round(sample.at * 40) for sample in samples) == list(range(len(samples)))


@pytest.mark.waits
@pytest.mark.extended
def test_the_relay_gives_up_and_reports_a_host_that_stays_unreachable(bench: Bench) -> None:
    here, away, thread = begin(bench, lease=2)
    time.sleep(1)
    away.cut = True
    problem = here.stop(20)
    thread.join()
    assert "the host does not respond (Connection timed out)" in problem
    assert "were not fetched" in problem
    assert len(here.read()[1]) > 10


@pytest.mark.waits
@pytest.mark.extended
def test_a_controller_that_reconnects_after_the_lease_still_gets_the_samples(bench: Bench) -> None:
    here, away, thread = begin(bench, lease=1)
    time.sleep(1)
    away.cut = True
    [place] = bench.places()
    until(place.has_ended, 5)
    seen = len(place.read()[1])
    away.cut = False
    assert "results were not fetched for 1 s" in here.wait(10)
    thread.join()
    assert len(here.read()[1]) == seen


@pytest.mark.filterwarnings("ignore::pytest.PytestUnhandledThreadExceptionWarning")
def test_a_crashed_relay_reports_its_error(bench: Bench, monkeypatch: pytest.MonkeyPatch) -> None:
    """Not only a host that does not answer: a worker without a file to open, a full disk."""
    monkeypatch.setattr(f"{Relay.__module__}.FETCHES", 10 * LEASE)  # ten fetches a second
    here, away, thread = begin(bench, lease=LEASE)
    until(lambda: bool(here.read()[1]), 30)
    away.broken = OSError("No space left on device")
    problem = here.wait(30)
    thread.join()
    assert "not fetched completely" in problem
    assert "No space left on device" in problem


def test_a_relay_that_was_killed_is_not_waited_for(bench: Bench) -> None:
    here = ProbeFolder(bench.folder / "probe")
    here.prepare()
    process = subprocess.Popen(["sleep", "60"])
    here.samples_file.write_text(
        json.dumps({"pid": process.pid, "begun": begun(process.pid), "started": 0}) + "\n"
    )
    process.kill()
    process.wait()
    assert here.wait(10) == "its process was killed"


# The smoke test. Nobody listens at 127.0.0.9.

HERE, NOBODY = "127.0.0.1", "127.0.0.9"
# Each row: its options; what the result says: wrong (None: nothing failed) and whether a port
# is filtered, and words of the text.
SMOKES: dict[str, tuple[dict[str, Any], bool | None, bool, list[str]]] = {
    "from the host": ({"asked_from": "host", "addresses": [HERE]}, None, False, []),
    "from the controller": ({"addresses": [HERE], "inside": [NOBODY]}, None, False, []),
    # The host's own question is the answer: there is no second look from inside.
    "nobody answers the host": (
        {"asked_from": "host", "addresses": [NOBODY], "inside": [HERE]},
        True,
        False,
        ["no answer"],
    ),
    "nobody answers": ({"addresses": [NOBODY]}, True, False, ["no answer"]),
    "nobody answers the host either": (
        {"addresses": [NOBODY], "inside": [NOBODY]},
        True,
        False,
        ["Not every node responds correctly"],
    ),
    "one node is off the way": (
        {"addresses": [NOBODY, HERE], "inside": [HERE]},
        False,
        False,
        ["Not every node responds correctly"],
    ),
    "a filtered port": ({"addresses": [NOBODY], "inside": [HERE]}, None, True, []),
    "filtered at one node": ({"addresses": [NOBODY, HERE], "inside": [HERE, HERE]}, None, True, []),
    "filtered, and one node is down": (
        {"addresses": [NOBODY, "127.0.0.8"], "inside": [HERE, "127.0.0.8"]},
        False,
        True,
        ["http://127.0.0.8:", "no answer"],
    ),
    "filtered, and the edge is down": (
        {
            "addresses": [NOBODY],
            "inside": [HERE],
            "edge": {"host": "a", "addresses": [f"{HERE}:1"]},
        },
        False,
        True,
        [f"https://{HERE}:1", "no answer"],
    ),
    "a filtered port with a wrong answer": (
        {"addresses": [NOBODY], "inside": [HERE], "path": "/bad"},
        True,
        True,
        [f"http://{HERE}:", "status 500"],
    ),
}


@pytest.mark.extended
def test_a_smoke_test_distinguishes_filtered_ports_from_failing_services(bench: Bench) -> None:
    file = bench.folder / "results.json"
    blocks = []
    for number, (given, *_expected) in enumerate(SMOKES.values()):
        options = dict(given)
        check = {"name": "the page", "path": options.pop("path", "/")}
        asked = {
            "asked_from": "controller",
            "port": bench.probe["port"],
            "checks": [check],
            "timeout": 1,
        }
        task = {"monsterstack.swarm._http_smoke": asked | options, "register": f"smoked_{number}"}
        seen = {"ansible.builtin.debug": {"msg": "goes on, as the role does"}}
        blocks.append({"block": [task], "rescue": [seen]})
    results = ", ".join(f"smoked_{number}" for number in range(len(blocks)))
    text = "{{ [" + results + "] | to_json }}"
    copy = {"content": text, "dest": str(file), "mode": "0600"}
    code, said = bench.play(*blocks, {"ansible.builtin.copy": copy})
    assert code == 0, said
    assert said.count("is filtered for this controller") == 1
    for name, result, (_given, wrong, named, words) in zip(
        SMOKES, json.loads(file.read_text()), SMOKES.values(), strict=True
    ):
        assert result.get("wrong") is wrong, (name, result)
        findings = " ".join(result.get("findings", []))
        assert result.get("filtered") == ([NOBODY] if named else None), name
        assert all(word in findings for word in words), (name, findings)


# Each row: the controller's addresses, the path; who sent the requests, and the canary's verdict.
FILTERED = {
    "the controller reaches another port": ([NOBODY, HERE], "/", "controller", "good"),
    "it reaches none": ([NOBODY], "/", "m1", "good"),
    "it reaches none, and the service is broken": ([NOBODY], "/bad", "m1", "bad"),
}


@pytest.mark.parametrize(("addresses", "path", "who", "verdict"), FILTERED.values(), ids=FILTERED)
@pytest.mark.extended
def test_a_filtered_port_loses_no_request(
    bench: Bench, addresses: list[str], path: str, who: str, verdict: str
) -> None:
    bench.probe |= {"asked_from": "controller", "addresses": addresses, "check": {"path": path}}
    bench.probe["inside"] = [HERE] * len(addresses)
    code, said = bench.play(
        bench.task("started"),
        bench.task("watched", version="2", seconds=1, timeout=10),
        SHOW,
        bench.task("stopped", fail_on_loss=True),
    )
    assert code == (0 if verdict == "good" else 2), said
    assert f"{verdict}:" in said
    report = bench.report
    assert (report["asked_from"], report["filtered"]) == (who, [NOBODY])
    assert list(report["by_node"]) == [HERE]
    assert report["failed"] == (0 if verdict == "good" else report["requests"])


@pytest.mark.extended
def test_a_port_that_is_closed_from_inside_too_loses_requests(bench: Bench) -> None:
    bench.probe |= {"asked_from": "controller", "addresses": [NOBODY, HERE], "duration": 1}
    bench.probe["inside"] = [NOBODY, HERE]
    code, said = bench.play(bench.task("completed", fail_on_loss=True))
    assert code == 2, said
    assert (bench.report["failed"], bench.report["filtered"]) == (20, [])


# The playbook


def play_probe(tmp_path: Path, settings: dict[str, Any], *words: str) -> tuple[int, str]:
    """(exit code, output with single blanks) of probe.yml; `settings` are the managers'."""
    m1 = {
        "ansible_connection": "local",
        "ansible_python_interpreter": sys.executable,
        "ansible_become": False,
        "ansible_host": "127.0.0.1",
        "zone": "a",
    }
    inventory = tmp_path / "inventory" / "hosts.json"
    inventory.parent.mkdir()
    hosts = {"managers": {"hosts": {"m1": m1}, "vars": settings}, "workers": {"hosts": {}}}
    inventory.write_text(json.dumps(hosts))
    done = subprocess.run(
        ["ansible-playbook", "-i", str(inventory), "playbooks/probe.yml", *words],
        cwd=PROJECT,
        env={**os.environ, "ANSIBLE_CONFIG": str(PROJECT / "ansible.cfg"), "NO_COLOR": "1"},
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )
    return done.returncode, " ".join(done.stdout.split())


# Each row: what the group managers has, and what is typed.
FROM: dict[str, tuple[dict[str, Any], list[str]]] = {
    "typed": ({}, ["-e", "probe_from=manager"]),
    "of the managers": ({"probe_from": "manager"}, []),
}


@pytest.mark.parametrize(("settings", "words"), FROM.values(), ids=FROM)
@pytest.mark.extended
def test_probing_from_a_manager_fails_if_no_manager_responds(
    tmp_path: Path, settings: dict[str, Any], words: list[str]
) -> None:
    """This computer has no engine that is in a swarm, or none at all."""
    code, said = play_probe(tmp_path, settings, *words)
    assert code == 2, said
    assert "probe_from=manager: no manager of a running swarm responds (m1)" in said


@pytest.mark.extended
def test_without_a_manager_a_closed_port_is_probed_from_the_controller(tmp_path: Path) -> None:
    words = {"duration": 1, "probe_dir": str(tmp_path / "probe"), "fail_on_loss": True}
    code, said = play_probe(tmp_path, {}, "-e", json.dumps(words))
    assert code == 2, said
    report = json.loads((tmp_path / "probe/report.json").read_text())
    assert (report["asked_from"], report["failed"], report["filtered"]) == ("controller", 20, [])


@pytest.mark.extended
def test_a_dry_run_of_the_probe_succeeds_and_sends_nothing(tmp_path: Path) -> None:
    code, said = play_probe(tmp_path, {}, "--check", "-v")
    assert code == 0, said
    assert "a probe sends nothing in check mode" in said
    assert not (tmp_path / "probe/report.json").exists()
