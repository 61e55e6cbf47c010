"""The spare server rehearses a recovery, while production goes on."""

import json
import time
import uuid

import pytest

from tests.machines.cluster import cluster
from tests.machines.growth import VARIABLES
from tests.machines.recovery import (
    HOME,
    ITEMS,
    S3_CA,
    Shop,
    Wiki,
    assert_started_after_the_restore,
    last_report,
    objects_in,
    repeating,
    restored,
    services_on,
)

pytestmark = pytest.mark.machines

REHEARSE = ("recover", "--rehearsal")
OBJECTS = HOME / "objects.json"


@pytest.fixture
def copy(new):
    return Shop(new, "rehearsal")


def assert_only_read(bucket):
    """Assert that the repositories have nothing new, except production's own WAL."""
    before, after = json.loads(OBJECTS.read_text()), objects_in(bucket)
    changed = {key for key in {*before, *after} if before.get(key) != after.get(key)}
    assert not [
        key for key in changed if not key.startswith("postgres/archive/postgres/17-1/00000001")
    ]


def test_a_running_cluster_is_not_recovered(old):
    shop = Shop(old)
    for words in (("recover",), REHEARSE, ("recover", "--data", "lost")):
        assert "shop" in shop.change_nothing(*words, code=2).errors


def test_a_dry_run_leaves_the_spare_server_empty(old, new, bucket):
    copy = Shop(old).clone_for(new, "rehearsal")
    # Nothing listens there, and a rehearsal must not try it.
    server = f"https://{cluster().machines.host_address}:9001/directory"
    acme = f"edge_env:\n  ACME_EMAIL: ops@shop.test\n  ACME_SERVER: {server}\n"
    copy.edit(f"{VARIABLES}/lab/shared/swarm.yml", "edge_env:\n", acme)
    # This certificate lacks the routes' names, which only ACME would cover.
    key = (HOME / "s3.key").read_text().partition("-----BEGIN CERTIFICATE")[0]
    given = {"edge_certificates": [{"certificate": S3_CA.read_text(), "key": key}]}
    copy.write(f"{VARIABLES}/lab/certificates.yml", json.dumps(given))
    OBJECTS.write_text(json.dumps(objects_in(bucket)))
    assert copy.succeed(*REHEARSE, "--dry-run").result["changed"]
    new.run("test ! -e /var/lib/docker/swarm/state.json")


def test_no_stack_starts_after_an_interruption(copy, new):
    copy.interrupt(*REHEARSE, when="docker volume ls -q | grep shop_.*restoring")
    assert not new.run("docker ps -aq --filter label=com.docker.stack.namespace=shop")
    for command in ("apply", "deploy"):
        assert "[stack-recovery]" in copy.change_nothing(command, code=2).errors


def test_the_rehearsal_resumes_and_restores_the_released_versions_snapshots(copy, new, bucket):
    backed_up = set((HOME / "backed-up").read_text().split())
    with repeating(copy.stored, 2) as responses:
        run = copy.succeed(*REHEARSE, "--lock-wait", "300")
        copy.assert_has(backed_up)
    assert all(backed_up <= texts for texts in responses)
    assert_started_after_the_restore(new)
    assert all(0 < time.time() - restored(run)[name]["time"] < 86400 for name in ITEMS)
    assert run.result["recovery"]["waiting"] == ["wiki"]
    assert_only_read(bucket)


def test_it_stays_a_rehearsal_in_later_runs(copy, new, bucket):
    report, began = last_report(new), time.monotonic()
    copy.send("only in the rehearsal")
    assert not copy.change_nothing(*REHEARSE).result["changed"]
    copy.change_nothing("recover", code=2)
    assert copy.change_nothing("apply", "--data", "lost").changed == 0
    copy.write("page.txt", uuid.uuid4().hex)
    assert copy.succeed("deploy").changed
    for stack in ("edge", "postgres"):
        copy.change_nothing("deploy", "--stack", stack)
    for command in ("volume", "postgres"):
        copy.change_nothing(command, "backup", code=2)
    time.sleep(max(0, began + 150 - time.monotonic()))  # the job would have run twice
    assert last_report(new) == report
    assert "edge_acme" not in services_on(new)
    assert "swarm-backup" not in new.run("systemctl list-timers")
    assert "only in the rehearsal" in copy.stored()
    assert_only_read(bucket)


def test_the_second_project_is_rehearsed_from_its_own_repository(old, new, bucket):
    wiki = Wiki(old).clone_for(new, "rehearsal")
    assert "[stack-recovery]" in wiki.change_nothing("deploy", code=2).errors
    run = wiki.succeed(*REHEARSE)
    assert (set(restored(run)) - ITEMS, run.result["recovery"]["waiting"]) == ({"/srv/wiki"}, [])
    assert wiki.browser().request("/") == "welcome\n"
    new.run("echo rehearsed >/srv/wiki/index.html")
    assert_only_read(bucket)


def test_a_dry_run_keeps_the_rehearsal_that_it_would_delete(copy):
    for words in (REHEARSE, ("recover",)):
        run = copy.change_nothing(*words, "--data", "lost", "--dry-run")
        assert run.result["changed"]
        assert "deleted first" in run.output
