"""The stack's own database moves into the bundled PostgreSQL, while a client writes."""

import pytest

from tests.machines import postgres
from tests.machines.cluster import cluster, until
from tests.machines.command import started
from tests.machines.dry_runs import dry_run
from tests.machines.growth import VARIABLES, orders
from tests.machines.servers import DEFINITION, OVERRIDE

pytestmark = pytest.mark.machines

MOVE = ("move-database", "db", "--yes")
PREVIEW = ("--stack", "pr-1")
SETTINGS = f"{VARIABLES}/cluster.yml"
INTERRUPTED = 99  # Ansible's exit code after Ctrl-C


def services():
    return set(cluster().managers[0].run("docker service ls --format {{.Name}}").split())


def is_stopped(service):
    return cluster().service(service)["Mode"] == {"Replicated": {"Replicas": 0}}


def interrupt_move(shop, has_come, moment):
    with started(shop.folder, *MOVE) as command:
        until(lambda: command.poll() is not None or has_come(), 600, moment)
    assert command.returncode == INTERRUPTED, f"the command has ended before {moment}"
    manager = cluster().managers[0]
    until(lambda: "_lock" not in manager.run("docker config ls"), 60, "the lock's release")


@pytest.mark.parametrize("service", ["bd", "files"], ids=["misspelt", "no database"])
def test_a_move_of_another_service_changes_nothing(shop, service):
    shop.change_nothing("move-database", service, "--yes", code=2)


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
    assert set() < shop.stored() & shop.acknowledged() < shop.acknowledged()
    shop.forget_lost_writes()


def test_a_move_keeps_every_write_through_three_interruptions_and_a_late_failure(shop, undo):
    undo(shop.git, "checkout", "HEAD", "--", OVERRIDE, DEFINITION)
    script = """psql "$$DATABASE_URL" -c "INSERT INTO notes VALUES ('by-the-job')" && false"""
    with orders(shop):
        interrupt_move(shop, lambda: is_stopped("shop_web"), "the writers' stop")
        interrupt_move(shop, lambda: is_stopped("shop_db"), "the handover")

        with shop.editing(OVERRIDE) as document:
            document["services"]["migrate"] = {"command": ["sh", "-c", script]}
        run = shop.run(*MOVE)
        assert run.code == 2, run.output
        assert "by-the-job" in postgres.query("TABLE notes", "shop_main"), run.output
        assert is_stopped("shop_db"), run.output
        assert "replaces" in (shop.folder / DEFINITION).read_text()
        shop.git("checkout", "HEAD", "--", OVERRIDE)

        before = shop.acknowledged()
        interrupt_move(shop, lambda: shop.acknowledged() > before, "a write to the new database")
        shop.succeed(*MOVE)
    assert "by-the-job" in shop.stored()
    assert not services() & {"shop_db", "shop-maintenance"}


@pytest.fixture(scope="module")
def preview(shop):
    """The server, with the instance pr-1 on a plain network, as an earlier version made it."""
    server = cluster().managers[0]
    with shop.editing(SETTINGS) as document:
        document["stacks"].append({"name": "pr-1", "from": "shop", "domain": "pr-1.test"})
    try:
        label = "--label com.docker.stack.namespace=pr-1"
        server.run(f"docker network create --driver overlay {label} pr-1_default")
        shop.succeed("deploy", *PREVIEW)
        yield server
    finally:
        shop.git("checkout", "HEAD", "--", SETTINGS)


def test_a_preview_has_an_empty_database_and_finds_no_other_stack(preview):
    assert postgres.query("SELECT count(*) FROM notes", "pr-1_main") == "0"
    names = "pr-1_postgres-proxy shop_web shop_postgres-proxy postgres_member"
    lookup = f"for name in {names}; do getent hosts $name >/dev/null && echo $name; done; :"
    assert postgres.inside(preview, "pr-1_web", lookup) == "pr-1_postgres-proxy"


def test_a_plain_network_is_encrypted_once_its_services_may_be_recreated(shop, preview):
    def is_encrypted():
        return "encrypted" in preview.docker("network inspect pr-1_default")[0]["Options"]

    assert not is_encrypted()
    names = [name.removeprefix("pr-1_") for name in services() if name.startswith("pr-1_")]
    shop.succeed("deploy", *PREVIEW, "--recreate", ",".join(names), "--yes")
    assert is_encrypted()


@pytest.mark.usefixtures("preview")
def test_a_previews_teardown_drops_only_its_own_database(shop):
    shop.succeed("teardown", "pr-1", "--volumes", "--yes")
    databases = set(postgres.query("SELECT datname FROM pg_database").split())
    assert {"shop_main", "pr-1_main"} & databases == {"shop_main"}
    shop.assert_intact()


def test_the_moved_database_has_backups_and_their_key_is_in_git(shop, tmp_path):
    clone = shop.clone(tmp_path / "colleague")
    clone.change_nothing("apply", "--stack", "postgres")
    clone.succeed("postgres", "backup")
