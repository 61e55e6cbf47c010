"""Version 1.1.0 sets production up, and makes its first backups."""

import shutil

import pytest

from tests.machines import s3
from tests.machines.cluster import note, until
from tests.machines.recovery import CA, HOME, S3_CA, Shop, Wiki, last_report
from tests.machines.released import released

pytestmark = pytest.mark.machines

RELEASED = "1546cc9a"


@pytest.fixture
def version():
    if not (HOME / RELEASED).exists():
        released(RELEASED, HOME / RELEASED)
    return HOME / RELEASED


def test_the_released_version_runs_the_shop_with_backups(old, bucket, version):
    shop = Shop(old, version=version)
    if not shop.folder.exists():
        shop.set_up()
    # With the repository in the inventory, PostgreSQL needs only one release.
    cluster_run = shop.succeed("apply", "--skip-tags", "stack")
    old.run("mkdir -p /srv/wiki && echo welcome >/srv/wiki/index.html")
    shop.succeed("add-backups", bucket, env={**s3.LOGIN, "AWS_CA_BUNDLE": str(S3_CA)})
    stacks_run = shop.succeed("apply")
    note("recovery", "first apply", seconds=cluster_run.seconds + stacks_run.seconds)
    shop.succeed("export-credentials")
    shutil.copy(next(shop.folder.glob("credentials/**/edge_ca.pem")), CA)
    shop.commit("Deploy to a server")
    order = shop.store()
    until(lambda: shop.orders()[order], 60, "the worker's receipt")


def test_a_second_project_shares_the_server(old, version):
    wiki = Wiki(old, version=version)
    wiki.create()
    Shop(old, version=version).succeed("add", "../wiki", wiki.domain)
    wiki.succeed("export-credentials")
    wiki.succeed("deploy")
    wiki.commit("Deploy to the shop's cluster")
    assert wiki.browser().request("/") == "welcome\n"


def test_the_released_version_makes_a_backup(old, version):
    shop = Shop(old, version=version)
    for _order in range(5):
        shop.store()
    until(lambda: last_report(old), 180, "the job")
    shop.succeed("volume", "backup")
    shop.succeed("postgres", "backup")
    (HOME / "backed-up").write_text("\n".join(shop.acknowledged()))
