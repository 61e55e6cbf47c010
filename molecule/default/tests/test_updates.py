"""A part of what the scenario `rollout` goes through: the lint, a good release, a broken one that
goes back. After test_site.py, which looks at the first release."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.machines.cluster import cluster
from tests.machines.rollouts import Sources, images, roll, versions

pytestmark = pytest.mark.machines


@pytest.fixture(scope="module")
def sources(tmp_path_factory: pytest.TempPathFactory) -> Sources:
    made = Sources(tmp_path_factory.mktemp("sources"))
    made.restore()
    return made


def test_lint_finds_nothing() -> None:
    run = cluster().playbook("playbooks/lint.yml")
    assert run.code == 0, run.output
    assert "no errors, 0 warnings" in run.text


def test_a_good_release(tmp_path: Path, sources: Sources) -> None:
    rollout = roll(tmp_path, sources, "rolling_update.yml", "tag=2.0")
    assert rollout.run.code == 0, rollout.run.output
    assert (rollout.run.release["tag"], rollout.run.release["verdict"]) == ("2.0", "converged")
    assert rollout.run.lost == 0, rollout.report["failures"]
    assert versions() == {"2.0"}


def test_a_broken_release(tmp_path: Path, sources: Sources) -> None:
    before = images()
    sources.at_start("raise SystemExit('the table is missing')")
    rollout = roll(tmp_path, sources, "rolling_update.yml", "tag=3.0", "services=frontend")
    assert rollout.run.code != 0, rollout.run.output
    assert rollout.run.verdicts["frontend"] == "rolled_back"
    assert rollout.run.rolled_back, rollout.run.output
    assert "the table is missing" in rollout.run.text
    assert rollout.failed == 0, rollout.report["failures"]
    assert images() == before
    assert versions() == {"2.0"}
