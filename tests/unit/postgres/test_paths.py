"""Status and doctor report the path from a stack's proxies to the primary."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.postgres import report as postgres


@pytest.mark.parametrize(
    ("found", "working", "stopped", "is_error"),
    [
        pytest.param(3, 3, False, False, id="all work"),
        pytest.param(3, 2, False, True, id="one fails"),
        pytest.param(0, 0, False, True, id="none in DNS"),
        pytest.param(0, 0, True, False, id="stopped"),
    ],
)
def test_a_broken_path_of_a_running_stack_is_an_error(found, working, stopped, is_error):
    paths = {"shop": {"found": found, "working": working}, "removed": {"found": 0, "working": 0}}
    report = {"status": {"database_names": ["shop_main", "removed_main"], "paths": paths}}
    services = [{"stack": "shop", "name": "postgres-proxy", "stopped": stopped}]
    assert [one.where for one in postgres.findings(report, services)] == ["stack shop"] * is_error
