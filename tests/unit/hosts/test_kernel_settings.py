"""The module kernel_settings, with a setting that no kernel has."""

import json

import pytest

from tests.unit.function_stand_ins import START
from tests.unit.mock_engine import task_of
from tests.unit.stand_ins import PROJECT, Stage


@pytest.mark.extended
def test_an_unavailable_kernel_setting_is_skipped_and_reported(tmp_path):
    file, results = tmp_path / "sysctl.conf", tmp_path / "results.json"
    text = (PROJECT / "plugins/modules/_kernel_settings.py").read_text()
    assert START in text
    modules = {"_kernel_settings": text.replace(START, f"SYSCTL_FILE = {str(file)!r}\n{START}")}
    task = task_of("_kernel_settings", "apply", {"settings": {"net.no_such.key": 1}})
    keep = {"content": "{{ [first, second] | to_json }}", "dest": str(results), "mode": "0600"}
    tasks = [task | {"register": "first"}, task | {"register": "second"}, {"copy": keep}]
    stage = Stage(tmp_path, {}, modules)
    done = stage.play([{"hosts": "m1", "gather_facts": False, "tasks": tasks}])
    assert done.code == 0, done.output
    first, second = json.loads(results.read_text())
    assert (first["changed"], second["changed"]) == (True, False)
    assert list(first["unavailable"]) == ["net.no_such.key"]
    assert [line for line in file.read_text().splitlines() if not line.startswith("#")] == []
