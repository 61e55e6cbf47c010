"""The shop's database moves into PostgreSQL, two managers join, and a server loses power."""

import re
import uuid

import pytest

from tests.machines import postgres
from tests.machines.cluster import cluster, note, until
from tests.machines.growth import FROM_THE_MIRROR, VARIABLES, move_figures, orders

pytestmark = [pytest.mark.machines, pytest.mark.usefixtures("bucket")]

MOVE = ("move-database", "db", "--yes")
UPGRADE = ("deploy", "--upgrade-database", "member", "--stack", "postgres", "--yes")
OVERRIDE, DEFINITION = "stacks/shop/compose.postgres.yml", "stacks/shop/definition.yml"
# The job has a wrong login, so it fails without a write.
BREAKS_THE_JOB = """\
services:
  db: {profiles: [not-on-server]}
  web: {environment: &new {DATABASE_URL: "${DATABASE_MAIN_URL}"}}
  worker: {environment: *new}
  migrate:
    environment: {DATABASE_URL: "postgres://nobody@postgres-proxy/shop_main"}
    depends_on: !reset []
"""
WORKER_WRITES_AND_FAILS = """\
services:
  db: {profiles: [not-on-server]}
  web: {environment: &new {DATABASE_URL: "${DATABASE_MAIN_URL}"}}
  migrate: {environment: *new, depends_on: !reset []}
  worker:
    environment: *new
    command:
      - python
      - manage.py
      - shell
      - --command=from orders.models import Order; Order.objects.create(text='worker'); 1 / 0
    deploy: {restart_policy: {condition: none}}
"""


def services():
    return set(cluster().managers[0].run("docker service ls --format {{.Name}}").split())


def server_version():
    return postgres.inside(postgres.primary(), postgres.MEMBER, "psql -Atc 'SHOW server_version'")


def assert_working(shop):
    order = shop.store()
    until(lambda: shop.orders()[order], 120, "the worker's receipt")


def test_a_dry_run_and_another_service_change_nothing(shop, blog):
    shop.write(f"{VARIABLES}/lab/postgres.yml", FROM_THE_MIRROR)
    assert shop.change_nothing(*MOVE, "--dry-run").changed
    shop.change_nothing("move-database", "bd", "--yes", code=2)
    blog.change_nothing(*MOVE, code=2)


def test_a_move_that_fails_before_a_write_returns_to_the_old_database(shop, undo):
    shop.write(OVERRIDE, BREAKS_THE_JOB)
    undo((shop.folder / OVERRIDE).unlink)
    with orders(shop):
        run = shop.run(*MOVE)
        assert run.code == 2, run.output
        assert_working(shop)
    copied = "psql -At shop_main -c 'SELECT count(*) FROM orders_order'"
    assert int(postgres.inside(postgres.primary(), postgres.MEMBER, copied)), run.output
    assert services() & {"shop_db", "shop_postgres-proxy", "shop-maintenance"} == {"shop_db"}
    assert not shop.git("diff", "HEAD", DEFINITION)


def test_the_move_keeps_every_order_the_volume_and_the_compose_file(shop):
    with orders(shop) as times:
        run = shop.succeed(*MOVE)
        assert not services() & {"shop_db", "shop-maintenance"}
        assert_working(shop)
    note("growth", "move-database", **move_figures(shop, run, times))
    assert cluster().managers[0].run("cat /var/lib/docker/volumes/shop_db/_data/PG_VERSION")
    assert not shop.git("diff", "HEAD", "compose.yml")
    shop.commit("Move the database")
    assert shop.change_nothing(*MOVE).changed == 0


def test_a_rollback_and_an_outdated_clone_cannot_return_to_the_old_data(shop, tmp_path):
    clone = shop.clone(tmp_path / "colleague")
    clone.git("checkout", "HEAD~", "--", DEFINITION)
    for run in (shop.change_nothing("rollback", code=2), clone.change_nothing("deploy", code=2)):
        assert "shop_main" in run.errors


def test_a_return_on_purpose_has_the_orders_from_before_the_move(shop):
    shop.git("checkout", "HEAD~", "--", DEFINITION)
    shop.succeed("deploy", "--old-database", "db")
    assert set() < shop.stored() < shop.acknowledged()
    shop.forget_lost_writes()


