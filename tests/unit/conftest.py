"""Fixtures for all unit tests, and the selection of bin/test quick."""

import os
import sys
import threading
from collections.abc import Iterator
from http.server import ThreadingHTTPServer

import pytest

from tests.unit.playing import PROJECT


@pytest.fixture(scope="session", autouse=True)
def _startup_cache(request: pytest.FixtureRequest) -> Iterator[None]:
    """Load tests/startup into each Ansible process, unless pytest's cache is turned off."""
    with pytest.MonkeyPatch.context() as patch:
        if cache := getattr(request.config, "cache", None):
            patch.setenv("STARTUP_CACHE", str(cache.mkdir("startup")))
            patch.setenv("PYTHONPATH", str(PROJECT / "tests/startup"), prepend=os.pathsep)
        yield


@pytest.fixture
def port(request: pytest.FixtureRequest) -> Iterator[int]:
    """Serve the test file's handler `Page` on loopback, and return the port."""
    with ThreadingHTTPServer(("127.0.0.1", 0), request.module.Page) as server:
        thread = threading.Thread(target=server.serve_forever, args=(0.01,))
        thread.start()
        yield server.server_port
        server.shutdown()
        thread.join()


def _skip_ansible(event, arguments):
    """Skip the running test when it starts one of Ansible's programs."""
    if event != "subprocess.Popen":
        return
    program, words = os.path.basename(os.fsdecode(arguments[0])), arguments[1]
    if program.startswith("ansible") or ("ansible" in words and "playbook" in words):
        pytest.skip("it starts Ansible, which bin/test quick leaves to bin/test unit")


if os.environ.get("QUICK_TESTS"):
    sys.addaudithook(_skip_ansible)
