"""A role whose files are current has work only if one of its own units is stopped."""

import json

import pytest
import yaml

from tests.unit.playing import PROJECT, ansible_playbook


def decide(tmp_path, role, condition, files, facts, units, **inputs):
    """Return the role's `condition` by stopped unit. `files` is a template of the host's files."""
    folder, answers = PROJECT / "roles" / role, tmp_path / "answers.json"
    info = {**facts, "files": "{{ written | default({}) }}", "stopped_units": ["{{ item }}"]}
    text = f"{{{{ found | default({{}}) | combine({{item: ({condition}) | bool}}) }}}}"
    play = {
        "hosts": "localhost",
        "gather_facts": False,
        "vars_files": [str(folder / name / "main.yml") for name in ("defaults", "vars")],
        "tasks": [
            {"ansible.builtin.set_fact": {"written": files}, "loop": [""]},
            {"ansible.builtin.set_fact": {"found": text}, "loop": units},
            {"ansible.builtin.copy": {"content": "{{ found | to_json }}", "dest": str(answers)}},
        ],
    }
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    given = {"role_path": str(folder), f"{role}_host_info": info, **inputs}
    done = ansible_playbook(
        "-i", "localhost,", "-c", "local", tmp_path / "play.yml", "-e", json.dumps(given)
    )
    assert done.returncode == 0, done.stdout
    return json.loads(answers.read_text())


@pytest.mark.extended
def test_a_stopped_service_of_the_virtual_ip_is_started(tmp_path):
    expected = {"keepalived.service": True, "edge-health.service": True, "swarm-jobs.timer": False}
    files = """{{ {__virtual_address_done: __virtual_address_done_text | hash('sha256'),
        __virtual_address_config: __virtual_address_texts[__virtual_address_config] | hash('sha256')
    } }}"""
    found = decide(
        tmp_path,
        "virtual_address",
        "virtual_address_needs.work",
        files,
        {},
        list(expected),
        virtual_address_addresses=["192.0.2.100"],
        virtual_address_nodes={"localhost": "192.0.2.1"},
        virtual_address_interface="eth0",
    )
    assert found == expected


@pytest.mark.extended
def test_a_stopped_job_timer_is_started(tmp_path):
    expected = {"swarm-jobs.timer": True, "keepalived.service": False}
    (task,) = yaml.safe_load((PROJECT / "roles/scheduled_jobs/tasks/main.yml").read_text())
    files = """{{ {__scheduled_jobs_folder ~ '/installed': __scheduled_jobs_digest | hash('sha256'),
        __scheduled_jobs_folder ~ '/logins.json': '[]' | hash('sha256')} }}"""
    facts = {"job_timer": True}
    found = decide(tmp_path, "scheduled_jobs", task["when"], files, facts, list(expected))
    assert found == expected
