"""Modules that move, stop and end tasks, against a swarm that does so at once."""

import copy
from collections.abc import Callable
from functools import partial
from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.signatures import invoke
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import stopped
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.nodes import MAINTENANCE
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import history
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import (
    leftover_job,
    services,
)
from ansible_collections.monsterstack.swarm.plugins.modules import (
    _node_drain,
    _service_spread,
    _stack_obstacles,
    _swarm_members,
)

LONG_AGO = "2026-01-01T00:00:00Z"


class FakeSwarm:
    """What a manager answers. Tasks move at once, unless the swarm is `stuck`."""

    def __init__(self, own: str = "m1") -> None:
        self.own, self.stuck = own, False
        self.nodes: dict[str, dict[str, Any]] = {}
        self.services: dict[str, dict[str, Any]] = {}
        self.tasks: list[dict[str, Any]] = []
        self.log: list[str] = []
        for name in ("m1", "m2", "m3", "w1", "w2"):
            self.add_node(name, "manager" if name[0] == "m" else "worker")

    def add_node(self, name: str, role: str) -> None:
        self.nodes[name] = {
            "ID": name,
            "Version": {"Index": 1},
            "Description": {
                "Hostname": name,
                "Resources": {"NanoCPUs": 10**9, "MemoryBytes": 2**30},
            },
            "Spec": {"Role": role, "Availability": "active", "Labels": {}},
            "Status": {"State": "ready"},
        }
        self.settle_roles()

    def settle_roles(self) -> None:
        for node in self.nodes.values():
            down = node["Status"]["State"] == "down"
            if node["Spec"]["Role"] == "manager":
                reachability = "unreachable" if down else "reachable"
                node["ManagerStatus"] = {"Reachability": reachability}
            elif not self.stuck:
                node.pop("ManagerStatus", None)

    def add_service(
        self, name: str, *places: str, order: str = "start-first", **placement: Any
    ) -> None:
        self.services[name] = {
            "ID": name,
            "Version": {"Index": 1},
            "Spec": {
                "Name": name,
                "Mode": {"Replicated": {"Replicas": len(places)}},
                "UpdateConfig": {"Order": order},
                "TaskTemplate": {
                    "Placement": placement or {"Constraints": ["node.role == worker"]},
                    "ContainerSpec": {"Image": "x"},
                },
            },
        }
        for slot, place in enumerate(places, 1):
            self.start(name, slot, place)

    def start(self, service: str, slot: int, place: str | None) -> None:
        state = "running" if place else "pending"
        self.tasks.append(
            {
                "ID": f"t{len(self.tasks)}",
                "ServiceID": service,
                "NodeID": place or "",
                "Slot": slot,
                "DesiredState": "running",
                "CreatedAt": LONG_AGO,
                "Status": {"State": state, "Timestamp": LONG_AGO},
            }
        )

    def place_for(self, service: str) -> str | None:
        """The active worker with the fewest tasks of a service that may be there."""
        placement = self.services[service]["Spec"]["TaskTemplate"]["Placement"]
        only = [text.split("== ")[1] for text in placement["Constraints"] if "node.id" in text]
        open_to = [
            name
            for name, node in self.nodes.items()
            if node["Spec"]["Availability"] == "active" and name in (only or ["w1", "w2"])
        ]

        def load(name: str) -> int:
            mine = (t for t in self.tasks if t["ServiceID"] == service and t["NodeID"] == name)
            return sum(task["DesiredState"] == "running" for task in mine)

        return min(open_to, key=load, default=None)

    def move(self, task: dict[str, Any]) -> None:
        task["DesiredState"] = task["Status"]["State"] = "shutdown"
        self.start(task["ServiceID"], task["Slot"], self.place_for(task["ServiceID"]))

    def running(self, **wanted: str) -> list[dict[str, Any]]:
        return [
            task
            for task in self.tasks
            if task["DesiredState"] == "running"
            and all(task[key] == value for key, value in wanted.items())
        ]

    # What the modules use of the engine's client.

    def get(self, path: str, **_query: Any) -> Any:
        kind, _slash, one = path.strip("/").partition("/")
        if kind == "info":
            return {"Swarm": {"NodeID": self.own}}
        if kind == "tasks":
            return copy.deepcopy(self.tasks)
        if kind == "networks":
            return []
        objects = {"nodes": self.nodes, "services": self.services}[kind]
        return copy.deepcopy(objects[one] if one else list(objects.values()))

    def post(self, path: str, body: Any, version: str) -> None:
        kind, one, _update = path.strip("/").split("/")
        thing: dict[str, Any] = {"nodes": self.nodes, "services": self.services}[kind][one]
        assert version == str(thing["Version"]["Index"])
        thing["Version"]["Index"] += 1
        thing["Spec"] = body
        if kind == "services":
            self.log.append(f"roll {one}")
            for task in self.running(ServiceID=one):
                if not self.stuck:
                    self.move(task)
            return
        self.log.append(f"{one} {body['Role']} {body['Availability']}")
        self.settle_roles()
        if body["Availability"] == "drain" and not self.stuck:
            for task in self.running(NodeID=one):
                self.move(task)
        for task in self.running(NodeID=""):
            place = self.place_for(task["ServiceID"])
            if place:
                task["NodeID"], task["Status"]["State"] = place, "running"

    def delete(self, path: str) -> None:
        kind, name = path.strip("/").split("/")
        assert kind == "services"
        del self.services[name]
        self.log.append(f"delete {name}")

    def raw(self, method: str, path: str, query: dict[str, str]) -> bytes:
        assert (method, query) == ("DELETE", {"force": "true"})
        del self.nodes[path.rpartition("/")[2]]
        self.log.append(f"delete {path}")
        return b""


