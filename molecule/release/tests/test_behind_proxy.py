"""The edge with real peers: an HAProxy outside the swarm, and a gRPC client."""

import shlex

import pytest

from tests.machines.cluster import cluster, until
from tests.machines.routed import request, routes, server
from tests.machines.storage import image, service

pytestmark = [pytest.mark.machines, pytest.mark.scenario("stacks")]

HOST, ADMIN, FORGED = "web.cdn.test", "admin.cdn.test", "203.0.113.7"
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
GRPC_SERVER = """
import grpc, concurrent.futures as futures
upper = grpc.stream_stream_rpc_method_handler(lambda lines, _: (line.upper() for line in lines))
handler = grpc.method_handlers_generic_handler("Greeter", {"Chat": upper})
server = grpc.server(futures.ThreadPoolExecutor(2), [handler])
server.add_insecure_port("0.0.0.0:8000")
server.start()
server.wait_for_termination()
"""
GRPC_CLIENT = """
import grpc, sys
address, host, ca = sys.argv[1:]
options = [("grpc.ssl_target_name_override", host), ("grpc.enable_http_proxy", 0)]
channel = grpc.secure_channel(address, grpc.ssl_channel_credentials(ca.encode()), options)
print(*map(bytes.decode, channel.stream_stream("/Greeter/Chat")(iter([b"a", b"b"]), timeout=20)))
"""


def test_only_a_trusted_proxy_names_the_client(edge, behind, undo):
    manager, (proxy, client) = cluster().managers[0], cluster().workers
    stack = behind("cdn")
    images = {"PROXY_IMAGE": f"{edge}/traefik:3.7", "SOCKET_IMAGE": f"{edge}/debian-haproxy:3.0"}
    stack.variables["edge_env"] = {**images, "TRUSTED_PROXIES": proxy.address}
    admin = {"host": ADMIN, "service": "web", "port": 8000, "allow": [client.address, FORGED]}
    stack.write({"web": server()}, {}, routes=[*routes(stack, "web"), admin])
    stack.succeed(stack="edge")
    stack.succeed()
    start = 'echo "$CONFIG" >/dev/shm/c; exec haproxy -db -f /dev/shm/c'
    config = shlex.quote(f"CONFIG={BALANCER.format(edge=manager.address)}")
    undo(proxy.run, "docker rm --force balancer")
    proxy.run(
        f"docker run --detach --name balancer --network host --env {config}"
        f" {images['SOCKET_IMAGE']} sh -c {shlex.quote(start)}"
    )

    def from_client(url, host):
        headers = f"-H 'Host: {host}' -H 'X-Forwarded-For: {FORGED}'"
        return client.run(f"curl -fsk -m 10 {headers} {url} || :").split()[2:]

    for url in (f"https://{proxy.address}:8443", f"http://{proxy.address}:8080"):
        until(lambda url=url: from_client(url, HOST), 60, "a response")
        assert from_client(url, HOST) == from_client(url, ADMIN) == [client.address]
    forged = {"X-Forwarded-For": FORGED}
    assert request(ADMIN, through=f"{proxy.address}:8443", **forged)[0] == 403
    assert request(ADMIN, **forged)[0] == 403
    status, text, _ = request(HOST, **forged)
    assert (status, FORGED in text) == (200, False)


@pytest.mark.sampled(1, "operations")
def test_grpc_passes_the_edge_and_the_relay(edge, behind):
    stack = behind("shop")
    install = "pip install --no-cache-dir --no-compile grpcio==1.86.1"
    # The lab's Python image lacks the C++ runtime.
    libraries = "/usr/lib/*/libstdc++.so.6 /usr/lib/*/libgcc_s.so.1"
    runtime = f"COPY --from={edge}/debian-postgres:17 {libraries} /usr/lib/"
    (stack.folder / "Dockerfile").write_text(f"FROM {image()}\n{runtime}\nRUN {install}\n")
    command = ["python3", "-c", GRPC_SERVER]
    web = service(on="node.role == worker", image="shop/rpc:1", build=".", command=command)
    stack.write({"web": web}, {}, routes=routes(stack, "web", grpc=True))
    assert stack.succeed().verdicts == {"web": "converged", "edge-relay": "converged"}
    ca = (cluster().credentials / "edge_ca.pem").read_text()
    call = ("-c", GRPC_CLIENT, f"{cluster().managers[0].address}:443", "web.shop.test", ca)
    until(lambda: stack.inside("python3", *call) == "A B\n", 60, "the responses of a stream")
