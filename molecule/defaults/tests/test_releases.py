"""An ordinary application passes the safe defaults in silence."""

import pytest

pytestmark = pytest.mark.machines


def test_an_ordinary_site_is_released_and_rolled_back_without_a_warning(site):
    site.set_up()
    runs = [site.succeed("deploy")]
    site.write("page.txt", "two")
    site.commit("Edit the page")
    runs.append(site.succeed("deploy"))
    assert site.page() == "two"
    assert site.change_nothing("deploy").changed == 0
    runs.append(site.succeed("rollback"))
    assert site.page() == "one"
    assert not [run.output for run in runs if "WARNING" in run.output]
