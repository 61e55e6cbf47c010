"""A second run, a dry run and a wrong file change no service."""

from tests.machines.cluster import cluster, everything_said_on
from tests.machines.monitoring import DOMAIN, PASSWORDS, password, play


def test_a_second_run_changes_nothing_and_prints_the_links_without_a_password():
    run = cluster().playbook("site.yml")
    assert (run.code, run.changed) == (0, 0), run.output
    said = run.everything + "".join(map(everything_said_on, cluster().nodes))
    for name, secret in PASSWORDS.items():
        links = [line for line in run.output.splitlines() if f"https://{name}.{DOMAIN}/" in line]
        assert any(line.endswith(str(cluster().secret(*secret))) for line in links), run.output
        assert (password(*secret) in said) is False, name


def test_a_dry_run_predicts_a_new_retention_and_no_other_change():
    same = play("site.yml", "--check", stack="monitoring")
    other = play("site.yml", "--check", stack="monitoring", own_retention="3d")
    assert (same.code, same.changed, other.code) == (0, 0, 0), same.output + other.output
    assert other.changed > 0


def test_a_wrong_rule_is_rejected_by_its_file(tmp_path):
    """Receivers and dashboards take the same path. tests/monitoring runs their validators."""
    rule = "groups: [{name: a, rules: [{alert: A, expr: 'up ==== 0'}]}]"
    (tmp_path / "broken.yml").write_text(rule)
    before = cluster().stack_tasks("monitoring")
    run = play("rolling_update.yml", stack="monitoring", own_rules=str(tmp_path))
    assert run.code != 0
    assert "custom/broken.yml" in run.output
    assert cluster().stack_tasks("monitoring") == before
