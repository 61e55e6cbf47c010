"""A shop of version 1.2, with backups and staging, keeps all its data.

The tests are one sequence, and each continues where the last one ended.
"""

import shutil

import pytest

from tests.machines import s3
from tests.machines.cluster import cluster, note, until
from tests.machines.command import started
from tests.machines.growth import VARIABLES
from tests.machines.recovery import CA, HOME, S3_CA, Shop
from tests.machines.released import released

pytestmark = pytest.mark.machines

RELEASED, STAGING = "c99dde35", "shop-staging"
STEPS = ("[env-vault]", "[container-data]")
LOOSE = "/app/media/photo.jpg"


@pytest.fixture(scope="session")
def server():
    return cluster().managers[0]


@pytest.fixture(scope="session", autouse=True)
def bucket(server):
    if not server.run("test ! -e /var/lib/docker/swarm/state.json || echo used"):
        shutil.rmtree(HOME, ignore_errors=True)
    with s3.kept_in(HOME, S3_CA, str(cluster().machines.host_address)) as repository:
        yield repository


@pytest.fixture
def shop(server):
    return Shop(server)


@pytest.fixture
def staging(server):
    copy = Shop(server)
    copy.domain = "staging.shop.test"
    return copy


def in_web(server, command):
    return server.run(f"docker exec -u 0 $(docker ps -qf name=shop_web) sh -c '{command}'")


def test_version_1_2_runs_the_shop_with_backups_and_staging(server, bucket, staging):
    released(RELEASED, HOME / RELEASED)
    shop = Shop(server, version=HOME / RELEASED)
    shop.set_up()
    shop.succeed("apply", "--skip-tags", "stack")
    server.run("mkdir -p /srv/wiki && echo welcome >/srv/wiki/index.html")
    shop.succeed("add-backups", bucket, env={**s3.LOGIN, "AWS_CA_BUNDLE": str(S3_CA)})
    shop.succeed("add-staging", staging.domain)
    shop.succeed("apply")
    shop.succeed("export-credentials")
    shutil.copy(next(shop.folder.glob("credentials/**/edge_ca.pem")), CA)
    shop.commit("Deploy to a server")
    shop.store()
    staging.send("only in staging")
    shop.succeed("volume", "backup")
    shop.succeed("postgres", "backup")


def test_one_dry_run_names_every_step(server, shop):
    in_web(server, f"mkdir -p /app/media && echo picture >{LOOSE}")
    shop.write("page.txt", "edition-2\n")
    shop.edit("compose.yml", "    ALLOWED_HOSTS:", "    MODE: live\n    ALLOWED_HOSTS:")
    shop.succeed("env", "ignore", "--stack", "shop")  # the first comparison finds no edit
    shop.edit(".env", "SECRET_KEY=", "SECRET_KEY=laptop")
    run = shop.change_nothing("apply", "--dry-run", code=2)
    assert [step for step in STEPS if step not in run.errors] == [], run.output


def test_after_these_steps_apply_keeps_all_data(server, shop, staging):
    shop.succeed("env", "ignore", "--stack", "shop")
    shop.succeed("volume", "keep", "--stack", "shop", "--yes")
    shop.succeed("apply")
    shop.commit("Upgrade the collection")
    assert shop.change_nothing("apply").changed == 0
    shop.assert_has(shop.acknowledged())
    assert staging.stored() == {"only in staging"}
    assert in_web(server, f"cat {LOOSE}") == "picture\n"


def test_an_interrupted_major_upgrade_keeps_every_row(server, shop):
    shop.edit(f"{VARIABLES}/lab/recovery.yml", 'patroni:17"', 'patroni:18", POSTGRES_VERSION: 18')
    shop.commit("Upgrade PostgreSQL")
    command = ("deploy", "--upgrade-database", "member", "--stack", "postgres", "--yes")
    assert shop.change_nothing(*command, "--dry-run").changed
    shop.store()
    with started(shop.folder, *command) as process:
        job = "sleep 1; docker ps -q --filter name=postgres_upgrade"
        until(lambda: process.poll() or server.run(job), 900, "the copy")
        assert process.poll() is None
    run = shop.succeed(*command, "--lock-wait", "120")
    note("upgrade", "major upgrade, resumed", seconds=run.seconds)
    shop.assert_has(shop.acknowledged())
    data = "/var/lib/docker/volumes/postgres_pgcluster/_data"
    assert server.run(f"cat {data}/postgres/PG_VERSION {data}/postgres.2*/PG_VERSION") == "18\n17\n"
    assert not shop.change_nothing(*command).result["changed"]
    shop.succeed("postgres", "backup")


def test_an_interrupted_load_and_two_more_keep_the_own_data_of_staging(server, shop, staging):
    command = ("volume", "load", "--stack", STAGING, "--snapshot", "now")
    with started(shop.folder, *command) as process:
        scratch = "sleep 1; docker volume ls -q --filter name=.restoring"
        until(lambda: process.poll() or server.run(scratch), 600, "the copy")
        assert process.poll() is None
    for _load in range(2):
        shop.store()
        shop.succeed(*command, "--lock-wait", "120")
    staging.assert_has(shop.acknowledged())
    kept = server.run(f"docker volume ls -q --filter name={STAGING}_uploads.before").split()
    assert [name.rpartition(".")[2][:1] for name in sorted(kept)] == ["2", "l"]
    assert server.run(f"grep -rl 'only in staging' /var/lib/docker/volumes/{min(kept)}/_data")
