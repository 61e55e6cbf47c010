"""A framework's default project goes from `init` to an open site, with one round of corrections."""

import re
import shlex
from pathlib import Path

import pytest

from tests.machines.applications import first
from tests.machines.cluster import cluster
from tests.machines.command import warnings_in
from tests.machines.one_server import Next, Rails, Wagtail, response

pytestmark = pytest.mark.machines


def deploy_without_findings(site):
    """Return the release's number."""
    run = site.succeed("deploy")
    assert warnings_in(run.everything) == []
    assert "A browser meets" not in run.output
    release = site.outcome(run)
    assert (release["verdict"], release["private"]) == ("converged", True)
    assert [(route["state"], route["status"]) for route in release["routes"]] == [("ok", 200)]
    return release["number"]


def release_again_and_open(site):
    site.publish("edition-2")
    deploy_without_findings(site)
    site.assert_private()
    site.assert_shows("edition-2", site.guest())

    assert site.release("open")["private"] is False
    site.assert_shows("edition-2")


def roll_back(site, number):
    assert site.release("rollback", str(number))["private"] is False
    site.assert_shows("edition-1")


@pytest.mark.parametrize("kind", [Next, Rails])
def test_a_default_project_needs_no_correction(make_site, kind):
    site = make_site(kind)
    assert site.init().code == 0
    assert deploy_without_findings(site) == 1
    site.assert_private()
    site.submit_form()
    release_again_and_open(site)
    roll_back(site, 1)


def test_wagtail_behind_its_own_nginx_needs_one_round_of_corrections(make_site):
    site = make_site(Wagtail)
    assert site.init().code == 0
    code, output = site.in_terminal("deploy", answers=["n"])
    assert (code, output.count("Import that data?")) == (2, 1), output
    assert "Django's debug page" in output
    assert "refuses a browser's Origin" in output
    assert "DEBUG" not in response(site.stranger(), "/no-such-page/")[1]

    advice = re.search(r"(/\S+):(\d+): .* Write `(.*)`\. \[route-scheme\]", output)
    lines = Path(advice[1]).read_text().splitlines()
    lines[int(advice[2]) - 1] = advice[3]
    Path(advice[1]).write_text("\n".join(lines))
    site.succeed(*shlex.split(first(r"Run: monsterstack (env set .*)", output)))
    site.commit("Make the corrections")

    corrected = deploy_without_findings(site)
    site.assert_private("/admin/login/", "/app/")
    site.submit_form()
    database = cluster().service(f"{site.stack}_db")["TaskTemplate"]
    release_again_and_open(site)
    assert cluster().service(f"{site.stack}_db")["TaskTemplate"] == database

    site.succeed("exec", "web", "--", "sh", "-c", "echo uploaded >media/new.txt")
    assert "shows a debug page" in site.change_nothing("rollback", "1", code=2).errors
    roll_back(site, corrected)
    assert response(site.stranger(), "/media/new.txt") == (200, "uploaded\n")
    assert response(site.stranger(), site.UPLOAD)[0] == 404
    status, text = response(site.stranger(), "/no-such-page/")
    assert (status, "DEBUG" in text) == (404, False)
