"""The stacks work without the edge, and a wrong file changes no service."""

from __future__ import annotations

from tests.machines.cluster import cluster
from tests.machines.monitoring import get, play


def test_without_the_edge_no_port_is_public_and_the_summary_names_forward():
    run = play("site.yml", stack="monitoring")
    assert (run.code, run.changed) == (0, 0), run.output
    assert "http://localhost:9090/" in run.output
    assert "monsterstack forward --stack monitoring prometheus 9090:9090" in run.output
    published = cluster().managers[0].run("docker service ls --format '{{.Name}} {{.Ports}}'")
    consoles = [line for line in published.splitlines() if line.startswith(("monitoring_", "map_"))]
    assert consoles
    assert [line for line in consoles if "->" in line] == []
    assert get("prometheus", "/api/v1/rules")[0] == 401


def test_check_mode_predicts_a_new_retention_and_changes_nothing():
    same = play("site.yml", "--check", stack="monitoring")
    other = play("site.yml", "--check", stack="monitoring", own_retention="3d")
    assert (same.code, same.changed, other.code) == (0, 0, 0), same.output + other.output
    assert other.changed > 0


def test_a_wrong_rule_is_rejected_by_its_file(tmp_path):
    """Receivers and dashboards take the same path. tests/monitoring runs their validators."""
    rule = "groups: [{name: a, rules: [{alert: A, expr: 'up ==== 0'}]}]"
    (tmp_path / "broken.yml").write_text(rule)
    before = cluster().stack_tasks("monitoring")
    run = play("site.yml", stack="monitoring", own_rules=str(tmp_path))
    assert run.code != 0
    assert "custom/broken.yml" in run.output
    assert cluster().stack_tasks("monitoring") == before
