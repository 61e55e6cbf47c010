"""Wrong files and receivers change nothing, and the stacks work without the edge."""

from __future__ import annotations

import json

import pytest

from tests.machines.cluster import cluster, until

RULE = "groups: [{name: a, rules: [{alert: A, expr: 'up ==== 0'}]}]"
WRONG = {
    "rule": ("own_rules", "broken.yml", RULE),
    "dashboard": ("own_dashboards", "broken.json", '{"title": "Mine", "uid": "swarm-node"}'),
}


def release(stack, **variables):
    return cluster().playbook("site.yml", "-e", json.dumps({"stack": stack, **variables}))


@pytest.fixture
def inventory_again():
    yield
    run = release("monitoring")
    assert run.code == 0, run.output


@pytest.mark.parametrize(("variable", "file", "text"), WRONG.values(), ids=WRONG)
def test_a_wrong_file_is_rejected_by_name(tmp_path, variable, file, text):
    (tmp_path / file).write_text(text)
    before = cluster().stack_tasks("monitoring")
    run = release("monitoring", **{variable: str(tmp_path)})
    assert run.code != 0
    assert f"ustom/{file}" in run.output
    assert cluster().stack_tasks("monitoring") == before


def test_a_wrong_receiver_is_rejected_without_its_token():
    before = cluster().stack_tasks("monitoring")
    run = release("monitoring", monitoring_receivers={"webhook_configs": [{"url": "t0ken"}]})
    assert run.code != 0
    assert "monitoring_receivers" in run.output
    assert "t0ken" not in run.output
    assert cluster().stack_tasks("monitoring") == before


@pytest.mark.usefixtures("inventory_again")
def test_without_the_edge_the_summary_leads_through_a_tunnel():
    run = release("monitoring", stacks=["monsterstack", "monitoring"])
    assert run.code == 0, run.output
    assert "http://localhost:9090/" in run.output
    assert "-L 9090:127.0.0.1:9090" in run.output
    # The far end of that tunnel.
    ask = "curl -s -o /dev/null -w '%{http_code}' http://127.0.0.1:9090/api/v1/rules"
    until(lambda: cluster().managers[0].run(ask) == "401", 60, "a login at the published port")
