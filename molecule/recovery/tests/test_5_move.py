"""Production moves to the spare server, which still has the rehearsal."""

import pytest

from tests.machines.cluster import until
from tests.machines.outside import reaches
from tests.machines.recovery import (
    ITEMS,
    Shop,
    Wiki,
    repeating,
    restored,
    snapshots_by,
    wait_for,
)

pytestmark = pytest.mark.machines
on_old, on_new = pytest.mark.xdist_group("m1"), pytest.mark.xdist_group("m2")

BACKUP_COMMANDS = """\
  backup:
    - {name: drafts, service: web, before: [touch, /tmp/prepared], after: [touch, /tmp/saved]}
"""


@pytest.fixture
def moved(new):
    return Shop(new, "moved")


@on_old
def test_the_old_server_stops_during_writes_and_makes_its_last_backup(shop, old):
    with repeating(shop.store, 0.1) as written:
        until(lambda: len(written) > 20, 120, "the writes")
        shop.succeed("stop", "shop")
    shop.succeed("volume", "backup")
    shop.succeed("postgres", "backup")
    shop.succeed("stop", "postgres")
    writers = "docker ps -q --filter name=shop_web --filter name=postgres_member"
    until(lambda: not old.run(writers), 60, "the end of the writers")


@on_new
def test_the_move_loses_no_acknowledged_write_and_deletes_the_rehearsal(shop, new, bucket):
    wait_for("test_the_old_server_stops_during_writes_and_makes_its_last_backup")
    moved = shop.clone_for(new, "moved")
    run = moved.succeed("recover", "--data", "lost")
    moved.assert_has(moved.acknowledged())
    assert not any("only-in-the-rehearsal" in texts for texts in moved.places().values())
    moved.assert_started_after_the_restore()
    assert restored(run).keys() >= ITEMS
    assert run.result["recovery"]["rehearsal"] is False
    assert "wiki" in run.result["recovery"]["waiting"]
    assert reaches(new, "shop_worker", bucket)  # the rehearsal's closed networks are gone
    moved.commit("Move to the new server")


@on_new
def test_the_second_project_moves_and_leaves_the_shops_live_uploads_alone(moved, old, new):
    new.run("systemctl start swarm-backup@backup.service || true", 600)  # it may miss /srv/wiki
    assert "shop_uploads" in {entry["volume"] for entry in snapshots_by(new)}
    moved.store()
    containers = "docker ps -q --filter name=shop_web"
    before = new.run(containers)
    wiki = Wiki(old).clone_for(new, "moved")
    wiki.edit(wiki.definition, "  routes:", f"{BACKUP_COMMANDS}  routes:")
    wiki.commit("Move to the new server, and add backup commands")
    run = wiki.succeed("recover")
    assert "could not be compared" in run.text  # version 1.1 has recorded no commit
    assert "shop_uploads keeps the data" in run.output
    assert new.run(containers) == before
    assert "shop_uploads.before" not in new.run("docker volume ls -q")
    moved.assert_has(moved.acknowledged())
    assert wiki.page() == "welcome"


@on_new
def test_a_further_run_keeps_newer_data(moved):
    moved.store()
    assert not moved.change_nothing("recover", "--data", "lost").result["changed"]
    run = moved.change_nothing("recover", "--existing", "replace", code=2)
    assert "volume restore" in run.errors
    moved.assert_has(moved.acknowledged())


@on_new
def test_the_new_server_runs_the_jobs_and_backs_up_both_projects(moved, new):
    report = moved.last_report()
    new.run("systemctl is-active swarm-backup@backup.timer")
    moved.succeed("volume", "backup")
    saved = {entry["volume"] for entry in snapshots_by(new)}
    assert saved >= {"shop_state", "shop_uploads", "/srv/wiki"}
    Wiki(new, "moved").inside("web", "rm /tmp/prepared /tmp/saved")
    until(lambda: moved.last_report() > report, 180, "the scheduled job")
