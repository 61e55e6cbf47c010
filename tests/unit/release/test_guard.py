"""The role guard: the order of locks, probe and work, and what is ended when something fails."""

import json
from pathlib import Path
from typing import Any

import pytest

from tests.unit.stand_ins import OURS, Answers, Stage

FAILS = {"failed": True, "msg": "it failed"}
LOCKS = ["cluster taken", "stack taken"]
ENDS = ["probe stopped", "stack released", "cluster released"]
REPORT = {"lines": ["probe: 9 requests"], "report": {"failed": 3}}
# Each row: what fails, the inputs, what is done in order, and the end that is told.
RUNS: dict[str, tuple[str, dict[str, Any], list[str], str]] = {
    "all goes well": ("", {}, [*LOCKS, "before", "probe started", "work", *ENDS], ""),
    "requests were lost": (
        "",
        {"guard_refusal": "Done, but %s requests failed."},
        [*LOCKS, "before", "probe started", "work", *ENDS],
        "Done, but 3 requests failed.",
    ),
    "the work fails": (
        "work",
        {"guard_refusal": "Done, but %s requests failed."},
        [*LOCKS, "before", "probe started", "work", *ENDS],
        "it failed",
    ),
    "what comes first fails": ("before", {}, [*LOCKS, "before", *ENDS[1:]], "it failed"),
    "the stack is locked": ("stack taken", {}, [*LOCKS, *ENDS[1:]], "it failed"),
    "the cluster is locked": ("cluster taken", {}, [LOCKS[0], ENDS[2]], "it failed"),
    "only the work": (
        "",
        {"guard_cluster": False, "guard_stack": "", "guard_probe": {}},
        ["before", "work"],
        "",
    ),
}


def done_by(call: dict[str, Any]) -> str:
    """A call in a word or two."""
    args, module = call["args"], call["module"].rpartition(".")[2]
    kinds = {"_stack_lock": args.get("scope", "stack"), "_availability_probe": "probe"}
    return f"{kinds[module]} {args['state']}" if module in kinds else str(args["state"])


@pytest.mark.parametrize(("fails", "inputs", "order", "told"), RUNS.values(), ids=RUNS)
def test_locks_are_released_and_the_probe_is_stopped_even_after_a_failure(
    tmp_path: Path, fails: str, inputs: dict[str, Any], order: list[str], told: str
) -> None:
    answers: Answers = {
        f"{OURS}._stack_lock": [
            ({"scope": "cluster", "state": "taken"}, FAILS if fails == "cluster taken" else {}),
            ({"stack": "shop", "state": "taken"}, FAILS if fails == "stack taken" else {}),
            ({"state": "released"}, {}),
        ],
        f"{OURS}._availability_probe": [({"state": "started"}, {"pid": 7}), ({}, REPORT)],
        # Stands for any work.
        f"{OURS}._node_drain": [
            ({"state": part}, FAILS if fails == part else {}) for part in ("before", "work")
        ],
    }
    files = {part: tmp_path / f"{part}.json" for part in ("before", "work")}
    for part, file in files.items():
        file.write_text(json.dumps([{"name": part, f"{OURS}._node_drain": {"state": part}}]))
    role = {
        "role": f"{OURS}.guard",
        "guard_cluster": True,
        "guard_stack": "shop",
        "guard_probe": {"folder": "/x"},
        "guard_prepare": str(files["before"]),
        "guard_work": str(files["work"]),
        **inputs,
    }
    done = Stage(tmp_path / "stage", answers).play(
        [{"hosts": "managers", "gather_facts": False, "roles": [role]}]
    )
    assert [done_by(call) for call in done.calls] == order, done.output
    assert done.code == (2 if told else 0), done.output
    assert told in done.output
    assert ("probe: 9 requests" in done.output) == ("probe stopped" in order)


@pytest.mark.extended
def test_a_misspelt_role_parameter_is_rejected(tmp_path: Path) -> None:
    role = {"role": f"{OURS}.guard", "guard_work": "nothing.yml", "guard_stacks": "shop"}
    done = Stage(tmp_path, {}).play([{"hosts": "managers", "gather_facts": False, "roles": [role]}])
    assert done.code == 2, done.output
    assert "guard_stacks" in done.output


