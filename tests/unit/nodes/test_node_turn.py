"""The role node_turn: a node is drained, worked on and given back, also where the work fails."""

import json
import re
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight import refusals
from tests.unit.playing import PROJECT
from tests.unit.stand_ins import OURS, Answers, Played, Stage

WELL = {"engine": {"running": True}, "swarm": {"state": "active"}}
SILENT = {"engine": {"running": False}, "swarm": {"state": "unknown"}}
# Each row: what the work is, what the node says after it, the calls of _node_drain,
# and the end that is told.
TURNS: dict[str, tuple[str, dict[str, Any], list[str], str]] = {
    "all goes well": ("true", WELL, ["drain_node", "reactivate_node"], ""),
    "the work fails": (
        "false",
        WELL,
        ["drain_node", "reactivate_node"],
        "It takes tasks as before (active). The nodes after it were left alone.",
    ),
    "its engine is silent afterwards": (
        "false",
        SILENT,
        ["drain_node"],
        "Its engine does not respond (journalctl -u docker), so it gets no work. Repair it, "
        "then: ansible-playbook monsterstack.swarm.maintenance -i HOSTS -e do=nothing -e node=w1",
    ),
}


def turn(tmp_path: Path, work: list[dict[str, Any]], said: dict[str, Any], **more: Any) -> Played:
    """The turn of w1 with a file of these tasks; `said` is what the node says after them."""
    answers: Answers = {
        f"{OURS}._stack_lock": [({}, {})],
        f"{OURS}._host_info": [({}, said)],
        f"{OURS}._node_drain": [
            ({"call": "drain_node"}, {"moves": ["web moves to w2"], "seconds": 3}),
            ({"call": "reactivate_node"}, {"availability": "active"}),
        ],
        f"{OURS}._availability_probe": [
            ({"state": "started"}, {"pid": 7}),
            ({}, {"report": {"failed": 0, "requests": 90, "longest_gap": 0.1}, "lines": ["x"]}),
        ],
    }
    tasks = tmp_path / "own.yml"
    tasks.write_text(json.dumps(work))
    role = {
        "role": f"{OURS}.node_turn",
        "node_turn_do": str(tasks),
        "node_turn_id": "id-w1",
        "node_turn_through": "m1",
        "node_turn_probe": {"folder": "/x"},
        "node_turn_credentials_dir": str(tmp_path),
        **more,
    }
    shown = {"ansible.builtin.debug": {"msg": "{{ hostvars.w1.node_turn_cost }}"}}
    return Stage(tmp_path / "stage", answers).play(
        [
            {"hosts": "w1", "gather_facts": False, "roles": [role]},
            {"hosts": "m1", "gather_facts": False, "tasks": [shown]},
        ],
        hosts={"m1": {}, "w1": {}},
    )


@pytest.mark.parametrize(("work", "said", "asked", "told"), TURNS.values(), ids=TURNS)
@pytest.mark.extended
def test_a_node_is_reactivated_after_maintenance_if_its_engine_responds(
    tmp_path: Path, work: str, said: dict[str, Any], asked: list[str], told: str
) -> None:
    done = turn(tmp_path, [{"name": "Own work", "ansible.builtin.command": work}], said)
    assert [call["args"]["call"] for call in done.of("_node_drain")] == asked, done.output
    text = " ".join(done.output.split())
    assert done.code == (2 if told else 0), done.output
    assert told in re.sub(r"(?<= -i )\S+", "HOSTS", text)
    # The lock is the whole run's, and the probe sees the node come back.
    assert [call["args"]["state"] for call in done.of("_stack_lock")] == ["taken"]
    assert done.order("_availability_probe", "_node_drain")[-1] == "_availability_probe"
    if not told:
        assert "w1: drained after 3 s, active, through the other nodes 0 of 90 requests" in text


@pytest.mark.parametrize(
    "task",
    [{"ansible.builtin.comand": "true"}, {"ansible.builtin.command": "true", "wen": True}],
    ids=["a misspelt module", "a misspelt keyword"],
)
@pytest.mark.extended
def test_an_unparsable_task_file_drains_no_node(tmp_path: Path, task: dict[str, Any]) -> None:
    """A parse error ends an Ansible run without any rescue, so the file is parsed before the
    drain."""
    done = turn(tmp_path, [task], WELL)
    assert done.code != 0, done.output
    assert "own.yml" in done.output
    assert done.of("_node_drain") == []


@pytest.mark.extended
def test_each_maintenance_task_runs_exactly_once(tmp_path: Path) -> None:
    """Also a task tagged always, and one whose host is the result of the task before it."""
    log = tmp_path / "log"
    first = {"ansible.builtin.shell": f"echo first >>{log}; echo m1", "register": "first"}
    second = {"ansible.builtin.shell": f"echo second >>{log}", "delegate_to": "{{ first.stdout }}"}
    done = turn(tmp_path, [{**first, "tags": ["always"]}, second], WELL)
    assert done.code == 0, done.output
    assert log.read_text().split() == ["first", "second"]


@pytest.mark.extended
def test_a_node_is_reactivated_after_a_missing_include(tmp_path: Path) -> None:
    """Ansible names no failed task for a missing include. The rescue must work without one."""
    done = turn(tmp_path, [{"ansible.builtin.include_tasks": "missing.yml"}], WELL)
    assert done.code == 2, done.output
    assert [call["args"]["call"] for call in done.of("_node_drain")] == [
        "drain_node",
        "reactivate_node",
    ]
    assert "It takes tasks as before (active)." in " ".join(done.output.split())


SLIPS = {
    "of an input": ({"vars": {"node_turn_od": "reboot"}}, "Did you mean node_turn_do?"),
    "of the work": (
        {"node_turn_do": "rebot"},
        "Give one of engine, nothing, patch, reboot, restart,",
    ),
}


@pytest.mark.parametrize(("given", "told"), SLIPS.values(), ids=SLIPS)
@pytest.mark.extended
def test_a_misspelling_drains_no_node(tmp_path: Path, given: dict[str, Any], told: str) -> None:
    done = turn(tmp_path, [{"ansible.builtin.command": "true"}], WELL, **given)
    assert done.code == 2, done.output
    assert told in " ".join(done.output.split())
    assert done.calls == []


def test_the_accepted_maintenance_actions_match_the_roles_task_files() -> None:
    """maintenance.yml would refuse a new file of the folder, or accept one that is gone."""
    files = (PROJECT / "roles/node_turn/tasks/do").glob("*.yml")
    assert set(refusals.WORKS) == {file.stem for file in files}