@pytest.fixture
def swarm(monkeypatch: pytest.MonkeyPatch) -> FakeSwarm:
    monkeypatch.setattr(services, "PAUSE", 0.0)
    monkeypatch.setattr(_node_drain, "restart_seconds", lambda _services, _nodes: 0)
    return FakeSwarm()


def run(work: Any, swarm: FakeSwarm, check_mode: bool = False, **arguments: Any) -> dict[str, Any]:
    """Call a module's function as a task does."""
    given = {"engine": lambda: swarm, "check_mode": lambda: check_mode, "lock_owner": lambda: None}
    return invoke(work, given, arguments)


def call(work: Any, swarm: FakeSwarm, node: str = "w1", **arguments: Any) -> dict[str, Any]:
    return run(work, swarm, node=node, **arguments)


def spec(swarm: FakeSwarm, node: str = "w1") -> tuple[str, dict[str, str]]:
    found = swarm.nodes[node]["Spec"]
    return found["Availability"], found["Labels"]


def test_a_service_with_all_tasks_on_the_node_is_moved_before_the_drain(swarm: FakeSwarm) -> None:
    swarm.add_service("page", "w1", "w1", "w1")
    swarm.add_service("half", "w1", "w2")
    result = call(_node_drain.drain_node, swarm)
    assert swarm.log == ["w1 worker pause", "roll page", "w1 worker drain"]
    assert result["changed"]
    assert [line.split(":")[0] for line in result["moves"]] == ["half", "page"]
    assert {task["NodeID"] for task in swarm.running()} == {"w2"}
    assert spec(swarm) == ("drain", {MAINTENANCE: "active"})

    result = call(_node_drain.reactivate_node, swarm)
    assert (result["changed"], result["was"]) == (True, "active")
    assert spec(swarm) == ("active", {})
    assert not call(_node_drain.reactivate_node, swarm)["changed"]


def test_a_service_pinned_to_the_node_runs_again_after_reactivation(swarm: FakeSwarm) -> None:
    swarm.add_service("redis", "w1", order="stop-first", Constraints=["node.id == w1"])
    result = call(_node_drain.drain_node, swarm)
    assert "redis: can run only on this node" in result["moves"][0]
    assert swarm.running()[0]["Status"]["State"] == "pending"
    call(_node_drain.reactivate_node, swarm)
    assert swarm.running()[0]["NodeID"] == "w1"


