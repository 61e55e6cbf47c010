"""One small stack through its first release, the daily operations, bad releases and a killed one.

Release 1 runs until the last test, and each test of a release writes its own stack file.
"""

import json
import re
import tempfile
import time
from pathlib import Path

import pytest

from tests.machines.cluster import cluster
from tests.machines.dry_runs import dry_run
from tests.machines.rollouts import Background
from tests.machines.tiny import IS_UP, PROBE, SMOKE, Tiny, program

pytestmark = pytest.mark.machines

UPDATE, LOCKS = "rolling_update.yml", "playbooks/locks.yml"
DATABASE = """
import socket
listener = socket.create_server(("", 8000))
open("/tmp/up", "w").close()
while True:
    listener.accept()[0].close()
"""
MIGRATE = """
import os, socket, sys
socket.create_connection(("db", 8000), 3)
print("tables of", os.environ["VERSION"])
sys.exit(int(os.environ["CODE"]))
"""


def write(tiny, web, job=None, **definition):
    """Write the stack with this `web` and a database. `job` is the exit code of a migration."""
    services = {"web": web, "db": program(DATABASE, healthcheck=IS_UP)}
    if job is not None:
        environment = {"VERSION": "{{ release.tag }}", "CODE": str(job)}
        services["migrate"] = program(MIGRATE, environment=environment, depends_on=["db"])
        hooks = {"before": "before.yml", "after": "after.yml"}
        definition |= {"before": ["migrate"], "hooks": hooks}
    tiny.write(services, **{"probe": PROBE, "smoke": SMOKE, **definition})


def note_task(file, line):
    module = {"path": str(file), "line": line, "create": True}
    return {"name": "Note it", "ansible.builtin.lineinfile": module}


def notes(tiny):
    """Return what the hooks have noted."""
    return (tiny.folder / "notes").read_text().splitlines()


def task_ids(tiny):
    return {task["ID"] for task in cluster().tasks(f"{tiny.name}_web")}


def succeeds(run):
    assert run.code == 0, run.output
    return run


@pytest.fixture(scope="module")
def files(tmp_path_factory):
    """The stack with a migration and hooks, not yet deployed."""
    # The networks of an earlier run's stack may still be there.
    made = Tiny(tmp_path_factory.mktemp("rollouts"), f"roll{int(time.time()) % 10_000}")
    for name in ("before", "after"):
        line = f"{name} {{{{ hook.tag }}}} {{{{ hook.verdict | default('', true) }}}}"
        task = note_task(made.folder / "notes", line)
        (made.folder / f"{name}.yml").write_text(json.dumps([task]))
    write(made, made.web(), job=0)
    yield made
    made.remove()


@pytest.fixture(scope="module")
def first(files):
    return files.release("1", "probe=false")


@pytest.fixture
def tiny(files, first):
    """The stack after its first release."""
    assert first.code == 0, first.output
    return files


@pytest.fixture
def start(tiny, tmp_path, undo):
    """`start("rolling_update.yml", "tag=2").finish()` gives the run and its probe's report."""

    def start_one(playbook, *more):
        folder = Path(tempfile.mkdtemp(dir=tmp_path))
        run = Background(folder, playbook, *tiny.words(f"probe_dir={folder}/probe", *more))
        undo(run.kill)
        return run

    return start_one


@pytest.mark.read_only
def test_a_job_and_hooks_run_around_the_first_release(tiny, first):
    assert first.verdicts == dict.fromkeys(("web", "db", "migrate"), "converged")
    assert "tables of 1" in first.details
    # Nothing is left of the job that anything could start again.
    assert tiny.services() == {"web", "db"} == set(tiny.record(1)["images"])
    assert notes(tiny) == ["before 1 ", "after 1 converged"]


def test_a_dry_run_predicts_a_release_and_sends_no_request(tiny):
    run = dry_run(tiny.run, "rolling_update.yml", "tag=2", "--diff")
    assert (run.result["dry_run"], run.result["changed"], run.result["probes"]) == (True, True, [])


def test_a_restart_replaces_the_tasks_and_loses_no_request(tiny):
    before = task_ids(tiny)
    assert succeeds(tiny.run("playbooks/restart.yml", "service=web")).lost == 0
    assert len(task_ids(tiny) - before) == 2


def test_a_stopped_stack_rejects_a_release_and_starts_as_it_was(tiny):
    specs = cluster().specs()
    succeeds(tiny.run("playbooks/stop.yml"))
    try:
        assert not cluster().containers(f"{tiny.name}_web")
        rejected = tiny.release("2")
        assert (rejected.code != 0, task_ids(tiny)) == (True, set()), rejected.output
        assert "stopped" in rejected.errors
    finally:
        succeeds(tiny.run("playbooks/start.yml"))
    assert cluster().specs() == specs
    again = succeeds(tiny.run("site.yml"))
    assert again.changed == 0, again.output
    assert "tables of" not in again.everything


