"""Run the manual's commands for a colleague who joins or leaves. The suite pipeline does so too."""

import os
import re
import shlex
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
_SECTION = (ROOT / "docs/credentials.md").read_text().split("\n## Work in a team\n")[1]
ADD_KEY, CLONE, REMOVE_KEY, NEW_PASSWORD, NEW_SECRET, NEW_CREDENTIALS = (
    re.findall(r"(?m)^\$ (.*)", block)
    for block in re.findall(r"(?s)```console\n(.*?)```", _SECTION.partition("\n## ")[0])
)


def follow(commands, folder, typed="", env=(), **placeholders):
    """Run the commands in one shell, and return their output. `typed` is its standard input."""
    script = "\n".join(commands)
    for name, value in placeholders.items():
        script = script.replace(name, shlex.quote(str(value)))
    program = f'monsterstack() {{ {shlex.quote(sys.executable)} -P -m monsterstack "$@"; }}'
    variables = {k: text for k, text in os.environ.items() if not k.startswith("ANSIBLE_")}
    variables["PYTHONPATH"] = f"{ROOT}/cli:{ROOT}/collections"
    variables["PATH"] = f"{Path(sys.executable).parent}:{variables['PATH']}"
    done = subprocess.run(
        ["bash", "-e", "-o", "pipefail", "-c", f"{program}\n{script}"],
        cwd=folder,
        env=variables | dict(env),
        input=typed,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=2400,
        check=False,
    )
    assert done.returncode == 0, done.stdout
    return done.stdout
