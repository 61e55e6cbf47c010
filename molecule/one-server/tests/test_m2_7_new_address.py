"""After the only server's address has changed, the doctor's advice keeps the data.

The swarm ends up with the other address, so this file is the server's last.
"""

import ipaddress
import json
from dataclasses import replace

import pytest

from tests.machines.cluster import Node, until
from tests.machines.growth import VARIABLES
from tests.machines.one_server import SHORT_WATCH

pytestmark = [pytest.mark.machines, pytest.mark.xdist_group("m2")]


class MovedNode(Node):
    """The lab's machine at another address."""

    @property
    def ssh(self):
        *options, login = super().ssh
        user, _at, listed = login.partition("@")
        return [*options, "-o", f"HostKeyAlias={listed}", f"{user}@{self.address}"]


def move(site, address):
    """Change the machine's address and the inventory's, and restart the engine as a boot would."""
    old = site.node
    script = (
        f"route=$(ip route show default); ip addr del {old.address}/24 dev eth0; "
        f"ip addr add {address}/24 dev eth0; ip route replace $route; systemctl restart docker"
    )
    old.run(f"systemd-run --on-active=1 --timer-property=AccuracySec=1 sh -c '{script}'")
    site.edit("inventory/hosts.yml", old.address, address)
    site.node = MovedNode(**vars(replace(old, address=address)))
    until(lambda: site.node.run("docker node ls", 20), 300, "the engine")


def errors(findings):
    return [finding for finding in findings if finding["level"] == "error"]


def test_the_only_server_gets_a_new_address_and_keeps_its_data(owner, undo):
    owner.add_services(web={"volumes": ["uploads:/uploads"], "deploy": SHORT_WATCH})
    owner.succeed("deploy")
    owner.upload("/uploads/a.txt", "text")

    old = owner.node.address
    new = str(ipaddress.ip_address(old) + 100)
    owner.write(f"{VARIABLES}/key.yml", f"ansible_ssh_extra_args: -o HostKeyAlias={old}\n")
    undo(move, owner, old)
    move(owner, new)
    until(lambda: owner.files("/uploads") == {"a.txt": "text"}, 400, "the upload")

    # The registry's name still leads to the old address.
    (stale,) = errors(owner.findings())
    assert (stale["where"].startswith("registry"), old in stale["problem"]) == (True, True)
    secret = owner.new_values()["STRIPE_KEY"]
    assert (secret in owner.succeed("apply", "-vvvv").output) is False
    findings = owner.findings()
    assert errors(findings) == []
    assert [finding["level"] for finding in findings if old in finding["problem"]] == ["warning"]
    remedies = (finding["remedy"] for finding in findings)
    assert not [remedy for remedy in remedies if "remove" in remedy and "node" in remedy]

    # Only a new swarm has the new address, which other nodes need.
    owner.succeed("teardown", owner.stack, "--yes")
    owner.succeed("teardown", "edge", "--swarm", "--yes")
    owner.succeed("apply")
    swarm = json.loads(owner.node.run("docker info --format '{{json .Swarm}}'"))
    assert [manager["Addr"] for manager in swarm["RemoteManagers"]] == [f"{new}:2377"]
    until(lambda: owner.files("/uploads") == {"a.txt": "text"}, 60, "the upload")
    findings = owner.findings()
    assert (errors(findings), old in str(findings)) == ([], False)
