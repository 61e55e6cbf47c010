"""Locks of stacks and of the cluster: who has them, when they end, that only one of two works."""

import base64
import concurrent.futures
import dataclasses
import json
import os
import shutil
import subprocess
import time
from datetime import UTC, datetime
from pathlib import Path
from types import SimpleNamespace
from typing import Any, cast

import pytest
from ansible import context

from ansible_collections.monsterstack.swarm.plugins.action._stack_lock import (
    ActionModule,
    stack_state,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import lock
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import EngineError
from ansible_collections.monsterstack.swarm.plugins.modules import _stack_lock
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.run_locks import RunLocks

ANN = lock.Owner("ann", "desk", 100, "boot1 pid:[1]", "555", 1000.0, "machine1")
BOB = dataclasses.replace(ANN, user="bob", pid=200)
NOW = 1_800_000_000.0


# Whether an owner can still be there


@pytest.mark.parametrize(
    ("holder", "here", "runs", "gone"),
    [
        (ANN, ANN, True, False),
        (ANN, ANN, False, True),
        (ANN, dataclasses.replace(ANN, place="boot2 pid:[1]"), False, False),
        (ANN, dataclasses.replace(ANN, place="boot2 pid:[1]", machine="machine2"), False, False),
        (ANN, dataclasses.replace(ANN, machine="machine2"), False, False),
        (ANN, dataclasses.replace(ANN, place="boot1 pid:[2]"), False, False),
        (ANN, dataclasses.replace(ANN, host="renamed"), False, True),
        (dataclasses.replace(ANN, machine=""), ANN, False, True),
        (dataclasses.replace(ANN, place=""), dataclasses.replace(ANN, place=""), False, False),
    ],
    ids=[
        "it still runs, however long",
        "it has ended",
        "another boot of a host of this name: perhaps another host",
        "another controller with this host name",
        "another installation that shares this kernel",
        "another container of this host: cannot be seen",
        "a host that was renamed meanwhile",
        "a lock without a machine id, on this very system",
        "nothing can be known",
    ],
)
def test_an_owner_is_gone_only_if_its_process_ended_on_this_system(
    holder: lock.Owner, here: lock.Owner, runs: bool, gone: bool
) -> None:
    assert (lock.gone(holder, here, runs) is not None) == gone


def test_a_process_hidden_in_proc_still_counts_as_running(tmp_path: Path) -> None:
    """With hidepid, /proc has no folder for another user's process; kill() knows better."""
    me, gone = os.getpid(), subprocess.Popen(["true"])
    gone.wait()
    assert lock.begun(me, tmp_path) == ""
    assert lock.runs(me, lock.begun(me), tmp_path)
    assert not lock.runs(gone.pid, "123", tmp_path)


def test_a_zombie_process_counts_as_ended() -> None:
    """In a container whose first process is `sleep infinity` its number is never given back."""
    gone = subprocess.Popen(["true"])
    os.waitid(os.P_PID, gone.pid, os.WEXITED | os.WNOWAIT)
    assert lock.exists(gone.pid)
    assert not lock.runs(gone.pid, lock.begun(gone.pid))
    assert not lock.runs(gone.pid, "")
    gone.wait()


def test_a_reused_pid_does_not_count_as_the_same_process() -> None:
    me = os.getpid()
    assert lock.runs(me, lock.begun(me))
    assert not lock.runs(me, lock.begun(me) + "0")


@pytest.mark.parametrize(
    ("error", "there"),
    [(None, True), (PermissionError(), True), (ProcessLookupError(), False)],
    ids=["ours", "another user's", "none"],
)
def test_a_process_exists_unless_kill_reports_no_such_process(
    error: OSError | None, there: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    def kill(pid: int, number: int) -> None:
        assert (pid, number) == (7, 0)
        if error:
            raise error

    monkeypatch.setattr(os, "kill", kill)
    assert lock.exists(7) == there


def test_the_start_time_is_parsed_despite_parentheses_in_the_process_name(tmp_path: Path) -> None:
    (tmp_path / "7").mkdir()
    fields = " ".join(str(n) for n in range(3, 53))
    (tmp_path / "7" / "stat").write_text(f"7 (a) b (c)) {fields}\n")
    assert lock.begun(7, tmp_path) == "22"
    assert lock.begun(8, tmp_path) == ""


def test_the_owner_has_the_process_start_time_and_survives_serialisation() -> None:
    me = lock.this_owner(os.getpid())
    assert lock.begun(os.getpid()) == me.begun != ""
    assert lock.owner_from(dataclasses.asdict(me)) == me


def test_the_machine_id_is_part_of_the_owner_identity(tmp_path: Path) -> None:
    (tmp_path / "machine-id").write_text("0123456789abcdef\n")
    one = lock.this_owner(os.getpid(), etc=tmp_path)
    other = lock.this_owner(os.getpid(), etc=tmp_path / "nowhere")
    assert (one.machine, other.machine) == ("0123456789abcdef", "")
    assert "machine 01234567" in str(one)
    assert not lock.same(dataclasses.asdict(one), dataclasses.asdict(other))


@pytest.mark.parametrize(
    "data",
    [{}, {"pid": "x"}, {"user": 1}]
    + [{**dataclasses.asdict(ANN), "pid": pid} for pid in (0, -1, 2**40, "1e9")],
    ids=str,
)
def test_invalid_owner_data_is_rejected(data: dict[str, Any]) -> None:
    with pytest.raises(ValueError, match="cannot be read"):
        lock.owner_from(data)


# A swarm that keeps configs


def stamp(seconds: float) -> str:
    return datetime.fromtimestamp(seconds, UTC).strftime("%Y-%m-%dT%H:%M:%S.%f") + "789Z"


class Swarm:
    """Configs as the managers keep them: a name is given once, only labels change."""

    def __init__(self) -> None:
        self.configs: dict[str, dict[str, Any]] = {}
        self.made = 0
        self.now = NOW
        self.before_create: Any = None

    def get(self, path: str, **query: Any) -> Any:
        if path.startswith("/configs/"):
            try:
                return json.loads(json.dumps(self.configs[path.removeprefix("/configs/")]))
            except KeyError:
                raise EngineError(404, "not found") from None
        assert path in ("/configs", "/services", "/secrets"), path
        if path == "/secrets":
            return [{"Spec": {"Name": "shop_pin"}}]
        if path == "/services":
            return []
        wanted = query["filters"]["label"][0]
        key, _equals, value = wanted.partition("=")
        return [
            json.loads(json.dumps(config))
            for config in self.configs.values()
            if key in config["Spec"]["Labels"]
            and (not value or config["Spec"]["Labels"][key] == value)
        ]

    def post(self, path: str, body: Any, **query: Any) -> Any:
        if path.endswith("/update"):
            config = self.configs[path.split("/")[2]]
            if query["version"] != str(config["Version"]["Index"]):
                raise EngineError(500, "update out of sequence")
            spec = config["Spec"]
            if (body["Name"], body["Data"]) != (spec["Name"], spec["Data"]):
                raise EngineError(400, "only updates to Labels are allowed")
            config["Spec"] = body
            config["Version"]["Index"] += 1
            config["UpdatedAt"] = stamp(self.now)
            return None
        assert path == "/configs/create"
        if self.before_create:
            action, self.before_create = self.before_create, None
            action()
        if any(c["Spec"]["Name"] == body["Name"] for c in self.configs.values()):
            raise EngineError(409, "name conflicts")
        self.made += 1
        self.configs[f"id{self.made}"] = {
            "ID": f"id{self.made}",
            "Version": {"Index": 10 * self.made},
            "CreatedAt": stamp(self.now),
            "UpdatedAt": stamp(self.now),
            "Spec": body,
        }
        return None

    def delete(self, path: str) -> None:
        if self.configs.pop(path.removeprefix("/configs/"), None) is None:
            raise EngineError(404, "not found")

    def names(self) -> list[str]:
        return sorted(config["Spec"]["Name"] for config in self.configs.values())


@pytest.fixture
def swarm(monkeypatch: pytest.MonkeyPatch) -> Swarm:
    """A swarm whose clock only moves when somebody waits."""
    it = Swarm()
    began = it.now
    monkeypatch.setattr(time, "time", lambda: it.now)
    monkeypatch.setattr(time, "monotonic", lambda: it.now - began)

    def sleep(seconds: float) -> None:
        it.now += seconds
        if renewing := getattr(it, "while_waiting", None):
            renewing()

    monkeypatch.setattr(time, "sleep", sleep)
    return it


def call(
    swarm: Any, work: Any, who: lock.Owner, stack: str | None = "shop", **more: Any
) -> dict[str, Any]:
    params = {
        "scope": "stack" if stack else "cluster",
        "stack": stack,
        "owner": dataclasses.asdict(who),
        "replace": [],
        "watch": True,
        "name": None,
        "force": False,
        **more,
    }
    module = SimpleNamespace(params=params, check_mode=params.pop("check", False))
    result: dict[str, Any] = work(module, swarm)
    return result


def take(swarm: Swarm, who: lock.Owner, stack: str | None = "shop", **more: Any) -> dict[str, Any]:
    return call(swarm, _stack_lock.take_lock, who, stack, **more)


# Who gets it


def test_only_one_of_two_runs_holds_the_lock_until_it_releases_it(swarm: Swarm) -> None:
    assert take(swarm, ANN)["held"]
    assert take(swarm, ANN)["held"], "taking twice is not an obstacle"
    refused = take(swarm, BOB)
    assert (refused["held"], refused["others"][0]["holder"]["user"]) == (False, "ann")
    call(swarm, _stack_lock.unlock, BOB)
    assert swarm.names() == ["shop_lock"], "somebody else's is not given back"
    call(swarm, _stack_lock.unlock, ANN)
    assert not swarm.configs
    assert take(swarm, BOB)["held"]


def test_the_run_that_creates_the_lock_first_wins_a_race(swarm: Swarm) -> None:
    swarm.before_create = lambda: take(swarm, ANN)
    assert take(swarm, BOB)["others"][0]["holder"]["user"] == "ann"


def test_only_the_lock_with_the_given_id_is_replaced(swarm: Swarm) -> None:
    take(swarm, ANN)
    assert take(swarm, BOB, replace=["id1"])["held"]
    carl = dataclasses.replace(ANN, user="carl", pid=300)
    assert take(swarm, carl, replace=["id1"])["others"][0]["holder"]["user"] == "bob"


def test_locks_of_different_stacks_do_not_conflict(swarm: Swarm) -> None:
    assert take(swarm, ANN, "shop")["held"]
    assert take(swarm, BOB, "blog")["held"]
    assert swarm.names() == ["blog_lock", "shop_lock"]


@pytest.mark.parametrize(
    ("first", "second"),
    [("shop", None), (None, "shop"), (None, None)],
    ids=["a release, then the cluster", "the cluster, then a release", "the cluster twice"],
)
def test_the_cluster_lock_conflicts_with_every_other_lock(
    swarm: Swarm, first: str | None, second: str | None
) -> None:
    assert take(swarm, ANN, first)["held"]
    refused = take(swarm, BOB, second)
    assert not refused["held"]
    assert refused["others"][0]["holder"]["user"] == "ann"
    assert swarm.names() == [lock.config_name(first)], "whoever is refused leaves nothing"


def test_one_run_may_hold_the_cluster_lock_and_a_stack_lock(swarm: Swarm) -> None:
    assert take(swarm, ANN, None)["held"]
    assert take(swarm, ANN, "shop")["held"]
    assert take(swarm, ANN, None)["held"]


def test_a_stack_lock_yields_to_a_concurrently_created_cluster_lock(swarm: Swarm) -> None:
    swarm.before_create = lambda: take(swarm, ANN, None)
    assert not take(swarm, BOB, "shop")["held"]
    assert swarm.names() == [lock.CLUSTER]


@pytest.mark.parametrize("name", ["cluster", "monsterstack.swarm.", "monsterstack.swarm"])
def test_no_stack_lock_has_the_name_of_the_cluster_lock(name: str) -> None:
    assert lock.config_name(name) != lock.config_name(None)


def test_a_config_whose_name_extends_the_lock_name_does_not_conflict(swarm: Swarm) -> None:
    labels = {lock.LABEL: "1"}
    swarm.post("/configs/create", {"Name": "shop_locksmith", "Labels": labels, "Data": ""})
    assert take(swarm, ANN)["held"]


def test_a_foreign_config_with_the_lock_name_is_an_error(swarm: Swarm) -> None:
    swarm.post("/configs/create", {"Name": "shop_lock", "Labels": {}, "Data": ""})
    with pytest.raises(_stack_lock.LockError, match="shop_lock is not a lock"):
        take(swarm, ANN)


def test_check_mode_neither_takes_nor_releases_a_lock(swarm: Swarm) -> None:
    assert not take(swarm, ANN, check=True)["held"]
    assert not swarm.configs
    take(swarm, ANN)
    assert take(swarm, BOB, check=True)["others"]
    call(swarm, _stack_lock.unlock, ANN, check=True)
    assert swarm.configs


def test_only_the_holder_of_a_stack_lock_receives_the_stack_state(swarm: Swarm) -> None:
    seen = stack_state("shop", call(swarm, _stack_lock.take, ANN, envelope_key="k")["sealed"], "k")
    assert (seen["secrets"], seen["running"], seen["current"]) == (["shop_pin"], {}, None)
    assert "sealed" not in call(swarm, _stack_lock.take, BOB)
    assert "sealed" not in call(swarm, _stack_lock.take, ANN, None)


# How long it holds


def test_an_expired_lease_can_be_taken_over(swarm: Swarm) -> None:
    take(swarm, ANN)
    swarm.now += lock.LEASE_SECONDS - 1
    before = swarm.now
    assert not take(swarm, BOB)["held"]
    assert swarm.now == before, "who holds still is refused at once"
    swarm.now += 2
    taken = take(swarm, BOB)
    assert taken["held"]
    assert swarm.now - before >= lock.WATCH_SECONDS
    assert [one["holder"]["user"] for one in taken["recovered"]] == ["ann"]


def test_a_renewed_lease_holds(swarm: Swarm) -> None:
    take(swarm, ANN)
    for _round in range(400):  # more than the two hours that were too short for a canary
        swarm.now += lock.RENEW_SECONDS
        assert lock.renew(swarm, dataclasses.asdict(ANN)) == ["shop_lock"]
    assert not take(swarm, BOB)["held"]
    assert lock.renew(swarm, dataclasses.asdict(BOB)) == []


def test_a_wrong_manager_clock_does_not_expire_a_renewed_lock(swarm: Swarm) -> None:
    """The clock of this manager is an hour ahead, and the owner is alive."""
    swarm.now -= 3600
    take(swarm, ANN)
    swarm.now += 3600
    swarm.while_waiting = lambda: lock.renew(swarm, dataclasses.asdict(ANN))  # type: ignore[attr-defined]
    assert not take(swarm, BOB)["held"]
    swarm.while_waiting = lambda: None  # type: ignore[attr-defined]
    assert "id1" in swarm.configs


def test_controllers_clocks_are_not_compared(swarm: Swarm) -> None:
    """Ann's clock was years behind when she took the lock: `at` says so, and nobody cares."""
    take(swarm, dataclasses.replace(ANN, at=0.0))
    assert not take(swarm, BOB)["held"]


ODD_LEASES = ["nan", "inf", "-inf", "-5", "0", "", "soon", "1e300", "9" * 400, "1e999"]


@pytest.mark.parametrize("lease", ODD_LEASES, ids=lambda text: text[:9])
def test_an_invalid_lease_falls_back_to_the_fixed_age_limit(swarm: Swarm, lease: str) -> None:
    """The lock holds neither for ever nor for no time, and is shown like any other."""
    take(swarm, ANN)
    swarm.configs["id1"]["Spec"]["Labels"][lock.LEASE] = lease
    swarm.now += 60
    (told,) = take(swarm, BOB)["others"]
    assert told["ends"] == pytest.approx(lock.LONGEST_LEASE, abs=120)
    assert "ends in" in lock.line(told)
    assert call(swarm, _stack_lock.read, BOB)["lines"]
    swarm.now += lock.LONGEST_LEASE
    assert take(swarm, BOB)["held"]


ODD_CONTENTS = [
    b"",
    b"{",
    b"nan",
    b"[1]",
    b"[" * 100_000,
    b"9" * 5000,
    b'{"pid": Infinity}',
    b"\xff",
]


@pytest.mark.parametrize("content", ODD_CONTENTS, ids=lambda content: str(content[:9]))
def test_a_lock_with_unreadable_content_is_shown_and_still_holds(
    swarm: Swarm, content: bytes
) -> None:
    take(swarm, ANN)
    swarm.configs["id1"]["Spec"]["Data"] = base64.b64encode(content).decode()
    (told,) = take(swarm, BOB)["others"]
    assert told["owner"].startswith("unknown, its content cannot be read")


# Texts


def test_the_rejection_names_the_holder_and_a_safe_remedy(swarm: Swarm) -> None:
    take(swarm, ANN)
    swarm.now += 30
    text = lock.refusal("cluster", take(swarm, BOB, None)["others"], 0)
    for words in (
        "the stack shop is locked by ann@desk",
        "machine machine1",
        "process 100",
        "for 30 s",
        "renewed 30 s ago",
        "ends in 90 s",
        "lock_wait=300",
        "locks.yml",
    ):
        assert words in text
    # What a message advises is typed at once: none may take a lock away from a living run.
    assert "config rm" not in text
    assert "release_lock" not in text


def test_the_rejection_names_the_lock_once_and_the_playbook_of_its_holder(swarm: Swarm) -> None:
    """The message starts with the lock and its holder, and names the stack only once."""
    take(swarm, dataclasses.replace(ANN, playbook="maintenance.yml"))
    others = take(swarm, BOB)["others"]
    text = lock.refusal("stack shop", others, 0)
    assert text.startswith("the stack shop is locked by ann@desk (machine machine1), process 100,")
    assert text.count("the stack shop") == 1
    assert "maintenance.yml" in text
    other = lock.refusal("cluster", others, 12)
    assert other.startswith("after 12 s of waiting the stack shop is locked by ann@desk")
    assert "; this run needs the cluster. Nothing was changed." in other


def test_the_owner_description_includes_the_playbook(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(context, "CLIARGS", {"args": ("playbooks/maintenance.yml",)})
    owner = lock.owner_from(RunLocks(os.getpid(), tmp_path).owner())
    assert str(owner).endswith(f"process {os.getpid()}, maintenance.yml")


def test_releasing_a_lock_that_is_not_held_reports_no_change(tmp_path: Path) -> None:
    """After a rejected run, the unlock task does not claim to have released a lock."""
    run = cast("ActionModule", SimpleNamespace(_run_locks=RunLocks(os.getpid(), tmp_path)))
    result = ActionModule._release(run, {}, "shop_lock", None)
    assert (result["changed"], result["held"], "skipped" in result) == (False, False, False)


ANOTHER: dict[str, Any] = {"scope": "stack", "owner": "bob@desk", "holder": {}, "id": "1"}


@pytest.mark.parametrize(
    ("answers", "worked"),
    [
        ([{"others": []}], False),
        ([{"others": [ANOTHER]}, {"others": []}], True),
        ([{"others": [], "recovered": [ANOTHER]}], True),
    ],
    ids=["free", "after another run", "left by a run that was killed"],
)
def test_taking_a_lock_reports_whether_another_run_held_it_meanwhile(
    monkeypatch: pytest.MonkeyPatch, answers: list[dict[str, Any]], worked: bool
) -> None:
    monkeypatch.setattr(f"{ActionModule.__module__}.PAUSE", (0.01, 0.02))
    monkeypatch.setattr(lock, "held_by", lambda one: str(one["owner"]))
    said = iter(answers)
    run = SimpleNamespace(
        _try=lambda _args, _vars: {"held": False, **next(said)},
        _display=SimpleNamespace(display=lambda _text: None),
    )
    taken = ActionModule._take(cast("ActionModule", run), {"wait": 9, "stack": "shop"}, "x", None)
    assert taken["others_worked"] is worked


@pytest.mark.parametrize(
    ("is_own", "age", "seconds", "reason"),
    [
        (True, 10, 0, "that process has ended"),
        (True, 200, 0, "that process has ended"),
        (False, 200, lock.WATCH_SECONDS, "it expired"),
        (False, 10, 0, None),
    ],
    ids=["killed here", "killed here and expired", "expired elsewhere", "held elsewhere"],
)
def test_only_the_expired_lock_of_another_controller_is_watched(
    swarm, is_own, age, seconds, reason
):
    killed = dataclasses.replace(lock.this_owner(os.getpid()), begun="earlier")
    take(swarm, killed if is_own else ANN)
    swarm.now += age
    began, warnings = swarm.now, []
    run = SimpleNamespace(
        _run_module=lambda args, _vars: take(swarm, BOB, **args),
        _dead_locks=lambda others: ActionModule._dead_locks(None, others),
        _task=SimpleNamespace(check_mode=False),
        _display=SimpleNamespace(warning=warnings.append),
    )
    assert ActionModule._try(run, {}, None)["held"] is bool(reason)
    assert swarm.now - began == seconds
    assert [text.rpartition(": ")[2] for text in warnings] == [f"{reason}."] * bool(reason)


def test_read_lists_all_locks(swarm: Swarm) -> None:
    take(swarm, ANN, "shop")
    take(swarm, BOB, "blog")
    lines = call(swarm, _stack_lock.read, ANN)["lines"]
    assert [line.split()[0] for line in lines] == ["blog_lock", "shop_lock"]


def test_freeing_by_stack_name_suggests_the_lock_name(swarm: Swarm) -> None:
    take(swarm, ANN)
    with pytest.raises(_stack_lock.LockError, match="Did you mean shop_lock"):
        call(swarm, _stack_lock.free, BOB, name="shop")


def test_free_removes_only_a_lock_that_is_not_being_renewed(swarm: Swarm) -> None:
    take(swarm, ANN)
    swarm.while_waiting = lambda: lock.renew(swarm, dataclasses.asdict(ANN))  # type: ignore[attr-defined]
    with pytest.raises(_stack_lock.LockError, match="in use"):
        call(swarm, _stack_lock.free, BOB, name="shop_lock")
    assert swarm.configs
    assert call(swarm, _stack_lock.free, BOB, name="shop_lock", check=True)["changed"]
    assert swarm.configs
    swarm.while_waiting = lambda: None  # type: ignore[attr-defined]
    assert call(swarm, _stack_lock.free, BOB, name="shop_lock")["changed"]
    assert not swarm.configs
    with pytest.raises(_stack_lock.LockError, match="there is no lock 'shop_lock'"):
        call(swarm, _stack_lock.free, BOB, name="shop_lock")


# Renewing


def test_a_waiting_module_renews_its_lock_and_stops_if_it_is_lost(swarm: Swarm) -> None:
    take(swarm, ANN)
    renewal = lock.Renewal(swarm, dataclasses.asdict(ANN))
    for _round in range(60):
        swarm.now += 5
        renewal.keep()
    assert lock.find_all(swarm)[0].renewed > NOW + 280
    swarm.configs.clear()
    swarm.now += lock.RENEW_SECONDS
    with pytest.raises(lock.LockLostError, match="so this run stops"):
        renewal.keep()
    nobody = lock.Renewal(swarm, None)
    swarm.now += lock.RENEW_SECONDS + 1
    nobody.keep()


@pytest.mark.parametrize("who", ["keeper", "module"])
def test_a_lock_that_a_new_leader_does_not_list_yet_is_not_lost(
    swarm: Swarm, monkeypatch: pytest.MonkeyPatch, who: str
) -> None:
    take(swarm, ANN)
    renewal = lock.Renewal(swarm, dataclasses.asdict(ANN))
    swarm.now += lock.RENEW_SECONDS
    caught_up, get = swarm.now + 5, swarm.get
    monkeypatch.setattr(
        swarm, "get", lambda path, **query: get(path, **query) if swarm.now >= caught_up else []
    )
    if who == "keeper":
        assert call(swarm, _stack_lock.renewed, ANN)["names"] == ["shop_lock"]
    else:
        renewal.keep()
    assert lock.find_all(swarm)[0].renewed == pytest.approx(caught_up, abs=1)


@pytest.mark.parametrize("is_recreated", [False, True], ids=["gone", "recreated by a renewal"])
def test_the_keeper_renews_until_the_run_ends_and_then_releases(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, is_recreated: bool
) -> None:
    monkeypatch.setattr(lock, "RENEW_SECONDS", 0.01)
    folder = tmp_path / "run"
    folder.mkdir()
    run = subprocess.Popen(["sleep", "60"])
    locks = RunLocks(run.pid, folder)
    locks.taken("shop_lock")
    rounds: list[str] = []
    back: list[str] = []

    def renew() -> list[str]:
        rounds.append("renewed")
        if len(rounds) == 2:
            raise OSError("no route to host")
        if len(rounds) == 3:
            shutil.rmtree(folder)
            run.kill()
            run.wait()
            if is_recreated:
                (folder / "ansiballz_cache").mkdir(parents=True)
        return ["shop_lock"]

    locks.keep(renew, back.append)
    assert len(rounds) == 3, "a manager that does not respond to is asked again"
    assert back == ["shop_lock"], "a run that ended in an orderly way gives back"
    assert not folder.exists()


def test_concurrently_taken_locks_are_all_recorded(tmp_path: Path) -> None:
    """The releases of several stacks take theirs in one task, each in a process of its own."""
    names = {f"shop{number}_lock" for number in range(8)}
    for _number in range(20):
        with concurrent.futures.ThreadPoolExecutor(len(names)) as pool:
            list(pool.map(RunLocks(os.getpid(), tmp_path).taken, names))
        assert RunLocks(os.getpid(), tmp_path).names == names
        with concurrent.futures.ThreadPoolExecutor(len(names)) as pool:
            list(pool.map(RunLocks(os.getpid(), tmp_path).released, names))
        assert not RunLocks(os.getpid(), tmp_path).names


@pytest.mark.waits
def test_the_keeper_is_a_process_of_its_own(tmp_path: Path) -> None:
    """It renews while its starter does other things, in another session, and ends when told."""
    renewed = tmp_path / "renewed"
    run = subprocess.Popen(["sleep", "60"])
    locks = RunLocks(run.pid, tmp_path)
    locks.taken("shop_lock")

    def renew() -> list[str]:
        renewed.write_text(f"{os.getpid()} {os.getsid(0)} {os.fstat(0).st_rdev}")
        return ["shop_lock"]

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(lock, "RENEW_SECONDS", 0.01)
        locks.start_keeper(renew, lambda _name: None)
    for _wait in range(100):
        if renewed.exists() and renewed.read_text().count(" ") == 2:
            break
        time.sleep(0.1)
    pid, session, stdin = map(int, renewed.read_text().split())
    assert pid != os.getpid()
    assert session != os.getsid(0)
    assert stdin == os.stat(os.devnull).st_rdev
    locks.end_keeper()
    for _wait in range(100):
        if not lock.exists(pid):
            break
        time.sleep(0.1)
    assert not lock.exists(pid)
    run.kill()
    run.wait()


def test_the_keeper_does_not_release_the_lock_of_a_killed_run(tmp_path: Path) -> None:
    """One of its tasks may be at work still."""
    run = subprocess.Popen(["true"])
    locks = RunLocks(run.pid, tmp_path)
    run.wait()
    locks.taken("shop_lock")
    back: list[str] = []
    locks.keep(lambda: ["shop_lock"], back.append)
    assert back == []


def test_the_keeper_detects_a_lost_lock(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(lock, "RENEW_SECONDS", 0.01)
    run = subprocess.Popen(["sleep", "60"])
    locks = RunLocks(run.pid, tmp_path)
    locks.taken("shop_lock")

    def renew() -> list[str]:
        run.kill()
        run.wait()
        return []

    locks.keep(renew, lambda _name: None)
    assert locks.lost()
    locks.taken("shop_lock")
    assert not locks.lost()
