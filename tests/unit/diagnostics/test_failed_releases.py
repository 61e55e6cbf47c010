"""The doctor reports a failed last release, and a debug page that the release has missed."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import failed_releases
from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import route_status
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.codec import encode
from tests.unit.edge.test_route_check import RESPONSES


@pytest.mark.parametrize(
    ("verdicts", "running", "levels"),
    [
        (["failed"], "shop", ["warning"]),
        (["rolled_back", "converged"], "shop", ["notice"]),
        (["converged", "failed"], "shop", []),
        (["failed"], "blog", []),
    ],
)
def test_a_running_stack_is_reported_if_its_last_release_failed(verdicts, running, levels):
    records = [{"number": 9 - n, "tag": "a", "verdict": one} for n, one in enumerate(verdicts)]
    status = {"services": [{"stack": running}], "releases": {"shop": records}}
    assert [one.level for one in failed_releases.findings(status)] == levels


@pytest.mark.parametrize(
    ("response", "accepts", "levels"),
    [
        ("debug", {"shop": False}, ["error"]),
        ("debug", {"shop": True}, []),
        ("debug", {}, ["warning"]),
        ("filter", {"shop": True}, ["error"]),
    ],
)
def test_a_debug_page_or_a_host_filter_of_an_own_stack_is_an_error(response, accepts, levels):
    found = route_status.findings({"routes": [encode(RESPONSES[response])]}, accepts)
    assert [one.level for one in found] == levels