@pytest.mark.parametrize("place", ["w2", "w9"])
def test_a_global_service_that_may_not_run_here_is_not_waited_for(
    swarm: FakeSwarm, place: str
) -> None:
    swarm.add_service("gpu", Constraints=[f"node.id == {place}"])
    swarm.services["gpu"]["Spec"]["Mode"] = {"Global": {}}
    call(_node_drain.drain_node, swarm)
    call(_node_drain.reactivate_node, swarm)
    assert spec(swarm) == ("active", {})


def test_a_drain_that_times_out_reactivates_the_node(swarm: FakeSwarm) -> None:
    swarm.add_service("page", "w1", "w2")
    swarm.stuck = True
    with pytest.raises(_node_drain.DrainError, match=r"availability is active again: after 0 s 1"):
        call(_node_drain.drain_node, swarm)
    assert spec(swarm) == ("active", {})


def test_a_manually_drained_node_stays_drained(swarm: FakeSwarm) -> None:
    swarm.nodes["w1"]["Spec"]["Availability"] = "drain"
    assert not call(_node_drain.drain_node, swarm)["changed"]
    assert not call(_node_drain.reactivate_node, swarm)["changed"]
    assert swarm.log == []


def test_an_interrupted_drain_resumes_and_keeps_the_original_availability(swarm: FakeSwarm) -> None:
    swarm.nodes["w1"]["Spec"].update(Availability="pause", Labels={MAINTENANCE: "active"})
    swarm.add_service("page", "w1")
    assert call(_node_drain.drain_node, swarm)["was"] == "active"
    call(_node_drain.reactivate_node, swarm)
    assert spec(swarm) == ("active", {})


def test_a_node_that_is_down_is_not_reactivated(swarm: FakeSwarm) -> None:
    swarm.nodes["w1"]["Spec"].update(Availability="drain", Labels={MAINTENANCE: "active"})
    swarm.nodes["w1"]["Status"]["State"] = "down"
    with pytest.raises(_node_drain.DrainError, match="the swarm lists it as down"):
        call(_node_drain.reactivate_node, swarm)
    assert spec(swarm) == ("drain", {MAINTENANCE: "active"})


def no_room(swarm: FakeSwarm) -> None:
    swarm.add_service("page", "w1", "w2", Constraints=["node.role == worker"], MaxReplicas=1)


def unread(swarm: FakeSwarm) -> None:
    swarm.add_service("page", "w1", "w2", Constraints=["node.role == worker", "node.rack == 7"])


def not_whole(swarm: FakeSwarm) -> None:
    swarm.add_service("page", "w1", "w2")
    swarm.tasks.pop()


def no_quorum(swarm: FakeSwarm) -> None:
    swarm.nodes["m3"]["Status"]["State"] = "down"
    swarm.settle_roles()


