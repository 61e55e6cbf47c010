"""The availability probe: schedule, accounting, report, picture, and the real thing on loopback."""

import json
import os
import subprocess
import threading
import time
import xml.etree.ElementTree
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Any, ClassVar

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.lock import begun
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.secure import Ways
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.waiting import wait_until
from ansible_collections.monsterstack.swarm.plugins.module_utils.probe import chart as probe_chart
from ansible_collections.monsterstack.swarm.plugins.module_utils.probe import (
    samples as probe_samples,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.probe import sender as probe
from ansible_collections.monsterstack.swarm.plugins.module_utils.probe.files import (
    KEPT_RUNS,
    LATEST,
    ProbeError,
    ProbeFolder,
    find_run,
    identity,
    new_run,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.probe.sender import Sample, Shot

PATIENCE = 30  # seconds; only a failing test waits so long


def samples(*rows: tuple[float, str, str]) -> list[Sample]:
    """(at, kind, version) each, through one node, 10 ms."""
    return [
        Sample(at, "n1", False, 0.01, kind, "" if kind == "ok" else f"was {kind}", version)
        for at, kind, version in rows
    ]


def test_the_schedule_alternates_nodes_and_connection_types() -> None:
    shots = list(probe.schedule(4, 2, ["a", "b"]))
    assert [shot.at for shot in shots] == [0, 0.25, 0.5, 0.75, 1, 1.25, 1.5, 1.75]
    assert [shot.node for shot in shots] == ["a", "b"] * 4
    assert {(shot.node, shot.kept) for shot in shots} == {
        (node, kept) for node in "ab" for kept in (False, True)
    }


ASKED: dict[str, Any] = {
    "folder": "probe/shop",
    "addresses": ["10.0.0.1", "10.0.0.2"],
    "port": 80,
    "rate": 20,
}
EDGE: dict[str, Any] = {"addresses": ["10.0.0.1", "10.0.0.9"], "host": "shop.example"}


def test_a_probe_part_has_its_own_folder_and_skips_excluded_addresses() -> None:
    part = probe.part_of({**ASKED, "edge": EDGE}, "m1", without=["10.0.0.1"])
    assert part == {
        **ASKED,
        "folder": "probe/shop-m1",
        "addresses": ["10.0.0.2"],
        "edge": {**EDGE, "addresses": ["10.0.0.9"]},
    }


@pytest.mark.parametrize(
    ("asked", "without"),
    [
        ({}, []),
        (ASKED, ASKED["addresses"]),
        ({**ASKED, "port": 0}, []),
        ({**ASKED, "port": 0, "edge": EDGE}, EDGE["addresses"]),
    ],
    ids=["no probe", "one node", "no port", "no port, and the edge away"],
)
def test_a_probe_part_is_empty_without_a_target(asked: dict[str, Any], without: list[str]) -> None:
    assert probe.part_of(asked, "m1", without) == {}


@pytest.mark.parametrize(
    ("rate", "seconds", "nodes", "words"),
    [
        (20, 60, [], "no address"),
        (0, 60, ["a"], "rate of 0"),
        (201, 60, ["a"], "rate of 201"),
        (20, 0, ["a"], "duration of 0"),
        (200, 501, ["a"], "100200 requests"),
    ],
    ids=["no node", "rate 0", "too fast", "no time", "too many"],
)
def test_the_schedule_rejects_no_nodes_or_an_invalid_rate_or_duration(
    rate: float, seconds: float, nodes: list[str], words: str
) -> None:
    with pytest.raises(ValueError, match=words):
        probe.schedule(rate, seconds, nodes)


@pytest.mark.parametrize(
    ("values", "share", "wanted"),
    [
        ([], 0.5, None),
        ([3.0], 0.99, 3.0),
        ([1.0, 2.0, 3.0, 4.0], 0.5, 2.0),
        ([float(n) for n in range(1, 101)], 0.95, 95.0),
        ([float(n) for n in range(1, 101)], 0.99, 99.0),
        ([2.0, 1.0], 1.0, 2.0),
    ],
    ids=["none", "one", "median of four", "p95", "p99", "max"],
)
def test_percentile_returns_the_nearest_rank(
    values: list[float], share: float, wanted: float | None
) -> None:
    assert probe_samples.percentile(values, share) == wanted


GAPS: dict[str, tuple[list[Sample], float]] = {
    "nothing": ([], 0.0),
    "all right": (samples((0, "ok", ""), (1, "ok", ""), (2, "ok", "")), 1),
    "hole in the middle": (samples((0, "ok", ""), (1, "timeout", ""), (3, "ok", "")), 3),
    "down at the end": (samples((0, "ok", ""), (1, "refused", ""), (5, "refused", "")), 5),
    "never up": (samples((0, "refused", ""), (4, "refused", "")), 4),
    "unordered": (samples((2, "ok", ""), (0, "ok", ""), (1, "ok", "")), 1),
}


@pytest.mark.parametrize(("given", "wanted"), GAPS.values(), ids=GAPS)
def test_longest_gap_is_the_longest_time_without_a_successful_response(
    given: list[Sample], wanted: float
) -> None:
    assert probe_samples.longest_gap(given) == wanted


def test_summary_counts_every_request_once() -> None:
    given = samples(
        (0, "ok", "1.0"), (1, "ok", "2.0"), (2, "status 500", "2.0"), (3, "timeout", "")
    )
    given.append(Sample(4, "n2", True, 0.5, version="1.0", reopened=True))
    report = probe_samples.summarise(given, 7.0)
    assert (report["requests"], report["failed"], report["reopened"]) == (5, 2, 1)
    assert report["by_kind"] == {"status 500": 1, "timeout": 1}
    assert report["by_node"] == {
        "n1": {"requests": 4, "failed": 2},
        "n2": {"requests": 1, "failed": 0},
    }
    assert report["by_connection"]["kept"] == {"requests": 1, "failed": 0}
    assert report["failed_by_version"] == {"": 1, "2.0": 1}
    assert report["versions"] == [
        {"version": "1.0", "first": 0, "last": 4, "requests": 2},
        {"version": "2.0", "first": 1, "last": 2, "requests": 2},
    ]
    # Failures have no latency: a refusal in a millisecond would make the service look fast.
    assert report["seconds"] == {"p50": 0.01, "p95": 0.5, "p99": 0.5, "max": 0.5}
    assert [failure["at"] for failure in report["failures"]] == [2, 3]
    text = "\n".join(probe_samples.lines(report))
    for words in ("5 requests", "2 failed", "version 2.0: 2 responses", "1 x timeout through n1"):
        assert words in text
    json.dumps(report)


def test_many_failures_of_a_dead_node_do_not_hide_the_others() -> None:
    given = samples((0, "ok", "1.0"), *((at, "unreachable", "") for at in range(1, 1000)))
    given.append(Sample(1000, "n2", False, 5.0, kind="timeout", problem="timed out"))
    report = probe_samples.summarise(given)
    assert len(report["failures"]) == 51
    text = "\n".join(probe_samples.lines(report))
    assert "999 x unreachable through n1, the first after 1.0 s" in text
    assert "1 x timeout through n2, the first after 1000.0 s" in text


def test_an_empty_summary_reports_that_no_request_was_sent() -> None:
    report = probe_samples.summarise([])
    assert report["seconds"]["p50"] is None
    assert probe_samples.lines(report) == ["probe: no request was sent"]


def test_the_summary_reports_when_no_request_succeeded() -> None:
    assert (
        "no correct response"
        in probe_samples.lines(probe_samples.summarise(samples((0, "refused", ""))))[0]
    )


CANARIES: dict[str, tuple[list[Sample], int, str]] = {
    "not seen": (samples((0, "ok", "1"), (50, "ok", "1")), 0, "waiting"),
    "too short": (samples((0, "ok", "1"), (5, "ok", "2"), (14, "ok", "1")), 0, "waiting"),
    "long enough": (samples((5, "ok", "2"), (15, "ok", "1")), 0, "good"),
    "a failure": (samples((5, "ok", "2"), (6, "status 500", "2"), (15, "ok", "1")), 0, "bad"),
    "allowed failure": (samples((5, "ok", "2"), (6, "timeout", ""), (15, "ok", "1")), 1, "good"),
    "nothing yet": ([], 0, "waiting"),
}


@pytest.mark.parametrize(("given", "allowed", "wanted"), CANARIES.values(), ids=CANARIES)
def test_the_canary_verdict_depends_on_its_duration_and_failures(
    given: list[Sample], allowed: int, wanted: str
) -> None:
    assert probe_samples.verdict(given, "2", 10, allowed)[0] == wanted


def test_a_bad_canary_verdict_reports_the_canarys_share_of_the_failures() -> None:
    given = samples((0, "status 500", "2"), (1, "timeout", ""), (2, "ok", "1"))
    _word, why = probe_samples.verdict(given, "2", 10)
    assert "2 of 3 requests failed, 1 of them with a response from 2" in why
    assert "was status 500" in why


def test_the_chart_is_valid_xml_and_shows_versions_and_failures() -> None:
    given = samples((0, "ok", "1<0"), (1, "ok", "2.0"), (2, "refused", ""), (3, "timeout", ""))
    text = probe_chart.svg(given, "a & b")
    root = xml.etree.ElementTree.fromstring(text)
    texts = [element.text or "" for element in root.iter("{http://www.w3.org/2000/svg}text")]
    assert "a & b: responses by version" in texts
    assert {"1<0", "2.0"} <= set(texts)
    assert any("4 requests, 2 failed" in line for line in texts)
    assert text.count('stroke="#cc3311"') == 2


@pytest.mark.parametrize("given", [[], samples((0, "ok", "1"))], ids=["nothing", "one"])
def test_the_chart_is_valid_xml_with_zero_or_one_sample(given: list[Sample]) -> None:
    xml.etree.ElementTree.fromstring(probe_chart.svg(given, "t"))


class Clock:
    """Advances only when the sender sleeps."""

    now = 0.0

    def monotonic(self) -> float:
        return self.now

    def sleep(self, seconds: float) -> None:
        self.now += seconds


def test_hanging_requests_do_not_delay_later_ones(monkeypatch: pytest.MonkeyPatch) -> None:
    """Each request hangs until the last one is sent."""
    monkeypatch.setattr(probe, "time", clock := Clock())
    all_sent = threading.Barrier(10, timeout=PATIENCE)

    def hang(shot: Shot) -> Sample:
        all_sent.wait()
        return Sample(shot.at, shot.node, shot.kept, 0.5)

    noted: list[Sample] = []
    sent, skipped = probe.run(probe.schedule(20, 0.5, ["a"]), hang, noted.append, lambda: False)
    assert (sent, skipped, len(noted)) == (10, 0, 10)
    assert clock.now == pytest.approx(0.45)


def test_a_request_that_cannot_be_sent_is_recorded_as_overload() -> None:
    all_due = threading.Event()

    def shots() -> Iterator[Shot]:
        yield from probe.schedule(20, 0.3, ["a"])
        all_due.set()

    def hang(shot: Shot) -> Sample:
        assert all_due.wait(PATIENCE)
        return Sample(shot.at, shot.node, shot.kept, 0.4)

    noted: list[Sample] = []
    sent, skipped = probe.run(shots(), hang, noted.append, lambda: False, parallel=2)
    assert (sent, skipped) == (2, 4)
    assert sorted(sample.kind for sample in noted) == ["ok"] * 2 + ["overload"] * 4


class Page(BaseHTTPRequestHandler):
    """Answers as `mode` says."""

    mode: ClassVar[str] = "right"
    connections: ClassVar[set[Any]] = set()
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self) -> None:
        Page.connections.add(self.client_address)
        if Page.mode == "silent" or (Page.mode == "closes" and self.path == "/seen"):
            self.close_connection = True
            return
        body = b"<title>Page" if Page.mode != "wrong" else b"something else"
        self.send_response(500 if Page.mode == "500" else 200)
        self.send_header("X-Version", "2.0")
        self.send_header("Content-Length", str(len(body) + (Page.mode == "short")))
        self.end_headers()
        self.wfile.write(body)
        if Page.mode in ("short", "idle"):
            self.close_connection = True
        if Page.mode == "slow":
            time.sleep(0.05)

    def log_message(self, *_args: object) -> None:
        """Quiet."""


@pytest.fixture
def port(port: int) -> int:
    Page.mode = "right"
    Page.connections.clear()
    return port


CHECK = {"path": "/", "contains": "<title>Page"}


@pytest.mark.parametrize(
    ("mode", "kind", "version"),
    [
        ("right", "ok", "2.0"),
        ("500", "status 500", "2.0"),
        ("wrong", "content", "2.0"),
        ("silent", "reset", ""),
        ("short", "broken answer", ""),
    ],
)
def test_each_response_is_classified_by_kind_and_version(
    port: int, mode: str, kind: str, version: str
) -> None:
    Page.mode = mode
    visitors = probe.Visitors(Ways(port, None), CHECK, PATIENCE)
    sample = visitors.shoot(Shot(0, "127.0.0.1", False))
    assert (sample.kind, sample.version) == (kind, version)
    assert bool(sample.problem) == (kind != "ok")
    visitors.close()


def test_a_closed_port_is_recorded_as_connection_refused() -> None:
    assert (
        probe.Visitors(Ways(1, None), CHECK, 1).shoot(Shot(0, "127.0.0.1", False)).kind == "refused"
    )


def test_only_keep_alive_requests_reuse_their_connection(port: int) -> None:
    visitors = probe.Visitors(Ways(port, None), CHECK, PATIENCE)
    kept = [visitors.shoot(Shot(n, "127.0.0.1", True)) for n in range(3)]
    assert len(Page.connections) == 1
    fresh = [visitors.shoot(Shot(n, "127.0.0.1", False)) for n in range(2)]
    assert len(Page.connections) == 3
    assert {sample.kind for sample in kept + fresh} == {"ok"}
    visitors.close()


def test_a_connection_closed_while_idle_is_reopened_and_counted(port: int) -> None:
    visitors = probe.Visitors(Ways(port, None), CHECK, PATIENCE)
    Page.mode = "idle"
    assert not visitors.shoot(Shot(0, "127.0.0.1", True)).reopened
    time.sleep(0.1)
    second = visitors.shoot(Shot(1, "127.0.0.1", True))
    assert (second.kind, second.reopened) == ("ok", True)
    visitors.close()


def test_reopening_is_tried_once(port: int) -> None:
    visitors = probe.Visitors(Ways(port, None), CHECK, PATIENCE)
    visitors.shoot(Shot(0, "127.0.0.1", True))
    Page.mode = "silent"
    sample = visitors.shoot(Shot(1, "127.0.0.1", True))
    assert (sample.kind, sample.reopened) == ("reset", True)
    visitors.close()


def test_a_probe_run_writes_its_report_and_chart(tmp_path: Path, port: int) -> None:
    folder = ProbeFolder(tmp_path / "probe")
    folder.prepare()
    options = {
        "addresses": ["127.0.0.1"],
        "port": port,
        "check": CHECK,
        "rate": 50,
        "duration": 3 * PATIENCE,
        "request_timeout": PATIENCE,
    }
    thread = threading.Thread(target=folder.work, args=(options, os.getpid()))
    began = time.monotonic()
    thread.start()
    folder.begun(PATIENCE)
    wait_until(lambda: len(folder.read()[1]) >= 10, PATIENCE, 0.05)
    assert folder.stop(PATIENCE) == ""
    thread.join()
    due = 1 + options["rate"] * (time.monotonic() - began)
    report = folder.report("a test")
    assert report["failed"] == 0
    assert 10 <= report["requests"] <= due
    assert json.loads(folder.report_file.read_text()) == report
    assert folder.picture_file.read_text().startswith("<svg")


def test_a_probe_ends_with_its_playbook(tmp_path: Path, port: int) -> None:
    folder = ProbeFolder(tmp_path)
    folder.prepare()
    owner = subprocess.Popen(["true"])
    owner.wait()
    options = {
        "addresses": ["127.0.0.1"],
        "port": port,
        "check": CHECK,
        "rate": 10,
        "duration": 30,
        "request_timeout": PATIENCE,
    }
    folder.work(options, owner.pid)
    assert (folder.problem(), folder.read()[1]) == ("its playbook is gone", [])


def test_reporting_or_stopping_a_probe_that_never_started_fails(tmp_path: Path) -> None:
    with pytest.raises(ProbeError, match="no probe has begun"):
        ProbeFolder(tmp_path).report("t")
    with pytest.raises(ProbeError, match="no probe was started"):
        ProbeFolder(tmp_path / "none").stop(0)
    with pytest.raises(ProbeError, match="did not end"):
        ProbeFolder(tmp_path).stop(0.1)


def test_a_line_half_written_is_not_read(tmp_path: Path) -> None:
    folder = ProbeFolder(tmp_path)
    folder.samples_file.write_text('{"started": 1, "pid": 2}\n{"at": 1, "no')
    assert folder.read() == ({"started": 1, "pid": 2}, [])


def left_behind(folder: ProbeFolder, owner: str, pid: int = 0, ended: bool = True) -> ProbeFolder:
    """What a probe of that owner wrote: one answer by 2.0."""
    folder.prepare()
    head = {"started": time.time(), "pid": pid, "begun": begun(pid), "owner": owner}
    sample = {"at": 0.0, "node": "n", "kept": False, "seconds": 0.1, "version": "2.0"}
    folder.samples_file.write_text(f"{json.dumps(head)}\n{json.dumps(sample)}\n")
    folder.report_file.write_text("{}")
    if ended:
        (folder.folder / "done").touch()
    return folder


def test_find_run_ignores_the_probes_of_other_playbook_runs(tmp_path: Path) -> None:
    left_behind(ProbeFolder(tmp_path), "1 1")
    left_behind(new_run(tmp_path, 2), "2 2")
    assert find_run(tmp_path, identity(os.getpid())) is None
    mine = left_behind(new_run(tmp_path, os.getpid()), identity(os.getpid()))
    found = find_run(tmp_path, identity(os.getpid()))
    assert found is not None
    assert found.folder == mine.folder
    assert (tmp_path / LATEST).resolve() == mine.folder.resolve()


def test_find_run_returns_the_newest_probe_of_the_playbook_run(tmp_path: Path) -> None:
    me = identity(os.getpid())
    for _release in range(2):
        newest = left_behind(new_run(tmp_path, os.getpid()), me)
    found = find_run(tmp_path, me)
    assert found is not None
    assert found.folder == newest.folder


def test_the_folder_of_a_running_probe_cannot_be_reused(tmp_path: Path) -> None:
    busy = left_behind(ProbeFolder(tmp_path), "1 1", pid=os.getpid(), ended=False)
    with pytest.raises(ProbeError, match="another folder with -e probe_dir"):
        ProbeFolder(tmp_path).prepare()
    assert len(busy.read()[1]) == 1


def test_a_reused_pid_is_not_mistaken_for_a_running_probe(tmp_path: Path) -> None:
    """After a power cut of the controller for example: the folder can be used again."""
    old = left_behind(ProbeFolder(tmp_path), "1 1", pid=os.getpid(), ended=False)
    text = old.samples_file.read_text()
    old.samples_file.write_text(text.replace(f'"begun": "{begun(os.getpid())}"', '"begun": "1"'))
    assert old.has_ended()
    ProbeFolder(tmp_path).prepare()


def test_preparing_a_folder_deletes_old_samples_and_reports(tmp_path: Path) -> None:
    old = left_behind(ProbeFolder(tmp_path), "1 1")
    ProbeFolder(tmp_path).prepare()
    assert not old.samples_file.exists()
    assert not old.report_file.exists()


def test_old_probe_runs_are_pruned_but_running_ones_are_kept(tmp_path: Path) -> None:
    busy = left_behind(new_run(tmp_path, 1), "1 1", pid=os.getpid(), ended=False)
    for _run in range(KEPT_RUNS + 3):
        left_behind(new_run(tmp_path, 2), "2 2")
    left = [path for path in tmp_path.iterdir() if path.name != LATEST]
    assert busy.folder in left
    assert len(left) == KEPT_RUNS + 1