def test_a_move_that_fails_after_a_write_stays_and_is_completed(shop, undo):
    undo(shop.git, "checkout", "HEAD", "--", OVERRIDE, DEFINITION)
    shop.write(OVERRIDE, WORKER_WRITES_AND_FAILS)
    with orders(shop):
        run = shop.run(*MOVE)
        assert run.code == 2, run.output
    assert "worker" in shop.stored(), run.output
    assert cluster().service("shop_db")["Mode"] == {"Replicated": {"Replicas": 0}}
    assert "shop-maintenance" not in services()
    assert "replaces" in (shop.folder / DEFINITION).read_text()
    shop.git("checkout", "HEAD", "--", OVERRIDE)
    with orders(shop):
        shop.succeed(*MOVE)
        assert_working(shop)
    assert "worker" in shop.stored()
    assert "shop_db" not in services()


def test_the_moved_database_has_backups_and_its_key_is_in_git(shop, tmp_path):
    clone = shop.clone(tmp_path / "colleague")
    clone.change_nothing("apply")
    clone.succeed("postgres", "backup")
    clone.succeed("postgres", "drill")


def test_two_lines_of_the_inventory_give_three_managers_and_members(shop):
    for node in cluster().managers[1:]:
        line = f"    {node.name}: {{ansible_host: {node.address}, ansible_user: ops}}\n"
        if line not in (shop.folder / "inventory/hosts.yml").read_text():
            shop.edit("inventory/hosts.yml", "workers:", f"{line}workers:")
        cluster().lab("on", node.name)
    with orders(shop):
        run = shop.succeed("apply")
        postgres.wait_for_members()
        shop.succeed("scale", "web=3")
    shop.commit("Add two servers")
    releases = {release["stack"]: release["services"] for release in run.result["releases"]}
    for stack, service in (("postgres", "member"), ("shop", "postgres-proxy")):
        assert releases[stack][service]["desired"] == 3, run.output
    for node in cluster().managers:
        assert node.get("/.well-known/edge-health", 80)[0] == 200


def test_the_blog_still_deploys_from_its_own_repository(blog):
    edition, text = f"edition-{uuid.uuid4().hex}", (blog.folder / "docker-compose.yml").read_text()
    blog.write("docker-compose.yml", re.sub(r"edition-\w+", edition, text))
    blog.succeed("deploy")
    assert blog.browser(cluster().managers[2]).read() == (edition, blog.acknowledged())


def test_a_power_loss_of_the_primary_loses_no_commit_and_no_earlier_upload(shop, blog, undo):
    primary = postgres.primary()
    undo(cluster().lab, "on", primary.name)
    with orders(shop, postgres.others(primary)[0]):
        # WordPress never syncs an upload, so only its row is durable in the first half minute.
        blog.send("just before the power loss")
        rows = blog.browser().titles()
        cluster().lab("off", primary.name)
    cluster().lab("on", primary.name)
    postgres.wait_for_members()
    for site in (shop, blog):
        site.assert_intact(primary, 600)
    assert len(rows) > len(blog.acknowledged())
    assert blog.browser().titles() == rows
    assert_working(shop)


def test_three_members_keep_every_order_through_a_major_upgrade(shop):
    shop.edit(f"{VARIABLES}/lab/postgres.yml", 'patroni:17"', 'patroni:18", POSTGRES_VERSION: 18')
    shop.commit("Upgrade PostgreSQL")
    assert "--upgrade-database" in shop.run("deploy", "--stack", "postgres").errors
    assert shop.change_nothing(*UPGRADE, "--dry-run").changed
    with orders(shop):
        run = shop.succeed(*UPGRADE)
        postgres.wait_for_members()
        assert_working(shop)
    note("growth", "upgrade", seconds=run.seconds)
    assert server_version().startswith("18.")
    assert shop.change_nothing(*UPGRADE).changed == 0


def test_an_older_clone_cannot_return_to_the_old_major_version(shop, tmp_path):
    clone = shop.clone(tmp_path / "colleague")
    clone.git("reset", "--hard", "HEAD~")
    for command in (UPGRADE, ("deploy", "--stack", "postgres")):
        assert "[stale-clone]" in clone.run(*command).errors
        run = clone.run(*command, "--skip-checks", "stale-clone")
        assert run.code, run.output
        assert "POSTGRES_VERSION: the data is of 18" in run.errors
    assert server_version().startswith("18.")
    assert_working(shop)


def test_a_clone_brings_the_moved_database_back_on_one_new_server(shop, tmp_path):
    shop.succeed("postgres", "backup")
    cluster().lab("wipe", *(node.name for node in cluster().nodes))
    cluster().lab("on", cluster().managers[0].name)
    clone = shop.clone(tmp_path / "shop")
    clone.git("checkout", "HEAD~2", "--", "inventory/hosts.yml")
    clone.succeed("apply", "--data", "lost")
    clone.assert_intact()
    assert_working(clone)
