"""The bytecode cache saves the compilation, and never changes which code runs."""

import os
import sys
from importlib.util import module_from_spec

import pytest

from ansible_collections.monsterstack.swarm.plugins.plugin_utils import bytecode


@pytest.fixture
def load(tmp_path, monkeypatch):
    monkeypatch.setattr(sys, "dont_write_bytecode", False)

    def imported(value):
        file = tmp_path / "sample.py"
        file.write_text(f"VALUE = {value}")
        os.utime(file, (1, 1))
        finder = bytecode.Finder(tmp_path / "cache")
        spec = finder.find_spec(f"{bytecode.LIBRARY[0]}sample", [str(tmp_path)])
        module = module_from_spec(spec)
        spec.loader.exec_module(module)
        return module.VALUE

    return imported


def test_a_second_import_does_not_compile(load, monkeypatch, tmp_path):
    load(1)
    monkeypatch.setattr(bytecode, "compile", None, raising=False)
    assert load(1) == 1
    assert sorted(os.listdir(tmp_path)) == ["cache", "sample.py"]


def test_an_edit_with_the_same_size_and_time_replaces_the_entry(load, tmp_path):
    assert (load(1), load(2)) == (1, 2)
    assert len(os.listdir(tmp_path / "cache")) == 1


def test_a_truncated_entry_is_ignored(load, tmp_path):
    load(1)
    (entry,) = (tmp_path / "cache").iterdir()
    entry.write_bytes(entry.read_bytes()[:-9])
    assert load(1) == 1


def test_imports_work_without_a_writable_cache(load, tmp_path):
    (tmp_path / "cache").touch()
    assert load(1) == 1


def test_other_code_is_left_to_the_next_finder(tmp_path):
    (tmp_path / "sample.py").touch()
    name = "ansible_collections.community.docker.plugins.module_utils.sample"
    assert bytecode.Finder(tmp_path).find_spec(name, [str(tmp_path)]) is None
