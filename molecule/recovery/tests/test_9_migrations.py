"""A project with Alembic undoes a migration, changes its password, and recovers its release.

The first test wipes the machine, so this file can run alone on a lab that was kept.
"""

import json
import re
import uuid

import pytest

from tests.machines import s3
from tests.machines.cluster import cluster, until
from tests.machines.growth import VARIABLES
from tests.machines.journal import Journal
from tests.machines.recovery import LOGIN, S3_CA, repeating, restored, services_on, wipe
from tests.unit.receiver import receiver

pytestmark = [pytest.mark.machines, pytest.mark.xdist_group("m2")]

WEBHOOK_PORT = 9009  # the inventory keeps it from one run to the next
FIRST_SCHEMA = ("0001", {"text", "signature"})
ADD, DROP = 'add_column("entries", sa.Column("{}", sa.Text))', 'drop_column("entries", "{}")'


@pytest.fixture(scope="module", autouse=True)
def webhook():
    """The URL of the project's receiver, and the requests that it gets."""
    with receiver(WEBHOOK_PORT, str(cluster().machines.host_address)) as (url, posts):
        yield url, posts


@pytest.fixture
def journal(new):
    return Journal(new)


@pytest.fixture
def clone(new):
    """The working copy that recovers the server."""
    return Journal(new, "recovered")


def test_the_first_release_migrates_an_empty_database(journal, new, webhook):
    url, _posts = webhook
    wipe(new)
    journal.init()
    journal.write(f"{VARIABLES}/news.yml", json.dumps({"notifications": [{"webhook": url}]}))
    journal.commit("Deploy to a server")
    journal.apply_first()
    assert journal.page() == "edition-1"
    assert journal.schema() == FIRST_SCHEMA


def test_add_backups_dumps_the_database(journal, bucket):
    repository = f"{bucket}-journal-{uuid.uuid4().hex[:8]}"  # an earlier run's has another password
    s3.create_bucket(repository.removeprefix("s3:"), S3_CA)
    journal.edit(f"{VARIABLES}/lab/shared/swarm.yml", "volume_backup_declined: true\n", "")
    journal.succeed("add-backups", repository, env=LOGIN)
    journal.commit("Add backups")
    assert dumps_of(journal)


def dumps_of(journal):
    listed = json.loads(journal.server.run("swarm-backup snapshots"))["snapshots"]
    return {one["id"] for one in listed if one["volume"] == "journal_db" and one["dump"]}


def test_a_release_with_a_bug_is_rolled_back_and_says_that_its_migration_stays(journal, webhook):
    journal.add_migration("0002", ADD.format("mood"), DROP.format("mood"))
    journal.edit("server.py", '"page.txt"', '"missing.txt"')
    journal.commit("Add moods")
    earlier = dumps_of(journal)

    run = journal.run("deploy", "--backup")
    journal.note("bad", run.release)
    number = run.release["number"]
    assert (run.code, run.rolled_back) == (2, True), run.output
    assert journal.schema() == ("0002", {"text", "signature", "mood"})
    until(journal.store, 120, "a write")
    assert journal.page() == "edition-1"
    assert dumps_of(journal) - earlier
    assert f"The job migrate of release {number} has run" in run.text, run.output
    assert f"--release {number} migrate -- COMMAND" in run.text, run.output
    assert f"--before-release {number}" in run.text, run.output

    _url, posts = webhook
    messages = [json.loads(body) for _path, _headers, body in posts]
    (message,) = (one for one in messages if "problem" not in one and not one["succeeded"])
    assert f'From commit {journal.head()[:8]} "Add moods", by Tests.' in message["text"]


def test_the_failed_releases_image_undoes_its_migration(journal):
    number = str(journal.noted("bad")["number"])
    journal.succeed("run", "--release", number, "migrate", "--", "alembic", "downgrade", "0001")
    assert journal.schema() == FIRST_SCHEMA
    journal.assert_has(journal.acknowledged())


