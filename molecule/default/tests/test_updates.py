"""MonsterStack's lint, a good release, and a broken one that is rolled back."""

import json
import time
from pathlib import Path

import pytest

from tests.machines.cluster import cluster
from tests.machines.rollouts import Sources, images, roll, versions

pytestmark = pytest.mark.machines


@pytest.fixture
def sources(tmp_path: Path) -> Sources:
    made = Sources(tmp_path / "sources")
    made.restore()
    return made


def new_tag() -> str:
    """A tag is built only once."""
    return f"2.{time.time_ns() // 10**6}"


@pytest.mark.read_only
def test_lint_finds_nothing(tmp_path: Path) -> None:
    run = cluster().playbook("playbooks/lint.yml", "-e", f"report={tmp_path / 'lint.json'}")
    assert run.code == 0, run.output
    findings = json.loads((tmp_path / "lint.json").read_text())["findings"]
    assert [one for one in findings if one["severity"] != "notice"] == []


def test_a_good_release(tmp_path: Path, sources: Sources) -> None:
    tag = new_tag()
    rollout = roll(tmp_path, sources, "rolling_update.yml", f"tag={tag}")
    assert rollout.run.code == 0, rollout.run.output
    assert (rollout.run.release["tag"], rollout.run.release["verdict"]) == (tag, "converged")
    assert rollout.run.lost == 0, rollout.report["failures"]
    assert "container_data" not in rollout.run.result
    # Only a release of images and values leaves its plan to result.json.
    assert "frontend: changed" in rollout.run.details, rollout.run.output
    assert versions() == {tag}
    for name in ("frontend", "imagebackend"):
        tasks = cluster().tasks(f"monsterstack_{name}")
        assert {cluster().node(task["Node"]).zone for task in tasks} == {"a", "b"}, name


def test_a_broken_release(tmp_path: Path, sources: Sources) -> None:
    before, answering = images(), versions()
    sources.at_start("raise SystemExit('the table is missing')")
    rollout = roll(tmp_path, sources, "rolling_update.yml", f"tag={new_tag()}", "services=frontend")
    assert rollout.run.code != 0, rollout.run.output
    assert rollout.run.verdicts["frontend"] == "rolled_back"
    assert rollout.run.rolled_back, rollout.run.output
    assert "the table is missing" in rollout.run.output
    assert rollout.run.lost == 0, rollout.report["failures"]
    assert images() == before
    assert versions() == answering
