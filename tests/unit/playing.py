"""ansible-playbook as a user calls it in the checkout, for tests without machines."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest

PROJECT = Path(__file__).resolve().parents[2]
CONCISE = "monsterstack.swarm.concise"
needs_client = pytest.mark.skipif(
    not shutil.which("docker"), reason="there is no Docker client here that could be asked"
)


def ansible_playbook(
    *words: str | Path, timeout: float = 60, cwd: Path = PROJECT, callback: str = "default"
) -> subprocess.CompletedProcess[str]:
    """Its end and all that it printed (`stdout`), without colours; by default with every task."""
    # The inventories name hosts that do not exist: no packet is to leave for them.
    alone = {"ANSIBLE_SSH_EXTRA_ARGS": "-o ProxyCommand=false", "NO_COLOR": "1"}
    alone["ANSIBLE_STDOUT_CALLBACK"] = callback
    alone["ANSIBLE_ACTION_PLUGINS"] = str(PROJECT / "tests/unit/action_plugins")
    return subprocess.run(
        ["ansible-playbook", *map(str, words)],
        cwd=cwd,
        env={**os.environ, "ANSIBLE_CONFIG": str(PROJECT / "ansible.cfg"), **alone},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=timeout,
        check=False,
    )
