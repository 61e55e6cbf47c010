"""A project from another repository shares the cluster, and neither can change the other."""

import pytest

from tests.machines.dry_runs import dry_run
from tests.machines.site import SETTINGS
from tests.machines.team import UPLOADS, Blog


@pytest.fixture
def blog():
    return Blog("blog")


def test_add_makes_the_blog_a_project_once(shop, blog):
    blog.create()
    assert dry_run(shop.change_nothing, "add", "../blog", "blog.test").changed
    assert blog.git("status", "--porcelain", "--ignored") == "!! .env\n"
    shop.change_nothing("add", "../blog", "blog.test", "--public")
    blog.commit("Deploy to the shop's cluster")
    assert shop.change_nothing("add", "../blog", "blog.test", "--public").changed == 0
    assert not blog.git("status", "--porcelain")


def test_a_clone_of_the_blog_deploys_it_with_its_certificate_beside_the_shop(shop, blog, tmp_path):
    tasks = shop.tasks()
    blog.clone(tmp_path / "blog").succeed("deploy")
    assert blog.page() == "Hello from shop"  # the example's text
    assert shop.tasks() == tasks


def test_second_runs_change_nothing_and_keep_both_certificates(shop, blog):
    assert shop.change_nothing("apply").changed == 0
    assert blog.change_nothing("deploy").changed == 0
    assert (shop.files("/data"), blog.page()) == (UPLOADS, "Hello from shop")


def test_the_blogs_apply_is_rejected(blog):
    assert "[project-owner]" in blog.change_nothing("apply", code=2).errors


def test_a_taken_host_name_is_rejected(shop, blog, tmp_path):
    clone = blog.clone(tmp_path / "blog")
    clone.edit(SETTINGS, f'domain: "{blog.domain}"', f"domain: {shop.domain}")
    assert "[project-host]" in clone.change_nothing("deploy", code=2).errors


def test_a_taken_stack_name_is_rejected(shop, tmp_path):
    other = Blog(tmp_path / "blog")
    other.create()
    shop.succeed("add", str(other.folder), "other.test", "--public")
    assert "[project-owner]" in other.change_nothing("deploy", code=2).errors
