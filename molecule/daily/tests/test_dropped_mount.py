"""The folders of a dropped mount are volumes that the service's user can write to."""

import pytest

from tests.machines.daily import COMPOSE, STACK
from tests.machines.leftovers import remove_volumes

pytestmark = pytest.mark.machines


@pytest.fixture
def shop(site):
    """The site as nobody, with `.:/app`. The image has uploads/, and lacks media/."""
    site.edit("Dockerfile", "EXPOSE", "USER nobody\nEXPOSE")
    site.write("uploads/.gitkeep", "")
    site.write("shop/storage.py", 'MEDIA_ROOT = "/app/media"\n')
    site.merge(COMPOSE, {"services": {"web": {"volumes": [".:/app"]}}})
    (site.folder / f"stacks/{STACK}/compose.server.yml").unlink()
    site.succeed("init", ".")
    yield site
    site.restore()
    site.succeed("deploy", "--skip-checks", "data-left-behind,data-abandoned")
    remove_volumes(site.node, f"{STACK}_dir-uploads", f"{STACK}_dir-media")


def in_web(site, command):
    container = f"$(docker ps -q -f label=com.docker.swarm.service.name={STACK}_web)"
    return site.node.run(f"docker exec {container} sh -ec '{command}'")


def test_what_the_user_writes_survives_a_release(shop):
    shop.succeed("deploy")
    in_web(shop, "id -un >uploads/a; mkdir media/b; id -un >media/b/a")
    shop.write("page.txt", "edition-2")
    shop.succeed("deploy")
    assert shop.page() == "edition-2"
    assert in_web(shop, "cat uploads/a media/b/a").split() == ["nobody", "nobody"]
