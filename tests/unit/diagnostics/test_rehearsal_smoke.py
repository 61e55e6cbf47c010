"""A rehearsal's smoke tests, against a server on the loopback that changes its responses."""

import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import (
    rehearsal,
    rehearsal_smoke,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.route_result import (
    RouteResult,
    State,
)


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(self.server.statuses[self.path])
        self.end_headers()


# Each row: the statuses of two smoke tests with the new and the old images, the route's status,
# whether a rollback works, and a part of the result.
REHEARSALS = {
    "both pass": ((200, 200), (200, 200), 200, True, "the smoke test /expenses"),
    "a renamed column": ((200, 200), (200, 500), 200, False, "/expenses fails with production's"),
    "a new page": ((200, 200), (404, 200), 200, None, "/new finds no such page"),
    "a new page hides no failure": ((200, 200), (404, 500), 200, False, "status 500"),
    "no baseline": ((403, 200), (500, 200), 200, None, "/new could not be tried"),
    "the route only redirects": ((200, 200), (200, 200), 302, True, "you can roll back"),
}


@pytest.mark.parametrize("row", REHEARSALS.values(), ids=REHEARSALS)
def test_the_smoke_tests_decide_with_the_routes(monkeypatch, row):
    new, old, status, verdict, words = row
    monkeypatch.setattr(rehearsal_smoke, "SECONDS", 0)
    paths = ("/new", "/expenses")
    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        options = {"addresses": ["127.0.0.1"], "port": server.server_port, "edge": None}
        options["checks"] = [{"name": path, "path": path} for path in paths]
        tests = rehearsal_smoke.SmokeTests(options, lambda: None)
        try:
            server.statuses = dict(zip(paths, new, strict=True))
            tests.note_targets()
            server.statuses = dict(zip(paths, old, strict=True))
            smoke = tests.repeat()
        finally:
            server.shutdown()
    routes = [RouteResult("shop", "web", "https://shop.test/", State.OK, status=status)]
    result = rehearsal.judged(12, {}, [], routes, routes, ["web"], smoke)
    assert (result.can_roll_back, words in "\n".join(result.lines())) == (verdict, True)
