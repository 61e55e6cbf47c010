"""Production moves to the spare server, which is then lost."""

import json

import pytest

from tests.machines.cluster import note, until
from tests.machines.growth import VARIABLES
from tests.machines.recovery import (
    HOME,
    ITEMS,
    Shop,
    Wiki,
    assert_started_after_the_restore,
    last_report,
    repeating,
    restored,
    services_on,
    sql,
    wipe,
)

pytestmark = pytest.mark.machines

WRONG = f"{VARIABLES}/lab/wrong.yml"
WRONG_REPOSITORY = """\
postgres_repository_login: "{{ postgres_default_repository.login }}"
postgres_env: "{{ postgres_default_repository.env | combine({
  'REPOSITORY': postgres_default_repository.env.REPOSITORY ~ '-wrong',
  'DEBIAN_IMAGE': lab_mirror ~ '/debian-patroni:17'}) }}"
"""
PGDATA = "/var/lib/docker/volumes/postgres_pgcluster/_data/postgres"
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


def backed_up_by(server):
    listed = json.loads(server.run("swarm-backup snapshots"))
    return {
        entry["volume"] for entry in listed["snapshots"] if entry["cluster"] == listed["cluster"]
    }


def assert_working(shop):
    order, report = shop.store(), last_report(shop.server)
    until(lambda: shop.orders()[order], 120, "the worker's receipt")
    until(lambda: last_report(shop.server) != report, 180, "the scheduled job")


def test_the_old_server_stops_and_makes_its_last_backup(old):
    shop = Shop(old)
    shop.succeed("apply")  # this version's backup program
    with repeating(shop.store, 0.1) as written:
        until(lambda: len(written) > 20, 120, "orders")
        shop.succeed("stop", "shop")
    shop.succeed("volume", "backup")
    shop.succeed("postgres", "backup")
    shop.succeed("stop", "postgres")


def test_a_server_whose_engine_is_stopped_is_not_taken_for_empty(old):
    old.run("systemctl stop docker.socket docker", 300)
    run = Shop(old).run("recover")
    assert (run.code, "may be production" in run.errors) == (2, True), run.output
    assert old.run("systemctl is-active docker || true") == "inactive\n"
    old.run("systemctl is-active swarm-backup@backup.timer")


def test_an_empty_postgres_keeps_the_site_closed(old, new):
    shop = Shop(old).clone_for(new, "moved")
    shop.write(WRONG, WRONG_REPOSITORY)
    run = shop.run("recover", "--data", "lost")
    assert (run.code, "PostgreSQL has started empty" in run.errors) == (2, True), run.output
    assert not [name for name in services_on(new) if name.startswith("shop_")]
    assert shop.status() == 503
    # After a restart, the empty cluster has a second timeline, as a restored one does.
    member = "docker ps -q --filter name=postgres_member --filter health=healthy"
    first = new.run(member).strip()
    new.run(f"docker stop {first}", 300)
    until(lambda: new.run(member).strip() not in ("", first), 300, "the member's next task")
    new.run(f"ls {PGDATA}/pg_wal/*.history")


def test_the_move_with_the_right_repository_loses_no_acknowledged_write(new):
    shop = Shop(new, "moved")
    (shop.folder / WRONG).unlink(missing_ok=True)
    run = shop.succeed("recover")
    note("recovery", "move, after the empty PostgreSQL", seconds=run.seconds)
    shop.assert_has(shop.acknowledged())
    assert not [texts for texts in shop.places().values() if "only in the rehearsal" in texts]
    assert_started_after_the_restore(new)
    assert restored(run).keys() >= ITEMS
    assert (run.result["recovery"]["rehearsal"], run.result["recovery"]["waiting"]) == (
        False,
        ["wiki"],
    )
    assert_working(shop)
    shop.commit("Move to the new server")


