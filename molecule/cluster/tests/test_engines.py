"""Engines that are stopped, hang, cannot start or have no disk space, on workers and managers.

Such a node is still that node: nothing is replaced, demoted or given up, and the advice is safe.
"""

import functools
import re
import time

import pytest

from tests.machines import shop
from tests.machines.cluster import note
from tests.machines.life import leader, listed, node_of
from tests.machines.shop import SUITE, WEB

pytestmark = [pytest.mark.machines, pytest.mark.scenario("engines")]

VICTIMS = {
    "a worker": shop.spare_worker,
    "the worker with data": shop.data_worker,
    "a follower": shop.spare_manager,
    "the leader": leader,
}
# Each row: the fault, its repair, and a part of the problem that doctor.yml and site.yml report.
FAULTS = {
    "stopped": ("systemctl stop docker docker.socket", "systemctl start docker", "is stopped"),
    "hung": ("kill -STOP $(cat /run/docker.pid)", "systemctl restart docker", "runs and does not"),
    "failed": (
        "cp -p /etc/docker/daemon.json /root/daemon.json && "
        """echo '{ "log-driver": "json-file", }' > /etc/docker/daemon.json && """
        "! systemctl restart docker",
        "cp -p /root/daemon.json /etc/docker/daemon.json && "
        "systemctl reset-failed docker.service docker.socket && systemctl start docker",
        "invalid character '}'",
    ),
}
# Each fault hits a worker and a manager, and a hung engine hits every kind of node.
CASES = [
    ("the worker with data", "stopped"),
    ("the leader", "stopped"),
    *((who, "hung") for who in VICTIMS),
    ("a worker", "failed"),
    ("a follower", "failed"),
]
# fallocate takes nearly all in no time, and dd the rest.
FILL = (
    "cd /var/lib/docker; fallocate -l $(df --output=avail -B1 . | tail -n 1) full.1;"
    " dd if=/dev/zero of=full.2 bs=1M 2>/dev/null; test $(df --output=avail . | tail -n 1) -lt 1024"
)
one_case = pytest.mark.sampled(1, "engines")


def errors_of(victim, findings):
    mine = [one for one in findings if (one["level"], one["where"]) == ("error", victim.name)]
    return " ".join(one["problem"] for one in mine)


@one_case
@pytest.mark.parametrize(("who", "how"), CASES)
def test_an_unresponsive_engine_loses_nothing(who, how, tmp_path, undo):
    victim, registry = VICTIMS[who](), node_of("registry")
    witness = shop.without(victim)[0]
    fault, remedy, problem = FAULTS[how]
    shop.spread()
    data, before = shop.write_data(), shop.members(witness)
    repair = functools.cache(lambda: victim.run(remedy, 240))  # once
    undo(repair)
    victim.run(fault)
    # By then a new leader is there too.
    shop.wait_until_down(victim)
    shop.wait_until_moved(victim)

    seconds = {"status": shop.succeed("playbooks/status.yml").seconds}

    run, findings = shop.doctor(tmp_path)
    seconds["doctor"] = run.seconds
    assert run.code == 2, run.output
    assert problem in errors_of(victim, findings), run.output
    assert not [one for one in findings if "to join it" in one["remedy"]]

    run = shop.play("site.yml")
    seconds["site"] = run.seconds
    assert "data=lost" not in run.output
    if how == "stopped":
        assert run.code == 0, run.output
        assert listed(witness)[victim.name] == "Ready"
    else:
        assert run.code == 2, run.output
        assert problem in shop.errors(run)
        failed = {name for name, counters in run.recap.items() if counters["failed"]}
        # A service that can run only there is down, and the verdict may say so.
        assert failed == {victim.name} or victim in (registry, shop.data_worker()), run.output

    # The release of a template logs in at the registry, which it may name anywhere.
    if how == "hung" and victim != registry:
        tag = str(int(time.time()))
        run = shop.play("rolling_update.yml", f"tag={tag}")
        seconds["rolling_update"] = run.seconds
        assert (run.release["tag"], run.verdicts["web"]) == (tag, "converged"), run.output
        assert run.lost == 0, run.output
        assert run.code == 0 or victim == shop.data_worker(), run.output
        spec = witness.docker(f"service inspect {WEB}")[0]["Spec"]
        assert spec["TaskTemplate"]["ContainerSpec"]["Env"] == [f"VERSION={tag}"], run.output
    note(SUITE, f"{who}: engine {how}", **seconds)

    repair()
    shop.wait_until_served(data)
    assert shop.members(witness) == before


@one_case
@pytest.mark.parametrize("who", ["the worker with data", "the leader"])
def test_a_full_disk_is_named_and_loses_nothing(who, tmp_path, undo):
    victim = VICTIMS[who]()
    witness = shop.without(victim)[0]
    shop.spread()
    data, before = shop.write_data(), shop.members(witness)
    empty = "rm -f /var/lib/docker/full.1 /var/lib/docker/full.2"
    undo(victim.run, empty)
    victim.run(FILL, 300)
    with shop.Clients(shop.without(victim)) as clients:
        clients.go_on(10)
    assert not clients.lost()

    shop.succeed("playbooks/status.yml")
    run, findings = shop.doctor(tmp_path)
    assert run.code == 2, run.output
    assert re.search(r"has [\d.]+ (Ki)?B left", errors_of(victim, findings)), run.output
    site = shop.play("site.yml")
    note(SUITE, f"{who}: full disk", doctor=run.seconds, site=site.seconds, site_code=site.code)
    # Nothing has to be pulled, so it is only a warning. A manager may be unable to write its state.
    assert site.code == 0 or "worker" not in who, site.output

    victim.run(empty)
    shop.wait_until_served(data)
    assert shop.members(witness) == before
