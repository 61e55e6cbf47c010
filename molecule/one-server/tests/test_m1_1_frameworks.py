"""A framework's default project goes from `init` to an open site, with one round of corrections."""

import re
import shlex
from pathlib import Path

import pytest

from tests.machines.applications import first
from tests.machines.command import warnings_in
from tests.machines.one_server import Next, Rails, Wagtail
from tests.machines.site import response

pytestmark = [pytest.mark.machines, pytest.mark.xdist_group("m1")]


def deploy_without_findings(site):
    run = site.succeed("deploy")
    assert warnings_in(run.everything) == []
    assert "A browser meets" not in run.output
    release = site.outcome(run)
    assert (release["verdict"], release["private"]) == ("converged", True)
    assert [(route["state"], route["status"]) for route in release["routes"]] == [("ok", 200)]


def open_without_a_restart(site):
    tasks = site.tasks()
    assert site.release("open")["private"] is False
    assert (site.is_marked_private(), site.tasks()) == (False, tasks)
    site.assert_shows("edition-1")


@pytest.mark.parametrize("kind", [Next, Rails])
def test_a_default_project_needs_no_correction(new_site):
    site = new_site
    assert site.init().code == 0
    deploy_without_findings(site)
    site.assert_private()
    site.submit_form(site.link())
    open_without_a_restart(site)
    site.remove()


@pytest.mark.parametrize("kind", [Wagtail])
class TestWagtailBehindItsOwnNginx:
    def test_the_first_release_hides_the_debug_page_and_names_all_corrections(self, new_site):
        site = new_site
        assert site.init().code == 0
        code, output = site.in_terminal("deploy", answers=["n"])
        assert (code, output.count("Import that data?")) == (2, 1), output
        assert "Django's debug page" in output
        assert "refuses a browser's Origin" in output
        assert "DEBUG" not in response(site.browser(), "/no-such-page/")[1]

        advice = re.search(r"(/\S+):(\d+): .* Write `(.*)`\. \[route-scheme\]", output)
        lines = Path(advice[1]).read_text().splitlines()
        lines[int(advice[2]) - 1] = advice[3]
        Path(advice[1]).write_text("\n".join(lines))
        site.succeed(*shlex.split(first(r"Run: monsterstack (env set .*)", output)))
        site.commit("Make the corrections")

    def test_the_corrected_site_takes_a_login_and_keeps_its_users_upload(self, site):
        site.inside("web", "sh -c 'echo uploaded >media/new.txt'")
        deploy_without_findings(site)
        site.assert_private("/admin/login/", "/app/", "/media/new.txt")
        link = site.link()
        site.submit_form(link)
        guest = site.guest(link)
        assert response(guest, "/media/new.txt") == (200, "uploaded\n")
        assert response(guest, site.UPLOAD)[0] == 404  # its import was declined

    def test_the_open_site_never_returns_to_its_debug_page(self, site):
        open_without_a_restart(site)
        assert "shows a debug page" in site.change_nothing("rollback", "1", code=2).errors
        status, text = response(site.browser(), "/no-such-page/")
        assert (status, "DEBUG" in text) == (404, False)
        site.remove()
