"""move-database rejects early, and what a move leaves in Swarm guards later releases."""

import json
import os

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import guest_commands
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.replaced import LABEL
from ansible_collections.monsterstack.swarm.plugins.module_utils.postgres import database_copy
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import move_record
from ansible_collections.monsterstack.swarm.plugins.modules import _guest_commands, _stack_absent
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.databases import (
    target as database_target,
)
from ansible_collections.monsterstack.swarm.tests.unit.preflight.test_checks import info
from tests.unit.function_stand_ins import COMPARE
from tests.unit.release import test_recordings as recordings
from tests.unit.stand_ins import PROJECT, Stage

PACKAGES = (PROJECT / "stacks/postgres/image/packages.txt").read_text()
TARGETS = {
    "17": ({"version": 17, "extensions": ["plpgsql", "vector", "citext"]}, "", 0),
    "18": ({"version": 18}, "", None),
    "18 in a newer image": ({"version": 18}, "postgresql-18", 0),
    "no PostGIS": ({"version": 16, "extensions": ["postgis"]}, "locales", None),
    "perhaps PostGIS": ({"version": 16, "extensions": ["postgis"]}, "postgresql-17-postgis-3", 1),
}


@pytest.mark.parametrize(("facts", "added", "warnings"), TARGETS.values(), ids=TARGETS)
def test_an_unbuilt_image_is_validated_by_its_package_list(facts, added, warnings):
    database = database_copy.Database("shop", **facts)
    if warnings is None:
        with pytest.raises(database_copy.CopyError):
            database_target.check_unbuilt(database, PACKAGES + added)
    else:
        assert len(database_target.check_unbuilt(database, PACKAGES + added)) == warnings


class Swarm:
    """An engine with the stack shop, which removes and creates what it is told."""

    def __init__(self):
        self.objects = {"/services": [], "/configs": []}

    def deploy(self, name, labels=None):
        labels = {"com.docker.stack.namespace": "shop", **(labels or {})}
        spec = {"Name": f"shop_{name}", "Labels": labels, "TaskTemplate": {}}
        self.objects["/services"].append({"ID": name, "Version": {"Index": 1}, "Spec": spec})

    def get(self, path, filters=None):
        return [] if filters and path == "/configs" else list(self.objects.get(path, ()))

    def post(self, _path, spec):
        self.objects["/configs"].append({"ID": "record", "Spec": spec})

    def delete(self, path):
        kind, _slash, name = path.rpartition("/")
        self.objects[kind] = [one for one in self.objects[kind] if one["ID"] != name]

    def tear_down(self, keep=True):
        _stack_absent.remove_stack(self, False, stack="shop", keep=keep)
        return move_record.recorded("shop", self.objects["/configs"], {})


def test_the_move_record_survives_teardowns_until_a_purge_or_a_move_back():
    swarm = Swarm()
    swarm.deploy("postgres-proxy", {f"{LABEL}db": "main"})
    assert swarm.tear_down() == swarm.tear_down() == {"db": "shop_main"}
    swarm.deploy("web")
    assert swarm.tear_down() == {"db": "shop_main"}
    swarm.deploy("db")
    assert swarm.tear_down() == {}
    swarm.deploy("postgres-proxy", {f"{LABEL}db": "main"})
    assert swarm.tear_down()
    assert swarm.tear_down(keep=False) == {}


def test_a_new_node_gets_a_guest_projects_newest_backup_commands(tmp_path, monkeypatch):
    path = guest_commands.path_of("blog")
    assert guest_commands.uneven(["blog", "wiki"], {"m1": {path: "a"}, "m2": {}}) == ["blog"]
    assert guest_commands.uneven(["blog"], {"m1": {path: "a"}, "m2": {path: "a"}}) == []
    monkeypatch.setattr(guest_commands, "FOLDER", str(tmp_path / "swarm-backup"))
    found = [guest_commands.Commands("blog", text, time) for text, time in (("b", 9), ("a", 5))]
    (newest,) = guest_commands.newest(found)
    changes = [_guest_commands.write(dry, found=[newest]).changed for dry in (True, False, False)]
    assert changes == [True, True, False]
    assert _guest_commands.read(stacks=["blog"]).commands == [found[0]]
    assert os.stat(guest_commands.path_of("blog")).st_mode & 0o777 == 0o600


