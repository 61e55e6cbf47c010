"""Two servers join, and the database outlives a bad migration."""

import json
import time
import uuid

import pytest

from tests.machines import postgres
from tests.machines.cluster import cluster, until
from tests.machines.dry_runs import dry_run
from tests.machines.growth import VARIABLES, orders
from tests.machines.servers import OVERRIDE
from tests.unit.receiver import receiver

pytestmark = pytest.mark.machines

RESTORE = ("postgres", "restore", "shop_main")
TOKEN = uuid.uuid4().hex


def password():
    node, _container = cluster().containers("shop_web")[0]
    return postgres.inside(node, "shop_web", "cat /run/secrets/main_password")


@pytest.fixture(scope="module")
def webhook():
    """The URL of a receiver on this computer, and the requests that it gets."""
    with receiver(address=str(cluster().machines.host_address)) as (url, posts):
        yield url, posts


@pytest.fixture(scope="module")
def growth(shop, webhook):
    """The `apply` that adds two servers and the receivers. A client writes, and loses no row."""
    url, _posts = webhook
    with shop.editing("inventory/hosts.yml") as document:
        for node in cluster().managers[1:]:
            host = {"ansible_host": node.address, "ansible_user": "ops"}
            document["managers"]["hosts"][node.name] = host
    with shop.editing(OVERRIDE) as document:
        # Only the interruptions in test_2_move.py need the usual watch of 15 s.
        for name, settings in (("web", {"replicas": 3}), ("files", {})):
            deploy = document["services"].setdefault(name, {}).setdefault("deploy", {})
            deploy |= {**settings, "update_config": {"monitor": "5s"}}
    receivers = [{"webhook": f"{url}/{TOKEN}"}, {"heartbeat": f"{url}/alive"}]
    shop.write(f"{VARIABLES}/news.yml", json.dumps({"notifications": receivers}))
    shop.commit("Add two servers")
    with orders(shop):
        run = shop.succeed("apply", "-vv")
        postgres.wait_for_members()
    return run


def test_two_more_hosts_give_three_members_and_three_ways_to_the_site(shop, growth):
    releases = {release["stack"]: release["services"] for release in growth.result["releases"]}
    for stack, service in (("postgres", "member"), ("shop", "postgres-proxy"), ("shop", "web")):
        assert releases[stack][service]["desired"] == 3, growth.output
    for node in cluster().managers:
        shop.assert_intact(node)


def test_the_nodes_send_heartbeats_and_no_output_has_the_webhooks_token(growth, webhook):
    _url, posts = webhook
    assert TOKEN not in growth.everything
    until(lambda: "/alive" in [path for path, _headers, _body in posts], 120, "a heartbeat")


def test_a_restore_undoes_a_migration_and_keeps_the_replaced_database(shop, undo):
    undo(shop.git, "checkout", "HEAD", "--", "schema.sql")
    row, late = shop.store(), uuid.uuid4().hex
    time.sleep(2)
    moment = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(time.time() - 1))
    shop.write("schema.sql", f"INSERT INTO notes VALUES ('{late}');")
    run = shop.succeed("deploy")
    assert (password() in f"{run.output}{run.result}") is False
    number = str(run.release["number"])
    migrated = shop.stored()
    assert late in migrated
    past = shop.download("shop_main", "--snapshot", moment).read_text()
    assert (row in past, late in past) == (True, False)

    assert dry_run(shop.run, *RESTORE, "--before-release", number).result["changed"]
    assert shop.stored() == migrated
    shop.succeed(*RESTORE, "--before-release", number)

    shop.assert_intact(seconds=60)
    assert shop.stored() == migrated - {late}
    kept = postgres.query("SELECT max(datname) FROM pg_database WHERE datname LIKE 'shop_main~%'")
    assert set(postgres.query("TABLE notes", kept).split()) == migrated
    shop.succeed("postgres", "drop", kept, "--yes")
    assert kept not in postgres.query("SELECT datname FROM pg_database").split()
    shop.assert_intact()


def test_no_record_journal_or_file_of_a_node_has_the_databases_password():
    node, secret = cluster().managers[0], password()
    records = node.run("docker config inspect --pretty $(docker config ls -q -f name=shop)")
    assert "DATABASE_URL" in records
    stored = "journalctl -o cat; grep -rIs '' /var/lib/monsterstack-swarm/stacks || :"
    texts = [records, *(each.run(stored) for each in cluster().nodes)]
    assert not any(secret in text for text in texts)
