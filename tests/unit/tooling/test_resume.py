"""bin/test resumes only after what `all` has passed on the same sources."""

import subprocess

import pytest

from tests.unit.playing import PROJECT

SCRIPT = """
set -euo pipefail
source "$0/bin/lib.sh"; source "$0/bin/results.sh"
git init -q; echo results.tsv >.gitignore; echo 1 >file; git add .
commit() { git -c user.name=test -c user.email=test@example.com commit -qm a --allow-empty; }
commit; ARTIFACTS=. RUN=all RESUME=1; begin_results
eval "$1"
begin_results
if has_passed unit >/dev/null; then echo skips; else echo runs; fi
"""


@pytest.mark.parametrize(
    ("before", "expected"),
    [
        ("record unit 0 5", "skips"),
        ("record unit 1 5; record unit 0 5", "skips"),
        ("record unit 0 5; record unit 1 5", "runs"),
        ("record unit 77 5; record sanity 0 5", "runs"),
        ("RUN=fast record unit 0 5", "runs"),
        ("record unit 0 5; RESUME=", "runs"),
        ("record unit 0 5; commit", "runs"),
        ("record unit 0 5; echo 2 >file", "runs"),
        ("record unit 0 5; echo 2 >new", "runs"),
    ],
)
def test_a_step_is_skipped_only_if_it_passed_on_the_same_sources(tmp_path, before, expected):
    done = subprocess.run(
        ["bash", "-c", SCRIPT, PROJECT, before],
        cwd=tmp_path,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.stdout.strip() == expected, done.stderr
