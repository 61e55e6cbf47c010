"""The README's demo works as typed: in a new clone, with an empty cache and a new user's PATH."""

import json
import os
import re
import shutil
import subprocess
import time
from pathlib import Path

import pytest

from tests.machines.cluster import ARTIFACTS, PROJECT

pytestmark = pytest.mark.machines


def demo_commands(readme):
    (block,) = re.findall(r"(?s)```sh\n(bin/demo\b.*?)```", readme)
    return [line.partition("#")[0].strip() for line in block.splitlines()]


def test_the_demo_and_molecule_pass_as_the_readme_types_them(tmp_path):
    assert not Path("/run/monsterstack-lab/lab").exists(), "a demo runs: bin/demo down"
    clone, cache = tmp_path / "clone", tmp_path / "cache"
    subprocess.run(["git", "-c", "safe.directory=*", "clone", "-q", PROJECT, clone], check=True)
    ours = ("ANSIBLE_", "MONSTERSTACK_", "PYTEST_", "PYTHONPATH", "VIRTUAL_ENV")
    variables = {name: value for name, value in os.environ.items() if not name.startswith(ours)}
    variables |= {"PATH": os.environ["SYSTEM_PATH"], "MONSTERSTACK_CACHE": str(cache)}
    commands = demo_commands((clone / "README.md").read_text())
    assert {"ansible-playbook site.yml", "molecule test"} <= set(commands)
    log = ARTIFACTS / "readme-commands.log"
    log.write_text("")

    def type_command(command):
        began = time.monotonic()
        with log.open("a", buffering=1) as output:
            output.write(f"$ {command}\n")
            streams = {"stdin": subprocess.DEVNULL, "stdout": output, "stderr": output}
            shell = ["bash", "-c", command]
            code = subprocess.call(shell, cwd=clone, env=variables, timeout=3600, **streams)
            output.write(f"# {command}: exit code {code} after {time.monotonic() - began:.0f} s\n")
        return code

    def result(playbook):
        return json.loads((clone / "artifacts" / playbook / "result.json").read_text())

    try:
        for command in commands:
            assert type_command(command) == 0, f"{command}: see {log}"
            if "site.yml" in command:
                assert result("site")["changed"] is False
            if "rolling_update.yml" in command:
                (release,) = result("rolling_update")["releases"]
                assert (release["tag"], release["verdict"]) == ("2.0", "converged")
    finally:
        type_command("bin/lab -i molecule/default/inventory down; bin/demo down")
        shutil.rmtree(cache, ignore_errors=True)
