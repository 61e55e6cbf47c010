"""add-backups derives its variables, and a restore picks the right snapshot."""

import json
import shutil
import subprocess

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import report as backups
from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import restores
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.backup import setup as backup_setup
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.backup.setup import KEYS, Settings
from tests.unit.backup.test_archives import DECIDED, INFO
from tests.unit.function_stand_ins import CLUSTER_PLAN, CREDENTIALS, VALIDATE
from tests.unit.playing import PROJECT, ansible_playbook
from tests.unit.stand_ins import OURS, Stage

LOGIN = dict(zip(KEYS, ("id", "secret"), strict=True))


def test_only_a_missing_key_is_asked_for():
    found = backup_setup.with_s3_login(Settings(), {KEYS[0]: "id"}, {KEYS[1]: "secret"}.pop)
    assert found.environment == LOGIN


@pytest.mark.parametrize("shell", [{}, {**LOGIN, "AWS_SESSION_TOKEN": "1"}])
def test_a_missing_or_expiring_login_is_rejected(shell):
    with pytest.raises(ValueError, match="AWS_"):
        backup_setup.with_s3_login(Settings(), shell, lambda _name: "")


def test_sftp_needs_a_private_key_and_a_known_server(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("HOME", str(tmp_path))
    subprocess.run(["ssh-keygen", "-qt", "ed25519", "-N", "", "-f", "key"], check=True)
    given = Settings("sftp://me@box.test:23//backups")
    for file, problem in (("", "sftp_key="), ("key.pub", "private key"), ("key", "known_hosts")):
        with pytest.raises(ValueError, match=problem):
            backup_setup.with_sftp_login(given, file)
    public = (tmp_path / "key.pub").read_text()
    (tmp_path / "known_hosts").write_text(f"other {public}[box.test]:23 {public}")
    assert backup_setup.with_sftp_login(given, "key").known_hosts == f"[box.test]:23 {public}"


def test_the_inventory_keeps_its_own_password():
    new = backup_setup.new_variables(Settings(password="own"), Settings("/mnt/b", "own"))
    assert new == {"volume_backup_repository": "/mnt/b"}


FOLDERS = {
    "s3:https://s3.test:9000/b/shop/": ["s3://s3.test:9000/b/shop/postgres"],
    "s3:s3.eu-west-3.cloud.test/b": ["s3://s3.eu-west-3.cloud.test/b/postgres", "eu-west-3"],
    "sftp:me@box:/b": ["sftp://me@box/b/postgres"],
    "sftp://me@box:23//b": ["sftp://me@box:23/b/postgres"],
    "sftp://me@box:23/relative": [],
    "s3:http://s3.test/b": [],
    "/mnt/b": [],
}


@pytest.mark.parametrize(("repository", "env"), FOLDERS.items())
def test_postgres_gets_a_backup_folder_only_in_a_supported_repository(repository, env):
    found = backup_setup.for_postgres(Settings(repository, environment=LOGIN))
    assert list(found.get("env", {}).values()) == env


@pytest.mark.parametrize(
    ("env", "repository"),
    [({"MEMORY": "2G"}, "new"), ({"REPOSITORY": ""}, ""), ({"RESTORE_FROM": "new"}, None)],
)
def test_the_users_choice_for_postgres_wins(env, repository):
    found = backup_setup.with_default_repository(env, {"REPOSITORY": "new"})
    assert found.get("REPOSITORY") == repository


@pytest.mark.parametrize(
    ("service", "source", "warnings"),
    [
        ("shop_db", "shop_db", 1),
        ("shop_web", "/srv/uploads", 1),
        ("shop_web", "/var/run/docker.sock", 0),
        ("registry", "registry_data", 0),
        ("edge_proxy", "edge_acme", 0),
        ("postgres_member", "postgres_pgcluster", 0),
    ],
)
def test_the_doctor_warns_only_of_an_applications_data(service, source, warnings):
    mounts = [{"Type": "bind" if "/" in source else "volume", "Source": source}]
    services = [{"Spec": {"Name": service, "TaskTemplate": {"ContainerSpec": {"Mounts": mounts}}}}]
    assert len(backups.check_unprotected({"m1": {}}, services)) == warnings
    assert not backups.check_unprotected({"m1": {"backups": {"jobs": {}}}}, services)


def plan(newest=200, created=110, restored=None, snapshot="", is_dump=True, waits=False):
    """Plan a restore in a swarm from the time 100. The snapshot `old` is from before that."""
    volume = {"stacks": ["shop"], "services": ["shop_db"], "interrupted": [], "running": ["1"]}
    volume |= {"driver": "local", "remote": False, "create": None}
    node = restores.Node("m1", "m1", "1", {"shop_db": {"created": created, "restored": restored}})
    sources = [
        restores.Source(name, "shop_db", "m1", at, at, is_dump=is_dump)
        for name, at in (("older", 10), ("old", 50), ("new", newest))
    ]
    request = restores.Request("shop", "T", "", snapshot, founded=100, active={"shop_web": waits})
    return restores.plan(request, {"shop_db": volume}, [node], sources)


CHOICES = {
    "a new server": ({}, ["old"]),
    "a repeated recovery": ({"restored": {"source": "old", "time": 300}}, []),
    "a backup after the recovery": ({"restored": {"source": "old", "time": 150}}, ["new"]),
    "a volume that survived": ({"created": 5}, ["new"]),
    "a named day": ({"snapshot": "1970-01-01"}, ["new"]),
    "a cluster that started anew long ago": ({"newest": 30 * 86400}, ["new"]),
}


@pytest.mark.parametrize(("case", "chosen"), CHOICES.values(), ids=CHOICES)
def test_an_empty_servers_snapshot_does_not_hide_the_good_one(case, chosen):
    assert [one["source"] for one in plan(**case).hosts.get("m1", ())] == chosen


def test_writers_stop_for_a_dump_and_restart_after_an_interruption():
    assert (plan().stop, plan().first) == (["shop_db", "shop_web"], ["shop_db"])
    assert plan(is_dump=False).stop == ["shop_db"]
    resumed = plan(restored={"source": "old", "time": 300}, waits=True)
    assert (resumed.stop, resumed.start) == ([], ["shop_web"])


@pytest.mark.extended
def test_the_bundled_postgres_is_rendered_with_the_derived_backup_folder(tmp_path):
    new = backup_setup.new_variables(Settings(), Settings("s3:s3.test/b", "own", LOGIN))
    hosts = {"m1": {"ansible_host": "192.0.2.1", "node_labels": {"postgres": "true"}}}
    given = {**new, "stacks": ["postgres"], "credentials_dir": str(tmp_path / "credentials")}
    inventory, file = tmp_path / "hosts.json", tmp_path / "rendered.yml"
    inventory.write_text(json.dumps({"all": {"vars": given}, "managers": {"hosts": hosts}}))
    done = ansible_playbook(
        "-i",
        inventory,
        "playbooks/lint.yml",
        "-e",
        f"offline=true render_secrets=true render={file}",
    )
    assert done.returncode == 0, done.stdout
    member = yaml.safe_load(file.read_text())["services"]["member"]
    assert member["environment"]["REPOSITORY"] == "s3://s3.test/b/postgres"


def staged(folder):
    """Return a stage whose role only reports its calls, and fails on w1 the first time."""
    second = {"step": "main", "host": "w1"}
    answers = {
        "_host_info": [({}, {**INFO, "backups": None})],
        "_stack_lock": [({}, {"others_worked": False})],
        "_controller:credentials_export.store": [({}, {})],
        "_volume_backup": [(second, {"failed": True, "msg": "no route"}), ({}, {"report": []})],
    }
    stand_ins = {f"{OURS}.{name}": rows for name, rows in answers.items()}
    stand_ins |= {
        VALIDATE: [({}, {})],
        CLUSTER_PLAN: [({}, DECIDED)],
        CREDENTIALS: [({}, {"folder": str(folder / "credentials"), "kept": {}})],
    }
    stage = Stage(folder, stand_ins)
    (stage.swarm / "roles").unlink()
    shutil.copytree(PROJECT / "roles", stage.swarm / "roles")
    given = {"host": "{{ inventory_hostname }}", "password": "{{ volume_backup_password }}"}
    for step in ("main", "remove"):
        tasks = [{f"{OURS}._volume_backup": {"step": step, **given}}]
        (stage.swarm / f"roles/volume_backup/tasks/{step}.yml").write_text(json.dumps(tasks))
    return stage


@pytest.mark.extended
def test_a_failed_node_undoes_the_setup_and_later_runs_share_one_password(tmp_path):
    stage = staged(tmp_path)
    (tmp_path / "password").write_text("of the vault")
    words = ("add_backups.yml", "-e", "repository=/mnt/b", "--vault-password-file=password")
    hosts = {"m1": {"ansible_host": "192.0.2.1"}, "w1": {"ansible_host": "192.0.2.2"}}
    vault = stage.inventory.parent / "group_vars/all/00-backups.yml"

    done = stage.play(*words, hosts=hosts)
    removed = {one["host"] for one in done.calls if one["args"].get("step") == "remove"}
    assert (done.code, removed, vault.exists()) == (2, set(hosts), False), done.output
    assert not done.of("_controller:credentials_export.store")
    texts = set()
    for _run in range(2):
        done = stage.play(*words, "-vvv", hosts=hosts)
        assert done.code == 0, done.output
        texts.add(vault.read_text())
    (password,) = {c["args"]["password"] for c in done.calls if c["args"].get("step") == "main"}
    assert len(texts) == 1
    assert password not in done.output + vault.read_text()
