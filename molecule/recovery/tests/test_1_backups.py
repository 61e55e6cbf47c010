"""A project of version 2.0 gets backups and an archive, which brings its wiped server back."""

import json
import shlex
import sqlite3
from contextlib import closing
from functools import partial

import pytest

from tests.machines import idle_database
from tests.machines.cluster import until
from tests.machines.dry_runs import dry_run
from tests.machines.growth import VARIABLES
from tests.machines.recovery import (
    HOME,
    LOGIN,
    Store,
    repeating,
    run_scheduled_backup,
    snapshots_by,
    wipe,
)
from tests.machines.released import unpack

pytestmark = [pytest.mark.machines, pytest.mark.xdist_group("m2")]

VERSION_2_0 = "d5835c4b"
# A plain dump of these does not load.
UNLOADABLE = """
CREATE EXTENSION IF NOT EXISTS unaccent;
DROP TABLE IF EXISTS offers;
CREATE TABLE offers (name text, ends timestamptz CHECK (ends >= now()));
INSERT INTO offers VALUES ('crème', now());
CREATE OR REPLACE FUNCTION plain(text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT $1';
CREATE INDEX ON offers (plain(name));
CREATE OR REPLACE FUNCTION plain(text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT unaccent($1)';
"""
# With this interval all starts of a restore count against the limit, however slow the machine is.
LONG_INTERVAL = """
mkdir -p /etc/systemd/system/docker.service.d
printf '[Unit]\\nStartLimitIntervalSec=1h\\n' >/etc/systemd/system/docker.service.d/fast.conf
systemctl daemon-reload
"""
# In the order of a restore: the task at whose start the run gets Ctrl-C.
STOPS = (
    "Restore | Restore the archives on the nodes",
    "Quorum | Force a new cluster",
    "Recover | Restart the engine",
    "Recover | Release the old cluster's locks",
    "Join | Restore their labels",
)


@pytest.fixture
def store(new):
    return Store(new)


@pytest.fixture
def repository(bucket):
    return f"{bucket}-store"


def archive_of(store):
    return str(max(store.folder.glob("backups/*.cluster")))


def backup_problems(store):
    store.run("doctor")
    findings = json.loads((store.folder / "artifacts/doctor.json").read_text())["findings"]
    return [found for found in findings if "backup" in str(found) and found["level"] != "notice"]


def test_a_project_of_version_2_0_gives_a_public_site(store, new):
    unpack(VERSION_2_0, HOME / VERSION_2_0)
    Store(new, version=HOME / VERSION_2_0).init()
    store.edit(f"{VARIABLES}/lab/shared/swarm.yml", "volume_backup_declined: true\n", "")
    store.apply_first()
    store.commit("Deploy to a server")
    assert store.page() == "edition-1"


def test_the_doctor_fails_for_data_without_a_backup(store):
    (found,) = backup_problems(store)
    assert (found["level"], found["check"]) == ("error", "backup-status")
    assert {"store_db", "store_uploads"} <= set(found["problem"].replace(",", "").split())


def test_a_wrong_login_and_a_dry_run_leave_no_backups(store, repository, new):
    run = store.run("add-backups", repository, env={**LOGIN, "AWS_SECRET_ACCESS_KEY": "no"})
    assert run.code == 2, run.output
    assert dry_run(store.run, "add-backups", repository, env=LOGIN, nodes=[new]).changed
    assert not store.git("status", "--porcelain")
    assert not new.run("find /etc /usr/local -name 'swarm-backup*'")


def test_add_backups_dumps_and_drills_without_a_restart_or_a_leak(store, repository, new):
    containers = partial(new.run, "docker ps -q --filter label=com.docker.stack.namespace=store")
    before = containers()
    run = store.succeed("add-backups", repository, "-vvvv", env=LOGIN)
    store.commit("Add backups")
    assert "store_db" in {entry["volume"] for entry in snapshots_by(new) if entry["dump"]}
    assert json.loads(new.run("cat /var/lib/swarm-backup/drill.status"))["succeeded"]
    assert containers() == before
    password = json.loads(new.run("cat /etc/swarm-backup/config.json"))["password"]
    readable = run.output + store.git("show") + new.run("journalctl -b")
    assert not [text for text in (password, LOGIN["AWS_SECRET_ACCESS_KEY"]) if text in readable]


