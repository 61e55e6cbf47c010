"""A node that learns of a task's stop from gossip's full exchange sends it no new connections."""

import shlex
import socket

import pytest

from tests.machines.cluster import cluster, until
from tests.machines.storage import image

pytestmark = [pytest.mark.machines, pytest.mark.scenario("stack-files")]

NAME, PORT = "missed-stop", 8094
SERVER = """
import signal, socket
state = [b"serving"]
signal.signal(signal.SIGTERM, lambda *_: state.append(b"stopping"))
listener = socket.create_server(("", 80))
while True:
    with listener.accept()[0] as connection:
        connection.sendall(socket.gethostname().encode() + b" " + state[-1])
"""
# The rule drops endpoint records by their length, and lets the engines' shorter pings through.
DROP_RECORDS = "INPUT -p udp --dport 7946 -m u32 --u32 '0&0xFFFF=270:65535' -j DROP"


def responses(node):
    found = set()
    for _ in range(6):
        with socket.create_connection((node.address, PORT), 5) as connection:
            found.add(connection.recv(99).decode())
    return found


def test_a_stopping_task_gets_no_connections_although_its_update_was_lost(undo):
    manager, home, node = (cluster().node(name) for name in ("m1", "w1", "w2"))
    containers = f"$(docker ps -qf label=com.docker.swarm.service.name={NAME})"
    undo(home.run, f"docker kill {containers} || :")
    undo(manager.run, f"docker service rm {NAME}")
    manager.run(
        f"docker service create -d --name {NAME} --replicas 2 -p {PORT}:80 --stop-grace-period 10m"
        f" --constraint node.hostname=={home.name} {image()} python3 -c {shlex.quote(SERVER)}"
    )
    until(lambda: len(responses(node)) == 2, 120, "both tasks")

    node.run(f"iptables -I {DROP_RECORDS}")
    undo(node.run, f"iptables -D {DROP_RECORDS}")
    manager.run(f"docker service scale -d {NAME}=1")
    until(lambda: len(responses(node)) == 1, 180, "only one task that gets connections")
    assert [response.split()[1] for response in responses(node)] == ["serving"]
    assert len(home.run(f"echo {containers}").split()) == 2
