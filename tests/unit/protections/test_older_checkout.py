"""An older checkout ends no protection, and a deliberate change does."""

import json
import os
import subprocess
import time
from types import SimpleNamespace

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible.template import Templar, trust_as_template

from ansible_collections.monsterstack.swarm.plugins.module_utils.hosts import firewall
from ansible_collections.monsterstack.swarm.plugins.module_utils.protections import node
from ansible_collections.monsterstack.swarm.plugins.module_utils.protections.settings import (
    PROTECTIONS,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.protections.stacks import (
    read_protections,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import history
from ansible_collections.monsterstack.swarm.plugins.plugin_utils import _compat
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.preflight.projects import Projects
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.preflight.protections import (
    Protections,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.runtime.variables import Variables
from tests.unit.stand_ins import PROJECT

SINCE = time.time() - 1000  # when the cluster got its protections
BEFORE, AFTER = SINCE - 500, SINCE + 500
SECRETS = [("default", VaultSecret(b"vault password"))]
BACKUPS, FIREWALL = "volume_backup_repository", "docker_engine_firewall"
PLACE = node.fingerprint("/mnt/b")
ALL = "inventory/group_vars/all/cluster.yml"
STACKS = ("edge", "monitoring", "postgres")


class Checkout:
    def __init__(self, folder):
        self.folder = folder
        self.write("inventory/hosts.yml", {"managers": {"hosts": {"m1": None}}}, BEFORE)
        self.stacks = {
            name: {"name": name, "folder": f"{PROJECT}/stacks/{name}", "unread": "", "backup": []}
            for name in STACKS
        }
        self.loader = DataLoader()
        self.loader.set_vault_secrets(SECRETS)

    def git(self, *words, at=AFTER):
        identity = ("-c", "user.name=test", "-c", "user.email=test@example.com")
        variables = {**os.environ, "GIT_COMMITTER_DATE": f"{int(at)} +0000"}
        command = ["git", "-C", self.folder, *identity, *words]
        return subprocess.check_output(command, env=variables, text=True).strip()

    def write(self, name, content, at=AFTER, vault=False):
        file, text = self.folder / name, yaml.safe_dump(content)
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(VaultLib(SECRETS).encrypt(text) if vault else text.encode())
        os.utime(file, (at, at))

    def commit(self, content, at, name=ALL, vault=False):
        self.write(name, content, at, vault)
        self.git("init", "--quiet")
        self.git("add", "inventory", name)
        self.git("commit", "--quiet", "--allow-empty", "--message", "Edit", at=at)
        return self.git("rev-parse", "HEAD")

    def apply(self, in_force, since=SINCE, **more):
        """Return the rejected settings, as preflight of site.yml finds them."""
        own = {"group_names": ["managers"]}
        for file in sorted(self.folder.glob("inventory/group_vars/all/*")):
            own |= self.loader.load_from_file(str(file), cache="none", trusted_as_template=True)
        raw = {
            **own,
            "inventory_hostname": "m1",
            "hostvars": SimpleNamespace(raw_get=lambda _host: own),
            "ansible_inventory_sources": [str(self.folder / "inventory")],
            "ansible_run_tags": ["all"],
            "ansible_skip_tags": [],
            "preflight_join": True,
            "preflight_release": True,
            **more,
        }
        known = {name: {"value": value, "since": since + 60} for name, value in in_force.items()}
        facts = {"protections": known, "time_epoch": 160, "controller_after": 100}
        context = SimpleNamespace(
            values=Variables(Templar(self.loader), raw),
            run=SimpleNamespace(here=self.folder, managers=["m1"], nodes=["m1"]),
            hosts=SimpleNamespace(facts=lambda _host: facts),
            stacks=self.stacks,
            from_record=False,
        )
        protections = Protections(self.loader, context)
        rejected = [one.where for one in protections.findings() if one.level == "error"]
        if not rejected:
            protections.save()
        return rejected


@pytest.fixture
def checkout(tmp_path, monkeypatch):
    monkeypatch.setattr(_compat, "extra_variables", dict)
    monkeypatch.setattr(Projects, "is_guest", False)
    return Checkout(tmp_path / "project")


def nested(setting, value):
    variable, _dot, key = setting.partition(".")
    return {variable: {key: value} if key else value}


HOOK = {"webhook_configs": [{"url": "http://127.0.0.1/"}]}
# By setting: the inventory's value, the same in the facts, and a weaker one.
ROWS = {
    BACKUPS: ("/mnt/b", PLACE, "/mnt/former"),
    "volume_backup_schedule": ("02:30", "02:30", ""),
    "volume_backup_drill_schedule": ("Sun 05:00", "Sun 05:00", ""),
    "volume_backup_prune_schedule": ("", "", "12:30"),
    "volume_backup_read_only": (False, False, True),
    "swarm_repair_endpoints": (True, True, False),
    "volume_backup_keep": ({"daily": -1}, {"daily": -1}, {"daily": 90}),
    "volume_backup_include": (["/a", "/b"], ["/a", "/b"], ["/a"]),
    "volume_backup_exclude": (["a"], ["a"], ["a", "b"]),
    FIREWALL: (True, True, False),
    "docker_engine_published_from": (["192.0.2.0/25"], ["192.0.2.0/25"], ["192.0.2.0/24"]),
    "docker_engine_security_updates": ("nightly", ["nightly"], "unmanaged"),
    "swarm_autolock": (True, True, "no"),
    "virtual_address": ("192.0.2.10/24", True, []),
    "edge_env.ACME_EMAIL": ("ops@example.com", True, False),
    "edge_certificates": ([{"certificate": "c"}], True, []),
    "edge_env.RATE_LIMIT": (50, True, 0),
    "edge_env.HSTS_SECONDS": (600, True, 0),
    "monitoring_receivers": (HOOK, {"webhook_configs": 1}, {"email_configs": [{}]}),
    "notifications": ([{"webhook": "http://127.0.0.1/"}], True, []),
    "notify": ([{"webhook": "http://127.0.0.1/"}], True, []),
    "monitoring_heartbeat": ("http://127.0.0.1/", True, ""),
    "monitoring_env.WATCHDOG": (True, True, False),
    "postgres_env.REPOSITORY": ("/mnt/b", PLACE, ""),
    "postgres_env.KEEP_DAYS": (90, "90", 30),
    "postgres_env.DRILL_DAYS": (7, "7", 0),
}


@pytest.mark.parametrize("protection", PROTECTIONS, ids=lambda one: one.setting)
def test_a_weaker_value_is_accepted_only_if_newer_than_the_protection(checkout, protection):
    def inventory(value):
        needed = nested(protection.needs, ROWS[protection.needs][0]) if protection.needs else {}
        own = nested(protection.setting, value)
        if protection.key and needed:
            return {protection.variable: needed[protection.variable] | own[protection.variable]}
        return needed | own

    value, fact, weaker = ROWS[protection.setting]
    in_force = {protection.setting: fact}
    checkout.write(ALL, inventory(weaker), BEFORE)
    assert checkout.apply(in_force) == [protection.setting]
    checkout.write(ALL, inventory(yaml.safe_load(protection.off) if protection.off else weaker))
    assert checkout.apply(in_force) == []
    checkout.write(ALL, inventory(value), BEFORE)
    assert checkout.apply(in_force) == []


ON, OFF, OTHER = {FIREWALL: True}, {FIREWALL: False}, {"domain": "example.com"}
# The commits with their times, and whether the last one may remove the firewall.
HISTORIES = {
    "never had it": ([(OTHER, BEFORE)], False),
    "a branch with other work": ([({}, BEFORE), (OTHER, AFTER)], False),
    "off from the start": ([(OFF, BEFORE), (OFF | OTHER, AFTER)], False),
    "removed before it was added again": ([(ON, BEFORE - 1), ({}, BEFORE)], False),
    "removed": ([(ON, BEFORE), ({}, AFTER), (OTHER, AFTER + 1)], True),
    "committed after the run, and removed": ([({}, BEFORE), (ON, AFTER), ({}, AFTER + 1)], True),
    "the off value is added": ([({}, BEFORE), (OFF, AFTER)], True),
    "the off value in a shallow clone": ([(OFF, AFTER)], True),
}


@pytest.mark.parametrize("vault", [False, True], ids=["plain", "vault"])
@pytest.mark.parametrize(("commits", "ends"), HISTORIES.values(), ids=HISTORIES)
def test_git_history_distinguishes_a_removal_from_an_older_clone(checkout, commits, ends, vault):
    for content, at in commits:
        checkout.commit(content, at, vault=vault)
    os.utime(checkout.folder / ALL)  # as after git clone
    assert checkout.apply(ON) == ([] if ends else [FIREWALL])


def test_deleting_the_vault_file_may_disable_volume_and_postgres_backups(checkout):
    default = {"postgres_default_repository": {"env": {"REPOSITORY": "/mnt/b"}}}
    in_force = {BACKUPS: PLACE, "postgres_env.REPOSITORY": PLACE}
    first = checkout.commit(OTHER, BEFORE)
    file = "inventory/group_vars/all/00-backups.yml"
    checkout.commit({BACKUPS: "/mnt/b", **default}, AFTER, file, vault=True)
    assert checkout.apply(in_force) == []
    (checkout.folder / file).unlink()
    assert checkout.apply(in_force) == []
    checkout.git("reset", "--quiet", "--hard", first)
    assert checkout.apply(in_force) == list(in_force)


def test_a_removal_in_another_groups_file_disables_no_protection(checkout):
    checkout.commit(ON, BEFORE, "inventory/group_vars/staging.yml")
    checkout.commit({}, AFTER, "inventory/group_vars/staging.yml")
    assert checkout.apply(ON) == [FIREWALL]


def test_a_removal_from_an_ini_inventory_is_recognised(checkout):
    file = checkout.folder / "inventory/more.ini"
    file.write_text(f"[all:vars]\n{FIREWALL}=true\n")
    checkout.commit({}, BEFORE)
    assert checkout.apply(ON) == [FIREWALL]
    file.write_text(f"[all:vars]\n# {FIREWALL}=true\n")
    assert checkout.apply(ON) == []


def test_an_uncommitted_setting_can_be_removed_where_it_was_applied(checkout):
    assert checkout.apply(ON) == [FIREWALL]
    checkout.write(ALL, ON)
    assert checkout.apply({}, ansible_check_mode=True) == []
    assert not (checkout.folder / "artifacts").exists()
    assert checkout.apply({}) == []
    checkout.write(ALL, {})
    assert checkout.apply(ON) == []
    assert checkout.apply(ON) == []  # the first run was interrupted
    assert checkout.apply(ON, since=AFTER) == [FIREWALL]  # somebody has added it again


def test_a_checkout_may_weaken_a_setting_that_it_applied_before(checkout):
    keep = "volume_backup_keep"
    for since, (running, wanted) in enumerate([(99, 99), (99, 50), (50, None)]):
        checkout.write(ALL, {BACKUPS: "/mnt/b", **({keep: {"daily": wanted}} if wanted else {})})
        assert checkout.apply({keep: {"daily": running}}, since=SINCE + since) == []


def test_a_backup_command_is_dropped_only_if_git_shows_its_removal(checkout):
    file, in_force = "stacks/shop/definition.yml", {"shop/backup": ["shop_dump"]}
    checkout.stacks = {"shop": {"folder": checkout.folder / "stacks/shop", "backup": []}}
    checkout.commit({"stack_definition": {}}, BEFORE, file)
    assert checkout.apply(in_force) == ["shop/backup"]
    checkout.commit({"stack_definition": {"backup": [{"before": ["dump"]}]}}, AFTER, file)
    checkout.commit({"stack_definition": {}}, AFTER + 1, file)
    assert checkout.apply(in_force) == []


def test_a_leftover_backup_password_proves_a_removal_without_git(checkout):
    checkout.write(ALL, {"volume_backup_password": "p"})
    assert checkout.apply({BACKUPS: PLACE}) == []


def test_a_template_may_be_weakened_by_a_commit_but_not_by_the_environment(checkout, monkeypatch):
    checkout.commit({FIREWALL: "{{ is_public }}", "is_public": True}, BEFORE)
    checkout.commit({FIREWALL: "{{ is_public }}", "is_public": False}, AFTER)
    assert checkout.apply(ON) == []
    checkout.commit({BACKUPS: "{{ lookup('env', 'PLACE') }}"}, AFTER)
    monkeypatch.setenv("PLACE", "/mnt/b")
    assert checkout.apply({BACKUPS: PLACE}, since=AFTER + 9) == []
    monkeypatch.delenv("PLACE")
    assert checkout.apply({BACKUPS: PLACE}, since=AFTER + 9) == [BACKUPS]


def test_skipped_tags_skip_checks_or_an_extra_variable_allow_an_old_checkout(checkout, monkeypatch):
    checkout.commit(OFF, BEFORE)
    assert checkout.apply(ON, ansible_skip_tags=["docker_engine"]) == []
    assert checkout.apply(ON, skip_checks=trust_as_template("older-checkout")) == []
    assert checkout.apply(ON) == [FIREWALL]
    monkeypatch.setattr(_compat, "extra_variables", lambda: OFF)
    assert checkout.apply(ON) == []


def test_a_node_reports_its_protections_without_secrets(tmp_path, monkeypatch):
    config, rules = tmp_path / "config.json", tmp_path / "rules"
    monkeypatch.setattr(node.node_program, "CONFIG", config)
    monkeypatch.setattr(node, "FIREWALL_RULES", rules)
    config.write_text(json.dumps({"repository": "rest:https://a:hunter2@b/", "include": ["/a"]}))
    (tmp_path / "stacks").mkdir()
    entries = [{"name": "shop_dump", "before": ["dump"]}, {"name": "shop_files"}]
    (tmp_path / "stacks/shop.json").write_text(json.dumps(entries))
    sources = ["192.0.2.0/24", "2001:db8::/32"]
    rules.write_text(firewall.rules(["198.51.100.1"], [22], 4789, published_from=sources))
    found = node.look({"auto_updates": None, "swarm": {"autolock": False}})
    assert {name: one["value"] for name, one in found.items()} == {
        BACKUPS: node.fingerprint("rest:https://a:hunter2@b"),
        "volume_backup_include": ["/a"],
        "shop/backup": ["shop_dump"],
        FIREWALL: True,
        "docker_engine_published_from": sources,
    }
    assert found[FIREWALL]["since"] == rules.stat().st_mtime


@pytest.mark.parametrize("heartbeat", ["", "http://127.0.0.1/beat"])
def test_the_receivers_are_read_from_the_secret_that_the_stack_writes(tmp_path, heartbeat):
    definition = yaml.safe_load((PROJECT / "stacks/monitoring/definition.yml").read_text())
    text = trust_as_template(definition["stack_definition"]["derived_secrets"]["alertmanager"])
    variables = {"monitoring_receivers": HOOK, "monitoring_heartbeat": heartbeat}
    templar = Templar(DataLoader(), {**variables, "stack_env": {"WATCHDOG": "false"}})
    (folder := tmp_path / "containers/c1/mounts/secrets").mkdir(parents=True)
    (folder / "id").write_text(templar.template(text))
    container = {"Id": "c1", "Labels": {"com.docker.swarm.service.name": node.ALERTMANAGER}}
    assert node.alert_receivers(str(tmp_path), [container]) == {
        "monitoring_receivers": {"webhook_configs": 1},
        "monitoring_heartbeat": bool(heartbeat),
    }


def test_a_manager_reports_the_protections_of_the_bundled_stacks():
    def service(name, *env, **labels):
        spec = {"Name": name, "Labels": labels, "TaskTemplate": {"ContainerSpec": {"Env": [*env]}}}
        return {"Spec": spec, "CreatedAt": "1970-01-01T00:01:00Z"}

    edge = yaml.safe_load((PROJECT / "stacks/edge/docker-stack.yml").read_text().replace("${", "("))
    labels = edge["services"]["files"]["deploy"]["labels"]
    filled = {
        k: v.replace("(RATE_LIMIT}", "50").replace("(HSTS_SECONDS}", "0") for k, v in labels.items()
    }
    services = [
        service("edge_acme", "ACME_EMAIL=ops@example.com"),
        service("edge_files", **filled),
        service("postgres_member", "REPOSITORY=/mnt/b", "KEEP_DAYS=90", "DRILL_DAYS=7"),
    ]
    found = read_protections(services, [])
    assert found["edge_env.ACME_EMAIL"]["since"] == 60
    assert sorted(found) == sorted(
        ["edge_env.ACME_EMAIL", "edge_env.RATE_LIMIT", *(n for n in ROWS if "postgres" in n)]
    )
    assert all(one["value"] == ROWS[name][1] for name, one in found.items())


def test_a_rollback_records_the_commit_that_it_returns_to():
    def record(number, before, **more):
        given = {"tag": "1", "secrets": [], "when": "", "who": "", "verdict": "converged"}
        return history.make_record(number, "shop", {}, None, before, **given, **more)

    first = record(1, None, commit="a")
    second = record(2, first, commit="b")
    assert record(3, second)["commit"] == "b"
    assert history.placed(record(3, second, commit="c"), [second, first], 1)["commit"] == "a"
    assert history.known_as(record(3, second, commit="c"), [second, first]) == second


KEEP = "volume_backup_keep"
SHORT, LONG = {BACKUPS: "/mnt/b", KEEP: {"daily": 7}}, {KEEP: {"daily": 90}}


def test_a_checkout_that_git_cannot_read_is_rejected(checkout, monkeypatch):
    checkout.commit(SHORT, BEFORE)
    os.utime(checkout.folder / ALL)  # as after git clone
    monkeypatch.setenv("GIT_TEST_ASSUME_DIFFERENT_OWNER", "1")
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", os.devnull)
    monkeypatch.setenv("GIT_CONFIG_SYSTEM", os.devnull)
    assert checkout.apply(LONG) == [KEEP]
    assert checkout.apply(LONG, skip_checks="older-checkout") == []


def test_a_repository_without_commits_counts_as_none(checkout):
    checkout.git("init", "--quiet")
    checkout.write(ALL, SHORT)
    assert checkout.apply(LONG) == []


def test_an_old_checkout_is_rejected_in_a_hook(checkout, monkeypatch):
    checkout.commit(SHORT, BEFORE)
    os.utime(checkout.folder / ALL)
    monkeypatch.setenv("GIT_DIR", ".git")
    assert checkout.apply(LONG) == [KEEP]


@pytest.mark.parametrize("link", ["inventory/group_vars", "inventory/group_vars/all", ALL])
def test_the_history_of_a_links_target_decides(checkout, link):
    real = ALL.replace(link, "shared")
    (checkout.folder / link).parent.mkdir(parents=True, exist_ok=True)
    (checkout.folder / link).symlink_to(checkout.folder / "shared")
    checkout.commit(SHORT, BEFORE, real)
    os.utime(checkout.folder / real)
    assert checkout.apply(LONG) == [KEEP]
    checkout.commit(SHORT | {KEEP: {"daily": 8}}, AFTER, real)
    assert checkout.apply(LONG) == []


@pytest.mark.parametrize(
    ("content", "in_force", "rejected"), [(SHORT, LONG, [KEEP]), (OFF, ON, [])]
)
def test_a_shallow_clone_proves_only_the_off_value(checkout, tmp_path, content, in_force, rejected):
    checkout.commit(content, BEFORE)
    checkout.commit(content | OTHER, AFTER)
    checkout.git("clone", "--quiet", "--depth=1", f"file://{checkout.folder}", tmp_path / "shallow")
    checkout.folder = tmp_path / "shallow"
    assert checkout.apply(in_force) == rejected
