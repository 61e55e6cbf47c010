"""The manual's site in Chromium: its search and its colours."""

import os
import subprocess
import threading
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import quote

import pytest
from selenium.webdriver.support.ui import WebDriverWait

from app.tests.test_browser import ARTIFACTS, become, browser
from benchmarks.services.harness import ROOT

pytestmark = pytest.mark.extended

FOUND = """return [...document.querySelectorAll('.md-search-result__item > a:first-child')]
    .map(link => link.pathname.slice(1))"""


@pytest.fixture(scope="module")
def url(tmp_path_factory):
    folder = tmp_path_factory.mktemp("manual")
    environment = {**os.environ, "ARTIFACTS": str(folder)}
    subprocess.run([ROOT / "bin/docs", "site"], env=environment, check=True)
    handler = partial(SimpleHTTPRequestHandler, directory=folder / "site")
    with ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}/"
        server.shutdown()


@pytest.fixture(scope="module")
def chrome(tmp_path_factory):
    driver = browser(tmp_path_factory.mktemp("profile"))
    yield driver
    driver.quit()


@pytest.mark.parametrize(
    ("query", "page"),
    [
        ("restore a file", "using-backups.html"),
        ("rollback", "daily-work.html"),
        ("how do I roll back", "daily-work.html"),
        ("add a node", "nodes.html"),
        ("architecture", "contributing/architecture.html"),
    ],
)
def test_the_search_has_the_right_page_among_the_first_three(chrome, url, query, page):
    become(chrome, "desk", "light")
    chrome.get(f"{url}?q={quote(query)}")
    first = WebDriverWait(chrome, 60).until(lambda _: chrome.execute_script(FOUND))[:3]
    ARTIFACTS.mkdir(parents=True, exist_ok=True)
    chrome.save_screenshot(ARTIFACTS / f"manual-{query.replace(' ', '-')}.png")
    assert page in first
    assert not [other for other in first if other != page and other.startswith("contributing/")]


def wait_for_colours(chrome, scheme):
    script = "return getComputedStyle(document.body).backgroundColor == 'rgb(255, 255, 255)'"
    WebDriverWait(chrome, 10).until(lambda _: chrome.execute_script(script) == (scheme == "light"))


@pytest.mark.parametrize("stored", [None, 1], ids=["a first visit", "dark is stored"])
def test_the_colours_follow_the_system(chrome, url, stored):
    become(chrome, "desk", "dark")
    chrome.get(url)
    chrome.execute_script("localStorage.clear()")
    if stored:
        palette = {"index": stored, "color": {"scheme": "slate"}}
        chrome.execute_script("__md_set('__palette', arguments[0])", palette)
    chrome.refresh()
    wait_for_colours(chrome, "dark")
    become(chrome, "desk", "light")
    wait_for_colours(chrome, "light")
    chrome.get(url + "daily-work.html")
    wait_for_colours(chrome, "light")
    become(chrome, "desk", "dark")
    wait_for_colours(chrome, "dark")
