"""What the edge costs: HTTPS through it, through HAProxy, and the service without either.

    python -m benchmarks.edge [REQUESTS]

All answer the same 1,000 bytes over 4 connections that stay open, in turn, three times. The service
is an HAProxy, too, so that it is never the slow one. CPU is what the proxy alone used; the best
round counts, since other programs only ever disturb. Run it in the environment of `bin/test
services`.
"""

import socket
import ssl
import sys
import tempfile
from contextlib import ExitStack
from functools import partial
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "collections"))

from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.routes import labels_of
from benchmarks.services.harness import Connection, Load, Process, load, wait_until
from tests.edge.loopback import HOST, SECURE, written

ROUNDS = 3
SERVICE, PEER = 15190, 15191  # ports
COMMON = "defaults\n mode http\n timeout connect 2s\n timeout client 30s\n timeout server 30s\n"


def answers(connect: type[Connection], port: int) -> bool:
    return connect(port).get("/")[0] == 200


def main() -> None:
    requests = int(sys.argv[1]) if len(sys.argv) > 1 else 20_000
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        route = {"host": HOST, "service": "web", "port": SERVICE}
        programs = written(folder, labels_of("shop", [route]).values())
        context = ssl.create_default_context(cadata=programs.ca)

        class Secure(Connection):
            host = HOST

            def wrapped(self, plain: socket.socket) -> socket.socket:
                return context.wrap_socket(plain, server_hostname=HOST)

        (folder / "body").write_bytes(bytes(1000))
        (folder / "service.cfg").write_text(
            f"{COMMON}frontend a\n bind 127.0.0.1:{SERVICE}\n"
            f" http-request return status 200 content-type text/plain file {folder}/body\n"
        )
        (folder / "peer.cfg").write_text(
            f"{COMMON}frontend a\n bind 127.0.0.1:{PEER} ssl crt {folder}/pair.pem\n"
            f" option forwardfor\n default_backend b\nbackend b\n server b 127.0.0.1:{SERVICE}\n"
        )

        def started(*command: str) -> Process:
            process = Process(list(command))
            stack.callback(process.stop)
            return process

        service = started("haproxy", "-db", "-f", f"{folder}/service.cfg")
        # The access log is on, as it is by default; here it goes to a file.
        edge = started(*programs.proxy)
        peer = started("haproxy", "-db", "-f", f"{folder}/peer.cfg")
        contenders = {
            "the service alone, HTTP": (service, SERVICE, Connection),
            "the edge (Traefik)": (edge, SECURE, Secure),
            "HAProxy": (peer, PEER, Secure),
        }
        for _process, port, connect in contenders.values():
            wait_until(partial(answers, connect, port), "the first answer")
        rounds: dict[str, list[Load]] = {name: [] for name in contenders}
        for _round in range(ROUNDS):
            for name, (process, port, connect) in contenders.items():
                rounds[name].append(load(process, port, ["/"] * requests, 4, connect))
    print("| | requests per CPU second | p50 ms | p99 ms |\n|---|---|---|---|")
    for name, runs in rounds.items():
        assert all(set(run.statuses) == {200} for run in runs)
        best = max(run.requests / run.cpu for run in runs)
        p50, p99 = (min(run.percentile(share) for run in runs) * 1000 for share in (0.5, 0.99))
        print(f"| {name} | {best:,.0f} | {p50:.2f} | {p99:.2f} |")


if __name__ == "__main__":
    main()
