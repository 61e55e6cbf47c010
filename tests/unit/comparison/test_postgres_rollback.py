"""A rollback of the stack postgres neither ends its backups nor shortens their retention."""

from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.comparison import (
    cluster as comparison,
)
from tests.unit.comparison import rehearsed_swarm as releases

pytestmark = [
    pytest.mark.skipif(not releases.DOCKER, reason="Docker's client is not installed."),
    pytest.mark.waits,
]
S3 = "s3://s3.example.org/backups"


def postgres(repository, days, drill_days):
    files = ["docker-stack.yml"] + ["repository-path.yml"] * repository.startswith("/")
    env = {"REPOSITORY": repository, "KEEP_DAYS": days, "DRILL_DAYS": drill_days}
    return releases.Stack(Path("stacks/postgres"), {"files": files}, env)


@pytest.mark.parametrize(
    ("earlier", "current", "expected"),
    [
        pytest.param(("", "7"), ("/mnt", "30"), ("/mnt", "30"), id="turned on since"),
        pytest.param(("/mnt", "30"), (S3, "7"), (S3, "30"), id="moved since"),
        pytest.param((S3, "7"), ("", "7"), (S3, "7"), id="turned off since"),
    ],
)
def test_a_rollback_keeps_the_backups(earlier, current, expected):
    swarm = releases.deployed(postgres(*earlier, drill_days="1"))
    swarm.release(postgres(*current, drill_days="2"))
    read = comparison.read(swarm, {"stack": "postgres", "release": 1})
    member = read["redeployable"]["services"]["member"]
    values = [member["environment"][name] for name in ("REPOSITORY", "KEEP_DAYS", "DRILL_DAYS")]
    assert values == [*expected, "1"]
    assert ("/mnt" in [one.get("source") for one in member["volumes"]]) == ("/mnt" in expected)
