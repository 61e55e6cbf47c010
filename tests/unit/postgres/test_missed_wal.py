"""The restore_command of PostgreSQL's replicas."""

import os
import subprocess
from pathlib import Path

import pytest

SCRIPT = Path(__file__).resolve().parents[3] / "stacks/postgres/image/fetch-missed-wal"


@pytest.mark.parametrize(
    ("name", "oldest", "is_fetched"),
    [
        ("0000000A00000000000000FF", "0000000100000000", True),
        ("000000010000000100000000", "0000000100000000", False),
        ("00000002.history", "0000000100000000", False),
        ("000000010000000000000001", "", False),
        ("000000010000000000000001", None, False),
    ],
)
def test_only_a_segment_that_the_primary_lacks_is_fetched(tmp_path, name, oldest, is_fetched):
    if oldest is not None:
        (tmp_path / "oldest").write_text(oldest)
    (tmp_path / "pgbackrest").write_text('#!/bin/sh\ntouch "$4"')
    (tmp_path / "pgbackrest").chmod(0o755)
    path = {"PATH": f"{tmp_path}:{os.environ['PATH']}"}
    code = subprocess.call(["sh", SCRIPT, "oldest", name, "fetched"], cwd=tmp_path, env=path)
    assert (code, (tmp_path / "fetched").exists()) == (0 if is_fetched else 1, is_fetched)
