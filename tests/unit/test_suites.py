"""The machinery of the suites on machines: their samples, and the check between their tests."""

import pytest

from tests.machines import health, sampling

CASES = [(f"{group}{number}", group, 2) for group in "ab" for number in range(6)]


def test_a_seed_repeats_its_sample_whatever_else_is_collected():
    out = sampling.left_out(CASES, "7")
    assert sorted(name[0] for name in out) == list("aaaabbbb")
    assert sampling.left_out(reversed(CASES[:6]), "7") == {name for name in out if name[0] == "a"}


def test_every_case_has_its_turn():
    assert not set.intersection(*(sampling.left_out(CASES, str(seed)) for seed in range(40)))
    assert not sampling.left_out(CASES, "all")


def row(name, manager="", status="Ready", availability="Active"):
    state = {"Status": status, "Availability": availability}
    return {"Hostname": name, "ManagerStatus": manager, **state}


NODES = {
    "healthy": ([row("m", "Leader"), row("w")], 0),
    "down": ([row("m", "Leader"), row("w", status="Down")], 1),
    "drained": ([row("m", "Leader"), row("w", availability="Drain")], 1),
    "unreachable": ([row("m", "Unreachable"), row("w")], 1),
    "roles swapped": ([row("m"), row("w", "Leader")], 2),
    "missing": ([row("m", "Leader")], 1),
    "twice": ([row("m", "Leader"), row("w"), row("w")], 1),
}


@pytest.mark.parametrize(("rows", "count"), NODES.values(), ids=NODES)
def test_the_health_of_nodes(rows, count):
    assert len(health.node_problems(rows, ["m"], ["w"])) == count
