"""Results files of background jobs. test_wiring.py collects one that Ansible wrote."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.async_job import collect

FILES = {
    "ended": ('{"peers": {}, "invocation": {}}', {"peers"}),
    "failed": ('{"failed": true, "rc": 1}', {"failed", "rc"}),
    "still running": ('{"started": true, "finished": false}', {"failed", "msg"}),
    "half written": ('{"pee', {"failed", "msg"}),
    "missing": (None, {"failed", "msg"}),
}


@pytest.mark.parametrize(("content", "keys"), FILES.values(), ids=FILES)
def test_only_an_ended_job_has_a_result(tmp_path, content, keys):
    file = tmp_path / "job"
    if content:
        file.write_text(content)
    assert set(collect(file, 0)) == keys
    assert not file.exists()