def test_the_second_project_moves_and_leaves_the_shops_live_uploads_alone(old, new):
    shop = Shop(new, "moved")
    new.run("systemctl start swarm-backup@backup.service || true", 600)  # it may miss /srv/wiki
    assert "shop_uploads" in backed_up_by(new)
    shop.store()
    containers = "docker ps -q --filter name=shop_web"
    before = new.run(containers)
    wiki = Wiki(old).clone_for(new, "moved")
    assert "shop_uploads keeps the data" in wiki.succeed("recover").output
    assert new.run(containers) == before
    assert "shop_uploads.before" not in new.run("docker volume ls -q")
    shop.assert_has(shop.acknowledged())
    assert wiki.browser().request("/") == "welcome\n"
    wiki.commit("Move to the new server")


def test_a_further_run_keeps_newer_data(new):
    shop = Shop(new, "moved")
    shop.store()
    for words in ((), ("--dry-run",), ("--data", "lost")):
        assert not shop.change_nothing("recover", *words).result["changed"]
    assert (
        "volume restore" in shop.change_nothing("recover", "--existing", "replace", code=2).errors
    )
    shop.change_nothing("recover", "--rehearsal", code=2)
    assert shop.change_nothing("apply").changed == 0
    shop.assert_has(shop.acknowledged())


def test_the_new_server_makes_backups_during_writes(new):
    shop = Shop(new, "moved")
    new.run("systemctl is-active swarm-backup@backup.timer")
    sql(new, UNLOADABLE)
    loose = "mkdir -p /media && echo picture >/media/photo.jpg"
    new.run(f"docker exec $(docker ps -qf name=wiki_web) sh -c '{loose}'")
    with repeating(shop.store, 0.1) as written:
        until(lambda: len(written) > 20, 120, "orders")
        before = shop.acknowledged()
        shop.succeed("volume", "backup")
    assert len(shop.acknowledged()) > len(before)
    (HOME / "backed-up").write_text("\n".join(before))
    shop.succeed("postgres", "backup")
    assert backed_up_by(new) >= {"shop_db", "shop_state", "shop_uploads", "/srv/wiki"}


def test_a_wiped_server_comes_back_with_one_command(new):
    wipe(new)
    shop = Shop(new, "moved").clone_for(new, "wiped")
    backed_up = set((HOME / "backed-up").read_text().split())
    with repeating(shop.stored, 2) as responses, repeating(shop.status, 1) as statuses:
        run = shop.succeed("recover")
        shop.assert_has(backed_up)
    note("recovery", "wiped", seconds=run.seconds)
    assert all(backed_up <= texts for texts in responses)
    assert 503 in statuses
    assert 404 not in statuses
    assert sql(new, "SELECT plain(name) FROM offers") == "creme\n"
    check = "import sqlite3, sys; print(*sqlite3.connect(sys.argv[1]).execute(sys.argv[2]))"
    file = "/var/lib/docker/volumes/shop_state/_data/index.db"
    assert new.run(f'python3 -c "{check}" {file} "PRAGMA integrity_check"') == "('ok',)\n"
    assert_started_after_the_restore(new)
    assert restored(run).keys() >= ITEMS
    assert_working(shop)


def test_data_on_the_server_is_never_replaced_unasked(new):
    new.run("mkdir -p /srv/wiki && echo newer >/srv/wiki/index.html")
    wiki = Wiki(new, "moved").clone_for(new, "wiped")
    run = wiki.run("recover")
    assert (run.code, "backup: /srv/wiki" in run.output) == (2, True), run.output
    assert "/srv/wiki" not in restored(wiki.succeed("recover", "--existing", "keep"))
    assert wiki.browser().request("/") == "newer\n"
    saved = "/var/lib/docker/volumes/wiki.container-data.*/_data/*/files/media/photo.jpg"
    assert new.run(f"cat {saved}") == "picture\n"


def test_the_advice_for_a_stopped_engine_shows_the_old_server_as_production(old):
    shop = Shop(old)
    shop.succeed("apply", "--skip-tags", "stack,volume_backup")
    assert "This cluster runs" in shop.run("recover").errors
