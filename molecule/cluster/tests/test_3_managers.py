"""Managers fail: an engine hangs, the leader loses power, and then the quorum is lost.

The power losses build on each other. Fixtures cause them, and the tests judge each stage.
"""

import json
import re
import time
from collections import defaultdict
from dataclasses import dataclass

import pytest

from tests.machines import health, shop
from tests.machines.cluster import (
    PROJECT,
    ROLLED,
    Node,
    cluster,
    differences,
    environment,
    until,
)
from tests.machines.dry_runs import dry_run
from tests.machines.life import has_leader, leader
from tests.machines.storage import service
from tests.machines.visitors import Visitors, give_address_to
from tests.unit.cli.test_terminal import in_terminal

pytestmark = pytest.mark.machines

RECOVER, SURVIVOR, JOBS = "playbooks/recover_quorum.yml", "survivor=m1", "playbooks/jobs.yml"
# Each run of the job appends its minute to a file in this folder of the first manager.
FOLDER = "/var/tmp/schedule"
TICK = "echo $$(($$(date +%s) / 60)) >>/out/tick; echo ticked"
NUMBERED_LINES = "n=0; while :; do n=$$((n + 1)); echo line $$HOSTNAME $$n.; sleep 1; done"


def test_a_hung_engine_is_named_and_the_advised_restart_loses_nothing(tmp_path):
    victim = leader()
    witness, report = shop.without(victim)[0], tmp_path / "doctor.json"
    data, before = shop.write_data(), shop.members(witness)
    with shop.hung_engine(victim):
        shop.wait_for_another_leader(victim, witness)
        run = shop.play_in_outage("playbooks/doctor.yml", "-e", f"report={report}")
        victim.run("systemctl restart docker", 240)
    shop.wait_until_served(data)
    assert shop.members(witness) == before

    assert run.code == 2, run.output
    findings = json.loads(report.read_text())["findings"]
    assert [
        found
        for found in findings
        if (found["level"], found["where"]) == ("error", victim.name)
        and "runs and does not respond" in found["problem"]
        and "systemctl restart docker" in found["remedy"]
    ], run.output
    assert not [found for found in findings if re.search("to join it|data=lost", found["remedy"])]


@pytest.fixture(scope="module")
def clock(tmp_path_factory):
    """A stack with a scheduled job, and a task on each manager that logs numbered lines."""
    stack, home = shop.further_stack(tmp_path_factory.mktemp("clock"), "clock"), cluster().nodes[0]
    home.run(f"rm -rf {FOLDER}; mkdir -m 777 {FOLDER}")
    web = service(on="node.role == manager", command=["sh", "-c", NUMBERED_LINES])
    web["deploy"]["mode"] = "global"
    tick = service(f"{FOLDER}:/out", on=f"node.hostname == {home.name}", command=["sh", "-c", TICK])
    stack.write({"web": web, "tick": tick}, {}, schedule={"tick": {"when": "* * * * *"}})
    stack.succeed("rolling_update.yml")
    yield stack
    stack.succeed("playbooks/teardown.yml", confirm="clock", volumes=True)
    runs = "docker service ls -qf label=monsterstack.swarm.job.stack=clock"
    assert not home.run(f"{runs}; docker config ls -qf name=clock_; rm -rf {FOLDER}")


def minutes_with_a_run():
    return cluster().managers[0].run(f"cat {FOLDER}/tick || :").split()


@dataclass
class Before:
    """The cluster before the power losses."""

    leader: Node
    data: str
    identity: list
    members: dict
    specs: dict


@pytest.fixture(scope="module")
def before(clock):  # noqa: ARG001  the Specs include that stack
    """Afterwards all managers are back, whichever tests have run."""
    first, victim = cluster().managers[0], shop.spare_leader()
    assert victim != first
    shop.spread()
    until(lambda: bool(minutes_with_a_run()), 90, "the job's first run")
    yield Before(
        victim, shop.write_data(), shop.identity(first), shop.members(first), cluster().specs()
    )
    cluster().lab("on", "m2", "m3")
    cluster().lab("join", "m2", "m3")
    if health.lasting_problems(cluster(), 60):
        shop.play_in_outage(RECOVER, "-e", SURVIVOR)
    shop.wait_until_served()


def logs(*more):
    words = shop.command_words("logs", "clock", "-f", "web", *more)
    return in_terminal(words, cwd=PROJECT, env=environment())


@pytest.fixture(scope="module")
def followed(before):
    """A terminal that follows the logs since before the power losses."""
    with logs("-n", "9999") as terminal:
        terminal.expect(rf"{before.leader.name} +\| line \w+ 3\.")
        yield terminal


