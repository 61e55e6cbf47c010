"""The release that belongs to a backup: in a recovery, in a restore, and in the list."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import releases, report
from ansible_collections.monsterstack.swarm.plugins.module_utils.recovery import code
from tests.unit.recovery.server import snapshot

DAY = 86400


def note(number, **more):
    images = {"web": f"shop/web:{number}", "db": "postgres:17@sha256:" + "a" * 64}
    source = {"commit": str(number) * 40, "subject": "Edit", "has_edits": False, "sha256": "b" * 64}
    own = {"stack": "shop", "number": number, "tag": number, "source": source, "images": images}
    jobs = {"job_images": {"migrate": images["web"]}, "jobs": str(number)}
    return {**own, **jobs, "cluster": "lost", "since": number * DAY, "after": number, **more}


def taken(day, release, volume="shop_data", **more):
    return snapshot(f"{volume}{day}", volume, int(day * DAY), release=str(release or ""), **more)


def repository(snapshots, *notes, cluster="new"):
    listed = {"snapshots": snapshots, "releases": {str(one["after"]): one for one in notes}}
    return {**listed, "cluster": cluster, "joined": 0, "founded": 9 * DAY, "max_age": DAY}


BOTH, PROXIED = (note(1), note(2)), {"images": {"postgres-proxy": "haproxy:3"}}
TWO_DAYS = [taken(1.5, 1), taken(2.5, 2)]
FAILED = note(1, after=2, since=2 * DAY, jobs="2", is_ahead=True)
DATA = {
    "the newest snapshot": (TWO_DAYS, BOTH, {}, (2, False)),
    "an earlier time": (TWO_DAYS, BOTH, {"snapshot": "1970-01-02"}, (1, True)),
    "during the next release": ([taken(1.99, 1)], BOTH, {}, (1, True)),
    "before a release without jobs": (
        [taken(1.5, 1)],
        (note(1), note(2, jobs="1")),
        {},
        (1, False),
    ),
    "after a failed release": (TWO_DAYS, (note(1), FAILED), {}, (1, True)),
    "the database, and not the later files": (
        [taken(1.99, 1, dump="/dump"), taken(2.01, 2, "shop_files")],
        BOTH,
        {},
        (1, True),
    ),
    "the files, and not a removed database": (
        [taken(1.1, 1, dump="/dump"), taken(2.5, 2, "shop_files")],
        BOTH,
        {},
        (2, False),
    ),
    "no volume": ([], BOTH, {}, (2, False)),
    "PostgreSQL beside a volume": ([taken(1.5, 1)], (note(1), note(2, **PROXIED)), {}, (2, False)),
    "data that stays on the disk": ([taken(1.5, 1)], BOTH, {"existing": "keep"}, (2, False)),
    "an earlier attempt's backup": (
        [*TWO_DAYS, taken(9.5, 0, cluster="new")],
        BOTH,
        {},
        (2, False),
    ),
    "another cluster's note": (
        [],
        (note(1), note(2, cluster="other")),
        {"from_cluster": "lost"},
        (1, False),
    ),
    "a snapshot from before the notes": ([taken(0.5, 0)], BOTH, {}, None),
    "another stack's notes": ([], (note(1, stack="wiki"),), {}, None),
}


@pytest.mark.parametrize(("snapshots", "notes", "choice", "wanted"), DATA.values(), ids=DATA)
def test_a_recovery_takes_the_release_of_its_data(snapshots, notes, choice, wanted):
    release = code.release_of_data(repository(snapshots, *notes), "shop", choice)
    assert (release and (release.number, release.is_ahead)) == wanted


def test_the_jobs_run_on_an_empty_postgres():
    listed = repository([], note(1, is_ahead=True, **PROXIED))
    assert not code.release_of_data(listed, "shop", {}, keeps_postgres=False).is_ahead


@pytest.mark.parametrize(
    ("with_data", "choice", "skips_jobs"),
    [(["db"], {}, False), (["db"], {"existing": "keep"}, True), ([], {}, True)],
)
def test_the_jobs_run_on_volumes_that_start_empty(with_data, choice, skips_jobs):
    listed = repository([], note(1), FAILED | {"with_data": with_data})
    assert code.release_of_data(listed, "shop", choice).is_ahead is skips_jobs


RESTORES = {
    "older than a job": (taken(1.5, 1), BOTH, "older than a migration that this code needs"),
    "older than the code": (taken(1.5, 1), (note(1), note(2, jobs="1")), 'Edit") runs.'),
    "before a failed release": (taken(1.5, 1), (note(1), FAILED), "before the jobs of a later"),
    "without a record": (taken(0.5, 0), BOTH, "has no record of its release"),
    "of the running release": (taken(2.5, 2), BOTH, ""),
}


@pytest.mark.parametrize(("restored", "notes", "text"), RESTORES.values(), ids=RESTORES)
def test_a_restore_says_what_its_snapshot_is_older_than(restored, notes, text):
    listed = repository([restored, taken(1.2, 1)], *notes, cluster="lost")
    lines = releases.restore_lines(listed, [restored["id"]])
    assert [text in line for line in lines] == [True] * bool(text)


def test_the_list_shows_each_snapshots_release_and_the_last_one():
    listed = repository([taken(0.5, 0), taken(1.5, 1)], *BOTH, note(3))
    _head, old, new, _title, first, last = report.snapshot_lines(listed)
    assert (old.split()[-1], new.split()[-1]) == ("unknown", "1")
    assert first.endswith(
        'release 1 (tag 1, commit 11111111 "Edit"); sources bbbbbbbb; db 17, migrate 1, web 1'
    )
    assert "release 3" in last
