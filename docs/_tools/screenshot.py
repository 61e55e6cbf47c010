"""Takes docs/images/status.png: the status page of the tests' sample cluster, in Chromium."""

import tempfile
from pathlib import Path

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import status_page
from ansible_collections.monsterstack.swarm.tests.unit import status_sample
from app.tests.test_browser import become, browser

ROOT = Path(__file__).resolve().parents[2]
# The top of the page, in CSS pixels.
SIZE = {"width": 1200, "height": 694, "deviceScaleFactor": 1, "mobile": False}


def main() -> None:
    """Renders the page as status.yml does, and saves the picture."""
    template = (ROOT / "playbooks/templates/status.html.j2").read_text(encoding="utf-8")
    view = status_page.make_view(status_sample.well(), "m1", status_sample.NOW)
    with tempfile.TemporaryDirectory() as folder:
        page = Path(folder, "status.html")
        page.write_text(status_page.render(view, template), encoding="utf-8")
        with browser(Path(folder, "profile")) as chrome:
            become(chrome, "desk", "light")
            chrome.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", SIZE)
            chrome.execute_cdp_cmd("Emulation.setScrollbarsHidden", {"hidden": True})
            chrome.get(page.as_uri())
            (ROOT / "docs/images/status.png").write_bytes(chrome.get_screenshot_as_png())


if __name__ == "__main__":
    main()
