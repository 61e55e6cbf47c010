"""The role `stack` when a node goes down between preflight and the smoke test."""

import json

import pytest

from ansible_collections.monsterstack.swarm.tests.unit.nodes.test_plan import node
from tests.unit.nodes.test_unreachable import MODULE, SILENT, SMOKE, smoked
from tests.unit.stand_ins import OURS, Stage, role


@pytest.mark.extended
def test_the_smoke_test_leaves_out_a_node_that_swarm_reports_as_down(tmp_path):
    swarm = {"nodes": [node("m1", "manager"), node("w1", status="down")]}
    answers = {
        f"{OURS}._http_smoke": [({}, smoked([("a1", None), ("a2", SILENT)]))],
        f"{OURS}._release_finish": [({}, {})],
    }
    plan = {
        "work": {"verify": {"smoke": {**SMOKE, "asked_from": "host"}}},
        "request": {"config": {"nodes": {"m1": "m1", "w1": "w1"}}},
    }
    (play,) = role("stack", "smoke.yml", stack_smoke={"checks": []})
    play["tasks"].append({f"{OURS}._release_finish": {"smoked": "{{ __stack_smoked }}"}})
    stage = Stage(tmp_path, answers, {"_swarm_info": MODULE.format(json.dumps(swarm))})
    done = stage.play([play], stack_plan=plan, stack_result={})
    assert done.code == 0, done.output
    assert "failed" not in done.of("_release_finish")[0]["args"]["smoked"]
    result = json.loads((tmp_path / "artifacts/staged/result.json").read_text())
    assert (result["succeeded"], result["unreachable"]) == (True, ["w1"])
