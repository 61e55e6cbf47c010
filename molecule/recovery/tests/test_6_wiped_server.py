"""The old server counts as empty only once it is wiped. It then gets the store from its backups."""

import pytest

from tests.machines import idle_database
from tests.machines.cluster import until
from tests.machines.recovery import VOLUMES, Store, repeating, restored, wait_for, wipe

pytestmark = [pytest.mark.machines, pytest.mark.xdist_group("m1")]


@pytest.fixture
def store(old):
    return Store(old, "wiped")


def test_a_server_whose_engine_is_stopped_is_not_taken_for_empty(shop, old):
    old.run("systemctl stop docker.socket docker", 300)
    run = shop.run("recover")
    assert (run.code, "may be production" in run.errors) == (2, True), run.output
    assert old.run("systemctl is-active docker || true") == "inactive\n"
    old.run("systemctl is-active swarm-backup@backup.timer")


def test_the_advice_for_a_stopped_engine_shows_the_old_server_as_production(shop):
    shop.succeed("apply", "--skip-tags", "stack,volume_backup")
    assert "This cluster runs" in shop.run("recover").errors


def test_a_wiped_server_comes_back_with_one_command(old, new):
    wait_for("test_the_scheduled_backup_runs_during_writes")
    wipe(old)
    store = Store(new).clone_for(old, "wiped")
    with repeating(store.stored, 2) as responses, repeating(store.status, 1) as statuses:
        run = store.succeed("recover")
        store.assert_has(store.backed_up())
        until(lambda: responses, 60, "a response")
    assert all(store.backed_up() <= texts for texts in responses)
    assert 503 in statuses
    assert 404 not in statuses
    store.assert_started_after_the_restore()
    assert restored(run).keys() >= {"store_db", "store_state", "store_uploads"}
    store.commit("Recover on another server")


def test_a_dump_that_needs_repairs_and_sqlite_are_whole(store, old):
    assert store.inside("db", "psql -At -U shop -c 'SELECT plain(name) FROM offers'") == "creme\n"
    check = "import sqlite3, sys; print(*sqlite3.connect(sys.argv[1]).execute(sys.argv[2]))"
    file = f"{VOLUMES}/store_state/_data/index.db"
    assert old.run(f'python3 -c "{check}" {file} "PRAGMA integrity_check"') == "('ok',)\n"
    assert idle_database.rows(old) == idle_database.ROWS


def test_a_file_from_outside_the_volumes_returns_as_a_saved_copy(old):
    saved = f"{VOLUMES}/store.container-data.*/_data/*/files/media/photo.jpg"
    assert old.run(f"cat {saved}") == "picture\n"


def test_one_command_restores_a_dump_once_and_keeps_the_old_data(store, old):
    restore = ("volume", "restore", "db", "--stack", "store")
    store.succeed("volume", "backup")
    rows = store.places()["rows"]
    store.send("after-the-backup")
    inode = f"stat -c %i {VOLUMES}/store_db{{}}/_data"
    replaced = old.run(inode.format("")).strip()
    store.succeed(*restore)
    store.assert_has(store.backed_up())
    assert store.places()["rows"] == rows
    assert replaced in old.run(inode.format(".before.*")).split()
    store.send("after-the-restore")
    store.change_nothing(*restore)
    assert "after-the-restore" in store.stored()
