"""stop.yml and start.yml work on the named services, or on all."""

import pytest

from tests.unit.stand_ins import OURS, Stage, role


@pytest.mark.extended
@pytest.mark.parametrize(
    ("named", "changed", "awaited"),
    [([], None, None), (["web", "shop_worker"], ["web", "shop_worker"], ["web", "worker"])],
    ids=["all", "two"],
)
def test_only_the_named_services_are_stopped_started_and_awaited(tmp_path, named, changed, awaited):
    answers = {
        f"{OURS}._service_spread": [({}, {})],
        f"{OURS}.stack_verdict": [({}, {"summary": []})],
    }
    given = {"stack_name": "shop", "stack_services": named}
    plays = role("stack", "stop.yml", **given) + role("stack", "start.yml", **given)
    done = Stage(tmp_path, answers).play(plays)
    assert done.code == 0, done.output
    assert [call["args"]["call"] for call in done.of("_service_spread")] == ["stop", "start"]
    assert [call["args"].get("services") for call in done.calls] == [changed, changed, awaited]
