"""The bundled dashboards, and the job that validates everybody's."""

import json
import runpy
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from tests.machines.dashboards import STACK, queries


def test_the_files_are_what_the_sdk_builds():
    """After a change: python stacks/monitoring/build_dashboards.py"""
    built = runpy.run_path(str(STACK / "build_dashboards.py"))["files"]()
    assert built == {
        str(path.relative_to(STACK)): path.read_text() for path in STACK.glob("*/*.json")
    }


def test_prometheus_parses_every_query(tmp_path):
    rules = [{"record": f"q{n}", "expr": query} for n, (_, query) in enumerate(queries("a", "b"))]
    assert len(rules) > 60
    (tmp_path / "q.yml").write_text(yaml.safe_dump({"groups": [{"name": "q", "rules": rules}]}))
    subprocess.run(["promtool", "check", "rules", tmp_path / "q.yml"], check=True)


def check(folder: Path, text: str):
    shutil.copytree(STACK / "dashboards", folder / "Swarm")
    (folder / "Custom").mkdir()
    (folder / "Custom/mine.json").write_text(text)
    command = [sys.executable, STACK / "check_dashboards.py", folder]
    return subprocess.run(command, capture_output=True, text=True, check=False)


def test_a_dashboard_may_have_a_bundled_title_and_no_uid(tmp_path):
    assert check(tmp_path, '{"title": "Cluster", "uid": null}').returncode == 0


BAD = {
    "no JSON": '{"title": "a",}',
    "a list": "[]",
    "wrapped": '{"dashboard": {"title": "a"}}',
    "uid taken": '{"title": "a", "uid": "swarm-node"}',
    "uid too long": json.dumps({"title": "a", "uid": "u" * 41}),
    "panels": '{"title": "a", "panels": {}}',
    "exported for sharing": '{"title": "a", "__inputs": [{"name": "DS"}], "x": "${DS}"}',
}


@pytest.mark.parametrize("text", BAD.values(), ids=BAD)
def test_a_bad_dashboard_is_rejected_with_its_file(tmp_path, text):
    done = check(tmp_path, text)
    assert done.returncode == 1
    assert [line.partition(":")[0] for line in done.stderr.splitlines()] == ["Custom/mine.json"]
