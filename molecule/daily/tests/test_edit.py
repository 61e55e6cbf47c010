"""The application is served over HTTPS, and a deploy ships an edit."""

import pytest

from tests.machines.daily import DOMAIN, STACK

pytestmark = pytest.mark.machines


def test_a_deploy_ships_an_edit_and_a_second_one_restarts_nothing(site):
    site.write("page.txt", "edition-2\n")
    run = site.succeed("deploy")
    assert run.verdicts == {"web": "converged", "edge-relay": "converged"}
    assert len(run.output.splitlines()) <= 12, run.output
    assert f"{STACK} is live at https://{DOMAIN}/" in run.output
    assert f"{STACK}_web: converged" in run.details
    assert site.page() == "edition-2"

    tasks = site.tasks()
    site.succeed("deploy")
    assert site.tasks() == tasks
