"""A node's work for scheduled backups follows from the inputs and the sums of its files."""

import json

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import (
    timers as backup_timers,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.text import sha256
from tests.unit.playing import PROJECT

DEFAULTS = yaml.safe_load((PROJECT / "roles/volume_backup/defaults/main.yml").read_text())
GOOD = {name.removeprefix("volume_backup_"): value for name, value in DEFAULTS.items()}
del GOOD["declined"]  # only the doctor reads it
GOOD |= {"repository": "/srv/b", "password": "s3cret", "nodes": ["m1", "w1"], "sources": ["a", "b"]}


def plan(there=None, host="m1", **changes):
    return backup_timers.plan(host, there or {}, backup_timers.Wanted(**GOOD | changes))


def installed(**changes):
    first = plan(**changes)
    return {
        backup_timers.CONFIG: sha256(first["config"]),
        backup_timers.DONE: sha256(first["digest"]),
    }


CHANGES = {
    "nothing": ({}, False, []),
    "an empty key": ({"exclude": None}, False, []),
    "the order of the role's files": ({"sources": ["b", "a"]}, False, []),
    "a stack without commands": ({"stacks": {"shop": []}}, False, []),
    "a stack with commands": ({"stacks": {"shop": [{"name": "db"}]}}, False, ["shop"]),
    "an included folder": ({"include": ["/srv/my uploads", "/data/*", "db"]}, True, []),
    "the password": ({"password": "other"}, True, []),
    "the program": ({"sources": ["a", "c"]}, True, []),
    "the unit's timeout": ({"timeout": 5}, True, []),
    "the first node": ({"nodes": ["w1", "m1"]}, True, []),
}


@pytest.mark.parametrize(("changes", "outdated", "stacks"), CHANGES.values(), ids=CHANGES)
def test_only_relevant_changes_mark_an_installed_node_as_outdated(changes, outdated, stacks):
    found = plan(installed(), **changes)
    assert (found["outdated"], list(found["stacks"])) == (outdated, stacks)
    assert found["work"] == (outdated or bool(stacks))


@pytest.mark.parametrize("lost", [backup_timers.CONFIG, backup_timers.DONE])
def test_an_interrupted_or_edited_installation_is_repeated(lost):
    assert plan(installed() | {lost: sha256("")})["outdated"]


@pytest.mark.parametrize(("job", "outdated"), [("backup", True), ("drill", True), ("prune", False)])
def test_a_stopped_timer_is_started_only_if_it_has_a_schedule(job, outdated):
    stopped = [f"swarm-backup@{job}.timer"]
    wanted = backup_timers.Wanted(**GOOD | {"nodes": ["w1", "m1"]})
    found = backup_timers.plan("m1", installed(nodes=["w1", "m1"]), wanted, stopped)
    assert found["outdated"] is outdated


def test_the_first_node_alone_prunes_and_goes_first():
    first, second = plan(), plan(host="w1")
    assert (first["jobs"], second["jobs"]) == (["backup", "drill", "prune"], ["backup", "drill"])
    assert json.loads(first["config"])["delay"] < json.loads(second["config"])["delay"]


def test_string_values_from_the_command_line_are_converted():
    config = json.loads(plan(exclude="cache_*", max_age_hours="0.5", password=1234)["config"])
    assert [config[key] for key in ("exclude", "max_age", "password")] == [
        ["cache_*"],
        1800,
        "1234",
    ]


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("password", ""),
        ("repository", "s3cret"),
        ("keep", {"daily": 0}),
        ("repository", "sftp://me@host:backups"),
        ("repository", "sftp:me@host"),
        ("repository", "sftp:me@host:~/backups"),
        ("keep", 7),
        ("include", ["./uploads"]),
        ("include", ["/srv/../etc"]),
        ("include", ["/srv/uploads:/uploads"]),
        ("include", ["shop_db:/data"]),
        ("include", ["/etc/"]),
        ("include", ["/var/run/docker.sock"]),
        ("include", [""]),
        ("include", {"/srv/uploads": True}),
        ("exclude", [{"shop_db": "/data"}]),
        ("keep_removed_days", 0),
        ("prune_schedule", 750),
        ("max_age_hours", "2d"),
        ("hook_timeout", 0),
    ],
)
def test_a_bad_input_is_rejected_by_its_name(name, value):
    (refusal,) = plan(**{name: value})["refusals"]
    assert refusal.startswith(f"volume_backup_{name}: ")
    assert "s3cret" not in refusal


@pytest.mark.parametrize(
    "repository",
    ["sftp:me@host:b", "sftp:host:/b", "sftp://me@host:23//b", "sftp://[2001:db8::1]/b"],
)
def test_restics_forms_for_sftp_are_accepted(repository):
    assert "refusals" not in plan(repository=repository)


@pytest.mark.parametrize(
    ("changes", "days"),
    [
        ({}, 186),
        ({"keep": {"last": 3}}, 30),
        ({"keep": {"daily": 7, "yearly": 2}}, 732),
        ({"keep": {"daily": 7, "yearly": -1}}, 366000),
        ({"keep_removed_days": "7"}, 7),
    ],
)
def test_the_retention_sets_how_long_snapshots_of_removed_volumes_stay(changes, days):
    assert json.loads(plan(**changes)["config"])["keep_removed"] == days * 86400
