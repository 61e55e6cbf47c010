"""The recovered store's own PostgreSQL fails to become version 18."""

import pytest

from tests.machines.postgres_18 import push_postgres_18
from tests.machines.recovery import VOLUMES, Store

pytestmark = [pytest.mark.machines, pytest.mark.xdist_group("m1")]

# The trial has no network, so only the real start shows that the server lacks this address.
NEW_SETTINGS = """\
    command: [postgres, -c, listen_addresses=192.0.2.1]
    labels: ["mirror=$REGISTRY"]  # the label keeps the variable in use
    volumes: ["db:/var/lib/postgresql"]
"""


def test_an_upgrade_whose_new_server_cannot_start_ends_with_the_old_one_serving(old, new, undo):
    def service():
        spec = old.docker("service inspect store_db")[0]["Spec"]
        return spec["Labels"], spec["Mode"], spec["TaskTemplate"]["ContainerSpec"]

    def volumes():
        return old.run("docker volume ls -q --filter name=store_db")

    store = Store(old, "wiped")
    image = push_postgres_18(Store(new), old)  # only the first clone has the credentials as files
    undo(store.git, "reset", "--hard", store.git("rev-parse", "HEAD").strip())
    store.edit("compose.yml", "${REGISTRY:-docker.io}/library/postgres:17", image)
    store.edit("compose.yml", '    volumes: ["db:/var/lib/postgresql/data"]\n', NEW_SETTINGS)
    store.commit("Upgrade PostgreSQL")
    store.send("before-the-upgrade")
    before, texts = (service(), volumes()), store.stored()

    run = store.run("deploy", "--upgrade-database", "db", "--stack", "store")
    assert run.code == 2, run.output
    assert "the new server does not start" in run.text, run.output
    assert "The stack runs on the old version again" in run.text, run.output
    assert (service(), volumes()) == before
    assert old.run(f"cat {VOLUMES}/store_db/_data/PG_VERSION") == "17\n"
    store.assert_has(texts)
    store.send("after-the-upgrade")
    assert "store_lock" not in old.run("docker config ls")
