"""A new stack postgres gets the newest major version, and every other one keeps its own."""

import json

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.databases import version
from lab import postgres as lab_postgres
from tests.unit.databases.test_move_runs import FILES, dry_run, staged
from tests.unit.playing import ansible_playbook
from tests.unit.release.test_recordings import release

DEFAULT = {"POSTGRES_VERSION": 18, "DEBIAN_IMAGE": "postgres:18-trixie"}


def test_the_newest_version_is_the_one_that_the_lab_tests():
    assert str(version.NEWEST["POSTGRES_VERSION"]) == lab_postgres.NEXT.tag
    assert f"postgres:{lab_postgres.NEXT.tag}-" in version.NEWEST["DEBIAN_IMAGE"]


@pytest.mark.parametrize("key", ["POSTGRES_VERSION", "DEBIAN_IMAGE", "PACKAGES", "RESTORE_FROM"])
def test_a_setting_that_depends_on_the_version_prevents_the_newest(key):
    assert version.for_new_stack({"MEMORY": "2G"}) == version.NEWEST
    assert version.for_new_stack({"MEMORY": "2G", key: "17"}) == {}


ENVS = {
    "other settings": ({"MEMORY": "2G"}, {**DEFAULT, "MEMORY": "2G"}),
    "a mirror": ({"DEBIAN_IMAGE": "own"}, {**DEFAULT, "DEBIAN_IMAGE": "own"}),
    "the same version": ({"POSTGRES_VERSION": "18"}, {**DEFAULT, "POSTGRES_VERSION": "18"}),
    "another version": ({"POSTGRES_VERSION": 17}, {"POSTGRES_VERSION": 17}),
}


@pytest.mark.parametrize(("env", "expected"), ENVS.values(), ids=ENVS)
def test_the_written_version_applies_unless_postgres_env_names_another(env, expected):
    assert version.with_default_version(env, DEFAULT) == expected
    assert version.with_default_version(env, {}) == env


@pytest.mark.parametrize("text", ["stacks: [a]", "stacks:\r\n- a\r\n", "stacks: [a]\nb: |\n  c\n"])
def test_the_variable_is_appended_and_the_other_text_stays(text):
    new = version.with_variable(text, DEFAULT)
    assert new.startswith(text)
    assert yaml.safe_load(new) == yaml.safe_load(text) | {version.VARIABLE: DEFAULT}


@pytest.mark.parametrize("text", ["{stacks: [a]}\n", "stacks: [a]\n...\n", "  stacks: [a]\n"])
def test_a_file_that_takes_no_further_line_is_rejected_with_the_line(text):
    with pytest.raises(ValueError, match=f"{version.VARIABLE}: {{POSTGRES_VERSION: 18,"):
        version.with_variable(text, DEFAULT)


@pytest.mark.parametrize(
    ("written", "is_new"),
    [({}, False), ({version.VARIABLE: version.NEWEST}, True)],
    ids=["a project that names none", "a new project"],
)
def test_the_released_stack_has_the_projects_version(tmp_path, written, is_new):
    member = {"ansible_host": "192.0.2.1", "node_labels": {"postgres": "true"}}
    hosts = {"managers": {"hosts": {"m1": member}}}
    variables = {"stacks": ["postgres"], "postgres_env": {"MEMORY": "2G"}, **written}
    inventory, rendered = tmp_path / "hosts.yml", tmp_path / "rendered.yml"
    inventory.write_text(json.dumps({"all": {"children": hosts, "vars": variables}}))
    given = {"offline": True, "render": str(rendered), "credentials_dir": str(tmp_path)}
    done = ansible_playbook("-i", str(inventory), "playbooks/lint.yml", "-e", json.dumps(given))
    assert done.returncode == 0, done.stdout
    services = yaml.safe_load(rendered.read_text())["services"]
    assert ("POSTGRES_VERSION" in services["member"]["environment"]) == is_new
    for name in ("member", "etcd"):
        mounts = services[name]["volumes"]
        assert "pgcluster:/data" in mounts
        assert ({"type": "tmpfs", "target": "/var/lib/postgresql"} in mounts) == is_new


@pytest.mark.extended
def test_a_move_plans_a_new_stack_with_the_newest_version(tmp_path, monkeypatch):
    done = dry_run(tmp_path, monkeypatch, version=version.NEWEST["POSTGRES_VERSION"])
    assert done.code == 0, done.output


def test_a_move_gives_a_deployed_stack_no_newer_version(tmp_path, monkeypatch):
    service = {"volumes": ["shop_db"], "stopped": False, "secrets": [], "ports": []}
    service |= {"image": "a", "mode": "replicated", "replicas": 1, "cpus": 0, "memory_bytes": 0}
    stacks = {"shop": {"services": {"db": service}}, "postgres": {"services": {"member": service}}}
    found = {"database": {"name": "shop", "version": 18}}
    staged(monkeypatch, {"stacks": stacks}, monsterstack__swarm___database_copy=found)
    done = release(tmp_path, "move_database.yml", "-e", "from_service=db", "--check", files=FILES)
    assert (done.code, "PostgreSQL 18" in done.output) == (2, True), done.output
