"""A release serves its own files from an anonymous volume, and stops where a volume hides them."""

import pytest

from tests.machines.daily import COMPOSE, STACK
from tests.machines.leftovers import remove_volumes

pytestmark = pytest.mark.machines

# The anonymous volume at /app/files/old had this name in earlier versions.
EARLIER = f"{STACK}_web-old-9a1436"
FOLDER = f"$(docker volume inspect --format '{{{{.Mountpoint}}}}' {EARLIER})"
LEAVE = ("--skip-checks", "data-left-behind")


def release(site, edition, *options):
    """Deploy new files for each volume, and return the run and what the site serves."""
    folders = ("built", "static", "old")
    for folder in folders:
        site.write(f"files/{folder}/page.txt", edition)
    run = site.succeed("deploy", *options)
    return run, {folder: site.get(f"/files/{folder}/page.txt").text for folder in folders}


@pytest.fixture
def shop(site):
    """The site with a new anonymous volume, a named one, and an anonymous one that has data."""
    site.node.run(f"docker volume create {EARLIER} && printf data >{FOLDER}/page.txt")
    mounts = ["/app/files/built", "static:/app/files/static", "/app/files/old"]
    site.merge(COMPOSE, {"services": {"web": {"volumes": mounts}}, "volumes": {"static": {}}})
    yield site
    site.restore()
    site.succeed("deploy", *LEAVE)
    remove_volumes(site.node, EARLIER, f"{STACK}_static")


def test_new_files_are_served_or_reported_and_existing_data_stays(shop):
    run, served = release(shop, "1")
    assert served == {"built": "1", "static": "1", "old": "data"}
    assert run.text.count("[volume-hides]") == 1

    shop.write("files/static/page.txt", "2")
    assert shop.run("deploy").code != 0
    run, served = release(shop, "2", "--skip-checks", "volume-hides")
    assert served == {"built": "2", "static": "1", "old": "data"}
    assert run.text.count("[volume-hides]") == 2
    assert "/app/files/static/page.txt" in run.text

    # The warning's remedy for an existing volume deletes nothing.
    shop.merge(COMPOSE, {"services": {"web": {"volumes": ["/app/files/built"]}}})
    assert release(shop, "2", *LEAVE)[1] == {"built": "2", "static": "2", "old": "2"}
    assert shop.node.run(f"cat {FOLDER}/page.txt") == "data"
