"""What a visitor sees in Chromium after an outage, a step back, or an unusual input."""

from contextlib import ExitStack

import pytest
from selenium.webdriver.common.by import By
from selenium.webdriver.common.keys import Keys
from selenium.webdriver.support.ui import WebDriverWait

from benchmarks.services.harness import running

from .conftest import Redis, environment
from .test_browser import (
    ARTIFACTS,
    CONTRAST,
    DEVICES,
    become,
    browser,
    complaints,
    greeted,
    pictures_are_there,
    screenshot,
)

pytestmark = pytest.mark.extended


@pytest.fixture(scope="module")
def chrome(tmp_path_factory):
    """A browser that sends `Accept-Language: en-GB,fr;q=0.5`."""
    driver = browser(tmp_path_factory.mktemp("profile"))
    driver.execute_cdp_cmd("Network.enable", {})
    headers = {"Accept-Language": "en-GB,fr;q=0.5"}
    driver.execute_cdp_cmd("Network.setExtraHTTPHeaders", {"headers": headers})
    yield driver
    driver.quit()


@pytest.fixture(scope="module")
def url(tmp_path_factory, imagebackend):
    with ExitStack() as stack:
        redis = Redis(tmp_path_factory.mktemp("redis"))
        stack.callback(redis.stop)
        app = stack.enter_context(running("app", environment(redis.port, imagebackend.port)))
        yield f"http://127.0.0.1:{app.port}/"


def submit(chrome, text):
    """Paste a text over the field's content, and press Enter."""
    field = chrome.find_element(By.ID, "name")
    field.clear()
    field.click()
    chrome.execute_cdp_cmd("Input.insertText", {"text": text})
    field.send_keys(Keys.ENTER)


def alerts(chrome):
    return " ".join(alert.text for alert in chrome.find_elements(By.CSS_SELECTOR, "[role=alert]"))


def assert_readable(chrome, name):
    for device, scheme in (("phone", "dark"), ("desk", "light")):
        become(chrome, device, scheme)
        screenshot(chrome, device, ARTIFACTS / f"{name}-{device}.png")
        width = chrome.execute_script("return document.documentElement.scrollWidth")
        assert width <= DEVICES[device][0]
        assert chrome.execute_script(CONTRAST) == []


@pytest.mark.parametrize("stopped", ["Redis", "imagebackend", "Redis-imagebackend"])
def test_a_reload_names_the_stopped_service_and_offers_nothing_broken(chrome, tmp_path, stopped):
    with ExitStack() as stack:
        redis = Redis(tmp_path)
        stack.callback(redis.stop)
        backend = stack.enter_context(running("imagebackend"))
        app = stack.enter_context(running("app", environment(redis.port, backend.port)))
        chrome.get(f"http://127.0.0.1:{app.port}/?name=Ada")
        pictures_are_there(chrome)
        assert alerts(chrome) == ""
        app.get("/?name=Grace")  # she is in the gallery, and her small picture is in no cache
        services = {"Redis": redis, "imagebackend": backend}
        for name in stopped.split("-"):
            services[name].stop()
        complaints(chrome)
        chrome.refresh()
        assert [name for name in services if name in alerts(chrome)] == stopped.split("-")
        pictures_are_there(chrome)
        assert chrome.find_element(By.CSS_SELECTOR, "img.large").is_displayed()
        links = chrome.find_elements(By.CSS_SELECTOR, "a[download]")
        statuses = [app.get(link.get_dom_attribute("href")).status for link in links]
        assert statuses == ([200] * 3 if stopped == "Redis" else [])
        assert complaints(chrome) == []
        assert_readable(chrome, f"without-{stopped}")


def test_back_and_forward_show_each_monster(chrome, url):
    chrome.get(url)
    for name in ("Ada", "Grace"):
        submit(chrome, name)
        greeted(chrome, name)
    chrome.back()
    greeted(chrome, "Ada")
    pictures_are_there(chrome)
    chrome.forward()
    greeted(chrome, "Grace")


@pytest.mark.parametrize(
    ("label", "name"), [("emoji", "Ana 👩\u200d💻"), ("persian", "گل\u200cچین")]
)
def test_a_name_keeps_its_joiner(chrome, url, label, name):
    chrome.get(url)
    submit(chrome, name)
    greeted(chrome, name[:3])
    assert chrome.find_element(By.CSS_SELECTOR, "h2 strong").get_property("textContent") == name
    assert chrome.find_element(By.ID, "name").get_property("value") == name
    screenshot(chrome, "desk", ARTIFACTS / f"name-{label}.png")


@pytest.mark.parametrize("text", ["x" * 500, "語" * 5000], ids=["500 letters", "5000 kanji"])
def test_a_long_paste_gets_a_message(chrome, url, text):
    chrome.get(url)
    submit(chrome, text)
    WebDriverWait(chrome, 10).until(lambda _: "64 characters at most" in alerts(chrome))
    assert chrome.find_element(By.ID, "name").get_property("value").startswith(text[:500])
    assert_readable(chrome, f"paste-{len(text)}")


@pytest.mark.parametrize(
    ("path", "status", "words"),
    [("monstre", 404, "no page at this address"), ("monster/a?size=1", 400, "from 12 to 1024")],
)
def test_a_mistyped_address_gets_a_page_that_leads_home(chrome, url, path, status, words):
    chrome.get(url + path)
    assert words in chrome.find_element(By.TAG_NAME, "main").text
    assert_readable(chrome, f"error-{status}")
    chrome.find_element(By.TAG_NAME, "a").click()
    greeted(chrome, "John Doe")


def test_a_mistyped_address_of_the_imagebackend_gets_a_page(chrome, imagebackend):
    chrome.get(f"http://127.0.0.1:{imagebackend.port}/shet")
    assert chrome.find_element(By.TAG_NAME, "h1").text == "Not Found"


def test_british_english_wins_against_less_wanted_french(chrome, url):
    chrome.get(url)
    assert chrome.find_element(By.TAG_NAME, "label").text == "Your name"
