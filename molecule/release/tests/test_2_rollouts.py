"""One small stack through its first release, the daily operations, bad releases and a killed one.

Release 1 runs until the kill, and each test of a release writes its own stack file.
"""

import json
import os
import tempfile
import time
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.lock import (
    MISSING_SECONDS,
    RENEW_SECONDS,
)
from tests.machines import shop
from tests.machines.cluster import PROJECT, cluster, run_here, until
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
# IP_VS_SO_GET_TIMEOUT gives the timeouts of TCP, FIN and UDP.
TCP_TIMEOUT = (
    "import socket, struct, sys;"
    " print(sys.argv[1], struct.unpack('3i', socket.socket().getsockopt(0, 1158, 12))[0])"
)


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


def write_gated(tiny, web, folder):
    """Write the stack with a hook that holds each release, with its lock.

    The hook creates `folder`/reached-TAG, and waits for `folder`/go-on-TAG.
    """
    wait = {"path": f"{folder}/go-on-{{{{ hook.tag }}}}"}
    tasks = [
        note_task(f"{folder}/reached-{{{{ hook.tag }}}}", "here"),
        {"name": "Wait for the test", "ansible.builtin.wait_for": wait},
    ]
    (tiny.folder / "gate.yml").write_text(json.dumps(tasks))
    write(tiny, web, hooks={"before": "gate.yml"})


def lock_id(tiny):
    """Return the ID of the stack's lock, or "" without one."""
    return cluster().managers[0].run(f"docker config ls -qf name={tiny.name}_lock").strip()


def notes(tiny):
    """Return what the hooks have noted."""
    return (tiny.folder / "notes").read_text().splitlines()


def task_ids(tiny):
    return {task["ID"] for task in cluster().tasks(f"{tiny.name}_web")}


def timeouts(node):
    """Return the kernel's TCP timeout in each of a node's load balancers, by namespace."""
    listed = node.in_namespaces("ingress_sbox lb_*", f'python3 -ISc "{TCP_TIMEOUT}" $n')
    return {name: int(seconds) for name, seconds in map(str.split, listed.splitlines())}


def assert_idle_timeout(node, seconds=30):
    until(lambda: set(timeouts(node).values()) == {3 * 3600}, seconds, "three hours everywhere")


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


@pytest.mark.read_only
def test_the_kernel_keeps_idle_connections_for_three_hours_in_the_new_network(tiny):
    node, _container = cluster().containers(f"{tiny.name}_web")[0]
    (network,) = cluster().managers[0].docker(f"network inspect {tiny.name}_default")
    assert_idle_timeout(node)
    assert any(network["Id"].startswith(name.removeprefix("lb_")) for name in timeouts(node))


def test_a_dry_run_predicts_a_release_and_sends_no_request(tiny):
    run = dry_run(tiny.run, "rolling_update.yml", "tag=2", "--diff")
    assert (run.result["dry_run"], run.result["changed"], run.result["probes"]) == (True, True, [])


def test_a_stopped_stack_stays_stopped_and_starts_as_it_was(tiny):
    specs = cluster().specs()
    succeeds(tiny.run("playbooks/stop.yml"))
    try:
        assert not cluster().containers(f"{tiny.name}_web")
        assert succeeds(tiny.run("site.yml")).changed == 0
        rejected = tiny.release("2")
        assert (rejected.code != 0, task_ids(tiny)) == (True, set()), rejected.output
        assert f"{tiny.name} is stopped" in rejected.errors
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
    before = (tiny.spec("web"), {"web", "db"})
    write(tiny, tiny.web(), job=3)
    run = tiny.release("2", "probe=false")
    assert run.code != 0, run.output
    assert (run.result["succeeded"], run.verdicts["migrate"]) == (False, "failed")
    assert "tables of 2" in run.output
    assert (tiny.spec("web"), tiny.services()) == before
    record = tiny.record(run.release["number"])
    assert (record["verdict"], record["jobs"]) == ("failed", {"migrate": False})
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
    web, recorded = tiny.web(), tiny.recorded()
    web["deploy"]["update_config"]["delay"] = "5s"
    write_gated(tiny, web, tmp_path)
    holder = start(UPDATE, "tag=5")
    holder.wait_for(lambda *_: (tmp_path / "reached-5").exists())
    held = lock_id(tiny)

    for playbook, word in ((UPDATE, "tag=9"), ("playbooks/maintenance.yml", "do=nothing")):
        rejected = tiny.run(playbook, word)
        assert (rejected.code != 0, rejected.changed) == (True, 0), rejected.output
        assert f"{tiny.name} is locked" in rejected.errors
    kept = cluster().playbook(LOCKS, "-e", f"release_lock={tiny.name}_lock")
    assert (kept.code != 0, "is in use" in kept.text) == (True, True), kept.output
    assert lock_id(tiny) == held != ""

    (tmp_path / "go-on-5").touch()
    holder.wait_for(lambda _printed, samples: '"version": "5"' in samples)
    holder.kill()
    assert tiny.recorded() == recorded
    again = start(UPDATE, "tag=5").finish()
    release = succeeds(again.run).release
    assert (release["tag"], release["verdict"]) == ("5", "converged")
    assert again.run.lost == 0, again.report["failures"]
    tiny.responds_as("5")
    assert tiny.recorded()[-1] == release["number"]
    assert tiny.record(release["number"])["verdict"] == "converged"