@pytest.mark.read_only
def test_exec_returns_a_commands_output_and_exit_code(tiny):
    containers = cluster().containers(f"{tiny.name}_web")
    # \377 is not UTF-8.
    command = r"cmd=echo {{ 1 + 1 }} in $HOSTNAME; printf 'before\377after\n'; exit 3"
    run = tiny.run("playbooks/exec.yml", "service=web", command)
    assert run.code != 0, run.output
    assert any(f"{{{{ 1 + 1 }}}} in {one}" in run.output for _node, one in containers), run.output
    assert "beforeafter" in run.output
    assert "exit code 3" in run.output


@pytest.mark.read_only
def test_the_probe_sends_its_requests_through_every_node(start):
    done = start("playbooks/probe.yml", "duration=5", "probe_rate=20", "fail_on_loss=true").finish()
    assert (done.run.code, done.report["requests"], done.failed) == (0, 100, 0), done.run.output
    assert set(done.report["by_node"]) == {node.address for node in cluster().nodes}


def test_a_failed_job_ends_the_release_before_a_service_changes(tiny):
    before = (tiny.spec("web"), {"web", "db"}, tiny.recorded())
    write(tiny, tiny.web(), job=3)
    run = tiny.release("2", "probe=false")
    assert run.code != 0, run.output
    assert (run.result["succeeded"], run.verdicts["migrate"]) == (False, "failed")
    assert "tables of 2" in run.output
    assert (tiny.spec("web"), tiny.services(), tiny.recorded()) == before
    assert notes(tiny)[-2:] == ["before 2 ", "after 2 failed"]


def test_a_release_that_never_gets_healthy_is_rolled_back_and_loses_no_request(tiny, start):
    never = {"test": ["CMD", "false"], "interval": "1s", "retries": 2, "start_period": "1s"}
    write(tiny, tiny.web(healthcheck=IS_UP | never))
    bad = start(UPDATE, "tag=3").finish()
    assert bad.run.code != 0, bad.run.output
    assert bad.run.verdicts["web"] == "rolled_back", bad.run.output
    assert bad.run.release["services"]["web"]["last_error"]
    assert bad.run.rolled_back, bad.run.output
    assert bad.run.lost == 0, bad.report["failures"]
    assert tiny.record(bad.run.release["number"])["verdict"] == "rolled_back"
    tiny.responds_as("1")


def test_a_canary_with_wrong_responses_is_rolled_back(tiny, start):
    write(tiny, tiny.web(500))
    bad = start(UPDATE, "tag=4", "canary=true", "canary_seconds=15").finish()
    assert bad.run.code != 0, bad.run.output
    assert bad.run.rolled_back, bad.run.output
    assert set(bad.report["failed_by_version"]) == {"4"}, bad.report["failures"]
    tiny.responds_as("1")
    assert not tiny.spec("web")["UpdateConfig"].get("Delay"), "the delay is for one release"


def test_a_release_keeps_its_lock_and_the_same_command_finishes_it_after_a_kill(
    tiny, start, tmp_path
):
    # This hook holds the release, with its lock, until the test lets it go on.
    reached, go_on = tmp_path / "reached", tmp_path / "go-on"
    wait = {"name": "Wait for the test", "ansible.builtin.wait_for": {"path": str(go_on)}}
    (tiny.folder / "gate.yml").write_text(json.dumps([note_task(reached, "here"), wait]))
    web, recorded, lock = tiny.web(), tiny.recorded(), f"{tiny.name}_lock"
    web["deploy"]["update_config"]["delay"] = "5s"
    write(tiny, web, hooks={"before": "gate.yml"})
    holder = start(UPDATE, "tag=5")
    holder.wait_for(lambda *_: reached.exists())

    for playbook, word in ((UPDATE, "tag=9"), ("playbooks/maintenance.yml", "do=nothing")):
        rejected = tiny.run(playbook, word)
        assert (rejected.code != 0, rejected.changed) == (True, 0), rejected.output
        assert f"{tiny.name} is locked" in rejected.errors
    kept = cluster().playbook(LOCKS, "-e", f"release_lock={lock}")
    assert (kept.code != 0, lock in kept.output) == (True, True), kept.output
    assert cluster().managers[0].docker(f"config inspect {lock}")

    go_on.touch()
    holder.wait_for(lambda _printed, samples: '"version": "5"' in samples)
    holder.kill()
    assert tiny.recorded() == recorded
    again = start(UPDATE, "tag=5").finish()
    release = succeeds(again.run).release
    assert (release["tag"], release["verdict"]) == ("5", "converged")
    assert again.run.lost == 0, again.report["failures"]
    tiny.responds_as("5")
    listed = succeeds(tiny.run("playbooks/releases.yml")).output
    assert re.search(rf"^\* {release['number']}: 5, converged", listed, re.MULTILINE), listed
