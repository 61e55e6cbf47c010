"""Status and the doctor report a listed stack that is not deployed."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import (
    doctor,
    status_page,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.doctor_case import Case
from ansible_collections.monsterstack.swarm.tests.unit import status_sample


@pytest.mark.parametrize(
    ("listed", "level"), [([], "good"), (["shop"], "good"), (["shop", "blog"], "warn")]
)
def test_status_is_healthy_only_with_every_listed_stack(listed, level):
    view = status_page.make_view(status_sample.well(), "m1", status_sample.NOW, listed=listed)
    assert view["level"] == level


@pytest.mark.parametrize(
    ("statuses", "missing"), [({"m1": status_sample.well()}, ["stack blog"]), ({}, [])]
)
def test_the_doctor_names_a_missing_stack_if_a_manager_responds(statuses, missing):
    case = Case([], {}, statuses, status_sample.NOW, stacks=["shop", "blog"])
    found = doctor.diagnose(case)
    assert [one.where for one in found if one.rule == "stack-missing"] == missing
