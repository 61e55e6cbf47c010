"""Wrong files and receivers change nothing, and the stacks work without the edge."""

from __future__ import annotations

import pytest

from tests.machines.cluster import cluster, until
from tests.machines.monitoring import play

pytestmark = pytest.mark.usefixtures("without_edge")

RULE = "groups: [{name: a, rules: [{alert: A, expr: 'up ==== 0'}]}]"
WRONG = {
    "rule": ("own_rules", "broken.yml", RULE),
    "dashboard": ("own_dashboards", "broken.json", '{"title": "Mine", "uid": "swarm-node"}'),
}


@pytest.mark.parametrize(("variable", "file", "text"), WRONG.values(), ids=WRONG)
def test_a_wrong_file_is_rejected_by_name(tmp_path, variable, file, text):
    (tmp_path / file).write_text(text)
    before = cluster().stack_tasks("monitoring")
    run = play("site.yml", stack="monitoring", **{variable: str(tmp_path)})
    assert run.code != 0
    assert f"ustom/{file}" in run.output
    assert cluster().stack_tasks("monitoring") == before


def test_a_wrong_receiver_is_rejected_without_its_token():
    before = cluster().stack_tasks("monitoring")
    run = play(
        "site.yml", stack="monitoring", monitoring_receivers={"webhook_configs": [{"url": "t0ken"}]}
    )
    assert run.code != 0
    assert "monitoring_receivers" in run.output
    assert "t0ken" not in run.output
    assert cluster().stack_tasks("monitoring") == before


def test_without_the_edge_the_summary_leads_through_a_tunnel(without_edge):
    assert "http://localhost:9090/" in without_edge.output
    assert "-L 9090:127.0.0.1:9090" in without_edge.output
    # The far end of that tunnel.
    ask = "curl -s -o /dev/null -w '%{http_code}' http://127.0.0.1:9090/api/v1/rules"
    until(lambda: cluster().managers[0].run(ask) == "401", 60, "a login at the published port")


def test_check_mode_predicts_a_new_retention_and_changes_nothing():
    same = play("site.yml", "--check", stack="monitoring")
    other = play("site.yml", "--check", stack="monitoring", own_retention="3d")
    assert (same.code, same.changed, other.code) == (0, 0, 0), same.output + other.output
    assert other.changed > 0
