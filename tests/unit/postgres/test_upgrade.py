"""The stack postgres is copied only into a newer major version."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.postgres import upgrade

IMAGE = "registry.test/postgres/pgcluster:running"
NEWER = {"POSTGRES_VERSION": 18}
PLANS = {
    "newer": (NEWER, [17, 17, 0], (18, True)),
    "an image without a version": (NEWER, [0], (18, True)),
    "upgraded": ({"POSTGRES_VERSION": "18"}, [0, 18], (18, False)),
    "unchanged": ({}, [17], (17, False)),
}


@pytest.mark.parametrize(("env", "versions", "expected"), PLANS.values(), ids=PLANS)
def test_only_a_due_upgrade_builds_another_tag(env, versions, expected):
    plan = upgrade.plan(env, versions, IMAGE)
    assert (plan.version, plan.is_due) == expected
    assert (plan.tag != "running") == plan.is_due


def test_corrected_packages_get_a_new_tag_and_a_repeated_run_the_same():
    settings = (NEWER, NEWER, {**NEWER, "PACKAGES": "postgresql-18-postgis-3"})
    first, repeated, corrected = (upgrade.plan(env, [17], IMAGE).tag for env in settings)
    assert first == repeated != corrected


@pytest.mark.parametrize("env", [{}, {"POSTGRES_VERSION": 17}, {"POSTGRES_VERSION": 18.1}])
def test_an_older_or_odd_version_is_rejected(env):
    with pytest.raises(ValueError, match="the data is of 18"):
        upgrade.plan(env, [18], IMAGE)
