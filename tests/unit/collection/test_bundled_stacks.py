"""The stacks monitoring and portainer as lint.yml reads them, without a cluster."""

import json
from pathlib import Path

import pytest
from ansible.errors import AnsibleError

from tests.unit.playing import PROJECT, ansible_playbook
from tests.unit.reading import errors_of


def lint(tmp_path, stack, **variables):
    given = {"stack": stack, "offline": True, "report": str(tmp_path / "lint.json"), **variables}
    return ansible_playbook(
        "-i", "inventory/example", "playbooks/lint.yml", "-e", json.dumps(given)
    )


@pytest.mark.extended
@pytest.mark.parametrize(
    ("stack", "variables"),
    [
        ("monitoring", {"stacks": ["monitoring"]}),
        (
            "monitoring",
            {
                "stacks": ["edge", "monitoring"],
                "monitoring_env": {"GRAFANA": False, "WATCHDOG": True},
            },
        ),
        ("portainer", {"stacks": ["portainer"]}),
    ],
    ids=["monitoring alone", "with the edge and the watchdog, without Grafana", "portainer"],
)
def test_bundled_stacks_pass_the_lint_without_warnings(tmp_path, stack, variables):
    done = lint(tmp_path, stack, **variables)
    assert done.returncode == 0, done.stdout
    findings = json.loads((tmp_path / "lint.json").read_text())["findings"]
    assert [one for one in findings if one["severity"] != "notice"] == []


@pytest.mark.extended
def test_a_wrong_value_fails_the_lint(tmp_path):
    done = lint(tmp_path, "monitoring", monitoring_env={"RETENSION": "1d"})
    assert done.returncode != 0
    assert "monitoring_env.RETENTION" in done.stdout


@pytest.mark.parametrize(
    ("values", "named"),
    [({"RETENSION": "1d"}, "monitoring_env.RETENTION"), ({"RULES_DIR": "no/such"}, "no/such")],
    ids=["misspelt", "missing folder"],
)
def test_a_wrong_value_is_rejected_by_name(values, named):
    (said,) = errors_of(PROJECT / "stacks/monitoring", monitoring_env=values)
    assert named in said


def test_a_watchdog_that_is_no_boolean_is_rejected_by_name():
    with pytest.raises(AnsibleError, match="Set WATCHDOG in monitoring_env to true or false"):
        errors_of(PROJECT / "stacks/monitoring", monitoring_env={"WATCHDOG": "ture"})


def test_the_summary_task_prints_the_links_of_a_stack(tmp_path):
    """Through Ansible, which has keyword arguments of its own for every filter."""
    outcome = {"verdict": "converged", "services": {}}
    play = {
        "hosts": "managers[0]",
        "gather_facts": False,
        "vars_files": [str(Path("playbooks/vars/common.yml").resolve())],
        "vars": {
            "stack": "portainer",
            "stacks": ["edge", "portainer"],
            "stacks_dir": str(Path("stacks").resolve()),
            "credentials_dir": str(tmp_path),
            "stack_record": {"outcome": {**outcome, "stack": "portainer", "deployed": False}},
            "stack_images": {},
            "images_sources_dir": "",
        },
        "tasks": [
            {"import_role": {"name": "monsterstack.swarm.release", "tasks_from": "summary.yml"}}
        ],
    }
    (tmp_path / "portainer.portainer_password").write_text("hunter2")
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    done = ansible_playbook("-i", "inventory/example", str(tmp_path / "play.yml"))
    assert done.returncode == 0, done.stdout
    assert "https://portainer.monsterstack.local/" in done.stdout
    assert str(tmp_path / "portainer.portainer_password") in done.stdout
    assert "hunter2" not in done.stdout
