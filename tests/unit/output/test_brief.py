"""The dozen lines of an ordinary deploy, and the details that it leaves to result.json."""

import json
import re

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.model.detail import Detail
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import changes, jobs
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.comparison import (
    Comparison,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.events import Rollout
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.verdict import (
    Snapshot,
    Watch,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import dialect
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output import failures, live_site
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output.subcommands import (
    Invocation,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release import plan_report
from tests.unit.playing import CONCISE
from tests.unit.release.test_recordings import CONVERGED, UPDATE, WEB, release
from tests.unit.rollout.test_verdict import GOOD, NODES, NOW, OLD, service, task
from tests.unit.stand_ins import OURS, Stage

SERVICES = ("api", "beat", "nightly", "worker")


def edited(name, **more):
    old, new = (f"reg/{name}:{tag}@sha256:{tag * 64}" for tag in "12")
    entry = {"action": "changed", "reasons": ["image"], "changes": [], "unjudged": False}
    return {**entry, "image_from": old, "image_to": new, **more}


EDIT = {name: edited(name) for name in SERVICES}
PIN = "volume shop_data: pinned to m1, with its services"
GROUPED = "api, beat, nightly, worker: changed (image 1 -> 2)"


def test_the_plan_of_four_services_and_a_migration_has_two_lines_and_what_is_unusual():
    document = {dialect.KEY: {"api": {"changes": ["is a server"]}}}
    steps = [{"job": True, "services": ["migrate"]}]
    room = ["api: start-first needs 1 more task for a while: free on m1", PIN]
    lines = [
        *jobs.order_lines(document, steps, EDIT),
        *jobs.lines(steps),
        *changes.lines(EDIT),
        *dialect.plan_lines(document, {"api": "changed"}),
        "api: the site pauses",
        *room,
    ]
    comparison = Comparison(True, list(SERVICES), 0, compose=document, plan=EDIT, steps=steps)
    marked = plan_report.brief(lines, comparison, room)
    printed = [line for line in marked if not isinstance(line, Detail)]
    assert printed == [*jobs.lines(steps), GROUPED, "api: the site pauses", PIN]
    assert [line for line in marked if line != GROUPED] == lines


CONFIG = {"reasons": ["config"]}
ENTRIES = {
    "an image": ({}, True),
    "values": ({**CONFIG, "changes": ["environment KEY", "secrets token"]}, True),
    "a volume": ({**CONFIG, "changes": ["environment KEY", "volumes /data"]}, False),
    "replicas": ({"reasons": ["replicas"]}, False),
    "drift": ({"reasons": ["image", "drift"]}, False),
    "a manual change": ({"by_hand": ["environment KEY"]}, False),
    "a new service": ({"action": "new", "reasons": []}, False),
    "a removed service": ({"action": "removed", "reasons": []}, False),
}


@pytest.mark.parametrize(("entry", "expected"), ENTRIES.values(), ids=ENTRIES)
def test_only_images_and_values_make_an_ordinary_release(entry, expected):
    assert changes.is_ordinary(edited("api", **entry)) is expected


def test_a_new_image_under_the_same_tag_is_shown_by_its_digests():
    entry = edited("db", image_to=f"reg/db:1@sha256:{'2' * 64}")
    assert changes.grouped_lines({"db": entry}) == changes.lines({"db": entry})


ROUTED = {"Labels": {"traefik.http.routers.shop.rule": "Host(`shop.test`)"}}
ROLLOUT = [("updating", GOOD[:1], OLD[1:]), ("updating", GOOD, []), ("completed", GOOD, [])]
CRASH = [("updating", [task("a", "failed", err="task: non-zero exit (1)", age=1)], OLD)]
WATCHES = {
    "a route": (ROUTED, ROLLOUT, [False, True, False], []),
    "a port": ({"EndpointSpec": {"Ports": [{}]}}, ROLLOUT, [False, True, False], []),
    "no clients": ({}, ROLLOUT, [False] * 3, []),
    "a crash": (ROUTED, CRASH, [False], ["shop_web: task: non-zero exit (1) (on host-n1)"]),
}


@pytest.mark.parametrize(("spec", "states", "live", "printed"), WATCHES.values(), ids=WATCHES)
def test_a_rollout_reports_only_the_live_site_and_errors(spec, states, live, printed):
    watch, rollout = Watch("shop", {"web": 3}, started=NOW - 20), Rollout("shop")
    events, signals = [], []
    for state, new, old in states:
        web = service(state, health=True)
        web["Spec"] |= spec
        ids = frozenset(entry["ID"] for entry in new)
        snapshot = Snapshot([web], [*new, *old], ids, NODES, NOW)
        events += rollout.events(watch.evaluate(snapshot), snapshot)
        signals.append(rollout.has_gone_live(snapshot))
    assert signals == live
    assert [line for line in events if not isinstance(line, Detail)] == printed


PLACES = {
    "a route": ({"routes": {"web": {}}, "hosts": ["*.a.test", "a.test"]}, " at https://a.test/"),
    "no edge": ({"routes": None, "hosts": ["a.test"], "port": 80}, " at http://192.0.2.1:80/"),
    "an untested port": ({"files": ["stack.yml"], "port": 25}, " at 192.0.2.1:25"),
    "nothing known": ({}, ""),
}


@pytest.mark.parametrize(("inputs", "place"), PLACES.values(), ids=PLACES)
def test_the_live_line_has_the_sites_address(inputs, place):
    variables = {"inventory_hostname": "m1", "hostvars": {"m1": {"ansible_host": "192.0.2.1"}}}
    variables["preflight_inputs"] = {"stacks": {"shop": inputs}}
    assert live_site.line("shop", variables) == f"shop is live{place}; watching for failures"


def test_a_failure_does_not_repeat_a_printed_log():
    log = ["    web | Traceback", "    web | KeyError"]
    lines = failures.without_logs(["web: failed", *log, "    db | full"], log)
    assert lines == ["web: failed", "    web | (the log is above)", "    db | full"]


@pytest.mark.extended
@pytest.mark.parametrize("way", ["plain", "verbose", "dry"])
def test_a_deploy_is_brief_unless_it_is_verbose_or_dry(tmp_path, monkeypatch, way):
    monkeypatch.setattr(Stage, "callback", CONCISE)
    for name, value in Invocation(verbose=way == "verbose").environment().items():
        monkeypatch.setenv(name, value)
    compared = {"plan": EDIT, "plan_lines": changes.lines(EDIT), "services": list(SERVICES)}
    verdict = {**CONVERGED, "services": dict.fromkeys(SERVICES, WEB)}
    options = ["--check"] if way == "dry" else []
    done = release(tmp_path, *UPDATE, *options, compared=compared, verdicts=[verdict])
    assert done.code == 0, done.output
    (file,) = tmp_path.glob("stage/artifacts/*/result.json")
    details = json.loads(file.read_text()).get("details", [])
    printed = [line for line in done.output.splitlines() if "  still w" not in line]
    if way == "plain":
        assert len(printed) <= 12, done.output
        assert GROUPED in printed
    else:
        assert details == []
    rest = details if way == "plain" else printed
    assert set(changes.lines(EDIT)) <= set(rest)
    assert any(re.match(r"m1 +: ok=\d+ ", line) for line in rest)


# It ends only when the controller has read its first messages.
WATCHER = """
import time
from pathlib import Path
from ansible.module_utils.basic import AnsibleModule
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import progress
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.detail import Detail

module = AnsibleModule({"call": {}})
progress.event(Detail("1/1 replicas"))
progress.event("shop", progress.LIVE)
progress.event("    web | KeyError", progress.LOG)
for _try in range(600):
    if list(Path.home().glob(".ansible/tmp/*/monsterstack-logs")):
        module.exit_json(changed=False)
    time.sleep(0.1)
module.fail_json(msg="no log")
"""


@pytest.mark.extended
def test_a_crash_after_the_site_went_live_is_printed_once(tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path))
    stage = Stage(tmp_path, {}, modules={"_volume_restore": WATCHER})
    stage.callback = CONCISE
    failure = ["Rolled back.", "    web | KeyError"]
    tasks = [
        {f"{OURS}._volume_restore": {"call": "fill"}},
        {f"{OURS}.say": {"refuse": True, "lines": failure}},
    ]
    plays = [{"hosts": "all", "gather_facts": False, "tasks": tasks}]
    stage._put(stage.swarm / "playbooks/deploy.yml", json.dumps(plays))
    inputs = {"stacks": {"shop": {"routes": {"web": {}}, "hosts": ["shop.test"]}}}
    done = stage.play("deploy.yml", preflight_inputs=inputs)
    assert "shop is live at https://shop.test/" in done.output
    assert (done.output.count("KeyError"), done.output.count("replicas")) == (1, 0), done.output
    result = json.loads((tmp_path / "artifacts/deploy/result.json").read_text())
    assert result["errors"] == failure
    assert result["details"][0].endswith("1/1 replicas")
