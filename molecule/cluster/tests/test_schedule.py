"""Scheduled jobs on three managers. One test goes through their life, because each run takes a
minute. Every run appends a line to a file on its node, which shows what really ran."""

import json
import shutil

import pytest

from tests.machines import shop
from tests.machines.cluster import cluster, until
from tests.machines.doctor import Doctor
from tests.machines.life import leader, listed
from tests.machines.storage import image, pins, service

pytestmark = [pytest.mark.machines, pytest.mark.scenario("ha")]

FOLDER = "/var/tmp/schedule"
JOBS = "playbooks/jobs.yml"
MINUTELY, YEARLY = {"when": "* * * * *"}, {"when": "*-07-01 03:00", "timezone": "Europe/Paris"}
RUNS = "docker service ls -qf label=monsterstack.swarm.job.stack=cron"


@pytest.fixture(autouse=True)
def _shop_is_served():
    """This file needs no other stack."""


class Cron:
    """The stack `cron`. Its jobs run on `home`, and `victim` is the leader."""

    def __init__(self, stack):
        self.stack, self.victim = stack, leader()
        self.home = next(node for node in cluster().managers if node != self.victim)
        self.home.run(f"rm -rf {FOLDER}; mkdir -m 777 {FOLDER}")
        shutil.copytree(shop.STACKS, stack.folder.parent, dirs_exist_ok=True)

    def job(self, name, version, script, **deploy):
        note = f"echo $$(($$(date +%s) / 60)) $$(cat /run/secrets/version) >> /out/{name}"
        return {
            "image": image(),
            "command": ["sh", "-c", f"{note}; echo {name} of {version}; {script}"],
            "secrets": ["version"],
            "volumes": [f"{FOLDER}:/out"],
            "stop_grace_period": "1s",
            "deploy": {
                "placement": {"constraints": [f"node.hostname == {self.home.name}"]},
                **deploy,
            },
        }

    def write(self, version, tick):
        labels = {"swarm.cronjob.enable": "true", "swarm.cronjob.schedule": "0 * * * * *"}
        yearly = {"labels": {**labels, "swarm.cronjob.schedule": "0 3 1 7 *"}}
        services = {
            "scaled": service(deploy=yearly),
            "tick": self.job("tick", version, "true"),
            "long": self.job("long", version, "sleep 3000", labels=labels),
            "slow": self.job("slow", version, "sleep 3000"),
            "broken": self.job("broken", version, "exit 3"),
            "built": {"build": "built", "volumes": ["data:/data"]},
        }
        schedule = {
            "tick": tick,
            "slow": {**YEARLY, "timeout": "5s"},
            "broken": MINUTELY,
            "built": YEARLY,
        }
        self.stack.write(services, {}, schedule=schedule)
        folder = self.stack.folder
        document = {
            "services": services,
            "volumes": {"data": {}},
            "secrets": {"version": {"file": "version"}},
        }
        (folder / "docker-stack.yml").write_text(json.dumps(document))
        (folder / "version").write_text(version)
        (folder / "built").mkdir(exist_ok=True)
        (folder / "built/Dockerfile").write_text(f'FROM {image()}\nCMD ["echo", "was pulled"]\n')

    def runs(self, name):
        """Return [minute, version] of each run that has started."""
        return [line.split() for line in self.home.run(f"cat {FOLDER}/{name} || :").splitlines()]

    def container(self, name):
        return self.home.run(f"docker ps -qf name=cron_{name}-job").strip()

    def state(self, name):
        configs = (
            f"$(docker config ls -qf name=cron_{name}-job -f label=monsterstack.swarm.job.state)"
        )
        labels = self.home.docker(f"config inspect {configs}")[0]["Spec"]["Labels"]
        return json.loads(labels["monsterstack.swarm.job.state"])


def a_first_schedule_needs_only_a_release(cron):
    cron.write("first", MINUTELY)
    cron.stack.succeed("rolling_update.yml", tag="1")
    for node in cluster().managers:
        node.run("systemctl is-active swarm-jobs.timer")
    assert cron.stack.succeed("site.yml", "--tags=stack").changed == 0


