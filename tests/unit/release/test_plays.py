"""The hosts and the work of the plays in playbooks/release.yml."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.plays import (
    NO_HOST,
    ReleasePlays,
)

NODES = {"managers": ["m1"], "workers": ["w1"]}
ONE = {**NODES, "swarm_primary": ["m1"]}
SEVERAL = {**ONE, "several_stacks": ["stack shop", "stack blog", "stack failed"]}
SCHEDULED = {"m1": {"preflight_host": {"engine": {}, "has_schedules": True}}, "w1": {}}
LATER_PLAYS = ("timer_hosts", "standby_hosts", "clean_up_hosts")


def with_summaries(shop, blog):
    stacks = {"stack shop": {"release_summary": shop}, "stack blog": {"release_summary": blog}}
    return ReleasePlays(SEVERAL, {"m1": {}, "w1": {}, "stack failed": {}, **stacks})


@pytest.mark.parametrize(
    ("groups", "hosts"), [(NODES, NO_HOST), (ONE, "swarm_primary"), (SEVERAL, "several_stacks")]
)
def test_the_manager_releases_unless_each_stack_has_a_host(groups, hosts):
    assert ReleasePlays(groups, {}).stack_hosts == hosts


@pytest.mark.parametrize(
    ("more", "serial"), [({}, ["100%"]), ({"first_stack_alone": ["m1"]}, [1, "100%"])]
)
def test_a_stack_that_the_others_need_gets_the_first_batch(more, serial):
    assert ReleasePlays(SEVERAL | more, {}).serial == serial


@pytest.mark.parametrize(
    ("groups", "together", "strategy"),
    [
        (SEVERAL, {"independent": True}, "ansible.builtin.free"),
        (SEVERAL, {"independent": False}, "the user's"),
        (SEVERAL, None, "the user's"),
        (ONE, {"independent": True}, "the user's"),
    ],
)
def test_only_independent_stacks_change_the_strategy(groups, together, strategy):
    hostvars = {
        name: {"preflight_together": together} for name in ("m1", *SEVERAL["several_stacks"])
    }
    assert ReleasePlays(groups, hostvars, "the user's").strategy == strategy


@pytest.mark.parametrize(("only_lints", "hosts"), [(False, ["m1"]), (True, NO_HOST)])
def test_a_lint_installs_no_timer(only_lints, hosts):
    assert ReleasePlays(ONE, SCHEDULED, only_lints=only_lints).timer_hosts == hosts


def test_a_node_pulls_the_standby_images_of_all_stacks_once():
    shop, blog = {"w1": ["a", "b"]}, {"w1": ["b", "c"], "m1": ["d"]}
    plays = with_summaries({"standby_images": shop}, {"standby_images": blog})
    assert plays.standby_images == {"w1": ["a", "b", "c"], "m1": ["d"]}
    assert plays.standby_hosts == ["w1", "m1"]


def test_a_node_cleans_up_once_for_all_stacks():
    shop = {"old_images": {"w1": ["a"]}, "registry_hosts": ["m1"]}
    plays = with_summaries(shop, {**shop, "old_images": {"w1": ["b"]}})
    assert plays.clean_ups == {
        "w1": {"images": ["a", "b"], "has_registry": False},
        "m1": {"images": [], "has_registry": True},
    }
    assert plays.clean_up_hosts == ["w1", "m1"]


@pytest.mark.parametrize("play", LATER_PLAYS)
@pytest.mark.parametrize(
    "plays",
    [with_summaries({}, {}), ReleasePlays(SEVERAL, {}), ReleasePlays(NODES, {"m1": {}, "w1": {}})],
    ids=["no work", "a syntax check", "no preflight"],
)
def test_a_play_without_work_has_no_host(plays, play):
    assert getattr(plays, play) == NO_HOST
