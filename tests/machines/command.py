"""Run the command monsterstack in a project's folder, as its user does."""

import json
import os
import sys
import time
from pathlib import Path

from tests.machines.cluster import ARTIFACTS, PROJECT, Run, cluster, run_here

# Projects stay here after a run, so that commands can be typed in them.
KEPT = Path(os.environ.get("XDG_CACHE_HOME", Path.home() / ".cache")) / "monsterstack-tests"


def monsterstack(folder, *words, version=PROJECT, env=()):
    """Return the exit code, output and result.json. `version` is the checkout whose command runs.

    The output also goes to artifacts/LAB-commands.log.
    """
    variables = {k: text for k, text in os.environ.items() if not k.startswith("ANSIBLE_")}
    variables |= {"PYTHONPATH": f"{version}/cli:{version}/collections", "NO_COLOR": "1"}
    variables |= dict(env)
    for stale in folder.glob("artifacts/*/result.json"):
        stale.unlink()
    began = time.monotonic()
    done = run_here([sys.executable, "-m", "monsterstack", *words], folder, variables, 2400)
    seconds = round(time.monotonic() - began, 1)
    ARTIFACTS.mkdir(parents=True, exist_ok=True)
    with (ARTIFACTS / f"{cluster().machines.name}-commands.log").open("a") as log:
        log.write(f"{folder.name}$ monsterstack {' '.join(words)}\n{done.stdout}")
        log.write(f"[exit code {done.returncode}, {seconds} s]\n\n")
    results = [json.loads(file.read_text()) for file in folder.glob("artifacts/*/result.json")]
    return Run(done.returncode, done.stdout, seconds, results[0] if results else {})
