"""The end of PostgreSQL's archive_command, which runs after pgBackRest has failed."""

import subprocess
from pathlib import Path

import pytest

SCRIPT = Path(__file__).resolve().parents[3] / "stacks/postgres/image/accept-superseded-wal"
SEGMENT = "000000090000000000000021"


@pytest.mark.parametrize(
    ("code", "name", "timelines", "expected"),
    [
        pytest.param(45, SEGMENT, [9, 10], 0, id="ended timeline"),
        pytest.param(45, SEGMENT, [8, 9], 45, id="current timeline"),
        pytest.param(45, "000000010000000000000021", [], 45, id="first timeline"),
        pytest.param(45, "00000009.history", [9, 10], 45, id="history"),
        pytest.param(49, SEGMENT, [9, 10], 49, id="unreachable repository"),
    ],
)
def test_only_a_duplicate_of_an_ended_timeline_counts_as_archived(
    tmp_path, code, name, timelines, expected
):
    for timeline in timelines:
        (tmp_path / f"{timeline:08X}.history").touch()
    assert subprocess.call(["sh", SCRIPT, str(code), tmp_path / name]) == expected
