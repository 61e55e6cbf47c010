"""A tag is built only once, so a recovery must not find another major version under its tag."""

import json

import pytest
import yaml

from tests.unit.playing import ansible_playbook


@pytest.mark.extended
@pytest.mark.parametrize(
    ("env", "tag"),
    [pytest.param({}, "1.0", id="17"), pytest.param({"POSTGRES_VERSION": 18}, "1.0-pg18", id="18")],
)
def test_each_major_version_has_its_own_first_tag(tmp_path, env, tag):
    hosts = {"m1": {"ansible_host": "192.0.2.1", "node_labels": {"postgres": "true"}}}
    credentials = str(tmp_path / "credentials")
    given = {"stacks": ["postgres"], "postgres_env": env, "credentials_dir": credentials}
    inventory, file = tmp_path / "hosts.json", tmp_path / "rendered.yml"
    inventory.write_text(json.dumps({"all": {"vars": given}, "managers": {"hosts": hosts}}))
    done = ansible_playbook(
        "-i", inventory, "playbooks/lint.yml", "-e", f"offline=true render={file}"
    )
    assert done.returncode == 0, done.stdout
    image = yaml.safe_load(file.read_text())["services"]["member"]["image"]
    assert image.endswith(f"/pgcluster:{tag}")
