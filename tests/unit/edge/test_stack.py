"""The stack edge as lint.yml reads it, without a cluster."""

import json

import pytest
import yaml

from tests.unit.playing import ansible_playbook


@pytest.mark.extended
def test_trusted_proxies_add_the_forwarder(tmp_path):
    given = {
        "stack": "edge",
        "stacks": ["edge"],
        "edge_env": {"TRUSTED_PROXIES": "192.0.2.7,198.51.100.0/24"},
        "offline": True,
        "report": str(tmp_path / "lint.json"),
        "render": str(tmp_path / "stack.yml"),
        "render_secrets": True,
    }
    words = ("-i", "inventory/example", "playbooks/lint.yml", "-e", json.dumps(given))
    done = ansible_playbook(*words)
    assert done.returncode == 0, done.stdout
    report = json.loads((tmp_path / "lint.json").read_text())
    assert [one for one in report["findings"] if one["severity"] != "notice"] == []
    services = yaml.safe_load((tmp_path / "stack.yml").read_text())["services"]
    assert services["forwarder"]["environment"] == given["edge_env"]
    ports = {one["published"]: one["target"] for one in services["proxy"]["ports"]}
    assert ports == {80: 8080, 443: 8444}