def a_manual_run_pulls_its_image_and_has_a_timeout(cron):
    (pinned,) = (cluster().node(name) for name, held in pins().items() if "cron_data" in held)
    pinned.run("docker images -q '*/cron/built' | xargs -r docker rmi -f")
    assert "was pulled" in cron.stack.succeed(JOBS, do="run", job="built").output
    assert cron.state("built")["runs"][0]["node"] == pinned.name
    assert cron.stack.run(JOBS, do="run", job="slow").code != 0
    assert cron.state("slow")["runs"][0]["result"] == "timed out"
    until(lambda: not cron.container("slow"), 30, "the run is stopped")


def only_failed_runs_are_reported(cron):
    until(lambda: cron.runs("broken") and cron.container("long"), 90, "the first runs")
    about = [found for found in Doctor().report["findings"] if "cron_" in str(found)]
    about = [found for found in about if found["check"] != "backup-status"]  # names cron_data
    assert all(found["where"].startswith("job ") for found in about), about
    errors = {found["where"] for found in about if found["level"] == "error"}
    assert errors == {"job cron_broken", "job cron_slow"}
    assert "! job cron_broken" in cron.stack.succeed("playbooks/status.yml").output


def a_run_survives_a_release_and_a_rollback(cron):
    container = cron.container("long")
    cron.home.run("docker service scale -d cron_scaled=1")  # as swarm-cronjob starts a run
    until(lambda: cluster().containers("cron_scaled"), 60, "its task")
    scaled = cluster().containers("cron_scaled")
    cron.write("second", YEARLY)
    cron.stack.succeed("rolling_update.yml", tag="1")
    assert "Europe/Paris" in cron.stack.succeed(JOBS, job="tick").output
    assert "tick of second" in cron.stack.succeed(JOBS, do="run", job="tick").output
    assert cron.runs("tick")[-1][1] == "second"
    cron.home.run(f"rm {FOLDER}/tick")
    cron.stack.succeed("playbooks/rollback.yml", release="previous")
    until(lambda: cron.runs("tick"), 90, "the earlier schedule")
    assert cron.home.run(f"docker exec {container} cat /run/secrets/version") == "first"
    assert cluster().containers("cron_scaled") == scaled


def the_leaders_power_loss_repeats_no_run(cron):
    before = len(cron.runs("tick"))
    shop.power_off(cron.victim)
    until(lambda: len(cron.runs("tick")) > before, 200, "a run without the leader")
    logs = cron.stack.succeed(JOBS, do="logs", job="tick")
    assert "tick of first" in logs.output
    assert cron.victim.name in logs.text
    cluster().lab("on", cron.victim.name)
    until(lambda: set(listed(cron.home).values()) == {"Ready"}, 120, "the manager is back")
    cron.victim.run("systemctl is-active swarm-jobs.timer")
    for name in ("tick", "broken"):
        minutes = [minute for minute, _version in cron.runs(name)]
        assert len(minutes) == len(set(minutes)) > 1
    assert len(cron.runs("long")) == 1
    assert cron.state("long")["runs"][0]["skipped"] > 0
    assert 'swarm_job_failed{name="cron_broken"} 1' in cron.home.run(
        "cat /var/local/swarm-jobs.prom"
    )


def a_stopped_stack_runs_none(cron):
    cron.stack.succeed("playbooks/stop.yml")
    assert not cron.container("long")
    before = cron.state("tick")
    until(lambda: cron.state("tick")["due"] > before["due"], 90, "the next time has passed")
    assert cron.state("tick")["runs"] == before["runs"]
    assert not cron.home.run(RUNS)


def test_the_life_of_scheduled_jobs(make_stack, undo):
    cron = Cron(make_stack("cron"))
    undo(cron.home.run, f"rm -rf {FOLDER}; {RUNS} | xargs -r docker service rm")
    for node in cluster().managers:
        undo(node.run, "systemctl disable --now swarm-jobs.timer || :")
    undo(cluster().lab, "on", cron.victim.name)
    a_first_schedule_needs_only_a_release(cron)
    a_manual_run_pulls_its_image_and_has_a_timeout(cron)
    only_failed_runs_are_reported(cron)
    a_run_survives_a_release_and_a_rollback(cron)
    the_leaders_power_loss_repeats_no_run(cron)
    a_stopped_stack_runs_none(cron)
    cron.stack.succeed("playbooks/start.yml")
    until(lambda: cron.container("long"), 90, "a run after the start")
    cron.stack.succeed("playbooks/teardown.yml", confirm="cron", volumes=True)
    assert not cron.home.run(f"{RUNS}; docker config ls -qf name=cron_")
