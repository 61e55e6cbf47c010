"""The progress messages of rollouts and builds."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.images.build_events import Build
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.events import Rollout
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.verdict import (
    Snapshot,
    Watch,
)
from tests.unit.rollout.test_verdict import GOOD, NODES, NOW, OLD, service, task


def watched(*looks, **settings):
    """(events, last status) of looks 2 s apart; each is (update state, new tasks, old tasks)."""
    watch, rollout, lines = Watch("shop", {"web": 3}, started=NOW - 20), Rollout("shop"), []
    for number, (state, new, old) in enumerate(looks):
        ids = frozenset(one["ID"] for one in new)
        web = service(state, health=True, **settings)
        snapshot = Snapshot([web], [*new, *old], ids, NODES, NOW + 2 * number)
        results = watch.evaluate(snapshot)
        lines += rollout.events(results, snapshot)
    return [line.removeprefix("shop_web: ") for line in lines], rollout.status(results)


PULLS = ("updating", [task("a", "preparing")], OLD)
HALF, ALL = ("updating", GOOD[:1], OLD[1:]), ("updating", GOOD, [])
CRASHED = [task("a", "failed", err="task: non-zero exit (1)", age=1)]
LIVE = "live, 2/2 replicas running; watching for failures"
ROLLOUTS = {
    "nothing to wait for": ([("completed", GOOD, [])], [], ""),
    "a node has the image": ([PULLS, PULLS], [], "shop_web 0/2 replicas"),
    "a pull": ([PULLS] * 4, ["pulling the image on host-n1"], "shop_web 0/2 replicas"),
    "monitored": ([ALL, ALL], [LIVE], "shop_web 2/2 replicas (monitoring)"),
    "good": (
        [HALF, HALF, ALL, ("completed", GOOD, []), ("completed", GOOD, [])],
        ["1/2 replicas running", LIVE, "converged, 2/2 replicas"],
        "",
    ),
    "bad": (
        [
            ("updating", CRASHED, OLD),
            ("rollback_started", OLD, CRASHED),
            ("rollback_started", OLD, CRASHED),
            ("rollback_completed", OLD, CRASHED),
        ],
        [
            "task: non-zero exit (1) (on host-n1)",
            "the update failed, and Swarm is rolling it back",
            "rolled back, 2/2 replicas",
        ],
        "",
    ),
}


@pytest.mark.parametrize(("looks", "events", "status"), ROLLOUTS.values(), ids=ROLLOUTS)
def test_each_event_of_a_rollout_comes_once(looks, events, status):
    assert watched(*looks) == (events, status)


def test_many_replicas_take_few_lines():
    tasks = [task(f"t{slot}", slot=slot) for slot in range(1, 51)]
    events, _status = watched(
        *(("updating", tasks[:count], []) for count in range(51)), replicas=50
    )
    counts = [f"{count}/50 replicas running" for count in (13, 26, 39)]
    assert events == [*counts, LIVE.replace("2/2", "50/50")]


def test_an_error_has_no_environment_value():
    bad = task("a", "rejected", err="invalid environment variable: TOKEN=hunter2\0", age=1)
    bad["Spec"] = {"ContainerSpec": {"Env": ["TOKEN=hunter2\0"]}}
    (event,), _status = watched(("updating", [bad], OLD))
    assert "invalid environment variable" in event
    assert "hunter2" not in event


BUILDS = {
    "one image": (
        {"image0": "web"},
        "#5 [2/3] RUN login hunter2\n#5 0.3 #9 [1/1] RUN x\n#5 DONE 12.4s\n#5 DONE 12.9s\n"
        "#6 [3/3] COPY . .\n#6 DONE 0.1s\n#7 exporting to image\n#7 exporting to image",
        ["web: step 2/3 (RUN) took 12 s", "web: built"],
    ),
    "two images, one with stages": (
        {"image0": "web", "image1": "api"},
        "#2 [image1 internal] load metadata for python\n#2 DONE 9.0s\n"
        "#5 [image1 tools  2/12] RUN login hunter2\n#5 DONE 4.0s\n#7 [image0] exporting to image",
        ["api: step 2/12 (RUN) took 4 s", "web: built"],
    ),
}


@pytest.mark.parametrize(("names", "log", "events"), BUILDS.values(), ids=BUILDS)
def test_a_build_names_its_slow_steps_without_their_arguments(names, log, events):
    build = Build(names)
    messages = [build.read(line) for line in log.splitlines()]
    assert [event for event, _status in messages if event] == events
    assert "hunter2" not in str(messages)


def test_a_builds_status_names_what_still_runs():
    build = Build({"image0": "web", "image1": "frontend"})
    log = [
        ("#5 [image0 2/3] RUN pip install", "building web: step 2/3 (RUN)"),
        ("#7 [image1] exporting to image", "building web: step 2/3 (RUN)"),
        ("#5 DONE 1.0s", "exporting frontend"),
        ("#7 pushing layers 0.3s done", "pushing frontend"),
        ("#7 DONE 2.0s", "building web"),
        ("#8 [image0 3/3] COPY . .", "building web: step 3/3 (COPY)"),
        ("#8 0.1 #8 DONE 1.0s", ""),
        ("#8 CACHED", "building web"),
    ]
    assert [(line, build.read(line)[1]) for line, _status in log] == log