MISSPELT = {"guard_work": "nothing.yml", "guard_stak": "shop"}
GUARD = {"name": f"{OURS}.guard"}
CALLS = {
    "included": {"tasks": [{"ansible.builtin.include_role": GUARD, "vars": MISSPELT}]},
    "imported": {"tasks": [{"ansible.builtin.import_role": GUARD, "vars": MISSPELT}]},
    "of the play": {"roles": [GUARD], "vars": MISSPELT},
    "under roles": {"roles": [{**GUARD, "vars": MISSPELT}]},
}


@pytest.mark.parametrize("call", CALLS.values(), ids=CALLS)
@pytest.mark.extended
def test_a_misspelt_variable_is_rejected_however_the_role_is_called(
    tmp_path: Path, call: dict[str, Any]
) -> None:
    done = Stage(tmp_path, {}).play([{"hosts": "managers", "gather_facts": False, **call}])
    assert done.code == 2, done.output
    assert "guard_stak: the role guard has no such input. Did you mean guard_stack?" in done.output


@pytest.mark.extended
def test_a_misspelt_key_in_guard_work_is_rejected(tmp_path: Path) -> None:
    """With a misspelt `tasks_from`, Ansible would run the role's main.yml, which is a release."""
    work = {"name": f"{OURS}.stack", "task_from": "start.yml"}
    role = {"role": f"{OURS}.guard", "guard_work": work, "guard_stack": "shop"}
    done = Stage(tmp_path, {f"{OURS}._stack_lock": [({}, {})]}).play(
        [{"hosts": "managers", "gather_facts": False, "roles": [role]}]
    )
    assert done.code == 2, done.output
    assert "task_from: guard_work and guard_prepare have no such key" in done.output
    assert done.calls == []


@pytest.mark.extended
def test_a_misspelt_input_of_the_preflight_role_is_rejected(tmp_path: Path) -> None:
    """The operation would go on without the cluster's lock."""
    wish = {
        "ansible.builtin.import_playbook": "preflight.yml",
        "vars": {"preflight_lok": "cluster"},
    }
    done = Stage(tmp_path, {}).play([wish])
    assert done.code == 2, done.output
    assert (
        "preflight_lok: the role preflight has no such input. Did you mean preflight_lock?"
        in done.output
    )
    assert done.output.count("PLAY [") == 1, "the run went on after its first play"


@pytest.mark.extended
def test_guard_work_accepts_a_role_name(tmp_path: Path) -> None:
    """Also in a loop, for one stack after the other."""
    given = {
        "guard_work": {"name": f"{OURS}.stack", "tasks_from": "stop.yml"},
        "guard_stack": "{{ item }}",
        "stack_name": "{{ item }}",
    }
    task = {"ansible.builtin.include_role": GUARD, "vars": given, "loop": ["shop", "blog"]}
    answers: Answers = {f"{OURS}.{name}": [({}, {})] for name in ("_stack_lock", "_service_spread")}
    done = Stage(tmp_path, answers).play(
        [{"hosts": "managers", "gather_facts": False, "tasks": [task]}]
    )
    assert done.code == 0, done.output
    asked = [call["args"] for call in done.calls]
    assert [f"{args['stack']} {args.get('call') or args['state']}" for args in asked] == [
        f"{stack} {step}" for stack in ("shop", "blog") for step in ("taken", "stop", "released")
    ]


def test_a_loop_over_stacks_locks_one_after_the_other(tmp_path: Path) -> None:
    """What the inventory calls guard_… is somebody else's."""
    given = {"guard_work": "nothing.yml", "guard_stack": "{{ item }}"}
    task = {"ansible.builtin.include_role": GUARD, "vars": given, "loop": ["shop", "blog"]}
    done = Stage(tmp_path, {f"{OURS}._stack_lock": [({}, {})]}).play(
        [{"hosts": "managers", "gather_facts": False, "tasks": [task]}], guard_dog="Rex"
    )
    assert done.code == 0, done.output
    locks = [f"{call['args']['stack']} {call['args']['state']}" for call in done.calls]
    assert locks == ["shop taken", "shop released", "blog taken", "blog released"]
