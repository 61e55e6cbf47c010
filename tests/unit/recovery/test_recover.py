"""The decisions of recover.yml: its plan, the volumes that it restores, and its report."""

import json
import os
import shutil
import subprocess
import time
from dataclasses import asdict, replace

import pytest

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
from ansible_collections.monsterstack.swarm.plugins.module_utils.recovery.data import Seen, Volume
from ansible_collections.monsterstack.swarm.plugins.module_utils.recovery.database import (
    Member,
    Origin,
    origin_of,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.recovery.plan import (
    RecoveryError,
    Request,
    Swarm,
)
from ansible_collections.monsterstack.swarm.plugins.modules import _recovery_data
from tests.unit.machines import machine

OWN, ALL = ["shop", "edge"], ["edge", "postgres", "shop"]
OWNER = Request([*OWN, "postgres"], postgres="s3://host/bucket/postgres")
GUEST = Request(["wiki", "edge", "postgres"], is_guest=True, has_repository=False, postgres="")
BEGUN = Record(began=100, backed_up=["shop", "wiki"])
DONE = replace(BEGUN, is_open=True, ready=ALL, done=ALL)
REHEARSED = replace(DONE, is_rehearsal=True)
EVERYTHING = {"opens": True, "postgres": True, "restores": OWN, "releases": OWN}
REAL = {**EVERYTHING, "takes_over": True}
FAILED = replace(DONE, done=["postgres"])
MONDAY = replace(OWNER, choice={"snapshot": "2026-11-23"})
FROM_MONDAY = {"shop": {"choice": MONDAY.choice, "volumes": []}}
PLANS = {
    "another snapshot after a failed release": (
        Swarm(FAILED, ALL, released=["edge"]),
        MONDAY,
        {"reopens": ["shop"], "opens": True, "takes_over": True}
        | {"restores": ["shop"], "releases": OWN},
    ),
    "the same snapshot after a failed release": (
        Swarm(replace(FAILED, filled=FROM_MONDAY), ALL, released=["edge"]),
        MONDAY,
        {"takes_over": True, "releases": OWN},
    ),
    "done, with the same snapshot": (Swarm(replace(DONE, filled=FROM_MONDAY), ALL), MONDAY, {}),
    "done, with existing=keep": (Swarm(DONE, ALL), replace(OWNER, choice={"existing": "keep"}), {}),
    "done, without timers": (Swarm(DONE, ALL, read_only=["m1"]), OWNER, {"takes_over": True}),
    "done, read-only on purpose": (
        Swarm(DONE, ALL, read_only=["m1"]),
        replace(OWNER, writes_backups=False),
        {},
    ),
    "with an empty PostgreSQL on purpose": (
        Swarm(replace(BEGUN, ready=["postgres"]), ["postgres"]),
        replace(OWNER, without=["postgres"]),
        REAL,
    ),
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
        {**REAL, "retries_postgres": True},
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
    "a new rehearsal": (
        Swarm(REHEARSED, ALL),
        replace(OWNER, discards=True, is_rehearsal=True),
        {**EVERYTHING, "discards": True},
    ),
    "from a rehearsal to production": (
        Swarm(REHEARSED, ALL),
        replace(OWNER, discards=True),
        {**REAL, "discards": True},
    ),
}
REJECTED = {
    **{
        f"production is {name}": (
            Swarm.of_nodes({"m1": machine("m1"), "m2": machine("m2", "c", **state)}),
            replace(OWNER, is_rehearsal=name == "stopped"),
            "m2: a swarm's state is on the disk",
        )
        for name, state in {
            "stopped": {"engine": "stopped"},
            "locked": {"state": "locked", "locked": True},
            "starting": {"state": "pending"},
        }.items()
    },
    "another snapshot when it is done": (Swarm(DONE, ALL), MONDAY, "stack=shop -e snapshot=2026"),
    "another snapshot for a live stack": (
        Swarm(FAILED, ALL, released=["shop"]),
        MONDAY,
        "volume_restore.yml -e stack=shop",
    ),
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
    del plan["stacks"], plan["waves"]
    assert {key: value for key, value in plan.items() if value} == work


def test_the_edge_comes_first_and_production_before_staging():
    asked = Request(["shop-staging", "shop", "blog", "edge"], instances=["shop-staging"])
    plan = recovery_plan.plan(Swarm(), asked)
    assert plan.waves == [["edge"], ["shop", "blog"], ["shop-staging"]]


@pytest.mark.parametrize(("swarm", "asked", "text"), REJECTED.values(), ids=REJECTED)
def test_a_recovery_that_could_lose_data_is_rejected(swarm, asked, text):
    with pytest.raises(RecoveryError, match=text):
        recovery_plan.plan(swarm, asked)


@pytest.mark.parametrize(
    ("swarm", "released"),
    [
        (Swarm(), ["shop", "wiki", "new"]),
        (Swarm(Record()), []),
        (Swarm(DONE), ["shop", "new"]),
        (Swarm(DONE, ["wiki"]), ["shop", "wiki", "new"]),
        (Swarm(DONE.reopened(["shop"])), ["new"]),
    ],
)
def test_a_stack_gets_a_release_only_after_its_data(swarm, released):
    assert [name for name in ("shop", "wiki", "new") if not swarm.obstacle(name)] == released


def test_a_record_of_version_1_opens_and_goes_on():
    text = (
        '{"began": 100, "is_rehearsal": false, "replaces": true, "is_open": false, '
        '"backed_up": ["shop"], "ready": ["postgres"], "done": ["postgres"]}'
    )
    record = recovery_record.read([{"Spec": {"Labels": {recovery_record.NAME: text}}}])
    assert asdict(record).items() >= json.loads(text).items()
    assert (record.start, record.may_have_run("shop"), record.live_volumes()) == (100, True, [])
    assert recovery_plan.plan(Swarm(record, ["postgres"]), OWNER).restores == OWN


ORIGINS = {
    "restored": ([Member(110, 10, 90)], Origin.RESTORED),
    "restored while the old server still wrote": ([Member(110, 10, 105)], Origin.RESTORED),
    "empty": ([Member(110, 111)], Origin.EMPTY),
    "restored from the empty cluster's backup": ([Member(120, 111, 115)], Origin.EMPTY),
    "a survivor and its new replica": ([Member(110, 10, 50), Member(9, 10, 50)], Origin.SURVIVED),
    "an old volume that was empty": ([Member(9, 111)], Origin.EMPTY),
    "no data yet": ([Member(110)], Origin.UNKNOWN),
    "no member": ([], Origin.UNKNOWN),
}


@pytest.mark.parametrize(("members", "origin"), ORIGINS.values(), ids=ORIGINS)
def test_postgres_counts_as_restored_only_with_data_from_before_the_recovery(members, origin):
    assert origin_of(members, BEGUN) is origin


@pytest.mark.skipif(not shutil.which("initdb"), reason="PostgreSQL is not installed.")
@pytest.mark.extended
def test_a_new_cluster_is_empty_on_any_timeline(tmp_path):
    record, data = Record(began=int(time.time())), tmp_path / "data"
    unprivileged = ["unshare", "--map-user=65534"] if os.getuid() == 0 else []
    subprocess.run([*unprivileged, "initdb", "--no-sync", "-U", "x", data], check=True)
    (data / "pg_wal/00000002.history").touch()
    member = Member.read(data, record.began)
    assert record.began <= member.founded <= time.time()
    assert member.origin(record) is Origin.EMPTY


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
