"""Schedules: their times, by the real systemd, and what a release makes of them."""

import json
import shutil
from datetime import datetime
from types import SimpleNamespace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.comparison import (
    cluster as comparison,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.next_run import next_run
from ansible_collections.monsterstack.swarm.plugins.module_utils.jobs import schedules
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight import refusals
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import history
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.compose_values import (
    ComposeError,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.schedule import (
    LABEL,
    Schedule,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.plays import job_hosts
from tests.unit.playing import ansible_playbook, needs_client

pytestmark = pytest.mark.skipif(not shutil.which("systemd-analyze"), reason="needs systemd")

PARIS = "Europe/Paris"
# Each row has a start and the following runs, in UTC. Paris changes at 01:00 on 03-28 and 10-31.
TIMES = {
    "weekdays": ("30 3 * * 1-5", "UTC", "01-01T03:30 01-04T03:30 01-05T03:30"),
    "steps": ("10-40/25 */12 * * *", "UTC", "01-01T00:00 01-01T00:10 01-01T00:35 01-01T12:10"),
    "names": ("0 0 * FEB sat-7", "UTC", "01-01T00:00 02-06T00:00 02-07T00:00 02-13T00:00"),
    "day or weekday": ("0 0 5 * mon", "UTC", "01-01T00:00 01-04T00:00 01-05T00:00 01-11T00:00"),
    "seconds": ("1 * * * * ?", "UTC", "01-01T00:00:02 01-01T00:01 01-01T00:02"),
    "shorthand": ("@weekly", "UTC", "01-01T00:00 01-03T00:00"),
    "interval": ("@every 1h30m", "UTC", "01-01T00:10 01-01T01:30 01-01T03:00"),
    "last of month": ("*-*~01 23:00", PARIS, "01-01T00:00 01-31T22:00 02-28T22:00 03-31T21:00"),
    "skipped hour": ("30 2 * * *", PARIS, "03-27T01:30 03-28T01:30 03-29T00:30"),
    "repeated hour": ("02:30", PARIS, "10-30T00:30 10-31T00:30 11-01T01:30"),
    "within the repeated hour": ("02:30", PARIS, "10-31T01:10 11-01T01:30"),
    "hourly, autumn": ("30 * * * *", PARIS, "10-31T00:30 10-31T01:30 10-31T02:30"),
    "hourly, spring": ("30 * * * *", PARIS, "03-28T00:30 03-28T01:30 03-28T02:30"),
}


@pytest.mark.parametrize(("when", "zone", "times"), TIMES.values(), ids=TIMES)
def test_next_run_follows_the_schedule_across_daylight_saving_changes(when, zone, times):
    moments = [datetime.fromisoformat(f"2027-{text}Z").timestamp() for text in times.split()]
    assert [next_run(Schedule(when, zone), after) for after in moments[:-1]] == moments[1:]


WRONG_TIMES = ["", "61 * * * *", "*/90 * * * *", "*/0 * * * *", "5-1 * * * *", "0 3 * *", "--help"]
WRONG_TIMES += ["0 0 30 2 *", "2001-01-01", "03:00 Europe/Paris", "@reboot", "@every day"]


@pytest.mark.parametrize(
    "entry",
    [
        *({"when": when} for when in WRONG_TIMES),
        *({"timezone": zone} for zone in ("Europe/Pari", "Europe", "../x", "")),
        *({"timeout": timeout} for timeout in ("soon", 0, -5, True)),
    ],
    ids=str,
)
def test_a_wrong_schedule_is_an_error(entry):
    (finding,) = schedules.check_definition("f", {"mail": {"when": "daily", **entry}})
    assert (finding.level, finding.where) == ("error", "f.mail")
    assert finding.problem
    assert finding.remedy


CRONJOB = {"swarm.cronjob.enable": "true", "swarm.cronjob.schedule": f"CRON_TZ={PARIS} 0 3 * * *"}
PROGRAM = {"Spec": {"TaskTemplate": {"ContainerSpec": {"Image": "crazymax/swarm-cronjob:1"}}}}
DAILY = {"mail": {"when": "daily"}}


def released(deploy, entries, preview=False, running=(), before=()):
    engine = SimpleNamespace(get=lambda _path: running)
    document = {"services": {"mail": {"image": "mail:1", "deploy": deploy}}}
    found = schedules.scheduled(engine, document, entries, preview, before)["services"]["mail"]
    return found["deploy"].get("replicas"), Schedule.from_spec(
        {"Labels": found["deploy"]["labels"]}
    )


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        (({"replicas": 3}, DAILY), (0, Schedule("daily"))),
        (({}, DAILY, True), (0, Schedule("daily", preview=True))),
        (({}, {"mail": {"when": "daily", "previews": True}}, True), (0, Schedule("daily"))),
        (({"labels": CRONJOB}, {}), (0, Schedule("0 3 * * *", PARIS, 86400, from_labels=True))),
        (({"labels": CRONJOB}, {}, False, [PROGRAM]), (None, None)),
    ],
    ids=["definition", "preview", "wanted in previews", "labels", "swarm-cronjob runs"],
)
def test_a_scheduled_service_gets_a_schedule_label_and_zero_replicas(arguments, expected):
    assert released(*arguments) == expected


@pytest.mark.parametrize(
    "arguments",
    [
        ({"mode": "global"}, DAILY),
        ({}, DAILY, False, (), ["mail"]),
        ({"labels": CRONJOB}, DAILY, False, [PROGRAM]),
        ({"labels": {**CRONJOB, "swarm.cronjob.schedule": "0 25 * * *"}}, {}),
    ],
    ids=["global", "before", "two schedulers", "wrong label"],
)
def test_a_conflicting_or_invalid_schedule_rejects_the_release(arguments):
    with pytest.raises(ComposeError, match="mail"):
        released(*arguments)


@needs_client
def test_a_rollback_keeps_the_recorded_schedule_and_starts_no_task():
    deploy = {"replicas": 2, "labels": {LABEL: Schedule("hourly").label()}}
    text = json.dumps({"services": {"mail": {"image": "mail:1", "deploy": deploy}}})
    options = comparison.Options("shop", text, schedule=DAILY, restores=True)
    engine = SimpleNamespace(get=lambda _path, **_query: [])
    found = comparison.compare(engine, options, shutil.which("docker"))[0]
    assert found.compose["services"]["mail"]["deploy"] == {**deploy, "replicas": 0}


def test_an_empty_schedule_does_not_change_the_hash_of_a_stack_file():
    assert history.given_sha256("x", schedule={}) == history.sha256(["x", []])
    assert history.given_sha256("x", schedule=DAILY) != history.given_sha256("x")


@pytest.mark.parametrize(
    ("had", "labels", "hosts"),
    [(False, {}, []), (True, {}, ["m1", "w2"]), (False, {LABEL: "{}"}, ["m1", "w2"])],
    ids=["no schedule", "an earlier one", "the first one"],
)
def test_the_role_runs_on_reachable_and_on_demoted_managers(had, labels, hosts):
    plan = {"compose": {"services": {"mail": {"deploy": {"labels": labels}}}}}
    hostvars = {
        "m1": {"preflight_host": {"engine": {}, "has_schedules": had}, "stack_plan": plan},
        "m2": {"preflight_host": {"left_out": {}}},
        "w1": {"preflight_host": {"job_timer": None}},
        "w2": {"preflight_host": {"job_timer": True}},
    }
    hostvars["m1"]["swarm_repair_endpoints"] = False
    groups = {"swarm_primary": ["m1"], "managers": ["m1", "m2"], "workers": ["w1", "w2"]}
    assert job_hosts(hostvars, groups) == hosts


@pytest.mark.parametrize(
    ("setting", "hosts"), [({}, ["m1", "w1"]), ({"swarm_repair_endpoints": "false"}, ["w1"])]
)
def test_the_role_runs_wherever_repairs_are_turned_on_or_off(setting, hosts):
    files = {"/usr/local/lib/swarm-jobs/repair-endpoints": ""}
    hostvars = {
        "m1": {"preflight_host": {"engine": {}}, **setting},
        "w1": {"preflight_host": {"engine": {}, "files": files}},
        "w2": {"preflight_host": {"left_out": {}}},
    }
    groups = {"swarm_primary": ["m1"], "managers": ["m1"], "workers": ["w1", "w2"]}
    assert job_hosts(hostvars, groups) == hosts


@pytest.mark.parametrize(
    ("schedule", "nearest"),
    [
        ({"mial": {"when": "daily"}}, "mail"),
        ({"mail": {"when": "daily", "timezone": "Europe/Pari"}}, PARIS),
    ],
    ids=["service", "time zone"],
)
def test_a_wrong_name_is_rejected_before_any_host_is_contacted(tmp_path, schedule, nearest):
    folder = tmp_path / "shop"
    folder.mkdir()
    (folder / "docker-stack.yml").write_text("services: {mail: {image: 'mail:1'}}")
    (folder / "definition.yml").write_text(json.dumps({"stack_definition": {"schedule": schedule}}))
    (tmp_path / "hosts").write_text("[managers]\nm1\n[workers]\n")
    variables = f"stack=shop stacks_dir={tmp_path}"
    done = ansible_playbook("-i", tmp_path / "hosts", "site.yml", "-e", variables)
    assert done.returncode == 2, done.stdout
    assert f"Did you mean {nearest}?" in done.stdout


@pytest.mark.parametrize(
    ("typed", "errors"),
    [
        ({}, 0),
        ({"do": "run", "job": "mail"}, 0),
        ({"do": "log", "job": "a"}, 1),
    ],
    ids=str,
)
def test_jobs_yml_rejects_an_invalid_combination_of_extra_variables(typed, errors):
    assert len(refusals.RULES["jobs"](refusals.Asked(typed, refusals.Stack("shop")))) == errors