def test_quorum_is_checked_again_after_the_tasks_have_moved(
    swarm: FakeSwarm, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Another manager goes while the work of this one moves off, which may take minutes."""

    def moved(*_arguments: Any) -> None:
        _node_drain.set_availability(swarm, "m2", "drain", "active")  # type: ignore[arg-type]
        no_quorum(swarm)

    monkeypatch.setattr(_node_drain, "move_all", moved)
    with pytest.raises(_node_drain.DrainError, match=r"m2 was not drained.*m2 must stay"):
        call(_node_drain.drain_node, swarm, "m2")
    assert spec(swarm, "m2") == ("active", {})


REFUSALS: dict[str, tuple[Callable[[FakeSwarm], None], str, str, bool]] = {
    "no room": (no_room, "w1", "page: of 2 tasks only 1 fit", True),
    "a constraint cannot be read": (unread, "w1", "page: the constraint 'node.rack == 7'", True),
    "a service is not whole": (not_whole, "w1", "page: 1/2", True),
    "no quorum without it": (no_quorum, "m2", "m2 must stay", False),
}


@pytest.mark.parametrize(
    ("prepare", "node", "said", "can_be_forced"), REFUSALS.values(), ids=REFUSALS
)
def test_an_unsafe_drain_is_rejected_and_force_overrides_all_but_quorum(
    swarm: FakeSwarm,
    prepare: Callable[[FakeSwarm], None],
    node: str,
    said: str,
    can_be_forced: bool,
) -> None:
    prepare(swarm)
    for check_mode in (True, False):
        with pytest.raises(_node_drain.DrainError, match=said):
            call(_node_drain.drain_node, swarm, node, check_mode=check_mode)
    assert swarm.log == []
    if can_be_forced:
        assert call(_node_drain.drain_node, swarm, node, check_mode=True, force=True)["changed"]
        assert swarm.log == []
        # A forced drain does not wait for tasks that cannot start elsewhere.
        assert call(_node_drain.drain_node, swarm, node, force=True)["changed"]
        assert spec(swarm, node) == ("drain", {MAINTENANCE: "active"})
        assert not swarm.running(NodeID=node)


def test_a_global_service_failing_on_another_node_does_not_block_reactivation(
    swarm: FakeSwarm,
) -> None:
    """Reactivation waits only for the global tasks of the node itself. A failing task on another
    node must not stop the maintenance."""
    swarm.add_service("agent", "w1", "w2")
    swarm.services["agent"]["Spec"]["Mode"] = {"Global": {}}
    for task in swarm.tasks:
        if task["NodeID"] == "w2":
            task["DesiredState"], task["Status"]["State"] = "shutdown", "failed"
    call(_node_drain.reactivate_node, swarm)
    with pytest.raises(
        _node_drain.DrainError, match="w2 was reactivated, but after 0 s agent: 0/1"
    ):
        call(_node_drain.reactivate_node, swarm, "w2")


def test_a_manager_due_for_demotion_can_be_drained_when_only_two_are_left(swarm: FakeSwarm) -> None:
    """Two managers need each other for quorum, but one of them can still be drained if it is being
    demoted."""
    no_quorum(swarm)
    del swarm.nodes["m3"]
    with pytest.raises(_node_drain.DrainError, match="m2 must stay"):
        call(_node_drain.drain_node, swarm, "m2", check_mode=True)
    assert call(_node_drain.drain_node, swarm, "m2", check_mode=True, demoted=True)["changed"]


def test_an_ambiguous_hostname_is_rejected(swarm: FakeSwarm) -> None:
    swarm.add_node("twin", "worker")
    swarm.nodes["twin"]["Description"]["Hostname"] = "w1"
    engine: Any = swarm
    with pytest.raises(_node_drain.DrainError, match="more than once"):
        _node_drain.find(engine, "w1")


def members(swarm: FakeSwarm, check_mode: bool = False) -> _swarm_members.Members:
    engine: Any = swarm
    return _swarm_members.Members(engine, 0.2, check_mode)


def test_promotion_and_demotion_change_the_role_and_are_idempotent(swarm: FakeSwarm) -> None:
    one = members(swarm)
    one.promote("w1")
    one.demote("m2")
    assert swarm.log == ["w1 manager active", "m2 worker active"]
    assert one.done == ["w1 is a manager", "m2 is a worker"]
    again = members(swarm)
    again.promote("w1")
    again.demote("m2")
    again.demote("gone")
    assert again.done == []


def test_a_dead_manager_is_demoted_and_removed(swarm: FakeSwarm) -> None:
    no_quorum(swarm)
    members(swarm, check_mode=True).remove("m3")
    assert swarm.log == []
    one = members(swarm)
    one.remove("m3")
    one.remove("m3")
    assert swarm.log == ["m3 worker active", "delete /nodes/m3"]


def test_a_manager_dropped_by_force_new_cluster_is_removed_without_demotion(
    swarm: FakeSwarm,
) -> None:
    swarm.nodes["m3"]["Status"]["State"] = "down"
    del swarm.nodes["m3"]["ManagerStatus"]
    one = members(swarm)
    one.demote("m3")
    one.remove("m3")
    assert one.done == ["m3 (m3) is removed"]
    assert "m3" not in swarm.nodes


def lives(one: _swarm_members.Members, _swarm: FakeSwarm) -> None:
    one.remove("w1")


def itself(one: _swarm_members.Members, _swarm: FakeSwarm) -> None:
    one.demote("m1")


def below_quorum(one: _swarm_members.Members, swarm: FakeSwarm) -> None:
    no_quorum(swarm)
    one.demote("m2")


def dead_promoted(one: _swarm_members.Members, swarm: FakeSwarm) -> None:
    swarm.nodes["w1"]["Status"]["State"] = "down"
    one.promote("w1")


def not_effective(one: _swarm_members.Members, swarm: FakeSwarm) -> None:
    swarm.stuck = True
    one.demote("m2")


MEMBERS: dict[str, tuple[Callable[[_swarm_members.Members, FakeSwarm], None], str]] = {
    "a node that answers is not removed": (lives, "w1 is not removed"),
    "the one that it runs on": (itself, "m1 cannot make itself a worker"),
    "below quorum": (below_quorum, "m2 must stay a manager"),
    "a dead node as a manager": (dead_promoted, "lists it as down"),
    "a demotion without effect": (not_effective, "it still counts as a manager"),
}


@pytest.mark.parametrize(("step", "said"), MEMBERS.values(), ids=MEMBERS)
def test_an_unsafe_or_ineffective_membership_change_raises_an_error(
    swarm: FakeSwarm, step: Callable[[_swarm_members.Members, FakeSwarm], None], said: str
) -> None:
    with pytest.raises(_swarm_members.MemberError, match=said):
        step(members(swarm), swarm)


def spread(swarm: FakeSwarm, **arguments: Any) -> dict[str, Any]:
    return run(_service_spread.rebalance, swarm, stack="s", **arguments)


def test_only_uneven_start_first_services_are_rebalanced(swarm: FakeSwarm) -> None:
    swarm.add_service("s_even", "w1", "w2")
    swarm.add_service("s_page", "w1", "w1", "w1")
    swarm.add_service("s_stops", "w1", "w1", order="stop-first")
    assert spread(swarm, check_mode=True)["spread"] == ["page"]
    assert swarm.log == []
    result = spread(swarm)
    assert swarm.log == ["roll s_page"]
    assert result["spread"] == ["page"]
    assert "stops: left alone, its updates stop the old task first (w1 x2)" in result["lines"]
    assert spread(swarm)["changed"] is False


def test_a_service_with_an_unknown_constraint_is_not_rebalanced(swarm: FakeSwarm) -> None:
    swarm.add_service("s_page", "w1", "w1", Constraints=["node.role == worker", "node.rack == 7"])
    result = spread(swarm)
    assert (swarm.log, result["spread"]) == ([], [])
    assert "page: left alone, s_page: the constraint 'node.rack == 7'" in result["lines"][0]


def test_rebalancing_stops_after_three_rounds(swarm: FakeSwarm) -> None:
    swarm.add_service("s_page", "w1", "w1")
    swarm.stuck = True  # the tasks are new, and where they were
    result = spread(swarm)
    assert swarm.log == ["roll s_page"] * 3
    assert result["lines"] == ["page: w1 x2 -> w1 x2, still uneven after 3 rounds"]


def test_rebalancing_an_unknown_service_fails_and_lists_the_known_ones(swarm: FakeSwarm) -> None:
    swarm.add_service("s_page", "w1")
    with pytest.raises(services.ServiceError, match="no service pgae: it has page"):
        spread(swarm, services=["pgae"])


def restart(swarm: FakeSwarm, *names: str, check_mode: bool = False) -> dict[str, Any]:
    return run(_service_spread.restart, swarm, check_mode, stack="s", services=names, timeout=10)


def test_a_restart_replaces_every_task_and_nothing_else(swarm: FakeSwarm) -> None:
    swarm.add_service("s_page", "w1", "w2")
    swarm.add_service("s_redis", "w1", order="stop-first")
    swarm.add_service("s_off")
    swarm.add_service("s_migrate", "w1")
    swarm.services["s_migrate"]["Spec"]["Mode"] = {"ReplicatedJob": {"TotalCompletions": 1}}
    before = history.running_state(swarm.services.values(), "s")
    assert restart(swarm, check_mode=True)["restarted"] == ["page", "redis"]
    assert swarm.log == []
    result = restart(swarm)
    assert swarm.log == ["roll s_page", "roll s_redis"]
    assert result["lines"][:2] == [
        "migrate: left alone, it is a job and would run once more",
        "off: left alone, it has 0 replicas",
    ]
    assert [line.partition(" on ")[0] for line in result["lines"][2:]] == [
        "page: converged, 2/2",
        "redis: converged, 1/1",
    ]
    # What a release is compared with is the same: the next one has nothing to do.
    after = history.running_state(swarm.services.values(), "s")
    changed = {"version"}
    for name, entry in before.items():
        assert {k for k in entry if entry[k] != after[name][k]} <= changed


def test_one_service_is_restarted_by_either_of_its_names(swarm: FakeSwarm) -> None:
    swarm.add_service("s_page", "w1")
    swarm.add_service("s_redis", "w1")
    restart(swarm, "page")
    restart(swarm, "s_redis")
    assert swarm.log == ["roll s_page", "roll s_redis"]


def test_a_stack_that_was_stopped_meanwhile_is_not_restarted(swarm: FakeSwarm) -> None:
    """A restart that waits for the lock of stop.yml finds a stopped stack. It must fail instead of
    reporting success."""
    swarm.add_service("s_page", "w1")
    swarm.add_service("s_redis", "w1")
    swarm.services["s_redis"]["Spec"] = stopped.stopped(swarm.services["s_redis"]["Spec"])
    with pytest.raises(services.ServiceError, match="s is stopped, so nothing of it is restarted"):
        restart(swarm)
    assert swarm.log == []


def test_a_restart_that_fails_leaves_the_services_after_it_alone(swarm: FakeSwarm) -> None:
    swarm.add_service("s_page", "w1")
    swarm.add_service("s_redis", "w1")
    swarm.services["s_page"]["UpdateStatus"] = {"State": "paused", "Message": "update paused"}
    with pytest.raises(services.ServiceError, match=r"page: paused.* were left alone"):
        run(_service_spread.restart, swarm, stack="s", timeout=1)
    assert swarm.log == ["roll s_page"]


def test_a_leftover_migration_job_is_removed_only_after_it_completes(
    swarm: FakeSwarm, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The next run neither removes a running migration nor starts a second one beside it."""
    swarm.add_service("shop_migrate", "w1")
    swarm.services["shop_migrate"]["Spec"]["Mode"] = {"ReplicatedJob": {}}
    monkeypatch.setattr(leftover_job, "remove", partial(leftover_job.remove, seconds=0.1))
    remove = partial(run, _stack_obstacles.remove_job, swarm, stack="shop", service="migrate")
    with pytest.raises(
        services.ServiceError, match="shop_migrate of an earlier run is still running"
    ):
        remove()
    assert swarm.log == []
    swarm.tasks[0]["Status"]["State"] = "complete"
    assert remove()["lines"] == ["shop_migrate of an earlier run is removed"]
    assert swarm.log == ["delete shop_migrate"]
    assert remove()["lines"] == []


def test_stopping_a_stack_keeps_failing_while_its_containers_still_run(swarm: FakeSwarm) -> None:
    """A repeated stop.yml must not report the stack as stopped while a database still writes."""
    swarm.add_service("shop_db", "w1")
    swarm.stuck = True
    for _time in ("first", "again"):
        with pytest.raises(services.ServiceError, match="db: still ending after"):
            run(_service_spread.stop, swarm, stack="shop", timeout=0)
