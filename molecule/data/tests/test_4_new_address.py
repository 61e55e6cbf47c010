"""After the only server's address has changed, the doctor's advice keeps the data."""

import ipaddress
import json
from dataclasses import replace

import pytest

from tests.machines.cluster import Node, until
from tests.machines.growth import VARIABLES

pytestmark = pytest.mark.machines


class MovedNode(Node):
    """The lab's machine at another address."""

    @property
    def ssh(self):
        *options, login = super().ssh
        user, _at, listed = login.partition("@")
        return [*options, "-o", f"HostKeyAlias={listed}", f"{user}@{self.address}"]


def move(notes, address):
    """Change the machine's address and the inventory's, and restart the engine as a boot would."""
    old = notes.node
    script = (
        f"route=$(ip route show default); ip addr del {old.address}/24 dev eth0; "
        f"ip addr add {address}/24 dev eth0; ip route replace $route; systemctl restart docker"
    )
    old.run(f"systemd-run --on-active=1 --timer-property=AccuracySec=1 sh -c '{script}'")
    notes.edit("inventory/hosts.yml", old.address, address)
    notes.node = MovedNode(**vars(replace(old, address=address)))
    until(lambda: notes.node.run("docker node ls", 20), 300, "the engine")


def swarm(notes):
    return json.loads(notes.node.run("docker info --format '{{json .Swarm}}'"))


def test_the_only_server_gets_a_new_address_and_keeps_its_data(notes, undo):
    old = notes.node.address
    new = str(ipaddress.ip_address(old) + 100)
    notes.write(f"{VARIABLES}/key.yml", f"ansible_ssh_extra_args: -o HostKeyAlias={old}\n")
    undo(move, notes, old)
    move(notes, new)
    notes.assert_intact(seconds=400)

    # The registry's name still leads to the old address.
    (stale,) = (one for one in notes.doctor() if one["level"] == "error")
    assert stale["where"].startswith("registry")
    assert old in stale["problem"]
    notes.succeed("apply")
    findings = notes.doctor()
    assert [one for one in findings if one["level"] == "error"] == []
    (moved,) = (one for one in findings if old in one["problem"])
    assert moved["level"] == "warning"
    assert not [one for one in findings if "remove" in one["remedy"] and "node" in one["remedy"]]

    notes.write("page.txt", "at the new address\n")
    notes.succeed("deploy")
    notes.store()

    # Only a new swarm has the new address, which other nodes need.
    notes.succeed("teardown", "notes", "--yes")
    notes.succeed("teardown", "edge", "--swarm", "--yes")
    notes.succeed("apply")
    assert [one["Addr"] for one in swarm(notes)["RemoteManagers"]] == [f"{new}:2377"]
    notes.assert_intact(seconds=60)
    assert [one for one in notes.doctor() if one["level"] == "error" or old in str(one)] == []
