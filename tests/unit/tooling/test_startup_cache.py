"""The cache in tests/startup works with Ansible, and never hides an edit from a test."""

import marshal
import subprocess
import sys

import pytest

from tests.unit.playing import PROJECT, ansible_playbook

PROGRAM = """
import sys
import yaml

value, filename = sys.argv[1:]
exec(compile(f"def read(): return {value}", filename, "exec", dont_inherit=True))
document = yaml.load(f"key: {value} " + "#" * 60_000, yaml.CSafeLoader)
print(read(), document["key"], read.__code__.co_filename)
"""


def test_entries_depend_on_the_content_and_not_on_the_path(tmp_path, monkeypatch):
    cache, program = tmp_path / "cache", tmp_path / "ansible-playbook"
    cache.mkdir()
    program.write_text(PROGRAM)
    monkeypatch.setenv("STARTUP_CACHE", str(cache))
    monkeypatch.setenv("PYTHONPATH", str(PROJECT / "tests/startup"))

    def run(value, filename):
        output = subprocess.check_output([sys.executable, program, value, filename], text=True)
        assert output.split() == [value, value, filename]
        return {entry: entry.stat().st_ino for entry in cache.iterdir()}

    entries = run("1", "first.py")
    assert len(entries) == 2
    assert run("1", "moved.py") == entries
    assert len(run("2", "first.py")) == 4
    for entry in entries:
        entry.write_bytes(entry.read_bytes()[:5])
    run("1", "first.py")


@pytest.mark.extended
def test_ansibles_large_files_and_dataclasses_are_cached(tmp_path, monkeypatch):
    monkeypatch.setenv("STARTUP_CACHE", str(tmp_path))
    monkeypatch.setenv("PYTHONPATH", str(PROJECT / "tests/startup"))
    done = ansible_playbook("-i", "inventory/example", "--syntax-check", "playbooks/status.yml")
    assert done.returncode == 0, done.stdout
    entries = [marshal.loads(entry.read_bytes()) for entry in tmp_path.iterdir()]
    keys = {key for entry in entries if isinstance(entry, dict) for key in entry}
    assert {"ANSIBLE_HOME", "plugin_routing"} <= keys  # the settings, and the built-in redirects
    assert any("__create_fn__" in getattr(entry, "co_names", ()) for entry in entries)
