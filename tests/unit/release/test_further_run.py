"""A further run gets the options and the passwords of the run that starts it."""

import json
import os
import shutil
import subprocess

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret

from tests.unit.stand_ins import OURS, Stage

SSH, SUDO, VAULT = " ssh's pässword ", "-sudo {{ password }}", "vault password"
# It notes what a run has, and starts the next one.
ACTION = """
import json
import os
import sys
from pathlib import Path

from ansible.plugins.action import ActionBase

from ..plugin_utils import _compat
from ..plugin_utils.release import further_run


class ActionModule(ActionBase):
    _requires_connection = False

    def run(self, tmp=None, task_vars=None):
        depth, passwords = int(task_vars.get("depth", 0)), _compat.run_passwords()
        seen = {
            "passwords": [passwords["ssh"], passwords["become"]],
            "secret": str(task_vars["secret"]),
            "argv": sys.argv,
            "environment": dict(os.environ),
        }
        Path(f"seen-{depth}").write_text(json.dumps(seen))
        is_good = depth == task_vars["deepest"] or further_run.FurtherRun(
            "inner", None, {"depth": depth + 1}
        ).succeeds(self._display.display)
        return {"failed": not is_good}
"""


@pytest.mark.parametrize(
    ("options", "typed", "passwords", "deepest"),
    [
        pytest.param(["-kK", "-J"], [SSH, SUDO, VAULT], [SSH, SUDO], 2, id="prompts"),
        pytest.param(
            ["--become-password-file=-", "--vault-id=default@/dev/fd/{pipe}"],
            [SUDO],
            [None, SUDO],
            1,
            id="pipes",
            marks=pytest.mark.extended,
        ),
    ],
)
def test_each_password_is_read_once_and_shown_nowhere(tmp_path, options, typed, passwords, deepest):
    stage = Stage(tmp_path, {})
    (stage.swarm / "plugins/action/nest.py").write_text(ACTION)
    play = {"hosts": "m1", "gather_facts": False, "tasks": [{f"{OURS}.nest": {}}]}
    (stage.swarm / "playbooks/inner.yml").write_text(json.dumps([play]))
    own = {"ansible_connection": "local", "ansible_become_password": "only for m1"}
    stage.inventory.write_text(json.dumps({"all": {"hosts": {"m1": {**own, "deepest": deepest}}}}))
    vault = VaultLib().encrypt("secret: opened", VaultSecret(VAULT.encode()))
    (tmp_path / "vault.yml").write_bytes(vault)
    reader, writer = os.pipe()
    os.write(writer, VAULT.encode())
    os.close(writer)
    options = [option.format(pipe=reader) for option in options]
    options += ["-i", str(stage.inventory), "-e", "@vault.yml"]
    program = shutil.which("ansible-playbook")

    done = subprocess.run(
        [program, f"{OURS}.inner", *options],
        cwd=tmp_path,
        env=os.environ | {"ANSIBLE_COLLECTIONS_PATH": str(stage.collections)},
        input="\n".join([*typed, ""]),
        start_new_session=True,  # without a terminal, a prompt reads the input
        pass_fds=[reader],
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )
    os.close(reader)

    assert done.returncode == 0, done.stdout + done.stderr
    for depth in range(deepest + 1):
        seen = json.loads((tmp_path / f"seen-{depth}").read_text())
        assert (seen["passwords"], seen["secret"]) == (passwords, "opened")
        assert seen["argv"][: len(options) + 2] == [program, f"{OURS}.inner", *options]
        shown = "".join([*seen["argv"], *seen["environment"].values(), done.stdout, done.stderr])
        assert not [text for text in (SSH, SUDO, VAULT) if text in shown]
