"""The contract of plugin_utils/_compat.py with the installed ansible-core, in one real run."""

import json

import pytest

from tests.unit.stand_ins import OURS, Stage

ACTION = """
import gc
import json
from pathlib import Path

from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

from ansible_collections.monsterstack.swarm.plugins.plugin_utils import _compat


class ActionModule(ActionBase):
    _requires_connection = False

    def run(self, tmp=None, task_vars=None):
        args = self._task.args
        other = _compat.task_variables(self._task, "w1")
        queue = Display()._final_q
        _compat.prepare_for_forks()
        found = {
            "options": [_compat.cli_option(name) for name in ("check", "skip_tags", "no_such")],
            "playbooks": [Path(one).name for one in _compat.cli_option("args")],
            "extra": _compat.extra_variables(),
            "parent": Path(f"/proc/{_compat.controller_pid()}/cmdline").read_text(),
            "queued": queue is not None,
            "frozen": gc.get_freeze_count() > 0,
            "rescued": _compat.is_rescued(self._task),
            "call": dict(_compat.role_call_variables(self._task)),
            "other": [other["inventory_hostname"], other["of_play"]],
            "raw": _compat.host_variables(task_vars["hostvars"], "w1")["own"],
        }
        _compat.detach_display()
        found["detached"] = Display()._final_q is None
        Display()._final_q = queue
        Path(args["file"]).write_text(json.dumps(found))
        return {"changed": False}
"""


@pytest.fixture(name="found", scope="module")
def fixture_found(tmp_path_factory):
    folder = tmp_path_factory.mktemp("compat")
    stage = Stage(folder, {})
    (stage.swarm / "plugins/action/contract.py").write_text(ACTION)
    tasks = folder / "role/tasks/main.yml"
    tasks.parent.mkdir(parents=True)
    block, always = (
        [{f"{OURS}.contract": {"file": str(folder / name)}}] for name in ("block", "always")
    )
    rescue = [{"ansible.builtin.meta": "noop"}]
    tasks.write_text(json.dumps([{"block": block, "rescue": rescue, "always": always}]))
    call = {"ansible.builtin.include_role": {"name": str(folder / "role")}, "vars": {"given": 1}}
    play = {"hosts": "m1", "gather_facts": False, "vars": {"of_play": 2}, "tasks": [call]}
    options = ("--check", "--skip-tags", "x", "-e", '{"typed": "{{ a }}"}')
    done = stage.play([play], *options, hosts={"m1": {}, "w1": {"own": "{{ b }}"}})
    assert done.code == 0, done.output
    return {name: json.loads((folder / name).read_text()) for name in ("block", "always")}


CONTRACT = {
    "options": [True, ["x"], None],
    "playbooks": ["staged.yml"],
    "extra": {"typed": "{{ a }}"},
    "queued": True,
    "detached": True,
    "frozen": True,
    "call": {"given": 1},
    "other": ["w1", 2],
    "raw": "{{ b }}",
}


@pytest.mark.parametrize(("name", "expected"), CONTRACT.items(), ids=CONTRACT)
def test_each_compat_helper_returns_the_expected_value(found, name, expected):
    assert found["block"][name] == expected


def test_a_task_is_a_child_of_ansible_playbook(found):
    assert "ansible-playbook" in found["block"]["parent"]


def test_only_the_block_is_rescued(found):
    assert (found["block"]["rescued"], found["always"]["rescued"]) == (True, False)
