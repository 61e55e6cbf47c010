"""A restore chooses between clusters by facts or asks, and reads each form of a time."""

import calendar
from dataclasses import replace
from datetime import datetime

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import report as watch
from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import restores
from ansible_collections.monsterstack.swarm.plugins.module_utils.jobs import (
    report as scheduled_jobs,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import times
from ansible_collections.monsterstack.swarm.plugins.module_utils.postgres import checks as postgres
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight import refusals

DAY = 86400
JOINED = {"": 0, "lost": 10, "own": 100, "later": 500}


def snapshot(name, cluster, at, **more):
    known = {"joined": JOINED[cluster], "born": JOINED[cluster], "tagged": bool(cluster), **more}
    source = restores.Source(name * 8, "shop_db", "m1", at, at, cluster=cluster)
    return replace(source, **known)


def planned(sources, mark=None, created=100, **request):
    volume = {"stacks": ["shop"], "services": ["shop_db"], "interrupted": [], "running": ["1"]}
    volume |= {"driver": "local", "remote": False, "create": None}
    node = restores.Node("m1", "m1", "1", {"shop_db": {"created": created, "restored": mark}})
    request = {"founded": 100, "cluster": "own", "joined": 100, **request}
    return restores.plan(
        restores.Request("shop", "T", **request), {"shop_db": volume}, [node], sources
    )


LOST, FINAL = snapshot("a", "lost", 50), snapshot("f", "lost", 300)
BLANK, RECOVERED = snapshot("b", "own", 400), snapshot("c", "own", 400, restored=200)
REPLACED = snapshot("d", "own", 900, born=800)
REHEARSAL = snapshot("e", "later", 900, restored=600)
SHARED = {"host": "shared-storage", "born": 0}
# The snapshots, what else is so, and the chosen one; None if the restore asks.
CHOICES = {
    "a new server": ([LOST, BLANK], {}, "a"),
    "the old server's last backup": ([LOST, FINAL, BLANK], {}, "f"),
    "the same without tags": ([snapshot("a", "", 50), snapshot("f", "", 300), BLANK], {}, "f"),
    "a last backup after a trial": ([LOST, FINAL], {"mark": {"source": LOST.id, "time": 200}}, "f"),
    "the same, with a backup of the trial": ([LOST, FINAL, RECOVERED], {}, None),
    "a recovered cluster": ([LOST, RECOVERED], {}, "c"),
    "its successor": ([LOST, RECOVERED], {"cluster": "next", "joined": 0}, "c"),
    "a rehearsal is newer": ([BLANK, REHEARSAL], {}, "b"),
    "only a rehearsal has it": ([REHEARSAL], {}, None),
    "the rehearsal by name": ([BLANK, REHEARSAL], {"from_cluster": "lat"}, "e"),
    "two living clusters": ([FINAL, RECOVERED], {"cluster": "next", "joined": 0}, None),
    "a second wipe, with new tables": ([LOST, BLANK], {"cluster": "next", "joined": 0}, None),
    "a second wipe, empty": ([LOST, replace(BLANK, empty=True)], {"cluster": "next"}, "a"),
    "never restored for a month": ([LOST, snapshot("b", "own", 30 * DAY)], {}, None),
    "a day in both clusters": ([LOST, BLANK], {"snapshot": "1970-01-01"}, None),
    "this cluster by name": ([LOST, BLANK], {"from_cluster": "this"}, "b"),
    "no tags by name": ([snapshot("a", "", 5), LOST], {"from_cluster": "untagged"}, "a"),
    "an unknown name": ([LOST], {"from_cluster": "x"}, None),
    "a name of two": ([LOST, REHEARSAL], {"from_cluster": "l"}, None),
    "an ID decides": ([LOST, BLANK, REHEARSAL], {"snapshot": "e" * 8}, "e"),
    "a new swarm on the same disk": ([LOST, replace(BLANK, born=10)], {}, "b"),
    "a folder from the same image": ([LOST, replace(BLANK, born=10, empty=True)], {}, "a"),
    "a kept disk without tags": (
        [snapshot("a", "", 50), replace(BLANK, born=5)],
        {"created": 5},
        "b",
    ),
    "an upgraded cluster": ([snapshot("a", "own", 300, born=0, tagged=False), BLANK], {}, "b"),
    "a replaced node, empty": ([BLANK, replace(REPLACED, empty=True)], {}, "b"),
    "a replaced node, with new tables": ([BLANK, REPLACED], {}, None),
    "the same, before": ([BLANK, REPLACED], {"snapshot": "1970-01-01T00:10"}, "b"),
    "the same, now": ([BLANK, REPLACED], {"snapshot": "now"}, "d"),
    "a moved volume": ([BLANK, replace(REPLACED, host="w1", restored=800)], {}, "d"),
    "a copy from an archive": ([BLANK, replace(REPLACED, restored=300)], {}, None),
    "a volume that its service emptied": ([BLANK, snapshot("d", "own", 500, empty=True)], {}, "d"),
    "shared storage that another node restored": (
        [replace(LOST, **SHARED), replace(BLANK, **SHARED)],
        {"mark": {"source": LOST.id, "time": 200}},
        "b",
    ),
    "a day without dashes": ([BLANK], {"snapshot": "19700101"}, "b"),
}


@pytest.mark.parametrize(("sources", "given", "chosen"), CHOICES.values(), ids=CHOICES)
def test_a_restore_picks_the_right_snapshot_or_fails_if_it_is_ambiguous(sources, given, chosen):
    plan = planned(sources, **given)
    taken = [one["source"][0] for one in plan.hosts.get("m1", ())]
    assert (taken, len(plan.errors)) == (([chosen], 0) if chosen else ([], 1))


def test_a_choice_between_clusters_names_the_other_snapshot():
    assert BLANK.id in planned([LOST, BLANK]).lines[0]
    assert REHEARSAL.id in planned([BLANK, REHEARSAL]).lines[0]
    (question,) = planned([LOST, FINAL, RECOVERED]).errors
    assert [one.id in question for one in (LOST, FINAL, RECOVERED)] == [False, True, True]


def test_a_snapshot_of_another_cluster_does_not_count_as_a_backup():
    taken = [{"volume": "shop_db", "time": 1, "cluster": "lost"}]
    repository = {"snapshots": taken, "exclude": [], "max_age": DAY, "cluster": "own"}
    (row,) = watch.ages({**repository, "volumes": {"shop_db": {"stacks": ["shop"]}}}, 2)
    assert row["age"] == "never"


AT = calendar.timegm((2027, 1, 4, 1, 59, 29))
# A text, and the first and the last second that it names.
TIMES = {
    "2027-01-04T01:59:29Z": (AT, AT),
    times.shown_time(AT): (AT, AT),
    "2027-01-04T01:59:29 UTC": (AT, AT),
    "2027-01-04 01:59:29 UTC": (AT, AT),
    scheduled_jobs.shown_time(AT): (AT - 29, AT + 30),
    "2027-01-04T01:59:29.250000Z": (AT + 0.25, AT),
    "2027-01-04T01:59:29.250000999Z": (AT + 0.25, AT),
    "2027-01-04T01:59:29.5+00:00": (AT + 0.5, AT),
    "2027-01-04T07:29:29+05:30": (AT, AT),
    "2027-01-03 20:59:29-05": (AT, AT),
    "20270104T015929Z": (AT, AT),
    "20270104T015929": (AT, AT),
    "2027-1-4T1:59:29": (AT, AT),
    "2027-01-04T01": (AT - 3569, AT + 30),
    "2027-01-04": (AT - 7169, AT - 7169 + DAY - 1),
}


def errors(text):
    """The errors for a text as snapshot, and as to_time."""
    asked = refusals.Asked({"snapshot": text}, None)
    to_time = postgres.check_operation({"do": "restore_all", "to_time": text})
    return len(refusals._volume_restore(asked)), len(to_time)


@pytest.mark.parametrize(("text", "span"), TIMES.items(), ids=TIMES)
def test_snapshot_and_to_time_accept_every_supported_time_format(text, span):
    start = datetime.fromisoformat(times.first_moment(text))
    assert (start.timestamp(), times.last_second(text), errors(text)) == (*span, (0, 0))


@pytest.mark.parametrize("text", ["now", "latest"])
def test_snapshot_and_to_time_accept_now_and_latest(text):
    assert (times.first_moment(text), times.last_second(text)) == ("now", None)
    assert errors(text) == (0, 0)


@pytest.mark.parametrize(
    "text", ["yesterday", "2027-02-30", "2027-01-04T25:00", "2027-01-04 01:59 CET", "04.01.2027"]
)
def test_snapshot_and_to_time_reject_an_invalid_time(text):
    assert errors(text) == (1, 1)


def hourly(volume, offset, hours=(1, 2, 3), stack="shop"):
    moments = [hour * 3600 + offset for hour in hours]
    known = {"stack": stack, "is_dump": volume == "db", "cluster": "own"}
    return [restores.Source(f"{volume}{at}", volume, "m1", at, at, **known) for at in moments]


@pytest.mark.parametrize(
    ("files", "end", "expected"),
    [
        (hourly("media", 30), 7210, 7230),
        (hourly("media", 30, hours=(2, 3)), 7210, 7230),
        (hourly("media", 30), 7209, 3630),
        (hourly("media", 30), 10000, 7230),
        (hourly("media", 0), 7210, 7200),
        (hourly("media", 11, hours=(1, 3)), 7210, 3611),
        (hourly("media", 0, hours=(3,)), 7210, None),
        (hourly("media", 30, stack="blog"), 7210, 3630),
    ],
    ids=[
        "during a backup",
        "during its first backup",
        "before the dump",
        "between two backups",
        "saved before the dump",
        "missing in that backup",
        "added later",
        "another stack's",
    ],
)
def test_a_dump_gets_the_files_of_its_own_backup(files, end, expected):
    request = restores.Request("shop", "T", cluster="own", snapshot=times.shown_time(end))
    chosen = restores.selected(request, [*hourly("db", 10), *files])
    assert max((one.time for one in chosen if one in files), default=None) == expected
    assert max(one.time for one in chosen if one.is_dump) <= end
