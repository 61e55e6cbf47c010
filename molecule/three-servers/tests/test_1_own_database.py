"""On one server, backups give single files and rows, and the stack's PostgreSQL is upgraded."""

import time

import pytest

from tests.machines.cluster import cluster, until
from tests.machines.command import started
from tests.machines.dry_runs import dry_run
from tests.machines.postgres_18 import push_postgres_18
from tests.machines.servers import LOGIN, STACK

pytestmark = pytest.mark.machines

UPGRADE = ("deploy", "--upgrade-database", "db")


def in_container(service, command):
    ((node, container),) = cluster().containers(service)
    return node.run(f"docker exec {container} {command}").strip()


def query(statement):
    return in_container("shop_db", f'psql -U shop -Atc "{statement}"')


def test_add_backups_restarts_no_task(shop, bucket):
    shop.store()
    shop.upload()
    tasks = cluster().stack_tasks("shop")
    shop.succeed("add-backups", bucket, env=LOGIN)
    shop.commit("Add backups")
    assert cluster().stack_tasks("shop") == tasks


def test_a_deleted_row_and_a_deleted_file_come_back_from_the_backup(shop, undo):
    row, uploads = min(shop.acknowledged()), shop.uploads()
    upload, before = min(uploads), time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime())
    path = f"/uploads/{upload}"
    in_container("shop_files", f"rm {path}")
    undo(shop.send, row)
    query(f"DELETE FROM notes WHERE text = '{row}'")
    kept = shop.upload()
    shop.succeed("volume", "backup")
    tasks = cluster().stack_tasks("shop")

    listing = shop.succeed("volume", "files", *STACK, "/uploads").output
    assert (kept in listing, upload in listing) == (True, False)
    assert shop.download(path).read_text() == upload
    assert {
        file.name for file in shop.download("/uploads", "--snapshot", before).iterdir()
    } == uploads
    assert row in shop.download("db", "--snapshot", before).read_text()
    assert row not in shop.download("db").read_text()
    assert not shop.git("status", "--porcelain")

    assert dry_run(shop.run, "volume", "restore-file", *STACK, path).changed
    assert shop.succeed("volume", "restore-file", *STACK, path).changed
    assert shop.uploads() == uploads | {kept}
    assert cluster().stack_tasks("shop") == tasks


def test_a_dry_run_names_the_account_that_would_get_a_password(shop):
    assert dry_run(shop.run, "rotate", "password").changed


def test_a_new_major_version_is_rejected_with_the_command_that_upgrades(shop):
    image = push_postgres_18(shop, cluster().managers[0])
    with shop.editing("compose.yml") as document:
        database = document["services"]["db"]
        database["image"], database["volumes"] = image, ["db:/var/lib/postgresql"]
        database["labels"] = ["mirror=$REGISTRY"]  # the label keeps the variable in use
    shop.commit("Upgrade PostgreSQL")
    assert "deploy --upgrade-database db" in shop.change_nothing("deploy", code=2).errors
    assert dry_run(shop.run, *UPGRADE).changed


def test_an_interrupted_major_upgrade_ends_with_all_rows_and_keeps_the_old_files(shop):
    node = cluster().managers[0]
    shop.store()
    with started(shop.folder, *UPGRADE) as process:
        scratch = "sleep 1; docker volume ls -q --filter name=shop_db.restoring"
        until(lambda: process.poll() is not None or node.run(scratch), 300, "the copy")
        assert process.poll() is None, "the command has ended before its interruption"
    shop.succeed(*UPGRADE, "--lock-wait", "120")
    assert query("SHOW server_version").startswith("18.")
    assert node.run("cat /var/lib/docker/volumes/shop_db.before.*/_data/PG_VERSION") == "17\n"
    shop.assert_intact(seconds=60)


def test_a_rollback_keeps_the_new_major_version_and_later_rows(shop):
    shop.store()
    shop.succeed("rollback")
    assert query("SHOW server_version").startswith("18.")
    shop.assert_intact(seconds=60)
