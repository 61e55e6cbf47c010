"""A folder below a dropped mount is a volume that the service's user can write to."""

import pytest

from tests.machines.one_server import SHORT_WATCH

pytestmark = [pytest.mark.machines, pytest.mark.xdist_group("m1")]


def test_what_a_user_other_than_root_uploads_survives_a_release(new_site):
    site = new_site
    site.edit("Dockerfile", "CMD", "USER nobody\nCMD")
    site.write("uploads/.gitkeep", "")
    site.add_services(web={"volumes": [".:/app"], "deploy": SHORT_WATCH})
    site.set_up()
    site.succeed("deploy")
    site.upload("/app/uploads/a/b.txt", "text")
    site.publish("edition-2")
    site.succeed("deploy")
    assert (site.page(), site.files("/app/uploads/a")) == ("edition-2", {"b.txt": "text"})
    assert site.inside("web", "stat -c %U uploads/a/b.txt") == "nobody"
    site.remove()
