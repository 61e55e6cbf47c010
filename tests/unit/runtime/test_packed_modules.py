"""The modules that one run has packed, in the next run."""

from tests.unit.stand_ins import OURS, Stage

MODULE = """
from ansible.module_utils.basic import AnsibleModule

AnsibleModule({}).exit_json(edition="%s")
"""
LISTING = """
from pathlib import Path

from ansible import constants
from ansible.plugins.action import ActionBase


class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        files = Path(constants.DEFAULT_LOCAL_TMP).glob("ansiballz_cache/*")
        self._display.display(f"packed: {[file.name for file in files]}")
        return {}
"""


def test_a_module_is_packed_once_and_again_after_an_edit(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    stage = Stage(tmp_path / "stage", {}, {"_release_step": MODULE % "first"})
    (stage.swarm / "plugins/action/_release_step.py").unlink()
    (stage.swarm / "plugins/action/packed.py").write_text(LISTING)
    tasks = [
        {f"{OURS}.packed": None},
        {f"{OURS}._release_step": None, "register": "step"},
        {f"{OURS}.say": {"lines": "edition: {{ step.edition }}"}},
    ]
    plays = [
        {"hosts": f"{{{{ lookup('{OURS}._judged_on') }}}}", "gather_facts": False},
        {"hosts": "managers", "gather_facts": False, "tasks": tasks},
    ]

    def run():
        done = stage.play(plays)
        assert done.code == 0, done.output
        return "packed: []" not in done.output, done.output.partition("edition: ")[2].split()[0]

    assert run() == (False, "first")
    assert run() == (True, "first")
    (stage.swarm / "plugins/modules/_release_step.py").write_text(MODULE % "later")
    assert run() == (False, "later")
