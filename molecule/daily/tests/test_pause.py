"""A release of a service with a volume announces its pause, and loses no request."""

import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.pauses import CONCURRENT
from tests.machines.applications import Browser
from tests.machines.cluster import cluster
from tests.machines.daily import COMPOSE, DOMAIN, STACK

pytestmark = pytest.mark.machines

START_SECONDS = 12  # longer than Traefik's own retries
EXPECTED = {"GET": 200, "POST": 403}  # Django rejects a form without a CSRF token


@contextmanager
def clients(site):
    """Send a request of each method every second. Yield (method, status, seconds) afterwards."""
    browser = Browser(DOMAIN, site.node.address, cluster().credentials / "edge_ca.pem")
    ended, sent, results = threading.Event(), [], []

    def request(method):
        started = time.monotonic()
        with closing(browser._connect(DOMAIN, 90)) as connection:
            connection.request(method, "/", b"a=1" if method == "POST" else None)
            return method, connection.getresponse().status, time.monotonic() - started

    def send():
        while not ended.wait(1):
            sent.extend(pool.submit(request, method) for method in EXPECTED)

    with ThreadPoolExecutor(100) as pool:
        sender = pool.submit(send)
        try:
            yield results
        finally:
            ended.set()
            sender.result()
    results += [one.result() for one in sent]


def test_requests_wait_while_a_service_with_a_volume_is_replaced(site, undo):
    undo(site.node.run, f"docker volume rm {STACK}_media || :")
    undo(site.succeed, "deploy")  # which frees the volume
    undo(site.restore)
    site.merge(COMPOSE, {"services": {"web": {"volumes": ["media:/media"]}}})
    site.merge(COMPOSE, {"volumes": {"media": None}})
    site.edit("start.sh", "exec ", f"sleep {START_SECONDS}\nexec ")
    with clients(site) as results:
        run = site.succeed("deploy")
    assert all(text in run.output for text in ("pauses", "volume media", CONCURRENT))
    assert [one for one in results if one[1] != EXPECTED[one[0]]] == []
    assert max(seconds for _method, _status, seconds in results) > START_SECONDS - 1
    spec = cluster().service(f"{STACK}_web")
    assert spec["TaskTemplate"]["ContainerSpec"]["Healthcheck"]["Test"]
    assert spec["UpdateConfig"]["Order"] == "stop-first"

    site.merge(COMPOSE, {"services": {"web": {"deploy": {"labels": {CONCURRENT: "true"}}}}})
    site.write("page.txt", "edition-2\n")
    with clients(site) as results:
        run = site.succeed("deploy")
    assert "pauses" not in run.everything
    assert [one for one in results if one[1] != EXPECTED[one[0]]] == []
    assert max(seconds for _method, _status, seconds in results) < START_SECONDS - 1
