"""Idle TCP connections last, between services and through a published port."""

import json
import time

import pytest

from tests.machines.cluster import cluster, until
from tests.machines.storage import service

pytestmark = [pytest.mark.machines, pytest.mark.scenario("stack-files")]

PORT = 8093
DEFAULT = 10800
UNIT = "monsterstack-swarm-idle-timeout"
# Neither side turns keepalive on.
ECHO = """
import socketserver
class Echo(socketserver.BaseRequestHandler):
    def handle(self):
        while data := self.request.recv(99):
            self.request.sendall(data)
socketserver.ThreadingTCPServer(("", 5432), Echo).serve_forever()
"""
POOL = """
import json, socket, sys, time
def works(link):
    try:
        link.sendall(b"works")
        return link.recv(99) == b"works"
    except OSError:
        return False
places = {"service": ("db", 5432), "published": (sys.argv[2], int(sys.argv[3]))}
links = {name: socket.create_connection(place, 15) for name, place in places.items()}
assert all(map(works, links.values()))
time.sleep(int(sys.argv[1]))
print(json.dumps({name: works(link) for name, link in links.items()}))
"""
# IP_VS_SO_GET_TIMEOUT gives the timeouts of TCP, FIN and UDP.
READ = (
    "import socket, struct, sys;"
    " print(sys.argv[1], struct.unpack('3i', socket.socket().getsockopt(0, 1158, 12))[0])"
)


def timeouts(node):
    """The kernel's TCP timeout in each of a node's load balancers, by namespace."""
    listed = node.in_namespaces("ingress_sbox lb_*", f'python3 -ISc "{READ}" $n')
    return {name: int(seconds) for name, seconds in map(str.split, listed.splitlines())}


def expect(node, seconds):
    until(lambda: set(timeouts(node).values()) == {seconds}, 30, f"{seconds} s on {node.name}")


def deploy(stack):
    """The client's node, which is also the one whose load balancers carry both connections."""
    db = service(command=["python3", "-c", ECHO], ports=[f"{PORT}:5432"], on="node.hostname == w1")
    app = service(on="node.hostname == w2", environment={"POOL": POOL})
    stack.write({"db": db, "app": app}, {}, public_ports={"db": [5432]})
    stack.succeed("rolling_update.yml")
    until(lambda: all(survive(stack, 0).values()), 60, "both connections")
    return cluster().node("w2")


def survive(stack, seconds):
    """Whether each of the two connections works after so many idle seconds."""
    node = cluster().node("w2")
    task = f"$(docker ps -qf label=com.docker.swarm.service.name={stack.name}_app)"
    pool = f"""sh -c 'python3 -c "$POOL" {seconds} {node.address} {PORT}'"""
    return json.loads(node.run(f"docker exec {task} {pool}", seconds + 120))


def apply(*flags, **variables):
    run = cluster().playbook(
        "site.yml", "--tags=docker_engine", *flags, "-e", json.dumps(variables)
    )
    assert run.code == 0, run.output
    return run


def test_the_timeout_reaches_new_networks_and_decides_on_idle_connections(make_stack, undo):
    stack, earlier = make_stack("idle"), timeouts(cluster().node("w2"))
    node = deploy(stack)
    assert timeouts(node).keys() - earlier.keys(), "the stack's network has a new load balancer"
    expect(node, DEFAULT)
    assert survive(stack, 10) == {"service": True, "published": True}

    tasks, started = cluster().stack_tasks(stack.name), node.run("cat /run/docker.pid")
    undo(apply)
    # Only there: the other nodes' connections are not the test's to reset.
    apply(docker_engine_idle_timeout=f"{{{{ 3 if inventory_hostname == 'w2' else {DEFAULT} }}}}")
    expect(node, 3)
    assert survive(stack, 10) == {"service": False, "published": False}
    assert (cluster().stack_tasks(stack.name), node.run("cat /run/docker.pid")) == (tasks, started)


@pytest.mark.sampled(1, "operations")
def test_zero_removes_the_service_and_restores_the_kernels_timeout(undo):
    node = cluster().node("w2")
    off = {
        "docker_engine_idle_timeout": f"{{{{ 0 if inventory_hostname == 'w2' else {DEFAULT} }}}}"
    }
    undo(apply)
    assert apply("--check", **off).changed > 0
    expect(node, DEFAULT)
    apply(**off)
    expect(node, 900)
    assert not node.run(f"find /etc/systemd /usr/local/lib /run -maxdepth 3 -name '{UNIT}*'")
    assert apply(**off).changed == 0


@pytest.mark.sampled(0)
def test_connections_last_for_an_hour(make_stack):
    stack = make_stack("hour")
    deploy(stack)
    began = time.monotonic()
    assert survive(stack, 3660) == {"service": True, "published": True}
    assert time.monotonic() - began > 3660


@pytest.mark.sampled(1, "operations")
def test_the_timeout_survives_a_reboot():
    node, boot_id = cluster().node("w2"), "cat /proc/sys/kernel/random/boot_id"
    before = node.run(boot_id)
    run = cluster().playbook("playbooks/maintenance.yml", "-e", "do=reboot", "-e", "node=w2")
    assert run.code == 0, run.output
    assert node.run(boot_id) != before
    expect(node, DEFAULT)
