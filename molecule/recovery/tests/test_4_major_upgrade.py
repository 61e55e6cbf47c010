"""The PostgreSQL that version 1.1 made gets a new major version, and staging gets its data."""

from functools import partial

import pytest
import yaml

from tests.machines.cluster import cluster
from tests.machines.dry_runs import dry_run
from tests.machines.growth import VARIABLES
from tests.machines.outside import reaches
from tests.machines.recovery import BUSY, SETTINGS, VOLUMES, prints, wait_for

pytestmark = [pytest.mark.machines, pytest.mark.xdist_group("m1")]

UPGRADE = ("deploy", "--upgrade-database", "member", "--stack", "postgres", "--yes")
LOAD = ("volume", "load", "--stack", "shop-staging")
REHEARSE = ("deploy", "--rehearse", "--stack", "shop-staging")


def test_a_running_cluster_is_not_recovered(shop):
    for words in (("--rehearsal",), ("--data", "lost")):
        assert "This cluster runs" in shop.change_nothing("recover", *words, code=2).errors


def test_an_interrupted_major_upgrade_keeps_every_row(shop, staging, old):
    # The rehearsal's PostgreSQL 17 must have its data before the repository gets that of 18.
    wait_for("test_no_stack_starts_after_an_interruption")
    if "POSTGRES_VERSION" not in (shop.folder / SETTINGS).read_text():
        shop.edit(SETTINGS, 'patroni:17"', 'patroni:18", POSTGRES_VERSION: 18')
        shop.commit("Upgrade PostgreSQL")
    assert dry_run(shop.run, *UPGRADE, nodes=[old], busy=BUSY).changed
    shop.store()
    shop.interrupt(*UPGRADE, when=prints(old, "docker ps -q --filter name=postgres_upgrade"))
    shop.succeed(*UPGRADE, "--lock-wait", "120")
    shop.assert_has(shop.acknowledged())
    assert staging.stored() == {"staged"}
    data = f"{VOLUMES}/postgres_pgcluster/_data"
    assert old.run(f"cat {data}/postgres/PG_VERSION {data}/postgres.2*/PG_VERSION") == "18\n17\n"


def test_production_still_makes_backups_after_a_rehearsal(shop, old):
    """PostgreSQL's backup fails if a second cluster has written to its repository."""
    wait_for("test_the_rehearsal_resumes_and_restores_the_earlier_versions_backups")
    before = old.run("swarm-backup snapshots")
    dry_run(shop.run, "volume", "backup", nodes=[old], busy=BUSY)
    assert old.run("swarm-backup snapshots") == before
    shop.succeed("volume", "backup")
    assert old.run("swarm-backup snapshots") != before


def test_the_staging_of_version_1_1_is_rejected_until_the_printed_steps_close_it(shop, old, bucket):
    file = f"{VARIABLES}/cluster.yml"
    variables = yaml.safe_load((shop.folder / file).read_text())
    (entry,) = [stack for stack in variables["stacks"] if not isinstance(stack, str)]
    entry |= {"outside": False, "private": True}
    shop.write(file, yaml.safe_dump(variables))
    errors = shop.change_nothing(*LOAD, code=2).errors
    assert "[staging-open]" in errors
    assert "[staging-outside]" in errors
    assert reaches(old, "shop-staging_worker", bucket)
    allow = f"  private_allow: [{cluster().machines.host_address}]\n"  # the tests' client
    shop.edit(shop.definition, "  routes:", f"{allow}  routes:")
    shop.succeed("deploy", "--stack", "shop-staging", "--close")


def test_dry_runs_of_a_load_leave_staging_as_it_is(shop, staging, old):
    assert "shop-staging_uploads" in dry_run(shop.run, *LOAD, nodes=[old], busy=BUSY).text
    assert dry_run(shop.run, *REHEARSE, nodes=[old], busy=BUSY).result["changed"]
    assert staging.places() == {"rows": {"staged"}, "index": {"staged"}, "files": {"staged"}}


def test_a_rehearsed_release_finishes_an_interrupted_load(shop, staging, old):
    production = partial(old.run, "docker ps -q --filter name=shop_web")
    before = production()
    is_fetching, locks = prints(old, "docker volume ls -q --filter name=.restoring"), set()

    def notes_the_locks(output):
        locks.update(old.run("docker config ls --format {{.Name}} | grep 'lock$' || true").split())
        return is_fetching(output)

    shop.interrupt(*LOAD, when=notes_the_locks)
    assert locks == {"shop-staging_lock"}  # so production can be released and rolled back
    run = shop.succeed(*REHEARSE, "--lock-wait", "120")
    assert run.result["rehearsal"]["can_roll_back"] is True
    staging.assert_has(shop.acknowledged())
    assert not any("staged" in texts for texts in staging.places().values())
    assert production() == before
    assert shop.stored() == shop.acknowledged()


def test_a_worker_in_loaded_staging_cannot_reach_a_listener_in_the_lab(old, bucket):
    assert reaches(old, "shop_worker", bucket)
    assert not reaches(old, "shop-staging_worker", bucket)
    assert not reaches(old, "shop-staging_web", bucket)


def test_a_rehearsal_fails_if_production_cannot_read_the_migrated_data(shop, staging, old, undo):
    production = partial(old.run, "docker ps -q --filter name=shop_web")
    before = production()
    undo(shop.git, "checkout", "HEAD", "--", "server.py")
    shop.edit("server.py", "FORMAT = 1", "FORMAT = 2")
    shop.store()
    run = shop.run(*REHEARSE, "--snapshot", "now")
    assert run.code == 2, run.output
    assert run.result["rehearsal"]["can_roll_back"] is False, run.output
    assert "500 with production's images" in run.text
    staging.assert_has(shop.acknowledged())  # only the new image responds with this data
    assert production() == before
    assert shop.stored() == shop.acknowledged()


def test_all_loads_have_kept_the_own_data_of_staging(old):
    kept = f"{VOLUMES}/shop-staging_uploads.before"
    assert old.run(f"cat {kept}.2*/_data/staged.txt") == "staged"
    old.run(f"test -d {kept}.load/_data")
