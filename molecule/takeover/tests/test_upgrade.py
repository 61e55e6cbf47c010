"""Clusters that released versions made are taken over without restarting a task."""

import json
import re
import time
from pathlib import Path

import pytest
from ansible.module_utils.urls import open_url

from tests.machines import health, postgres
from tests.machines.cluster import cluster, extra, until
from tests.machines.released import inventory_without, released
from tests.machines.rollouts import versions

pytestmark = [pytest.mark.machines, pytest.mark.scenario("upgrade")]

FIRST, SECOND, LAST = "1c642f1", "7e9843d", "131b621c"
WITH_POSTGRES = "1f23ccce"
SUITE = Path(__file__).resolve().parents[1]
COMPOSE = "/var/lib/monsterstack-swarm/stacks/monsterstack/compose.yml"
POSTGRES = "playbooks/postgres.yml"
JOB_STATE = "monsterstack.swarm.job.state"
STACK = ("-e", "stack=monsterstack")


def succeed(*words):
    run = cluster().playbook(*words)
    assert run.code == 0, run.output
    return run


def names(kind, pattern):
    command = f"docker {kind} ls --format '{{{{.Name}}}}' | grep -E '{pattern}'"
    return set(cluster().managers[0].run(command).split())


def running():
    """What a takeover must leave alone: each node's containers and engine, the stack's secrets."""
    look = (
        "docker ps --no-trunc --format '{{.Names}}' | grep -v ^notes_tick-job- | sort;"
        " systemctl show --property ActiveEnterTimestampMonotonic docker containerd"
    )
    found = {node.name: node.run(look).split() for node in cluster().nodes}
    return found | {"secrets": sorted(names("secret", "^(monsterstack|notes|postgres)_"))}


def is_settled():
    """Whether all tasks run, and no container has come or gone for a while."""
    before = running()
    time.sleep(10)
    listed = cluster().managers[0].run("docker service ls --format '{{.Replicas}}'").splitlines()
    return all(len(set(line.split()[0].split("/"))) == 1 for line in listed) and running() == before


def redis(command):
    ((node, container),) = cluster().containers("monsterstack_redis")
    login = 'REDISCLI_AUTH="$(cat /run/secrets/redis_password)"'
    return node.run(f"docker exec {container} sh -c '{login} redis-cli -e {command}'").strip()


def take_over(*words, stack="monsterstack", tasks=4):
    """site.yml restarts nothing and keeps the releases, and a second run changes nothing."""
    before, releases = running(), names("config", "_release_[0-9]+$")
    assert len([name for name in before["w1"] if name.startswith(f"{stack}_")]) == tasks, before
    run = succeed("site.yml", *words)
    assert running() == before, run.output
    assert names("config", "_release_[0-9]+$") >= releases
    again = succeed("site.yml", *words)
    assert again.changed == 0, again.output
    assert running() == before
    return again


def named_updates(run):
    """Return the arguments of each rolling_update.yml that a run advises."""
    return set(re.findall(r"rolling_update\.yml.*? (-e stack=\w+)", run.text))


def sql(statement):
    script = f'psql "$(cat /run/secrets/main_url)" -Atc "{statement}"'
    return postgres.inside(cluster().workers[0], "notes_web", script)


def job_runs():
    """Return the scheduled job's last runs, newest first."""
    configs = f"$(docker config ls -qf label={JOB_STATE})"
    (config,) = cluster().managers[0].docker(f"config inspect {configs}")
    return json.loads(config["Spec"]["Labels"][JOB_STATE])["runs"]


def wait_for_a_job_run():
    """Return a run that starts from now on, and succeeds."""
    since = int(cluster().managers[0].run("date +%s"))

    def new():
        return [
            run for run in job_runs() if run["started"] > since and run["result"] == "succeeded"
        ]

    until(lambda: time.sleep(3) or new(), 240, "a run of the scheduled job")
    return new()[0]


