"""A site opens only once nothing is left to correct, and every run says that it is private."""

from dataclasses import replace
from types import SimpleNamespace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import private_sites
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.findings import (
    error,
    warning,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.config import RecordId
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.outcome import (
    ReleaseOutcome,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.summary import (
    release_summary,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.convergence import Verdict
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release import opening
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.plays import (
    NO_HOST,
    ReleasePlays,
)

DEBUG = error("https://shop/", "it shows a debug page", "Turn it off.", "route-response")
FORM = warning("https://shop/", "its login is refused", "Trust the edge.", "route-browser")
SECRETS = warning(".env", "anybody knows TOKEN", "Set it.", "secret-known")
OTHER = warning("web", "it has no limit", "Set one.", "no-limits")
GOOD = ReleaseOutcome("shop", "1", Verdict.CONVERGED, True, RecordId(1), routes=[{}])


def stack(*remarks, ignore=()):
    return SimpleNamespace(
        name="shop", lint={"ignore": ignore}, remarks=[one.to_json() for one in remarks]
    )


@pytest.mark.parametrize(
    ("shop", "seen", "skipped", "listed"),
    [
        (stack(OTHER), [], [], []),
        (stack(SECRETS, OTHER), [DEBUG, FORM], [], [DEBUG, FORM, SECRETS]),
        (stack(SECRETS), [DEBUG, FORM], ["route-browser", "route-response"], [DEBUG, SECRETS]),
        (stack(SECRETS, ignore={"secret-known": "a demo"}), [FORM], ["route-browser"], []),
    ],
)
def test_one_list_has_all_that_keeps_a_site_private(shop, seen, skipped, listed):
    lines = opening.obstacles(shop, seen, skipped)
    assert [line for line in lines if line.startswith("- ")] == [f"- {one}" for one in listed]
    assert bool(lines) == bool(listed)


@pytest.mark.parametrize(
    ("shop", "changes", "expected"),
    [
        (stack(OTHER), {}, True),
        (stack(SECRETS), {}, False),
        (stack(), {"remarks": ["its login is refused"]}, False),
        (stack(), {"deployed": False}, False),
        (stack(), {"routes": []}, False),
    ],
)
def test_only_a_clean_release_offers_to_open(shop, changes, expected):
    assert opening.is_clean(shop, replace(GOOD, **changes)) is expected


@pytest.mark.parametrize(
    ("in_terminal", "sites", "hosts"),
    [
        (True, {"shop": False}, "swarm_primary"),
        (False, {"shop": True}, NO_HOST),
        (True, {}, NO_HOST),
    ],
)
def test_only_a_terminal_gets_the_link(in_terminal, sites, hosts):
    hostvars = {"m1": {"release_summary": {"private_sites": sites}}}
    plays = ReleasePlays({"swarm_primary": ["m1"]}, hostvars, in_terminal=in_terminal)
    assert plays.link_hosts == hosts


@pytest.mark.parametrize(
    ("is_private", "was_private", "is_marked", "expected"),
    [
        (True, False, True, "playbooks/open.yml -e stack=shop"),
        (True, True, False, "playbooks/open.yml -e stack=shop"),
        (False, False, True, "stays open"),
        (False, True, True, "stack shop, release 1"),
        (False, False, False, "stack shop, release 1"),
    ],
)
def test_the_summary_ends_with_the_state_of_the_site(is_private, was_private, is_marked, expected):
    result = {"verdict": "converged", "services": {}, "private": is_private}
    running = {"running": {"web": {"private": was_private}}}
    files = {"private": is_marked, "routes": {"web": {}}, "files": ["compose.yml"]}
    lines = release_summary(result, "shop", "1", False, running, {}, [], 0, {}, files=files)
    assert expected in lines[-1]


def test_the_doctor_names_each_private_site_once():
    stacks = {"shop": {"services": {"web": {"private": True}}}, "blog": {"services": {"web": {}}}}
    (finding,) = private_sites.findings([{"stacks": stacks}, {"stacks": stacks}, {}])
    assert finding.where == "stack shop"
    assert "playbooks/open.yml -e stack=shop" in finding.problem
