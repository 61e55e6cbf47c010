"""A release keeps a service's spread: the decisions, and the moves against a model of Swarm."""

import copy
import itertools
from collections import Counter

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.release import respread, services
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.spread import (
    Before,
    Spread,
    before_release,
)

ZONES = {"a1": "a", "a2": "a", "b1": "b"}
BY_ZONE = ({"Spread": {"SpreadDescriptor": "node.labels.zone"}},)
LONG_AGO = "2020-01-01T00:00:00Z"


class Swarm:
    """One start-first service, scheduled and scaled down by swarmkit's rules."""

    def __init__(self, places, *, full=(), down=(), env=(), preferences=BY_ZONE, order=None):
        self.full, self.down, self.ids = full, down, itertools.count()
        self.spec = {
            "Name": "shop_web",
            "Mode": {"Replicated": {"Replicas": len(places)}},
            "UpdateConfig": {"Order": order or "start-first", "Parallelism": 2},
            "TaskTemplate": {
                "ContainerSpec": {"Image": "web:1", "Env": list(env)},
                "Placement": {"Preferences": list(preferences)},
            },
        }
        self.previous, self.writes = None, 0
        self.tasks = [self.task(slot, node) for slot, node in enumerate(places, 1)]

    def task(self, slot, node):
        status = {"State": "running"} if node else {"State": "pending", "Err": "no suitable node"}
        return {
            "ID": f"t{next(self.ids)}",
            "ServiceID": "web",
            "Slot": slot,
            "NodeID": node,
            "DesiredState": "running",
            "CreatedAt": LONG_AGO,
            "Status": {**status, "Timestamp": LONG_AGO},
        }

    @property
    def places(self):
        return sorted(task["NodeID"] for task in self.tasks)

    def get(self, path, **_query):
        service = {"ID": "web", "Spec": copy.deepcopy(self.spec), "Version": {"Index": 1}}
        nodes = [
            {
                "ID": name,
                "Description": {"Hostname": name},
                "Spec": {"Availability": "active", "Labels": {"zone": zone}},
                "Status": {"State": "down" if name in self.down else "ready"},
            }
            for name, zone in ZONES.items()
        ]
        lists = {"/services": [service], "/tasks": copy.deepcopy(self.tasks), "/nodes": nodes}
        return lists.get(path, service)

    def raw(self, _method, path, _query, spec, _headers):
        self.post(path, spec)

    def post(self, _path, spec, **_query):
        self.previous, self.spec, self.writes = self.spec, spec, self.writes + 1
        self.tasks = [task for task in self.tasks if task["NodeID"]]
        wanted = spec["Mode"]["Replicated"]["Replicas"]
        while len(self.tasks) < wanted:
            self.tasks.append(self.task(len(self.tasks) + 1, self.schedule()))
        seen, ranked = Counter(), []
        for task in sorted(self.tasks, key=lambda task: task["Slot"]):
            seen[task["NodeID"]] += 1
            ranked.append((seen[task["NodeID"]], task))
        self.tasks = [task for _rank, task in sorted(ranked, key=lambda pair: pair[0])][:wanted]
        outdated = [task for task in self.tasks if task["NodeID"] in self.excluded()]
        for task in outdated[: spec["UpdateConfig"]["Parallelism"]]:
            self.tasks.append(self.task(task["Slot"], self.schedule()))
            if self.tasks[-1]["NodeID"]:
                self.tasks.remove(task)

    def excluded(self):
        constraints = self.spec["TaskTemplate"]["Placement"].get("Constraints", ())
        return {constraint.removeprefix("node.id != ") for constraint in constraints}

    def schedule(self):
        nodes = Counter(self.places)
        zones = Counter(ZONES.get(node) for node in self.places)
        by_zone = bool(self.spec["TaskTemplate"]["Placement"]["Preferences"])
        free = [n for n in ZONES if n not in {*self.full, *self.down, *self.excluded()}]
        limit = self.spec["TaskTemplate"]["Placement"].get("MaxReplicas")
        free = [node for node in free if not limit or nodes[node] < limit]
        return min(free, key=lambda n: (by_zone and zones[ZONES[n]], nodes[n]), default="")


@pytest.fixture(autouse=True)
def _never_waits(monkeypatch):
    """The model acts at once, so a pause means that the code waits for what never comes."""
    monkeypatch.setattr(services.time, "sleep", lambda _seconds: pytest.fail("it waits"))


