"""What `site.yml` checks on machines that are as they should be, as pyinfra checks it.

benchmarks/paired.py runs it with `pyinfra INVENTORY benchmarks/peer.py`. The folder `expected` in
the data holds the files that Ansible made: the same content is compared.
"""

import re
import urllib.request
from pathlib import Path

from pyinfra import host, inventory
from pyinfra.facts.server import Command
from pyinfra.operations import apt, files, python, server, systemd

EXPECTED = Path(host.data.expected)
COMPOSE = "/var/lib/monsterstack-swarm/stacks/monsterstack/compose.yml"

apt.packages(name="Engine", packages=["docker.io"], _sudo=True)
files.put(
    name="Its settings",
    src=str(EXPECTED / "daemon.json"),
    dest="/etc/docker/daemon.json",
    mode="644",
    _sudo=True,
)
systemd.service(name="It runs", service="docker.service", running=True, enabled=True, _sudo=True)
for key, value in re.findall(r"^([^#\s]+) = (.*)$", (EXPECTED / "sysctl").read_text(), re.M):
    server.sysctl(name=f"Kernel: {key}", key=key, value=value, _sudo=True)
files.line(
    name="The registry's name",
    path="/etc/hosts",
    line=f"{host.data.ssh_hostname} registry.swarm.internal",
    _sudo=True,
)
files.directory(
    name="The registry's CA",
    path="/etc/docker/certs.d/registry.swarm.internal:5443",
    mode="755",
    _sudo=True,
)

if "managers" in host.groups:
    files.put(
        name="The compose file",
        src=str(EXPECTED / "compose.yml"),
        dest=COMPOSE,
        mode="600",
        _sudo=True,
    )
    for command in (
        "docker node inspect $(docker node ls -q)",
        "docker service inspect $(docker service ls -q)",
        f"docker stack config -c {COMPOSE}",
    ):
        assert host.get_fact(Command, command, _sudo=True), command


def ask() -> None:
    """The page, through every node."""
    for node in inventory:
        with urllib.request.urlopen(f"http://{node.data.ssh_hostname}:{host.data.page}/") as page:
            assert b"<title>MonsterStack" in page.read()


python.call(name="The page", function=ask, _run_once=True)
