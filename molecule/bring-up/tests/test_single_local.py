"""inventory/local, as the README has it: a checkout, its requirements, one command."""

import subprocess

import pytest

from tests.machines.cluster import PROJECT, Run, cluster

pytestmark = [pytest.mark.machines, pytest.mark.scenario("single"), pytest.mark.sampled(1, "long")]

CHECKOUT = "/root/checkout"


def test_a_machine_makes_a_cluster_of_itself(empty_machine):
    pack = "git -c safe.directory='*' ls-files -z | tar --create --null --files-from=-"
    packed = subprocess.run(pack, shell=True, cwd=PROJECT, capture_output=True, check=True).stdout
    unpack = f"sudo mkdir -p {CHECKOUT} && sudo tar x -C {CHECKOUT}"
    subprocess.run([*empty_machine.ssh, unpack], input=packed, timeout=120, check=True)
    empty_machine.run(
        "apt-get -qq update && apt-get -qq install -y python3-venv && python3 -m venv /root/venv"
        f" && /root/venv/bin/pip install -q --require-hashes -r {CHECKOUT}/requirements.txt",
        600,
    )
    # What the lab's machines need instead of the Internet's images.
    settings = cluster().inventory / "group_vars/all"
    files = [*settings.glob("*.yml"), settings / "shared/swarm.yml"]
    words = " ".join(f"-e @{CHECKOUT}/{file.relative_to(PROJECT)}" for file in files)
    site = (
        f"cd {CHECKOUT} && PATH=/root/venv/bin:$PATH"
        f" ansible-playbook -i inventory/local site.yml {words} 2>&1"
    )
    empty_machine.run(site, 1200)
    assert empty_machine.get("/")[1]["x-version"] == "1.0"
    again = Run(0, empty_machine.run(site, 600))
    assert again.changed == 0, again.output