SLOT = {"env": ["ID={{.Task.Slot}}"]}
MOVES = {
    "both on one node": (["a1", "a1"], {}, (2, 2), ["a1", "b1"]),
    "both in one zone": (["a1", "a2"], {}, (2, 2), ["a1", "b1"]),
    "a node of the fuller zone": (["a1", "a1", "b1"], {}, (3, 2), ["a1", "a2", "b1"]),
    "three on one node": (["a1"] * 3, {}, (3, 2), ["a1", "a2", "b1"]),
    "zones without a preference": (["a1", "a1"], {"preferences": []}, (2, 2), ["a1", "b1"]),
    "slots": (["a1", "a1"], SLOT, (2, 2), ["a1", "b1"]),
    "slots, a node": (["a1", "a1", "b1"], SLOT, (3, 2), ["a1", "a2", "b1"]),
    "the other zone is full": (["a1", "a1"], {"full": ["b1"]}, (2, 2), ["a1", "a2"]),
    "the other zone is down": (["a1", "a1"], {"down": ["b1"]}, (2, 2), ["a1", "a2"]),
    "all are full": (["a1", "a1"], {"full": list(ZONES)}, (2, 2), ["a1", "a1"]),
    "all others are full": (["a1", "a1"], {"full": ["a2", "b1"]}, (2, 2), ["a1", "a1"]),
}


@pytest.mark.parametrize(("places", "more", "before", "after"), MOVES.values(), ids=MOVES)
def test_the_spread_is_restored_and_the_spec_is_unchanged(places, more, before, after):
    swarm = Swarm(places, **more)
    spec = copy.deepcopy(swarm.spec)
    moved = respread.Mover(swarm, "shop", "web", lambda: None).restore(Spread(*before))
    assert Spread.of(swarm.places, ZONES) == Spread.of(after, ZONES)
    assert len(swarm.places) == len(places)
    assert (moved.result.verdict, list(moved.result.nodes)) == ("converged", swarm.places)
    assert swarm.spec == swarm.previous == spec
    if more == SLOT:
        assert {task["Slot"] for task in swarm.tasks} == set(range(1, len(places) + 1))


LEFT = {
    "as before": (["a1", "b1"], {}, (2, 2)),
    "it was in one zone": (["a1", "a2"], {}, (2, 1)),
    "scaled down": (["a1"], {}, (2, 2)),
    "the other nodes are down": (["a1", "a1"], {"down": ["a2", "b1"]}, (2, 2)),
    "stop-first": (["a1", "a1"], {"order": "stop-first"}, (2, 2)),
}


@pytest.mark.parametrize(("places", "more", "before"), LEFT.values(), ids=LEFT)
def test_no_task_is_moved_if_it_is_needless_impossible_or_stop_first(places, more, before):
    swarm = Swarm(places, **more)
    assert respread.Mover(swarm, "shop", "web", lambda: None).restore(Spread(*before)) is None
    assert swarm.writes == 0


def test_the_spec_is_restored_when_the_lock_is_lost():
    swarm = Swarm(["a1", "a1"])
    spec = copy.deepcopy(swarm.spec)

    def keep():
        raise RuntimeError

    with pytest.raises(RuntimeError):
        respread.Mover(swarm, "shop", "web", keep).restore(Spread(2, 2))
    assert swarm.writes
    assert swarm.spec == spec


@pytest.mark.parametrize(
    ("places", "expected"),
    [(["a1", "b1"], Before(2, 2, ZONES)), (["a1", "a2"], Before(2, 1, ZONES)), (["a1"] * 2, None)],
)
def test_the_spread_before_a_release_is_recorded_only_for_several_nodes(places, expected):
    snapshot = services.Snapshot.read(Swarm(places))
    assert before_release(snapshot.services[0], snapshot) == expected


@pytest.mark.parametrize(
    ("nodes", "start_first", "narrowed"),
    [
        (["a1", "a1"], True, True),
        (["a1", "a2"], True, True),
        (["a2", "b1"], True, False),
        (["a1"], True, False),
        (["a1", "a1"], False, False),
    ],
)
def test_a_narrower_spread_is_detected_only_for_start_first_replicas(nodes, start_first, narrowed):
    judged = {"nodes": nodes, "desired": len(nodes), "start_first": start_first}
    assert Before(2, 2, ZONES).is_narrowed(judged) is narrowed
