"""The main job on three Debian 12 servers behind ufw and a provider's firewall. Each runs alone."""

import asyncio
import json
import re

import pytest

from tests.machines.cluster import PROJECT, cluster, note, open_ports, result

pytestmark = pytest.mark.machines
COUNTS = ("requests", "failed")


def test_the_engine_is_the_newest_without_a_known_bug():
    for node in cluster().nodes:
        assert "29.1.3" in node.run("apt-cache madison docker-ce")
        info = node.docker("info --format json")
        assert info["ServerVersion"].startswith("28.5.2")
        assert ["driver-type", "io.containerd.snapshotter.v1"] in info["DriverStatus"]
        assert node.run("python3 -c 'import docker; print(docker.__version__)'") == "5.0.3\n"


def test_every_overlay_network_fits_the_links():
    for node in cluster().nodes:
        sizes = node.overlay_mtus()
        assert len(sizes) >= 2, "ingress, and a stack's"
        assert max(sizes) == 1450 - 50  # VXLAN's headers; encryption takes more


def test_ufw_lets_the_other_nodes_in_and_nobody_else():
    for node in cluster().nodes:
        status = node.run("ufw status")
        assert status.startswith("Status: active")
        allowed = set(re.findall(r"^2377/tcp +ALLOW +(\S+)", status, re.MULTILINE))
        assert allowed == {other.address for other in cluster().nodes if other != node}


def test_the_doctor_finds_nothing():
    run = cluster().playbook("playbooks/doctor.yml")
    report = json.loads((PROJECT / "artifacts/doctor.json").read_text())
    assert (run.code, report["counts"]["error"], len(report["checked"])) == (0, 0, 3), run.output


def test_a_dry_run_predicts_no_change():
    run = cluster().playbook("site.yml", "--check")
    assert (run.code, run.changed) == (0, 0), run.output


def test_a_release_loses_no_request():
    manager = cluster().managers[0]
    assert asyncio.run(open_ports(manager.address, [443, 5000], 3)) == {443}
    image = cluster().service("monsterstack_frontend")["TaskTemplate"]["ContainerSpec"]["Image"]
    tag = "3.0" if ":2.0@" in image else "2.0"
    run = cluster().playbook("rolling_update.yml", "-e", f"tag={tag}")
    assert run.code == 0, run.output
    outcome = result("rolling_update.yml")
    ((release,), (probe,)) = outcome["releases"], outcome["probes"]
    note("rented", "release", seconds=run.seconds, **{key: probe[key] for key in COUNTS})
    assert (release["tag"], release["verdict"]) == (tag, "converged")
    assert probe["requests"] > 100
    assert probe["failed"] == 0
