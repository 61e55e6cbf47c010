"""A release that has failed after its run counts as bad for every reader of its record."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import status
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import (
    history,
    listing,
    rollback,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.migration import (
    read_migrated,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.stored import VERDICT_LABEL
from ansible_collections.monsterstack.swarm.plugins.module_utils.watch import problems
from tests.specimens.files import loaded


@pytest.fixture
def swarm():
    return loaded(9, "unwatched.json")


def listed(swarm):
    records = status.summarise_releases(swarm["configs"])["shop"]
    return [line.partition(", 20")[0] for line in listing.lines(records)]


def test_the_list_has_the_late_verdict_and_marks_the_release_before(swarm):
    assert listed(swarm) == ["  2: 2, rolled_back (not watched)", "* 1: 1, converged"]


def test_an_unwatched_release_is_good_until_it_fails(swarm):
    del swarm["configs"][1]["Spec"]["Labels"][VERDICT_LABEL]
    assert listed(swarm) == ["* 2: 2, converged (not watched)", "  1: 1, converged"]
    assert not problems.of_releases(swarm["configs"]).problems


def test_a_rollback_leads_to_the_release_that_swarm_returned_to_and_is_recorded(swarm):
    records = read_migrated(swarm["configs"])
    summary = history.summary(records, history.running_state(swarm["services"], "shop"), [])
    assert rollback.target("shop", summary, "previous")["number"] == 1
    assert history.known_as(records[1], records) is None


def test_the_receivers_hear_of_it_at_once(swarm):
    found = problems.of_releases(swarm["configs"]).problems.values()
    title = "shop: release 2 (2) was not watched, and Swarm has rolled it back"
    assert [(problem.title, problem.patience) for problem in found] == [(title, 0)]
