"""The managers' timer, against a swarm in memory that has unique names and checks versions."""

import copy
import itertools
import shutil
import subprocess
import sys
from datetime import UTC, datetime
from types import SimpleNamespace

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import lock
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import EngineError
from ansible_collections.monsterstack.swarm.plugins.module_utils.jobs import (
    report as scheduled_jobs,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.jobs import runner as job_runner
from ansible_collections.monsterstack.swarm.plugins.module_utils.jobs import runs as job_runs
from ansible_collections.monsterstack.swarm.plugins.module_utils.jobs import state as job_state
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import stopped
from ansible_collections.monsterstack.swarm.plugins.module_utils.nodes import drain
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import history
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import store as records
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.stored import (
    current_record,
    read_records,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.schedule import (
    LABEL,
    Schedule,
)
from ansible_collections.monsterstack.swarm.plugins.modules import _scheduled_jobs
from tests.unit.playing import PROJECT

START = 86400 * 30000
EVERY_TEN = Schedule("@every 10m", timeout=1500)


class Swarm:
    def __init__(self, schedule=EVERY_TEN):
        self.versions, self.now = itertools.count(1), START
        self.node = {"ID": "n", "Status": {"State": "ready"}, "Description": {"Hostname": "m1"}}
        self.service, self.tasks, self.started = {"ID": "mail"}, [], []
        self.lists = {
            "services": [self.service],
            "configs": [],
            "tasks": self.tasks,
            "nodes": [self.node],
        }
        self.release("mail:1", schedule)

    @property
    def timestamp(self):
        return datetime.fromtimestamp(self.now, UTC).isoformat()

    def get(self, path, filters=None):
        return [] if filters else copy.deepcopy(self.lists[path[1:]])

    def post(self, path, body, version=None):
        kind, target = path.split("/")[1:3]
        items, index = self.lists[kind], next(self.versions)
        if target == "create":
            if any(item["Spec"]["Name"] == body["Name"] for item in items):
                raise EngineError(409, "name conflicts with an existing object")
            items.append(item := {"ID": str(index), "CreatedAt": self.timestamp})
        else:
            (item,) = (item for item in items if item["ID"] == target)
            if version != str(item["Version"]["Index"]):
                raise EngineError(500, "update out of sequence")
        item.update(Spec=body, Version={"Index": index})
        return item

    def raw(self, _method, path, body, headers):
        service, self.headers = self.post(path, body), headers
        self.started.append(job_state.image_of(body))
        self.tasks.append(
            {"ServiceID": service["ID"], "NodeID": "n", "Status": {"State": "running"}}
        )

    def delete(self, path):
        kind, target = path.split("/")[1:]
        self.lists[kind] = [item for item in self.lists[kind] if item["ID"] != target]

    def stream(self, *_request):
        yield b"sent\n"

    def update(self, spec):
        version = {"Index": next(self.versions)}
        self.service.update(PreviousSpec=self.service.get("Spec"), Spec=spec, Version=version)

    def release(self, image, schedule=EVERY_TEN, verdict="converged", **template):
        labels = {lock.STACK: "shop", **({LABEL: schedule.label()} if schedule else {})}
        spec = {"Name": "shop_mail", "Labels": labels, "Mode": {"Replicated": {"Replicas": 0}}}
        self.update({**spec, "TaskTemplate": {"ContainerSpec": {"Image": image}, **template}})
        document = {"services": {"mail": {"image": image, "deploy": {"labels": labels}}}}
        about = {"tag": "1", "verdict": verdict, "who": "", "when": "", "secrets": []}
        running, number = history.running_state([self.service], "shop"), next(self.versions)
        records.store(self, history.make_record(number, "shop", running, document, None, **about))

    def tick(self, *minutes):
        for minute in minutes:
            self.now = START + 60 * minute
            for step in (job_runner.settle, job_runner.start_if_due):
                job_runner.for_each_job(self, step, self.now)

    def end(self, state="complete"):
        self.tasks[-1]["Status"] = {"State": state, "Timestamp": self.timestamp}

    def job(self):
        return job_state.read_jobs(self, self.now)[0]

    def results(self):
        return [run.result for run in reversed(self.job().state.runs)]

    def levels(self):
        return [found["level"] for found in scheduled_jobs.row(self.job(), self.now).findings]


@pytest.fixture
def swarm():
    return Swarm()


@pytest.mark.parametrize("earlier", [(), (1,)], ids=["without state", "with state"])
def test_a_slow_manager_does_not_repeat_a_finished_run(swarm, earlier):
    swarm.tick(*earlier)
    outdated = swarm.job()
    swarm.tick(10)
    swarm.end()
    swarm.tick(10, 11, 10)
    with pytest.raises(job_state.ConflictError):
        job_runner.start_if_due(swarm, outdated, [], [], START + 600)
    assert (swarm.started, swarm.results()) == (["mail:1"], ["succeeded"])


def test_a_power_loss_after_the_claim_loses_only_that_run(swarm, monkeypatch):
    with monkeypatch.context() as patch:
        patch.setattr(swarm, "raw", lambda *_arguments, **_options: None)
        swarm.tick(10)
    swarm.tick(10, 11, 12)
    assert (swarm.started, swarm.results(), swarm.levels()) == ([], ["failed"], ["error"])
    swarm.tick(20)
    assert swarm.started == ["mail:1"]


def test_runs_do_not_overlap_even_while_one_is_stopping(swarm):
    swarm.tick(10, 20, 30)
    assert (swarm.job().state.active.skipped, swarm.levels()) == (2, ["warning"])
    swarm.tick(35, 40)
    assert (swarm.results(), swarm.job().run_service) == (["timed out"], None)
    swarm.end("shutdown")
    swarm.tick(41)
    assert swarm.results() == ["timed out", "running"]


def test_a_run_on_a_lost_node_blocks_the_next_until_its_timeout(swarm):
    swarm.tick(10)
    swarm.node["Status"]["State"] = "down"
    swarm.tick(20, 30, 40)
    assert swarm.results() == ["timed out", "running"]


def test_a_failure_is_reported_until_a_run_succeeds(swarm):
    for minute, state, failed in ((10, "failed", 1), (20, "complete", 0)):
        swarm.tick(minute)
        swarm.end(state)
        swarm.tick(minute + 1)
        assert swarm.levels() == ["error"] * failed
        text = job_runner.metrics([swarm.job()], swarm.now)
        assert f'swarm_job_failed{{name="shop_mail"}} {failed}\n' in text


@pytest.mark.parametrize(
    ("when", "minute", "results"),
    [("2h", 179, ["running"]), ("2h", 181, ["missed"]), ("10m", 45, ["missed", "running"])],
    ids=["late", "too late", "several due"],
)
def test_after_an_outage_a_due_run_starts_late_or_counts_as_missed(when, minute, results):
    swarm = Swarm(Schedule(f"@every {when}"))
    swarm.tick(1)
    swarm.now = START + 60 * minute
    assert swarm.levels() == ["error"]
    swarm.tick(minute, minute + 1)
    assert swarm.results() == results


def test_nothing_is_missed_while_the_timers_are_installed():
    swarm = Swarm(Schedule("@every 1m"))
    swarm.tick(2)
    assert swarm.results() == ["running"]


def test_a_run_waits_for_the_lock(swarm, monkeypatch):
    swarm.tick(1)
    held = SimpleNamespace(stack="shop", end=START + 700)
    monkeypatch.setattr(lock, "find_all", lambda _engine: [held])
    swarm.tick(10, 11)
    assert swarm.started == []
    swarm.tick(12)
    assert swarm.results() == ["running"]


@pytest.mark.parametrize(("bad", "started"), [(1, ["mail:1"]), (2, [])])
def test_a_bad_release_never_runs(swarm, bad, started):
    for number in range(bad):
        swarm.release(f"bad:{number}", Schedule("@every 24h"), "failed")
    swarm.tick(10)
    assert swarm.started == started


def test_a_stop_cancels_the_run_and_a_start_skips_missed_runs(swarm):
    swarm.tick(10)
    swarm.update(stopped.stopped(swarm.service["Spec"]))
    job_runs.cancel(swarm, swarm.get("/services"), ["shop_mail"])
    swarm.tick(20)
    swarm.update(stopped.started(swarm.service["Spec"]))
    swarm.tick(21)
    assert (swarm.results(), swarm.levels()) == (["cancelled"], [])
    swarm.tick(30)
    assert swarm.results() == ["cancelled", "running"]


def test_a_run_is_cancelled_while_the_timer_counts_a_skipped_time(swarm):
    def log_during_a_tick(*_request):
        swarm.tick(20)
        yield b"sent\n"

    swarm.tick(10)
    swarm.stream = log_during_a_tick
    job_runs.cancel(swarm, swarm.get("/services"), ["shop_mail"])
    swarm.tick(21)
    assert (swarm.results(), swarm.job().state.runs[0].skipped) == (["cancelled"], 1)


@pytest.mark.parametrize("option", ["preview", "from_labels"])
def test_previews_and_the_jobs_of_swarm_cronjob_do_not_run(option):
    swarm = Swarm(Schedule("@every 10m", **{option: True}))
    template = {"ContainerSpec": {"Image": "crazymax/swarm-cronjob"}}
    swarm.post("/services/create", {"Name": "cron", "TaskTemplate": template})
    swarm.tick(10, 200)
    with pytest.raises(_scheduled_jobs.JobError):
        _scheduled_jobs.respond(swarm, False, do="run", job="mail")
    assert (swarm.results(), swarm.levels()) == ([], [])


def test_a_removed_schedule_lets_its_run_end_and_leaves_nothing(swarm):
    swarm.tick(10)
    swarm.release("mail:2", None)
    swarm.tick(20)
    assert swarm.job().run_service
    swarm.end()
    swarm.tick(21, 22)
    assert job_state.read_jobs(swarm, swarm.now) == []


def test_a_drain_does_not_expect_a_run_on_another_node(swarm):
    swarm.tick(10)
    tasks = [{**swarm.tasks[0], "DesiredState": "running"}]
    snapshot = SimpleNamespace(services=[swarm.job().run_service], tasks=tasks, nodes=[swarm.node])
    assert [move.how for move in drain.plan_moves(snapshot, swarm.node)] == ["run"]


def test_five_logs_are_kept(swarm):
    for minute in range(10, 90, 10):
        swarm.tick(minute)
        swarm.end()
    swarm.tick(81)
    assert len(swarm.job().logs) == 5
    logs = _scheduled_jobs.respond(swarm, False, do="logs", job="mail")
    assert logs.lines.count("  | sent") == 5
    with pytest.raises(_scheduled_jobs.JobError, match="Did you mean mail"):
        _scheduled_jobs.respond(swarm, False, do="logs", job="mial")
    with pytest.raises(_scheduled_jobs.JobError, match="shop_mail"):
        _scheduled_jobs.respond(swarm, False, do="run", job="")


@pytest.mark.parametrize(("image", "sent"), [("r.test/a/mail", True), ("other.test/mail", False)])
def test_a_login_goes_only_to_its_registry(swarm, tmp_path, monkeypatch, image, sent):
    monkeypatch.setattr(job_runs, "LOGINS", tmp_path / "logins.json")
    job_runs.LOGINS.write_text('[{"address": "r.test", "username": "u", "password": "p"}]')
    swarm.release(image)
    swarm.tick(10)
    assert ("X-Registry-Auth" in swarm.headers) is sent


def test_the_role_installs_all_that_the_program_imports(tmp_path):
    variables = yaml.safe_load((PROJECT / "roles/scheduled_jobs/vars/main.yml").read_text())
    for name in variables["__scheduled_jobs_sources"]:
        (tmp_path / "swarm_jobs" / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(PROJECT / "plugins/module_utils" / name, tmp_path / "swarm_jobs" / name)
    command = [sys.executable, "-ESc", "import swarm_jobs.jobs.runner, swarm_jobs.watch.program"]
    subprocess.run(command, cwd=tmp_path, check=True)


@pytest.mark.parametrize(
    ("released", "reported", "is_same"),
    [
        pytest.param({}, {"MemorySwappiness": None}, True, id="upgraded to 29.1"),
        pytest.param({"MemorySwappiness": None}, {}, True, id="upgraded from 29.1"),
        pytest.param({}, {"MemorySwappiness": 0}, False, id="edited"),
    ],
)
def test_a_spec_reformatted_by_another_engine_version_is_not_drift(
    swarm, released, reported, is_same
):
    swarm.release("mail:2", Resources=released)
    record = current_record(read_records(swarm.get("/configs")))
    swarm.service["Spec"]["TaskTemplate"]["Resources"] = reported
    swarm.service["Version"] = {"Index": next(swarm.versions)}
    swarm.tick(10)
    assert swarm.started == ["mail:2"] * is_same
    running = history.running_state([swarm.service], "shop")["mail"]
    assert history.drift("mail", running, record) == ([] if is_same else ["spec"])
