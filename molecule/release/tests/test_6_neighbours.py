"""Two stacks behind one edge do not meet, and only a trusted proxy may name a client."""

import http.client
import json
import shlex
import ssl

import pytest

from tests.machines.cluster import cluster, until
from tests.machines.storage import Stack, image, service
from tests.machines.tiny import IS_UP

pytestmark = [pytest.mark.machines, pytest.mark.read_only]

PUBLIC, GUARDED, STICKY = "web.staging.test", "web.prod.test", "api.staging.test"
FORGED = "203.0.113.7"
# It responds with its service, its task, and the client's address.
SERVER = """
import http.server, os, socket
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        client = self.headers.get("X-Forwarded-For", "")
        self.wfile.write(" ".join([os.environ["WHO"], socket.gethostname(), client]).encode())
server = http.server.ThreadingHTTPServer(("", 8000), Page)
open("/tmp/up", "w").close()
server.serve_forever()
"""
CALLER = """
import sys, urllib.request
def ask(name):
    try:
        return urllib.request.urlopen(f"http://{name}:8000", timeout=2).read().split()[0].decode()
    except OSError:
        return "nobody"
print(*{ask(sys.argv[1]) for _ in range(int(sys.argv[2]))})
"""
BALANCER = """
defaults
  timeout connect 5s
  timeout client 20s
  timeout server 20s
listen passes-tcp-on
  bind :8443
  server edge {edge}:443 send-proxy-v2
listen has-ended-tls
  mode http
  bind :8080
  option forwardfor
  http-request set-header X-Forwarded-Proto https
  server edge {edge}:80
"""


def server(replicas=1):
    who = {"WHO": "{{.Service.Name}}"}
    body = service(command=["python3", "-c", SERVER], healthcheck=IS_UP, environment=who)
    body["deploy"]["replicas"] = replicas
    return body


def route(host, **more):
    return {"host": host, "service": host.partition(".")[0], "port": 8000, **more}


def mirrored(name):
    return f"{image().partition('/')[0]}/{name}"


def request(host, through="", **headers):
    """Return the status, text and cookie of a request through the edge."""
    address, context = through or cluster().managers[0].address, ssl._create_unverified_context()
    connection = http.client.HTTPSConnection(address, context=context, timeout=10)
    try:
        connection.request("GET", "/", headers={"Host": host, **headers})
        response = connection.getresponse()
        return response.status, response.read().decode(), response.getheader("Set-Cookie")
    finally:
        connection.close()


def reached(stack, name, count=20):
    """Return the services that respond to the stack's `web` under a name."""
    return set(stack.inside("python3", "-c", CALLER, name, str(count)).split())


@pytest.fixture(scope="module")
def stacks(tmp_path_factory):
    """prod and staging, which one run has released with the edge. The edge trusts w1 as a proxy."""
    folder, (proxy, client) = tmp_path_factory.mktemp("neighbours"), cluster().workers
    prod, staging, edge = (Stack(folder, name) for name in ("prod", "staging", "edge"))
    edge.folder.rmdir()
    guarded = route(GUARDED, allow=[client.address, FORGED])
    prod.write({"web": server(), "api": server()}, {}, routes=[guarded])
    routes = [route(PUBLIC), route(STICKY, sticky=True)]
    staging.write({"web": server(), "api": server(replicas=2)}, {}, routes=routes)
    variables = {
        "stacks": ["prod", "staging", "edge"],
        "stacks_dir": str(prod.folder.parent),
        "edge_env": {
            "PROXY_IMAGE": mirrored("traefik:3.7"),
            "SOCKET_IMAGE": mirrored("debian-haproxy:3.0"),
            "PYTHON_IMAGE": image(),
            "TRUSTED_PROXIES": proxy.address,
        },
    }
    try:
        run = cluster().playbook("site.yml", "-e", json.dumps(variables))
        assert run.code == 0, run.output
        until(lambda: request(PUBLIC)[1].startswith("staging_web"), 60, "staging's route")
        until(lambda: request(GUARDED)[0] == 403, 30, "the route of prod")
        yield prod, staging
    finally:
        for stack in (prod, staging, edge):
            stack.remove()


def test_a_short_name_stays_in_its_stack_and_a_neighbour_cannot_pass_the_edge(stacks):
    prod, staging = stacks
    assert reached(prod, "api") == {"prod_api"}
    assert reached(staging, "api") == {"staging_api"}
    for name in ("prod_web", "prod_api", "prod_edge-relay"):
        assert reached(staging, name, 1) == {"nobody"}


@pytest.mark.usefixtures("stacks")
def test_a_cookie_keeps_a_client_on_its_task():
    until(lambda: len({request(STICKY)[1] for _ in range(8)}) == 2, 30, "both tasks")
    _, task, cookie = request(STICKY)
    assert {request(STICKY, Cookie=cookie.partition(";")[0])[1] for _ in range(8)} == {task}


@pytest.mark.usefixtures("stacks")
def test_only_a_trusted_proxy_names_the_client(undo):
    manager, (proxy, client) = cluster().managers[0], cluster().workers
    start = 'echo "$CONFIG" >/dev/shm/c; exec haproxy -db -f /dev/shm/c'
    config = shlex.quote(f"CONFIG={BALANCER.format(edge=manager.address)}")
    undo(proxy.run, "docker rm --force balancer")
    proxy.run(
        f"docker run --detach --name balancer --network host --env {config}"
        f" {mirrored('debian-haproxy:3.0')} sh -c {shlex.quote(start)}"
    )

    def from_client(url, host):
        headers = f"-H 'Host: {host}' -H 'X-Forwarded-For: {FORGED}'"
        return client.run(f"curl -fsk -m 10 {headers} {url} || :").split()[2:]

    for url in (f"https://{proxy.address}:8443", f"http://{proxy.address}:8080"):
        until(lambda url=url: from_client(url, PUBLIC), 60, "a response")
        assert from_client(url, PUBLIC) == from_client(url, GUARDED) == [client.address]
    forged = {"X-Forwarded-For": FORGED}
    assert request(GUARDED, through=f"{proxy.address}:8443", **forged)[0] == 403
    assert request(GUARDED, **forged)[0] == 403
    status, text, _ = request(PUBLIC, **forged)
    assert (status, FORGED in text) == (200, False)
