"""Which jobs outlast a rollback, and what the records keep for undoing them."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.records import history, job_runs
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.migration import (
    read_migrated,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.registry.storage import (
    named_images,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import deployable
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.summary import (
    release_summary,
)
from tests.specimens.files import loaded


def records(text):
    """Read releases, oldest first: an image, + or - for a job's end, and ! for a bad verdict."""
    found = []
    for number, word in enumerate(text.split(), 1):
        jobs = {"jobs": {"migrate": "+" in word}} if {"+", "-"} & set(word) else {}
        verdict = "failed" if "!" in word else "converged"
        found.append({"number": number, "verdict": verdict, "images": {"web": word[0]}, **jobs})
    return found[::-1]


# Each row: the releases, the one that runs, and those whose jobs are named.
AHEAD = {
    "an automatic rollback": ("a+ b+!", 1, [2]),
    "a failed job": ("a+ b-!", 1, [2]),
    "a failure without a job": ("a+ b!", 1, []),
    "a rollback by the command": ("a+ b+", 1, [2]),
    "two releases back": ("a+ b+ c+", 1, [3, 2]),
    "a revert whose job lacks the revision": ("a+ b+! c-!", 1, [3, 2]),
    "the same after the command": ("a+ b+ a c-!", 3, [4, 2]),
    "a scaling in between": ("a+ b+! a c!", 3, [2]),
    "a later good release has accepted the data": ("a+ b+! c+ d+!", 3, [4]),
    "a repeated attempt": ("a+ b+! b+!", 1, [2]),
    "only the configuration is new": ("a+ a+", 1, [2]),
    "forward again": ("a+ b+ a", 2, []),
    "records of an earlier version": ("a b", 1, []),
}


@pytest.mark.parametrize(("text", "number", "named"), AHEAD.values(), ids=AHEAD)
def test_only_jobs_of_later_code_are_named(text, number, named):
    assert [one["number"] for one in job_runs.ahead_of(number, records(text))] == named
    assert bool(job_runs.advice("shop", number, records(text))) == bool(named)


@pytest.mark.parametrize("has_backup", [True, False])
def test_a_restore_is_advised_only_if_the_release_took_a_backup(has_backup):
    bad, good = records("a+ b+!")
    text = "\n".join(job_runs.advice("shop", 1, [bad | {"backup": 2 * has_backup}, good]))
    assert "monsterstack run --stack shop --release 2 migrate -- COMMAND" in text
    assert ("volume_restore.yml -e stack=shop -e before_release=2" in text) == has_backup


def test_the_summary_of_a_rollback_names_the_job_and_the_restore_point():
    state = {"releases": records("a+ b+"), "current": {"number": 2, "tag": "b"}}
    files = {"recorded": {"number": 1}, "databases": {"main": {}}}
    result = {"verdict": "converged", "services": {}}
    text = "\n".join(release_summary(result, "shop", "a", False, state, {}, [], 0, {}, files=files))
    assert "The job migrate of release 2 has run" in text
    assert "-e do=restore -e on_database=shop_main -e before_release=2" in text


def test_a_stored_failed_release_keeps_its_jobs_image_and_deploys_no_job():
    stored = read_migrated(loaded(9, "jobs.json")["configs"])
    listed = history.summary(stored, {}, [])
    assert "--release 2 migrate" in "".join(job_runs.advice("shop", 1, listed["releases"]))
    assert "migrations:2" in named_images(stored, [], [])
    assert "sesame" not in str(listed)
    assert "migrations:2" not in str(deployable.redeployable(stored[0]["compose"]))
