"""What `answer_within` does to a service that stalls once: with each limit, and without one.

    python -m benchmarks.late_answers

The service answers one request at a time and has time to spare: visitors use 40 % of it. It stalls
for two or eight seconds. It sleeps instead of working, so the figures hardly depend on the
computer. Run it in the environment of `bin/test services`.
"""

import sys
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "collections"))

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.secure import Ways
from ansible_collections.monsterstack.swarm.plugins.module_utils.probe import (
    samples as probe_samples,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.probe import sender as probe
from ansible_collections.monsterstack.swarm.plugins.module_utils.probe.samples import Sample
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.routes import labels_of
from benchmarks.services.harness import Process, wait_until
from tests.edge.loopback import HOST, SECURE, written

SERVICE = 15190  # port
RATE = 8  # requests a second
WORK, STALL_AT, WHOLE = 0.05, 3.0, 30.0  # seconds


def measure(limit: str | None, stall: float) -> str:
    """One row of the table."""
    worker = ThreadPoolExecutor(1)
    asked: list[str] = []

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            asked.append(self.path)
            # As most servers do, it also works on requests for which nobody waits any more.
            with suppress(Exception):  # the proxy has stopped waiting, or the round is over
                worker.submit(time.sleep, WORK).result()
                self.send_response(200)
                self.end_headers()

        def log_message(self, *_args: object) -> None: ...

    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        route = {"host": HOST, "service": "web", "port": SERVICE, "answer_within": limit}
        programs = written(folder, labels_of("shop", [route]).values())
        server = stack.enter_context(ThreadingHTTPServer(("127.0.0.1", SERVICE), Handler))
        threading.Thread(target=server.serve_forever).start()
        stack.callback(server.shutdown)
        stack.callback(worker.shutdown, cancel_futures=True)
        stack.callback(Process(programs.proxy).stop)
        edge = f"https://127.0.0.1:{SECURE}"
        ways = Ways(0, {"addresses": [], "host": HOST, "ca": programs.ca})
        visitors = probe.Visitors(ways, {}, timeout=15)
        stack.callback(visitors.close)
        wait_until(lambda: visitors.shoot(probe.Shot(0, edge, False)).kind == "ok", "an answer")
        asked.clear()
        threading.Timer(STALL_AT, worker.submit, (time.sleep, stall)).start()
        samples: list[Sample] = []
        probe.run(
            probe.schedule(RATE, WHOLE, [edge]), visitors.shoot, samples.append, lambda: False
        )
    report = probe_samples.summarise(samples)
    cells = (report["requests"], report["failed"], report["longest_gap"], len(asked))
    return f"| {stall:g} | {limit or 'none'} | {' | '.join(map(str, cells))} |"


def main() -> None:
    print(
        "| stall, s | `answer_within` | requests | lost | longest gap, s | the service was asked |"
    )
    print("|---|---|---|---|---|---|")
    for stall in (2.0, 8.0):
        for limit in ("1s", "2s", "5s", None):
            print(measure(limit, stall), flush=True)


if __name__ == "__main__":
    main()