def test_a_second_run_changes_nothing_and_the_doctor_is_content(store, repository):
    assert store.change_nothing("add-backups", repository).changed == 0
    store.change_nothing("add-backups", f"{repository}-other", code=2)
    assert backup_problems(store) == []


def test_an_idle_sqlite_database_comes_back_whole_by_every_way(store, new, undo):
    """test_6_wiped_server.py tests `recover`."""
    name, rows, stack = idle_database.NAME, idle_database.ROWS, ("--stack", "store")
    undo(new.run, "docker volume ls -q --filter name=exports.before | xargs -r docker volume rm")
    idle_database.write(new)
    run_scheduled_backup(new)
    *_earlier, snapshot = (
        one["id"] for one in snapshots_by(new) if one["volume"] == "store_exports"
    )
    assert f"{name}-wal" in new.run(f"swarm-backup restic ls {snapshot}")

    for path in (f"/exports/{name}", "/exports"):
        saved = store.folder / store.succeed("volume", "download", *stack, path).output.split()[-1]
        file = saved / name if saved.is_dir() else saved
        with closing(sqlite3.connect(file)) as database:
            assert database.execute("SELECT count(*) FROM notes").fetchone() == (rows,)
        file.unlink()

    for words in (("restore-file", f"/exports/{name}"), ("restore", "exports")):
        new.run(f"rm {idle_database.FOLDER}/{name}")
        store.succeed("volume", *words, *stack)
        assert new.run(f"ls -A {idle_database.FOLDER}").split() == [name]
        assert idle_database.rows(new) == rows

    # The store has no staging, so this is only the node's part of `volume load`.
    loaded = new.run(f"swarm-backup fetch {snapshot} $(mktemp -d) store_exports", 300)
    assert idle_database.rows(new, loaded.strip()) == rows
    new.run("systemctl start swarm-backup@drill.service", 900)
    drilled = json.loads(new.run("cat /var/lib/swarm-backup/drill.status"))["lines"]
    assert (
        f"store_exports: snapshot {snapshot[:8]} is intact; files: 1; SQLite databases: 1"
        in drilled
    )
    store.assert_has(store.acknowledged())


def test_the_scheduled_backup_runs_during_writes(store, new):
    """Its snapshots are the last ones, and test_6_wiped_server.py recovers them."""
    store.inside("db", f"psql -v ON_ERROR_STOP=1 -U shop -c {shlex.quote(UNLOADABLE)}")
    store.inside("web", "sh -c 'mkdir -p /media && echo picture >/media/photo.jpg'")
    idle_database.write(new)
    earlier = snapshots_by(new)
    with repeating(store.store, 0.2) as written:
        until(lambda: len(written) > 10, 120, "the writes")
        before = store.acknowledged()
        run_scheduled_backup(new)
    assert store.acknowledged() > before
    made = {entry["volume"] for entry in snapshots_by(new) if entry not in earlier}
    assert made >= {"store_db", "store_state", "store_uploads", "store.container-data"}
    store.note_backed_up(before)
    store.inside("web", "rm /media/photo.jpg")


def test_an_archive_is_made_and_a_dry_run_restores_nothing(store, new):
    store.succeed("backup")
    wipe(new)
    new.run(LONG_INTERVAL)
    run = dry_run(store.run, "restore", archive_of(store), "--stack", "store", nodes=[new])
    assert "store_uploads" in run.everything


def test_the_same_command_finishes_a_restore_after_any_stop(store, new):
    restore = ("restore", archive_of(store), "--stack", "store")
    for task in STOPS:
        store.interrupt(*restore, "-vvv", when=lambda output, task=task: task in output)
    # The plan cannot read the volumes of a stopped engine.
    new.run("systemctl stop docker.socket docker.service", 300)
    store.succeed(*restore)
    store.assert_has(store.acknowledged())
    assert ".before." not in new.run("docker volume ls -q")
    assert "unpacking" not in new.run("ls -A /var/lib/docker/swarm")
    assert "_lock" not in new.run("docker config ls")


def test_a_further_restore_keeps_newer_data(store):
    store.store()
    assert store.change_nothing("restore", archive_of(store), "--stack", "store").changed == 0
    store.assert_has(store.acknowledged())