def test_a_run_that_loses_its_lock_changes_nothing_and_ctrl_c_releases_the_next_ones(
    tiny, start, tmp_path
):
    before = (tiny.spec("web"), tiny.recorded())
    write_gated(tiny, tiny.web(), tmp_path)
    loser = start(UPDATE, "tag=6", "probe=false")
    loser.wait_for(lambda *_: (tmp_path / "reached-6").exists())
    waiter = start(UPDATE, "tag=7", "probe=false", "lock_wait=300")
    waiter.wait_for(lambda printed, _samples: f"{tiny.name} is locked" in printed)
    assert not (tmp_path / "reached-7").exists()

    succeeds(cluster().playbook(LOCKS, "-e", f"release_lock={tiny.name}_lock", "-e", "force=true"))
    # The holder notices the loss with its next renewal, and shows that only at its next step.
    time.sleep(RENEW_SECONDS + MISSING_SECONDS + 15)
    waiter.wait_for(lambda *_: (tmp_path / "reached-7").exists())
    held = lock_id(tiny)
    (tmp_path / "go-on-6").touch()
    run = loser.finish().run
    assert (run.code != 0, "lost its lock" in run.text) == (True, True), run.output
    assert (tiny.spec("web"), tiny.recorded()) == before
    assert lock_id(tiny) == held != ""

    waiter.interrupt()
    # Nobody else removes the lock, not even after its lease.
    until(lambda: not lock_id(tiny), 60, "no lock of the interrupted run")


def test_an_installed_collection_releases_without_any_settings(tiny, tmp_path):
    """The playbook is called by its name, from an empty directory."""
    elsewhere, collections = tmp_path / "elsewhere", tmp_path / "collections"
    elsewhere.mkdir()
    variables = {k: v for k, v in os.environ.items() if not k.startswith("ANSIBLE_")}
    variables |= {"ANSIBLE_COLLECTIONS_PATH": str(collections), "NO_COLOR": "1"}

    def run(*command):
        done = run_here(command, elsewhere, variables, timeout=900)
        assert done.returncode == 0, done.stdout

    galaxy = ("ansible-galaxy", "collection")
    run(*galaxy, "build", "--output-path", tmp_path, PROJECT)
    run(*galaxy, "install", "--offline", "--no-deps", "-p", collections, *tmp_path.glob("*.tar.gz"))
    write(tiny, tiny.web())
    playbook = ("ansible-playbook", "-i", cluster().inventory, "monsterstack.swarm.rolling_update")
    run(*playbook, *tiny.words("tag=8"))
    tiny.responds_as("8")


def test_a_release_succeeds_while_a_worker_is_off_and_the_worker_returns(tiny, undo):
    *others, victim = cluster().nodes

    def all_run_elsewhere():
        tasks = [task for name in ("web", "db") for task in cluster().tasks(f"{tiny.name}_{name}")]
        states = [(task["Node"] != victim.name, task["CurrentState"].split()[0]) for task in tasks]
        return states == [(True, "Running")] * 3

    write(tiny, tiny.web())
    undo(cluster().lab, "on", victim.name)
    shop.power_off(victim)
    shop.wait_until_down(victim)
    until(all_run_elsewhere, 120, "the tasks on the other nodes")
    run = succeeds(tiny.release("9"))
    assert (run.result["succeeded"], run.result["unreachable"]) == (True, [victim.name])
    tiny.responds_as("9", others)

    cluster().lab("on", victim.name)
    assert_idle_timeout(victim, 120)
