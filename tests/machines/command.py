"""Run the command monsterstack in a project's folder, as its user does."""

import json
import os
import signal
import subprocess
import sys
import time
from collections.abc import Mapping
from contextlib import contextmanager
from pathlib import Path

from tests.machines.cluster import ARTIFACTS, PROJECT, Run, cluster, run_here

# Projects stay here after a run, so that commands can be typed in them.
KEPT = Path(os.environ.get("XDG_CACHE_HOME", Path.home() / ".cache")) / "monsterstack-tests"
NEW_SITE = ("init", "add", "add-staging")


def _environment(version):
    variables = {k: text for k, text in os.environ.items() if not k.startswith("ANSIBLE_")}
    return variables | {"PYTHONPATH": f"{version}/cli:{version}/collections", "NO_COLOR": "1"}


@contextmanager
def started(folder, *words, log=None):
    """Yield the running command. At the end it gets Ctrl-C, unless it has ended.

    Its output is appended to the file `log`, by default that of all commands.
    """
    command = [sys.executable, "-m", "monsterstack", *words]
    with (
        (log or _log()).open("a") as output,
        subprocess.Popen(
            command,
            cwd=folder,
            env=_environment(PROJECT),
            stdin=subprocess.DEVNULL,  # a test's ssh would make a shared one non-blocking
            stdout=output,
            stderr=output,
            start_new_session=True,
        ) as process,
    ):
        try:
            yield process
        finally:
            if process.poll() is None:
                os.killpg(process.pid, signal.SIGINT)


def _log():
    ARTIFACTS.mkdir(parents=True, exist_ok=True)
    return ARTIFACTS / f"{cluster().machines.name}-commands.log"


def monsterstack(
    folder: Path,
    *words: str,
    version: Path = PROJECT,
    env: Mapping[str, str] | None = None,
    public: bool = True,
    typed: str | None = None,
) -> Run:
    """Return the exit code, output and result.json. `version` is the checkout whose command runs.

    The output also goes to artifacts/LAB-commands.log. Most tests request their sites as strangers,
    so a new site gets --public. The released versions have no private sites. `typed` answers
    prompts for passwords.
    """
    if public and version == PROJECT and words[0] in NEW_SITE:
        words = (*words, "--public")
    variables = _environment(version) | dict(env or {})
    for stale in folder.glob("artifacts/*/result.json"):
        stale.unlink()
    began = time.monotonic()
    done = run_here([sys.executable, "-m", "monsterstack", *words], folder, variables, 2400, typed)
    seconds = round(time.monotonic() - began, 1)
    with _log().open("a") as log:
        log.write(f"{folder.name}$ monsterstack {' '.join(words)}\n{done.stdout}")
        log.write(f"[exit code {done.returncode}, {seconds} s]\n\n")
    results = [json.loads(file.read_text()) for file in folder.glob("artifacts/*/result.json")]
    return Run(done.returncode, done.stdout, seconds, results[0] if results else {})


def warnings_in(output):
    """Return a run's warnings, without the true one that the lab's names are in no DNS."""
    lines = (line for line in output.splitlines() if "warning" in line.lower())
    return [line for line in lines if "is not in DNS yet" not in line]
