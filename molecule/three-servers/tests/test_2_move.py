"""The stack's own database moves into the bundled PostgreSQL, while a client writes."""

import pytest

from tests.machines import postgres
from tests.machines.cluster import cluster
from tests.machines.dry_runs import dry_run
from tests.machines.growth import VARIABLES, orders
from tests.machines.servers import DEFINITION, OVERRIDE

pytestmark = pytest.mark.machines

MOVE = ("move-database", "db", "--yes")
SETTINGS = f"{VARIABLES}/cluster.yml"


def services():
    return set(cluster().managers[0].run("docker service ls --format {{.Name}}").split())


def test_a_dry_run_changes_no_server_and_no_file(shop):
    assert dry_run(shop.change_nothing, *MOVE).changed


def test_a_move_whose_migration_fails_returns_to_the_old_database(shop, undo):
    undo(shop.git, "checkout", "HEAD", "--", OVERRIDE)
    with shop.editing(OVERRIDE) as document:
        document["services"]["migrate"] = {"command": ["false"]}
    with orders(shop):
        run = shop.run(*MOVE)
        assert run.code == 2, run.output
    assert int(postgres.query("SELECT count(*) FROM notes", "shop_main")), run.output
    assert services() & {"shop_db", "shop_postgres-proxy", "shop-maintenance"} == {"shop_db"}
    assert not shop.git("diff", "HEAD", DEFINITION)


def test_the_move_keeps_every_row_the_volume_and_the_compose_file(shop):
    with orders(shop):
        shop.succeed(*MOVE)
        assert not services() & {"shop_db", "shop-maintenance"}
    assert shop.acknowledged() <= set(postgres.query("TABLE notes", "shop_main").split())
    assert cluster().managers[0].run("find /var/lib/docker/volumes/shop_db -name PG_VERSION")
    assert not shop.git("diff", "HEAD", "compose.yml")
    shop.commit("Move the database")
    assert shop.change_nothing(*MOVE).changed == 0


def test_a_rollback_and_an_outdated_clone_cannot_return_to_the_old_data(shop, tmp_path):
    clone = shop.clone(tmp_path / "colleague")
    clone.git("checkout", "HEAD~", "--", DEFINITION)
    for run in (shop.change_nothing("rollback", code=2), clone.change_nothing("deploy", code=2)):
        assert "shop_main" in run.errors


def test_a_return_on_purpose_has_the_rows_from_before_the_move(shop):
    shop.git("checkout", "HEAD~", "--", DEFINITION)
    shop.succeed("deploy", "--old-database", "db")
    assert set() < shop.stored() < shop.acknowledged()
    shop.forget_lost_writes()


def test_a_move_that_fails_after_a_write_keeps_that_write_and_is_completed(shop, undo):
    undo(shop.git, "checkout", "HEAD", "--", OVERRIDE, DEFINITION)
    script = """psql "$$DATABASE_URL" -c "INSERT INTO notes VALUES ('by the job')" && false"""
    with shop.editing(OVERRIDE) as document:
        document["services"]["migrate"] = {"command": ["sh", "-c", script]}
    run = shop.run(*MOVE)
    assert run.code == 2, run.output
    assert "by the job" in postgres.query("TABLE notes", "shop_main"), run.output
    assert cluster().service("shop_db")["Mode"] == {"Replicated": {"Replicas": 0}}
    assert "replaces" in (shop.folder / DEFINITION).read_text()
    shop.git("checkout", "HEAD", "--", OVERRIDE)
    shop.succeed(*MOVE)
    shop.assert_intact(seconds=60)
    assert "by the job" in shop.stored()
    assert not services() & {"shop_db", "shop-maintenance"}


def test_a_preview_has_its_own_database_until_its_teardown(shop, undo):
    def databases():
        return set(postgres.query("SELECT datname FROM pg_database").split())

    undo(shop.git, "checkout", "HEAD", "--", SETTINGS)
    with shop.editing(SETTINGS) as document:
        document["stacks"].append({"name": "pr-1", "from": "shop", "domain": "pr-1.test"})
    shop.succeed("deploy", "--stack", "pr-1")
    assert postgres.query("SELECT count(*) FROM notes", "pr-1_main") == "0"
    lookup = "getent hosts shop_web postgres_member || :"
    assert not postgres.inside(cluster().managers[0], "pr-1_web", lookup)
    shop.succeed("teardown", "pr-1", "--volumes", "--yes")
    assert {"shop_main", "pr-1_main"} & databases() == {"shop_main"}
    shop.assert_intact()


def test_the_moved_database_has_backups_and_their_key_is_in_git(shop, tmp_path):
    clone = shop.clone(tmp_path / "colleague")
    clone.change_nothing("apply", "--stack", "postgres")
    clone.succeed("postgres", "backup")
