"""result.json as a run of ansible-playbook leaves it, without a task for it in any playbook."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest

from tests.unit.stand_ins import OURS, Stage

SERVICE = {"verdict": "converged", "running": 1, "desired": 1, "image": "web:1", "seconds": 2.0}
JUDGED = {
    "verdict": "converged",
    "seconds": 2.0,
    "services": {"web": {**SERVICE, "message": "all tasks run", "last_error": None}},
}
RECORD = {"number": 7, "tag": "1.0"}
OUTCOME = {**JUDGED, "stack": "shop", "record": RECORD, "tag": "1.0", "deployed": True}
FAILED = {"failed": True, "msg": "it failed"}


def task(module: str, **args: Any) -> dict[str, Any]:
    return {"name": module, f"{OURS}.{module}": args}


@pytest.mark.extended
def test_a_run_writes_its_errors_and_releases_to_result_json(tmp_path: Path) -> None:
    stage = Stage(
        tmp_path / "stage",
        {
            f"{OURS}._release_finish": [({}, {"outcome": OUTCOME})],
            f"{OURS}._node_drain": [({}, FAILED)],
        },
    )
    tasks = [
        {
            **task("_node_drain", state="secret"),
            "no_log": True,
            "when": "inventory_hostname == 'm2'",
        },
        task("_release_finish"),
        # What is mended is no failure of the run.
        {"name": "Try", "block": [task("_node_drain")], "rescue": [task("say", lines="mended")]},
        task("say", refuse=True, lines=["w1: too old.", "w2: too old."]),
    ]
    play = {"hosts": "managers", "gather_facts": False, "tasks": tasks}
    done = stage.play([play], hosts={"m1": {}, "m2": {}})
    assert done.code == 2, done.output
    text = (stage.folder / "artifacts/staged/result.json").read_text()
    result = json.loads(text)
    assert result["errors"] == ["m2: _node_drain: failed", "w1: too old.", "w2: too old."]
    assert (result["succeeded"], result["playbook"]) == (False, "staged.yml")
    (release,) = result["releases"]
    assert (release["stack"], release["number"], release["verdict"]) == ("shop", 7, "converged")
    assert "secret" not in text
