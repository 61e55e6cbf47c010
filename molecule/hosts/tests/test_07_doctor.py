"""doctor.yml names what is broken on purpose, and nothing else. Faults that do not hide each other
share a run; tests/unit/diagnostics/test_doctor.py has each one alone."""

import subprocess

import pytest

from tests.machines.cluster import cluster, until
from tests.machines.doctor import Doctor, force, wait_until_healthy
from tests.machines.kiosk import STACK, STORE, WEB, assert_no_secret
from tests.machines.walls import DATA_PORT, PAGE, SSH, exposed, private

pytestmark = pytest.mark.machines


def test_a_firewall_between_two_nodes_is_named(undo):
    w1 = cluster().node("w1")
    drop = f"add rule inet harm in ip saddr {private('m1')}"
    rules = "add table inet harm; add chain inet harm in { type filter hook input priority -10; }; "
    rules += f"{drop} udp dport {{ {DATA_PORT}, 7946 }} drop; {drop} meta l4proto esp drop"
    w1.run(f'nft "{rules}"')
    undo(w1.run, "nft delete table inet harm")
    Doctor().assert_errors(
        rf"w1: 7946/udp, {DATA_PORT}/udp, ESP \(IP protocol 50\) do not pass to it from m1"
    )


def test_a_small_mtu_a_full_disk_and_a_wrong_clock_are_named(undo):
    """The link to w1 loses long packets, and neither end knows."""
    w1, lab = cluster().node("w1"), cluster().machines
    link = ["ip", "-n", f"lab-{lab.name}", "link", "set", lab.node("w1").cables[-1], "mtu"]
    undo(subprocess.run, [*link, str(lab.mtu)], check=True)
    subprocess.run([*link, "1400"], check=True)
    undo(w1.run, "rm -f /var/tmp/harm")
    w1.run("fallocate -l $(( $(df --output=avail -B1 / | tail -n 1) - 100000000 )) /var/tmp/harm")
    w1.run("date -s '600 seconds'")
    undo(w1.run, "date -s '600 seconds ago'")
    Doctor().assert_errors(
        f"w1: packets of more than 1400 bytes do not pass to it from m1.*{STACK}_inner",
        "w1: /.* left",
        ".*clocks are at least",
    )


def test_lost_endpoints_are_named_and_the_advice_keeps_the_data(undo):
    """A partition leaves the same by chance. The advice for a full disk is followed too."""
    ((home, store),) = cluster().containers(STORE)
    home.run(f"echo yes >$(docker volume inspect -f '{{{{.Mountpoint}}}}' {STACK}_data)/kept")
    node, _container = cluster().containers(WEB)[0]
    found = cluster().managers[0].docker(f"service inspect {WEB}")[0]
    inner = cluster().managers[0].docker(f"network inspect {STACK}_inner")[0]["Id"]
    (vip,) = (
        one["Addr"].partition("/")[0]
        for one in found["Endpoint"]["VirtualIPs"]
        if one["NetworkID"] == inner
    )
    broken = [STORE, WEB]
    undo(lambda: broken and force(*broken))
    home.run(f"docker network disconnect {STACK}_inner {store}")
    # Each task has a view of its own, and doctor.yml looks from one of them.
    node.run(
        f"docker ps -qf name={WEB} | xargs docker inspect -f {{{{.State.Pid}}}} | xargs -I PID"
        f" nsenter -n -t PID iptables -t mangle -I OUTPUT -d {vip} -p tcp -j DROP"
    )
    doctor = Doctor()
    doctor.assert_errors(
        f"service {STORE}: its name does not resolve on ",
        f"{node.name}/{WEB}: .*address {vip} does not respond",
    )
    assert doctor.to_force == set(broken)

    force(*broken)
    broken.clear()
    for one in cluster().nodes:
        volumes = one.run("docker volume ls -q")
        assert one.run("docker image prune --force >/dev/null; docker volume ls -q") == volumes
    ((home, new),) = cluster().containers(STORE)
    assert new != store
    assert home.run(f"docker exec {new} cat /data/kept") == "yes\n"


@pytest.mark.read_only
def test_the_mended_cluster_has_no_error():
    """This also shows that the advice in the last test has brought the endpoints back."""
    doctor = Doctor("-vvv")
    assert (doctor.errors, doctor.run.changed) == ([], 0)
    assert doctor.report["checked"] == ["m1", "w1", "w2", "w3"]
    assert_no_secret(doctor.run.output, "the output of doctor.yml -vvv")
    losses = {loss["node"]: loss for loss in doctor.report["node_loss"]}
    assert [name for name, loss in losses.items() if loss["loses_quorum"]] == ["m1"]
    for service in ("registry", STORE):
        outages = losses[cluster().tasks(service)[0]["Node"]]["outages"]
        assert (service, "stops") in [(one["service"], one["outcome"]) for one in outages], losses


def test_a_host_that_is_off_is_named_and_boots_with_its_firewall(undo):
    undo(wait_until_healthy)
    undo(cluster().lab, "on", "w1")
    cluster().node("w1").run("sync")
    cluster().lab("off", "w1")
    doctor = Doctor()
    assert doctor.errors[0] == "w1: Ansible does not reach it"
    assert doctor.report["checked"] == ["m1", "w2", "w3"]
    run = cluster().playbook("site.yml")
    assert run.code != 0, run.output
    assert "w1" in " ".join([*run.result["unreachable"], run.errors])
    cluster().lab("on", "w1")
    until(lambda: cluster().node("w1").get("/")[0] == 200, 180, "the page through w1")
    until(lambda: exposed("w1") == {*SSH["w1"], PAGE}, 30, "only SSH and the page are open")
