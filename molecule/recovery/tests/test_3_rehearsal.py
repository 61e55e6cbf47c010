"""The spare server rehearses a recovery from version 1.1's project and backups.

Production goes on meanwhile.
"""

import json
import time
import uuid

import pytest

from tests.machines.cluster import until
from tests.machines.dry_runs import dry_run
from tests.machines.growth import VARIABLES
from tests.machines.outside import reaches
from tests.machines.recovery import (
    BUSY,
    HOME,
    ITEMS,
    S3_CA,
    Shop,
    Wiki,
    prints,
    repeating,
    restored,
    services_on,
    snapshots_by,
    wait_for,
    wipe,
)

pytestmark = [pytest.mark.machines, pytest.mark.xdist_group("m2")]

# The clone is from before the upgrade, after which the old server may have made a release.
REHEARSE = ("recover", "--rehearsal", "--sources", "checkout")


@pytest.fixture
def copy(new):
    return Shop(new, "rehearsal")


def test_a_dry_run_leaves_the_spare_server_empty(shop, new, bucket):
    wipe(new)
    wait_for("test_version_1_1_makes_its_last_backups")
    copy = shop.clone_for(new, "rehearsal", "before-the-upgrade")
    # The tests' S3 server issues no certificates, and a rehearsal must not ask for one.
    acme = f"edge_env:\n  ACME_EMAIL: ops@shop.test\n  ACME_SERVER: {bucket.removeprefix('s3:')}\n"
    copy.edit(f"{VARIABLES}/lab/shared/swarm.yml", "edge_env:\n", acme)
    # This certificate lacks the routes' names, which only ACME would cover.
    key = (HOME / "s3.key").read_text().partition("-----BEGIN CERTIFICATE")[0]
    given = {"edge_certificates": [{"certificate": S3_CA.read_text(), "key": key}]}
    copy.write(f"{VARIABLES}/lab/certificates.yml", json.dumps(given))
    assert dry_run(copy.run, *REHEARSE, nodes=[new]).result["changed"]
    new.run("test ! -e /var/lib/docker/swarm/state.json")


def test_no_stack_starts_after_an_interruption(copy, new):
    copy.interrupt(*REHEARSE, when=prints(new, "docker volume ls -q | grep shop_.*restoring"))
    assert not new.run("docker ps -aq --filter label=com.docker.stack.namespace=shop")
    for command in (("apply",), ("deploy", "--stack", "shop")):
        assert "[stack-recovery]" in copy.change_nothing(*command, code=2).errors


def test_the_rehearsal_resumes_and_restores_the_earlier_versions_backups(copy):
    with repeating(copy.stored, 2) as responses:
        run = copy.succeed(*REHEARSE, "--lock-wait", "300")
        copy.assert_has(copy.backed_up())
        until(lambda: responses, 60, "a response")
    assert all(copy.backed_up() <= texts for texts in responses)
    copy.assert_started_after_the_restore()
    assert all(0 < time.time() - restored(run)[name]["time"] < 86400 for name in ITEMS)
    assert sorted(run.result["recovery"]["waiting"]) == ["shop-staging", "wiki"]


def test_in_the_rehearsal_only_postgresql_reaches_an_outside_address(new, bucket):
    assert not reaches(new, "shop_worker", bucket)
    assert not reaches(new, "shop_web", bucket)
    assert reaches(new, "postgres_member", bucket)


def test_data_on_the_server_is_never_replaced_unasked(old, new, undo):
    wiki = Wiki(old).clone_for(new, "rehearsal")
    assert "[stack-recovery]" in wiki.change_nothing("deploy", code=2).errors
    undo(new.run, "rm -rf /srv/wiki")
    new.run("mkdir -p /srv/wiki && echo newer >/srv/wiki/index.html")
    run = wiki.run(*REHEARSE)
    assert (run.code, "backup: /srv/wiki" in run.text) == (2, True), run.output
    assert new.run("cat /srv/wiki/index.html") == "newer\n"


def test_the_second_project_is_rehearsed_from_its_own_repository(new):
    wiki = Wiki(new, "rehearsal")
    run = wiki.succeed(*REHEARSE)
    assert "/srv/wiki" in restored(run)
    assert "wiki" not in run.result["recovery"]["waiting"]
    assert wiki.page() == "welcome"
    new.run("echo rehearsed >/srv/wiki/index.html")


def test_it_stays_a_rehearsal_in_later_runs(copy, new):
    report, began = copy.last_report(), time.monotonic()
    copy.send("only-in-the-rehearsal")
    assert not copy.change_nothing(*REHEARSE).result["changed"]
    copy.change_nothing("recover", code=2)
    assert copy.change_nothing("apply", "--data", "lost").changed == 0
    copy.write("page.txt", edition := uuid.uuid4().hex)
    copy.succeed("deploy", "--stack", "shop")
    assert copy.page() == edition
    for stack in ("edge", "postgres"):  # the inventory has production's ACME and repository
        copy.change_nothing("deploy", "--stack", stack)
    for command in ("volume", "postgres"):
        copy.change_nothing(command, "backup", code=2)
    time.sleep(max(0, began + 130 - time.monotonic()))  # the job would have run twice
    assert copy.last_report() == report
    assert "edge_acme" not in services_on(new)
    assert "swarm-backup" not in new.run("systemctl list-timers")
    assert snapshots_by(new) == []
    member = new.docker("service inspect postgres_member")[0]["Spec"]["TaskTemplate"]
    repositories = [line for line in member["ContainerSpec"]["Env"] if "=s3://" in line]
    assert [line.partition("=")[0] for line in repositories] == ["RESTORE_FROM"]
    assert "only-in-the-rehearsal" in copy.stored()


def test_a_dry_run_keeps_the_rehearsal_that_it_would_delete(copy, new):
    run = dry_run(copy.run, "recover", "--data", "lost", nodes=[new], busy=BUSY)
    assert run.result["changed"]
    assert "deleted first" in run.text
