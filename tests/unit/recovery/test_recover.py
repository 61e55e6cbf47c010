"""The decisions of recover.yml: its plan, the volumes that it restores, and its report."""

import json
import re
import shutil
import subprocess
from dataclasses import asdict, replace

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import restores
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import recovery_record
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.recovery_record import (
    Record,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.recovery import (
    data as recovery_data,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.recovery import (
    plan as recovery_plan,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.recovery import (
    report as recovery_report,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.recovery.data import (
    Existing,
    Seen,
    Volume,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.recovery.plan import (
    RecoveryError,
    Request,
    Swarm,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import placeholders
from ansible_collections.monsterstack.swarm.plugins.modules import _recovery_data
from tests.unit.playing import PROJECT, needs_client

OWN, ALL = ["shop", "edge"], ["edge", "postgres", "shop"]
OWNER = Request([*OWN, "postgres"], postgres="s3://host/bucket/postgres")
GUEST = Request(["wiki", "edge", "postgres"], is_guest=True, has_repository=False, postgres="")
BEGUN = Record(began=100, backed_up=["shop", "wiki"])
DONE = replace(BEGUN, is_open=True, ready=ALL, done=ALL)
REHEARSED = replace(DONE, is_rehearsal=True)
EVERYTHING = {"opens": True, "postgres": True, "restores": OWN, "releases": OWN}
REAL = {**EVERYTHING, "takes_over": True}
PLANS = {
    "empty servers": (Swarm(), OWNER, {**REAL, "creates": True}),
    "a rehearsal": (Swarm(), replace(OWNER, is_rehearsal=True), {**EVERYTHING, "creates": True}),
    "without a stack": (
        Swarm(BEGUN),
        replace(OWNER, without=["shop"]),
        {**REAL, "restores": ["edge"]},
    ),
    "interrupted in PostgreSQL": (
        Swarm(replace(BEGUN, ready=["postgres"]), ["postgres"]),
        OWNER,
        REAL,
    ),
    "interrupted in a release": (
        Swarm(replace(DONE, done=["postgres"]), ALL),
        OWNER,
        {"takes_over": True, "releases": OWN},
    ),
    "done": (Swarm(DONE, ALL), OWNER, {}),
    "done, with data=lost": (Swarm(DONE, ALL), replace(OWNER, discards=True), {}),
    "a stack was removed since": (Swarm(DONE, ["edge"]), OWNER, {}),
    "a stack was deployed since": (Swarm(DONE, [*ALL, "wiki"]), GUEST, {}),
    "a second project": (Swarm(DONE, ALL), GUEST, {"restores": ["wiki"], "releases": ["wiki"]}),
    "a finished rehearsal": (Swarm(REHEARSED, ALL), replace(OWNER, is_rehearsal=True), {}),
    "from a rehearsal to production": (
        Swarm(REHEARSED, ALL),
        replace(OWNER, discards=True),
        {**REAL, "discards": True},
    ),
}
REJECTED = {
    "production": (Swarm(None, ["shop"]), replace(OWNER, discards=True), "runs shop"),
    "no repository": (Swarm(), replace(OWNER, has_repository=False), "volume_backup_repository"),
    "no backups of PostgreSQL": (Swarm(), replace(OWNER, postgres=""), "without=postgres"),
    "a misspelt stack": (Swarm(), replace(OWNER, without=["shp"]), "shop"),
    "a guest before the owner": (Swarm(BEGUN), GUEST, "Another project"),
    "a guest discards": (Swarm(REHEARSED), replace(GUEST, discards=True), "Another project"),
    "a rehearsal's data": (Swarm(REHEARSED, ALL), OWNER, "data=lost"),
    "a rehearsal on production": (
        Swarm(DONE, ALL),
        replace(OWNER, is_rehearsal=True, discards=True),
        "real recovery",
    ),
}


@pytest.mark.parametrize(("swarm", "asked", "work"), PLANS.values(), ids=PLANS)
def test_the_recovery_plan_contains_only_the_remaining_steps(swarm, asked, work):
    plan = asdict(recovery_plan.plan(swarm, asked))
    assert (plan.pop("lines")[0] == recovery_plan.SECRETS) == asked.is_rehearsal
    assert {key: value for key, value in plan.items() if value and key != "stacks"} == work


@pytest.mark.parametrize(("swarm", "asked", "text"), REJECTED.values(), ids=REJECTED)
def test_a_recovery_that_could_lose_data_is_rejected(swarm, asked, text):
    with pytest.raises(RecoveryError, match=text):
        recovery_plan.plan(swarm, asked)


@pytest.mark.parametrize(
    ("swarm", "released", "placed"),
    [
        (Swarm(), ["shop", "wiki", "new"], []),
        (Swarm(Record()), [], ["shop", "wiki", "new"]),
        (Swarm(DONE), ["shop", "new"], ["wiki", "new"]),
        (Swarm(DONE, ["wiki"]), ["shop", "wiki", "new"], ["new"]),
    ],
)
def test_a_stack_gets_a_release_after_its_data_and_placeholders_before(swarm, released, placed):
    stacks = ["shop", "wiki", "new"]
    assert [name for name in stacks if not swarm.obstacle(name, False)] == released
    assert [name for name in stacks if not swarm.obstacle(name, True)] == placed


def test_placeholders_and_the_registry_do_not_count_as_running():
    service = {"Spec": {"Name": "shop_db", "Labels": {recovery_record.PLACEHOLDER: "true"}}}
    stacks = {name: {"services": {"db": {}}} for name in ("shop", "registry", "postgres", "")}
    facts = {"stacks": stacks, "recovery": recovery_record.as_fact(BEGUN, [service])}
    assert Swarm.of(facts) == Swarm(BEGUN, ["postgres"])


def test_a_record_keeps_the_stacks_of_other_projects_and_reads_a_newer_version():
    assert DONE.merged({"ready": ["wiki"], "is_open": True}).ready == [*ALL, "wiki"]
    labels = {recovery_record.NAME: json.dumps({**asdict(DONE), "later": 1})}
    assert recovery_record.read([{"Spec": {}}, {"Spec": {"Labels": labels}}]) == DONE
    assert [one.only_reads for one in (BEGUN, DONE, REHEARSED)] == [True, False, True]


@pytest.mark.parametrize(
    ("stack", "env", "wanted"),
    [
        ("edge", {"ACME_EMAIL": "a@b", "DRAIN": "1s"}, {"ACME_EMAIL": "", "DRAIN": "1s"}),
        (
            "postgres",
            {"REPOSITORY": "/a", "RESTORE_FROM": "/b"},
            {"REPOSITORY": "", "RESTORE_FROM": "/a"},
        ),
        ("postgres", {"RESTORE_FROM": "/b"}, {"RESTORE_FROM": "/b"}),
    ],
)
def test_a_rehearsal_has_no_acme_and_only_reads_postgres_backups(stack, env, wanted):
    assert recovery_plan.rehearsed(stack, env) == wanted


def mount(path="", stack="shop", read_only=False):
    user = {
        "stacks": [stack],
        "services": [f"{stack}_web"],
        "eligible": ["n1"],
        "read_only": read_only,
    }
    return {"users": [user], "path": path, "remote": False, "driver": "local", "create": None}


def snapshot(volume, stack="shop", **more):
    return {"id": volume, "volume": volume, "stack": stack, "path": "/x", "time": 50, **more}


def test_recovery_selects_the_volumes_that_the_stacks_write_to():
    mounted = {
        "shop_db": mount(),
        "shop_cache": mount(),
        "shop_files-shared": mount(),
        "wiki_data": mount(stack="wiki"),
        "/srv/sites": mount("/srv/sites"),
        "/srv/fonts": mount("/srv/fonts", read_only=True),
        "/var/run/docker.sock": mount("/var/run/docker.sock"),
    }
    saved = [snapshot("shop_db", dump="/dump"), *map(snapshot, ("shop_files", "/srv/sites/a"))]
    found = recovery_data.volumes_of(["shop"], mounted, saved)
    assert {one.name: (one.has_backup, one.has_dump) for one in found} == {
        "/srv/sites/a": (True, False),
        "shop_cache": (False, False),
        "shop_db": (True, True),
        "shop_files-shared": (True, False),
    }


VOLUMES = [Volume("shop", "db", True), Volume("shop", "files", True), Volume("shop", "tmp", False)]
WHOLE, ONLY_DB = [{"stack": "shop"}], [{"stack": "shop", "volume": "db"}]
AGAIN = [{"stack": "shop", "again": "true"}]
CHOICES = {
    "empty": (BEGUN, Seen(), "", WHOLE),
    "restored before an interruption": (BEGUN, Seen(True, restored=101), "", WHOLE),
    "half restored": (BEGUN, Seen(True, is_unfinished=True), "", WHOLE),
    "of the rehearsal": (replace(BEGUN, replaces=True), Seen(True, restored=101), "", AGAIN),
    "survived": (BEGUN, Seen(True), "", None),
    "restored in the lost cluster": (BEGUN, Seen(True, restored=99), "", None),
    "on a server of its own": (BEGUN, Seen(True, is_remote=True), "", None),
    "kept": (BEGUN, Seen(True), "keep", ONLY_DB),
    "replaced": (BEGUN, Seen(True), "replace", AGAIN),
    "production's storage": (
        REHEARSED,
        Seen(True, is_remote=True),
        "replace",
        [AGAIN[0] | ONLY_DB[0]],
    ),
}


@pytest.mark.parametrize(("record", "files", "existing", "runs"), CHOICES.values(), ids=CHOICES)
def test_existing_data_is_replaced_only_on_request(record, files, existing, runs):
    seen = {"files": {"m1": Seen(), "m2": files}, "tmp": {"m1": Seen(True)}}
    if runs:
        assert recovery_data.plan(record, VOLUMES, seen, Existing(existing)).runs == runs
    else:
        with pytest.raises(RecoveryError, match="files on m2"):
            recovery_data.plan(record, VOLUMES, seen)


@pytest.mark.parametrize(("hosts", "targets"), [("ab", "ab"), ("b", "b"), ("x", "c")])
def test_each_node_of_a_placeholder_gets_its_own_copy(hosts, targets):
    ready = {"Status": {"State": "ready"}, "Spec": {"Availability": "active", "Role": "manager"}}
    listed = [{"ID": name, "Description": {"Hostname": name}, **ready} for name in "abc"]
    mounts = [{"Type": "volume", "Source": "shop_data", "Target": "/data"}]
    spec = {
        "Name": "shop_db",
        "Labels": {restores.STACK: "shop", recovery_record.PLACEHOLDER: "true"},
        "Mode": {"Replicated": {"Replicas": 0}},
        "TaskTemplate": {"ContainerSpec": {"Mounts": mounts}},
    }
    volumes = restores.mounted([{"ID": "db", "Spec": spec}], [], listed)
    nodes = [restores.Node(name, name, name, {}) for name in "abc"]
    copies = [restores.Source(host, "shop_data", host, 50, 50, cluster="lost") for host in hosts]
    plan = restores.plan(restores.Request("shop", "now", cluster="new"), volumes, nodes, copies)
    found = {node: [one["source"] for one in own] for node, own in plan.hosts.items()}
    assert found == {node: [host] for node, host in zip(targets, hosts, strict=True)}, plan.errors
    assert plan.stop == plan.start == []


def test_only_files_count_as_data(tmp_path):
    (tmp_path / "lost+found").mkdir()
    assert not _recovery_data.has_data(tmp_path)
    assert not _recovery_data.has_data(tmp_path / "missing")
    (tmp_path / "lost+found/file").touch()
    assert _recovery_data.has_data(tmp_path)
    assert not _recovery_data.has_data(tmp_path / "lost+found/file")


def test_the_report_has_each_items_age_and_the_stacks_of_other_projects():
    seen = {"db": {"m1": Seen(source="db", restored=101)}, "files": {"m1": Seen(True)}}
    saved = [snapshot("db"), snapshot("pages", "wiki")]
    found = recovery_report.items(DONE, VOLUMES, seen, saved)
    states = [(one.state, one.time) for one in found]
    assert states == [("restored", 50), ("not restored", None), ("no backup", None)]
    databases = ["shop_main", "shop_main~2026", "wiki_my_pages", "my_forum_main"]
    others = recovery_report.waiting(DONE, ALL, saved, databases)
    assert others == {"my_forum": None, "wiki": 50}
    assert "\n".join(recovery_report.lines(DONE, found, others, 50 + 3 * 3600)).count("3 h") == 2


@needs_client
def test_docker_reads_the_placeholders_which_have_no_task_port_route_or_secret():
    data = [{"type": "volume", "source": "data", "target": "/data"}]
    database = {
        "image": "postgres:17",
        "command": ["sh", "-c", "echo $HOME"],
        "environment": {"PGDATA": "/data/17", "POSTGRES_PASSWORD": "secret"},
        "ports": [{"target": 5432, "published": 5432}],
        "secrets": [{"source": "key"}],
        "volumes": data,
        "deploy": {"mode": "global", "labels": {"traefik.enable": "true"}},
    }
    document = {"services": {"db": database, "web": {"image": "web"}}, "volumes": {"data": {}}}
    text = placeholders.stack_text(document, {"migrate": {"image": "web", "volumes": data}})
    command = [shutil.which("docker"), "stack", "config", "-c", "-"]
    services = yaml.safe_load(subprocess.check_output(command, input=text, text=True))["services"]
    assert {name: one["deploy"]["replicas"] for name, one in services.items()} == {
        "db": 0,
        "migrate": 0,
    }
    assert services["db"]["command"] == database["command"]
    assert not re.search("secret|5432|traefik|global", text)
    assert placeholders.stack_text({"services": {"web": {"image": "web"}}}, {}) == ""


def test_a_placeholder_has_the_passwords_that_a_load_into_mysql_9_needs():
    passwords = {"MYSQL_ROOT_PASSWORD": "one", "MYSQL_PASSWORD": "two"}
    database = {"image": "mysql:9", "environment": {**passwords, "KEY": "x"}, "volumes": ["a:/a"]}
    text = placeholders.stack_text({"services": {"db": database}}, {})
    assert yaml.safe_load(text)["services"]["db"]["environment"] == passwords


def test_the_placeholders_keep_the_variables_that_the_backup_program_reads():
    source = (PROJECT / "roles/volume_backup/files/swarm_backup/databases.py").read_text()
    assert f'SHAPING = re.compile("{placeholders.SHAPING.pattern}")' in source