def test_the_reverted_code_is_released(journal):
    journal.git("revert", "--no-edit", "HEAD")
    # The revert alone gives the sources that run, and only new ones make Alembic run again.
    journal.write("page.txt", "edition-2\n")
    journal.commit("Publish the second edition")
    run = journal.succeed("deploy")
    journal.note("good", run.release)
    assert run.release["verdict"] == "converged"
    assert journal.head().startswith(run.release["source"]["commit"])
    assert journal.page() == "edition-2"
    assert journal.schema() == FIRST_SCHEMA
    journal.assert_has(journal.acknowledged())


def test_the_list_of_backups_names_the_releases(journal):
    run, good = journal.succeed("volume", "backup", "list"), journal.noted("good")
    assert re.search(r"journal_db \(dump\) .* 1\s*$", run.output, re.MULTILINE), run.output
    commit = good["source"]["commit"][:8]
    assert f"release {good['number']} (tag {good['tag']}, commit {commit}" in run.text, run.output


def test_a_release_that_changes_only_the_passwords_variable_is_rejected(journal):
    old, chosen = journal.password(), uuid.uuid4().hex
    advice = journal.succeed("env", "set", f"POSTGRES_PASSWORD={chosen}")
    journal.commit("Choose another password")
    run = journal.change_nothing("deploy", code=2)
    assert "a new password for journal, which its server rejects" in run.errors, run.output
    assert "--change-password" in run.text, run.output
    assert (journal.accepts(old), journal.accepts(chosen)) == (True, False)
    assert "--change-password" in advice.text, advice.output


def test_the_password_changes_under_a_client_that_loses_no_acknowledged_write(journal):
    old = journal.password()
    with repeating(journal.store, 0.5) as written:
        until(lambda: len(written) > 2, 120, "the first writes")
        run = journal.succeed("rotate", "password")
        count = len(written)
        until(lambda: len(written) > count + 2, 120, "writes with the new password")
    journal.commit("Change the password")
    journal.assert_has(journal.acknowledged())
    new = journal.password()
    assert (journal.accepts(old), journal.accepts(new)) == (False, True)
    assert new not in run.everything


def test_a_rollback_keeps_the_new_password(journal):
    password = journal.password()
    journal.succeed("rollback")
    until(journal.store, 120, "a write")
    assert journal.password() == password
    assert journal.page() == "edition-2"
    journal.assert_has(journal.acknowledged())


def test_a_backup_has_the_latest_writes(journal):
    journal.store()
    earlier = dumps_of(journal)
    journal.succeed("volume", "backup")
    journal.note_backed_up(journal.acknowledged())
    assert dumps_of(journal) - earlier


def test_a_recovery_from_a_later_commit_is_rejected_and_names_both(journal, new):
    journal.add_migration("0003", DROP.format("signature"), ADD.format("signature"))
    journal.write("page.txt", "edition-3\n")
    journal.commit("Drop the signatures")
    wipe(new)
    run = journal.clone_for(new, "recovered").run("recover")
    assert run.code == 2, run.output
    assert "--sources recorded" in run.errors, run.output
    recorded = journal.noted("good")["source"]["commit"][:8]
    assert re.search(rf"its data belongs to release \d+ \(tag \S+ commit {recorded}", run.text)
    assert f"This checkout has other sources: commit {journal.head()[:8]}" in run.text
    assert not [name for name in services_on(new) if name.startswith("journal_")]
    assert "journal_db" not in new.run("docker volume ls -q")


def test_the_recorded_release_returns_with_the_columns_data(journal, clone):
    run = clone.succeed("recover", "--sources", "recorded")
    assert "journal_db" in restored(run)
    clone.assert_has(clone.backed_up())
    assert clone.page() == "edition-2"
    assert clone.schema() == FIRST_SCHEMA
    clone.store()
    assert clone.head() == journal.head()
    assert not clone.git("diff", "HEAD", "--", "migrations", "page.txt")
