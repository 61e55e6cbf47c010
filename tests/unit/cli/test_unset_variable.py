"""A required variable without a value hides no finding, and its first value gets true advice."""

from tests.unit.applications.test_exposure import init
from tests.unit.applications.test_init_for_servers import WEB, compose
from tests.unit.dialect.test_compose_cases import command


def test_one_run_lists_the_variable_and_the_other_findings(tmp_path):
    web = {**WEB, "environment": {"REGION": "${REGION:?}", "APP_URL": "https://a.example.org"}}
    first = init(tmp_path, {"compose.yml": compose(web=web)})
    for done in (first, command(tmp_path, "lint", "--offline")):
        assert done.returncode, done.stdout
        assert "REGION has no value" in done.stdout
        assert done.stdout.count("[route-address]") == 1, done.stdout
    output = command(tmp_path, "env", "set", "REGION=eu").stdout
    assert "affects an image" not in output
    assert "never applied, run: monsterstack apply" in output
