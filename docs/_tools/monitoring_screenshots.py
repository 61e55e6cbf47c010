"""Takes docs/images/prometheus-*.png from a lab that runs the stacks edge and monitoring."""

import argparse
import base64
from pathlib import Path
from urllib.parse import urlencode

from selenium import webdriver
from selenium.webdriver.common.by import By
from selenium.webdriver.support.wait import WebDriverWait

from app.tests.test_browser import program

ROOT = Path(__file__).resolve().parents[2]
MEMORY = 'sum by (stack) (container_memory_working_set_bytes{stack!=""})'
# Name: path in the web interface of Debian's Prometheus, the element to wait for, and the height.
PAGES = {
    "alerts": ("alerts", ".alert_header", 620),
    "graph": (
        "graph?" + urlencode({"g0.expr": MEMORY, "g0.range_input": "15m", "g0.tab": 0}),
        ".graph svg path",
        800,
    ),
}


def main() -> None:
    """The defaults are those of `bin/demo monitoring`."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--address", default="198.18.0.11", help="a node of the edge")
    parser.add_argument("--domain", default="localhost")
    parser.add_argument("--credentials", type=Path, default=ROOT / "inventory/credentials/lab")
    given = parser.parse_args()
    password = (given.credentials / "monitoring.prometheus_password").read_text().strip()
    login = base64.b64encode(f"admin:{password}".encode()).decode()

    options = webdriver.ChromeOptions()
    options.accept_insecure_certs = True  # the lab's private CA
    for flag in (
        "--headless=new",
        "--no-sandbox",
        "--no-proxy-server",
        "--hide-scrollbars",
        f"--host-resolver-rules=MAP prometheus.{given.domain} {given.address}, MAP * ~NOTFOUND",
    ):
        options.add_argument(flag)
    service = webdriver.ChromeService(program("chromedriver", "chromium-driver"))
    with webdriver.Chrome(options, service) as chrome:
        chrome.execute_cdp_cmd("Network.enable", {})
        chrome.execute_cdp_cmd(
            "Network.setExtraHTTPHeaders", {"headers": {"Authorization": f"Basic {login}"}}
        )
        for name, (path, element, height) in PAGES.items():
            size = {"width": 1100, "height": height, "deviceScaleFactor": 1, "mobile": False}
            chrome.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", size)
            chrome.get(f"https://prometheus.{given.domain}/classic/{path}")
            wait_for(chrome, element)
            (ROOT / f"docs/images/prometheus-{name}.png").write_bytes(
                chrome.get_screenshot_as_png()
            )


def wait_for(chrome: webdriver.Chrome, element: str) -> None:
    WebDriverWait(chrome, 60).until(lambda page: page.find_elements(By.CSS_SELECTOR, element))


if __name__ == "__main__":
    main()