@pytest.fixture(scope="module")
def leader_lost(before, followed):  # noqa: ARG001  the logs are followed through the fault
    """The clients' view while the leader, which also has the virtual IP, loses power."""
    give_address_to(before.leader)
    before.leader.run("sync")
    with Visitors() as seen:
        seen.pull(before.leader)
        shop.wait_for_another_leader(before.leader, cluster().managers[0])
    return seen


@pytest.mark.no_swarm
def test_the_power_loss_of_the_leader_with_the_virtual_ip_loses_no_request(leader_lost):
    assert leader_lost.lost == []


@pytest.mark.no_swarm
@pytest.mark.usefixtures("leader_lost")
def test_the_new_leader_runs_the_job_and_repeats_no_run(clock, before):
    count = len(minutes_with_a_run())
    run = clock.succeed(JOBS, do="logs", job="tick")
    assert "ticked" in run.output
    assert before.leader.name in run.text
    until(lambda: len(minutes_with_a_run()) > count, 200, "a run without the old leader")
    minutes = minutes_with_a_run()
    assert len(minutes) == len(set(minutes))


@pytest.fixture(scope="module")
def quorum_lost(before, leader_lost):  # noqa: ARG001  this is the second power loss
    """The clients' view while a second manager loses power."""
    first, second = (node for node in cluster().managers if node != before.leader)
    second.run("sync")
    with Visitors() as seen:
        seen.pull(second)
        time.sleep(shop.DETECTED)
    until(lambda: not has_leader(first), 120, "no quorum")
    return seen


@pytest.mark.no_swarm
def test_the_edge_and_the_data_are_served_without_a_quorum(before, quorum_lost):
    assert quorum_lost.lost == []
    assert shop.status(shop.worker(), before.data) == 200


@pytest.mark.no_swarm
@pytest.mark.usefixtures("quorum_lost")
def test_logs_and_exec_work_without_a_quorum_and_repeat_no_line(before, followed):
    followed.expect(rf"(?m)^{before.leader.name}: ")
    followed.expect(rf"(?s)\A.{{{len(followed.text)}}}.*?m1 +\| line")
    numbers = defaultdict(list)
    for container, number in re.findall(r"\| line (\w+) (\d+)\.", followed.text):
        numbers[container].append(int(number))
    assert len(numbers) >= len(cluster().managers), followed.text
    for container, own in numbers.items():
        assert own == list(range(1, len(own) + 1)), container

    with logs() as started_later:
        started_later.expect(r"m1 +\| line")
    done = shop.command("exec", "clock", "web", "--", "echo", "inside")
    assert (done.returncode, done.stdout) == (0, "inside\n"), done.stderr


@pytest.fixture(scope="module")
def recovered(quorum_lost):  # noqa: ARG001  the quorum must be lost first
    first = cluster().managers[0]
    dry_run(shop.play_in_outage, RECOVER, "-e", SURVIVOR, nodes=[first])
    run = shop.play_in_outage(RECOVER, "-e", SURVIVOR)
    assert run.code == 0, run.output
    return run


@pytest.mark.no_swarm
def test_the_survivor_forms_a_quorum_of_the_same_swarm(before, recovered):
    assert "SWMTKN-" not in recovered.output
    assert shop.identity(cluster().managers[0]) == before.identity
    until(lambda: shop.status(shop.worker(), before.data) == 200, 120, "the data is served")


@pytest.mark.no_swarm
@pytest.mark.usefixtures("recovered")
def test_managers_that_return_with_the_old_quorum_join_the_new_one(before):
    """They come back together, and elect a leader before they hear of the survivor."""
    first, second, _third = cluster().managers
    cluster().lab("cut", "m2", "m3")
    cluster().lab("on", "m2", "m3")
    until(lambda: has_leader(second), 180, "the old quorum")
    cluster().lab("join", "m2", "m3")
    run = shop.play_in_outage(RECOVER, "-e", SURVIVOR)
    assert run.code == 0, run.output
    shop.wait_until_served(before.data)
    after = shop.members(first)
    assert sorted(after.values()) == sorted(before.members.values())
    assert sorted(after[new][0] for new in set(after) - set(before.members)) == ["m2", "m3"]
    assert shop.identity(second) == before.identity
    # The managers may replace a task that has lost its endpoint in the partition.
    assert not differences(before.specs, cluster().specs(), [ROLLED])
    assert "has a quorum" in shop.errors(shop.play(RECOVER, SURVIVOR))