COMPOSE = """
services:
  web: {image: "web:1", environment: {DATABASE_URL: "postgres://shop:x@db/shop"}}
  db: {image: "postgres:17", volumes: ["db:/var/lib/postgresql/data"]}
volumes: {db: {}}
"""
FILES = {
    "compose.yml": COMPOSE,
    "definition.yml": "stack_definition:\n  dialect: compose\n  files: [compose.yml]\n",
}


def staged(monkeypatch, facts=(), **more):
    """Give the recorded releases further facts and stand-ins."""

    def stage(folder, answers):
        made = Stage(
            folder, answers | {name.replace("__", "."): [({}, one)] for name, one in more.items()}
        )
        (made.inventory.parent / "group_vars").mkdir()
        (made.inventory.parent / "group_vars/all.yml").write_text("stacks: [shop]\n")
        # The facts are too few for the roles of the engine, so site.yml only runs its preflight.
        (site := made.swarm / "playbooks/site.yml").unlink()
        site.write_text(json.dumps(recordings.AS_SITE[:1]))
        return made

    monkeypatch.setattr(recordings, "Stage", stage)
    monkeypatch.setattr(recordings, "info", lambda *a, **given: info(*a, **given) | dict(facts))


def dry_run(
    tmp_path, monkeypatch, version=17, files=None, stopped=False, member=False, backups=None
):
    service = {"volumes": ["shop_db"], "stopped": stopped, "secrets": [], "ports": []}
    service |= {"image": "a", "mode": "replicated", "replicas": 1, "cpus": 0, "memory_bytes": 0}
    found = {"database": {"name": "shop", "version": version}}
    found |= {"member": {"version": 17, "extensions": []}} if member else {}
    staged(
        monkeypatch,
        {"stacks": {"shop": {"services": {"db": service, "web": service}}}, "backups": backups},
        monsterstack__swarm___database_copy=found,
    )
    words = ("move_database.yml", "-e", "from_service=db", "--check")
    done = recordings.release(tmp_path, *words, files=FILES | (files or {}))
    written = {one.name: one.read_text() for one in (tmp_path / "stacks/shop").iterdir()}
    assert written == FILES | (files or {})
    assert not done.deployments
    return done


@pytest.mark.extended
@pytest.mark.parametrize("member", [False, True], ids=["a first database", "a running member"])
def test_a_dry_run_accepts_a_move_that_would_work(tmp_path, monkeypatch, member):
    done = dry_run(tmp_path, monkeypatch, member=member)
    assert done.code == 0, done.output
    compared = [one["args"] for one in done.of(COMPARE)]
    assert compared
    assert ("postgres-proxy" in json.dumps(compared)) == member


BROKEN = "services: {db: {profiles: [off]}, web: {environment: {A: '${MISSING:?}'}}}"
FAULTS = {
    "PostgreSQL 19": ({"version": 19}, "PostgreSQL 19"),
    "a wrong override file": ({"files": {"compose.postgres.yml": BROKEN}}, "MISSING"),
    "a stopped stack": ({"stopped": True}, "[stack-stopped]"),
    "no repository": ({"backups": {"jobs": {}, "timers": []}}, "out of the backups"),
}


@pytest.mark.extended
@pytest.mark.parametrize(("case", "named"), FAULTS.values(), ids=FAULTS)
def test_a_dry_run_rejects_a_move_that_would_fail(tmp_path, monkeypatch, case, named):
    done = dry_run(tmp_path, monkeypatch, **case)
    assert (done.code, named in done.output) == (2, True), done.output


@pytest.mark.extended
def test_apply_removes_the_maintenance_page_of_an_interrupted_move(tmp_path, monkeypatch):
    page = {"Spec": {"Name": "shop-maintenance", "Labels": {move_record.PAGE_LABEL: "true"}}}
    staged(
        monkeypatch,
        {"move_pages": move_record.stacks_with_page([page])},
        monsterstack__swarm___database_move={},
        monsterstack__swarm___database_reopen={},
    )
    done = recordings.release(tmp_path, recordings.AS_SITE, compared=recordings.UNCHANGED)
    assert done.code == 0, done.output
    reopened = [call["args"] for call in done.of("_database_reopen")]
    assert reopened == [{"call": "reopen", "stack": "shop"}]
    assert not done.deployments