def test_the_edge_a_database_and_a_schedule_are_taken_over_restored_and_updated(tmp_path):
    def assert_restores():
        succeed(
            POSTGRES, *words, *extra("do=restore", "on_database=notes_main", f"to_time={moment}")
        )
        assert sql("SELECT note FROM notes") == "archived"

    stacks = {"stacks": ["postgres", "edge", "notes"], "stacks_dir": str(SUITE / "stacks")}
    words = ("-i", str(SUITE / "database/inventory.yml"), "-e", json.dumps(stacks))
    old = released(WITH_POSTGRES, tmp_path / "old")
    cluster().lab("mirror", "debian-patroni:17")
    cluster().empty()
    cluster().workers[0].run("install -d -o 999 -g 999 /srv/postgres-backups")
    old("ansible-playbook", "site.yml", *words)
    old("ansible-playbook", POSTGRES, *words, "-e", "do=backup")
    first_run = wait_for_a_job_run()
    sql("INSERT INTO notes VALUES ('archived')")  # a restore needs the WAL for this row
    moment = sql("SELECT now()").replace(" ", "T")
    sql("UPDATE notes SET note = 'later'")

    updates = {"-e stack=edge", "-e stack=notes", "-e stack=postgres"}
    assert named_updates(take_over(*words, stack="notes", tasks=2)) == updates
    assert sql("SELECT note FROM notes") == "later"
    assert wait_for_a_job_run()["number"] > first_run["number"]
    assert named_updates(succeed("playbooks/doctor.yml", *words)) == updates
    assert_restores()  # with the earlier image

    sql("UPDATE notes SET note = 'kept'")
    for update in sorted(updates):
        succeed("rolling_update.yml", *words, *update.split())
    assert wait_for_a_job_run()["release"] > first_run["release"]
    assert named_updates(succeed("playbooks/doctor.yml", *words)) == set()
    assert sql("SELECT note FROM notes") == "kept"
    url, host = f"https://{cluster().managers[0].address}/", {"Host": "notes.example.org"}
    assert open_url(url, headers=host, validate_certs=False, use_proxy=False).status == 200
    assert_restores()  # the new image reads the earlier one's backup


@pytest.mark.sampled(1, "versions")
@pytest.mark.parametrize("version", [SECOND, LAST])
def test_a_version_is_taken_over_with_its_edge_and_its_data(tmp_path, version):
    old = released(version, tmp_path / "old")
    backups = ("-e", f"backup_dir={tmp_path / 'backups'}")
    cluster().empty()
    old("ansible-playbook", "site.yml")
    redis("SET takeover archived")
    old("ansible-playbook", "playbooks/backup.yml", *STACK, *backups)
    # A backup stops the only manager's engine for a moment, so its tasks start anew.
    assert health.lasting_problems(cluster(), 120) == []
    until(is_settled, 180, "all tasks")
    redis("SET takeover later")

    take_over()
    assert redis("GET takeover") == "later"

    run = succeed("rolling_update.yml", *STACK, "-e", "tag=2.0", "-e", "services=frontend")
    assert (run.release["tag"], run.release["verdict"]) == ("2.0", "converged")
    assert run.lost == 0, run.output
    assert versions() == {"2.0"}

    # Its record of a release, and its archive, still open.
    back = succeed("playbooks/rollback.yml", *STACK, "-e", "release=1", "--check")
    assert back.result["changed"], back.output
    (archive,) = (tmp_path / "backups").glob("*.cluster")
    succeed("playbooks/volume_restore.yml", *STACK, *backups, "-e", f"archive={archive}")
    until(lambda: redis("GET takeover") == "archived", 60, "the archive's data")


@pytest.mark.sampled(1, "versions")
def test_the_first_version_is_taken_over(tmp_path):
    # That version rejects an inventory with a variable that it does not know.
    old = released(FIRST, tmp_path / "old", inventory_without("docker_engine_source", tmp_path))
    cluster().empty()
    old("ansible-playbook", "site.yml")
    # A lock whose owner is gone: the process that took it has ended.
    lock = ("-m", "monsterstack.swarm.stack_lock", "-a", "stack=monsterstack state=taken")
    old("ansible", "m1", "--become", *lock)
    releases = names("config", "_release_[0-9]+$")
    take_over("-e", json.dumps({"stacks": ["monsterstack"]}))  # that version has no edge
    assert names("config", "_release_[0-9]+$") == releases
    assert cluster().managers[0].run(f"stat -c %a {COMPOSE}").strip() == "600"
