"""A routed Compose service needs neither `deploy` nor a health check for a safe update."""

import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.machines.cluster import until
from tests.machines.kiosk import HOST
from tests.machines.storage import image
from tests.machines.visitors import ask

pytestmark = pytest.mark.machines

PATH = "/composed/version"
ROUTE = {"host": HOST, "path": "/composed", "strip_path": True, "service": "web", "port": 8000}
# The start takes longer than the edge retries a request.
SERVE = "sleep 15; cd /srv; echo {} >version; exec python3 -m http.server"


def test_a_slow_start_and_a_bad_release_lose_no_request(make_stack):
    stack = make_stack("composed")

    def release(script, playbook="rolling_update.yml"):
        web = {"image": image(), "init": True, "command": ["sh", "-c", script]}
        stack.write({"web": web}, {}, dialect="compose", routes=[ROUTE])
        return stack.run(playbook)

    first = release(SERVE.format(1), "site.yml")
    assert first.code == 0, first.output
    until(lambda: ask(path=PATH).read() == b"1\n", 60, "the first version")
    bodies = set()
    with ThreadPoolExecutor(1) as pool:
        good, bad = (pool.submit(release, script) for script in (SERVE.format(2), "exit 1"))
        while not bad.done():
            bodies.add(ask(path=PATH).read())
            time.sleep(0.2)
    assert good.result().code == 0, good.result().output
    assert bad.result().verdicts["web"] == "rolled_back", bad.result().output
    assert bodies == {b"1\n", b"2\n"}
    assert ask(path=PATH).read() == b"2\n"
