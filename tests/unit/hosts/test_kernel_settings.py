"""The module kernel_settings, with a setting that no kernel has."""

import json

import pytest

from tests.unit.stand_ins import OURS, Stage


@pytest.mark.extended
def test_an_unavailable_kernel_setting_is_skipped_and_reported(tmp_path):
    file, results = tmp_path / "sysctl.conf", tmp_path / "results.json"
    task = {f"{OURS}._kernel_settings": {"settings": {"net.no_such.key": 1}, "path": str(file)}}
    keep = {"content": "{{ [first, second] | to_json }}", "dest": str(results), "mode": "0600"}
    tasks = [task | {"register": "first"}, task | {"register": "second"}, {"copy": keep}]
    done = Stage(tmp_path, {}).play([{"hosts": "m1", "gather_facts": False, "tasks": tasks}])
    assert done.code == 0, done.output
    first, second = json.loads(results.read_text())
    assert (first["changed"], second["changed"]) == (True, False)
    assert list(first["unavailable"]) == ["net.no_such.key"]
    assert [line for line in file.read_text().splitlines() if not line.startswith("#")] == []
