"""A deploy releases the edited code, and the image has no file of secrets."""

import pytest

from tests.machines import defaults

pytestmark = pytest.mark.machines


def test_a_plain_stack_releases_its_edits_without_a_tag_and_without_its_dotenv(make_site):
    site = make_site(defaults.PlainSite)
    site.set_up()
    site.write(".dockerignore", ".gitignore\n")
    site.succeed("deploy")
    files = site.node.run(f"docker exec $(docker ps -qf name={site.stack}_web) ls -A /app").split()
    assert "page.txt" in files
    assert ".env" not in files
    assert site.environment()["STRIPE_KEY"] == "made-up-test-key"
    assert site.change_nothing("deploy").changed == 0

    site.write("page.txt", "two")
    site.succeed("deploy")
    assert site.page() == "two"
    assert site.change_nothing("deploy").changed == 0
