"""Headless Chromium, driven through the WebDriver protocol (https://www.w3.org/TR/webdriver2/).

The controller's environment has no Selenium.
"""

import json
import os
import re
import shutil
import subprocess
import tempfile
import urllib.error
import urllib.request
from contextlib import contextmanager

from tests.machines.cluster import until

PATIENCE = 180  # seconds; an application's first page is slow on the lab's machine


@contextmanager
def chromium(domain, address):
    """Yield a browser with an empty profile. It finds `domain` at `address`, and no other name."""
    programs = [shutil.which(name) for name in ("chromium", "chromedriver")]
    assert all(programs), "Install the Debian packages in tests/packages-browser.txt."
    with (
        tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as profile,
        subprocess.Popen([programs[1], "--port=0"], stdout=subprocess.PIPE, text=True) as driver,
    ):
        arguments = [
            "--headless=new",
            "--disable-dev-shm-usage",
            "--disable-gpu",
            "--no-proxy-server",
            "--disable-background-networking",
            f"--host-resolver-rules=MAP {domain} {address}, MAP * ~NOTFOUND",
            f"--user-data-dir={profile}",
            *(["--no-sandbox"] if os.geteuid() == 0 else []),
        ]
        capabilities = {
            "acceptInsecureCerts": True,  # the suite's other clients verify the certificate
            "timeouts": {"implicit": PATIENCE * 1000},
            "goog:chromeOptions": {"binary": programs[0], "args": arguments},
            "goog:loggingPrefs": {"browser": "SEVERE"},
        }
        try:
            ports = (re.search(r"successfully on port (\d+)", line) for line in driver.stdout)
            sessions = f"http://127.0.0.1:{next(filter(None, ports))[1]}/session"
            session = _call(sessions, {"capabilities": {"alwaysMatch": capabilities}})["sessionId"]
            try:
                yield Chromium(f"{sessions}/{session}")
            finally:
                _call(f"{sessions}/{session}", method="DELETE")
        finally:
            driver.terminate()


class Chromium:
    def __init__(self, session):
        self._session = session

    def visit(self, url):
        _call(f"{self._session}/url", {"url": url})

    def url(self):
        return _call(f"{self._session}/url")

    def click(self, selector):
        _call(f"{self._element(selector)}/click", {})

    def type(self, selector, text):
        _call(f"{self._element(selector)}/value", {"text": text})

    def script(self, text):
        return _call(f"{self._session}/execute/sync", {"script": text, "args": []})

    def wait_for(self, text):
        def is_shown():
            page = self.script("return document.body.innerText")
            assert text in page, page
            return True

        until(is_shown, PATIENCE, f"the page shows {text!r}")

    def errors(self):
        """Return the console's errors since the last call, such as a script that did not load."""
        return [entry["message"] for entry in _call(f"{self._session}/se/log", {"type": "browser"})]

    def _element(self, selector):
        found = _call(f"{self._session}/element", {"using": "css selector", "value": selector})
        return f"{self._session}/element/{next(iter(found.values()))}"


def _call(url, body=None, method=None):
    data = None if body is None else json.dumps(body).encode()
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        with opener.open(urllib.request.Request(url, data, method=method), timeout=600) as response:
            return json.load(response)["value"]
    except urllib.error.HTTPError as error:
        raise AssertionError(json.load(error)["value"]["message"]) from None
