# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lint a project once `init` has written its files."""

import os
import subprocess
import sys
from pathlib import Path

from ansible import constants

from ..output.subcommands import Invocation


def offline_lint(folder: Path, stack: str) -> tuple[bool, list[str]]:
    """Run lint.yml as the user would in the project. Return whether it passed, and its output."""
    collections = [str(Path(__file__).parents[6]), *constants.COLLECTIONS_PATHS]
    variables = {
        "PWD": str(folder),
        "ANSIBLE_CONFIG": str(folder / "ansible.cfg"),
        "ANSIBLE_COLLECTIONS_PATH": os.pathsep.join(collections),
        "ANSIBLE_STDOUT_CALLBACK": "monsterstack.swarm.concise",
        "ANSIBLE_NOCOLOR": "true",
        "ANSIBLE_FORCE_COLOR": "false",
        **(Invocation(quiet=True).environment() if Invocation.current() else {}),
    }
    command = [sys.executable, "-P", "-m", "ansible", "playbook", "monsterstack.swarm.lint"]
    done = subprocess.run(
        [*command, "-e", "offline=true", "-e", f"stack={stack}"],
        cwd=folder,
        env=os.environ | variables,
        input="",
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        errors="replace",
        check=False,
    )
    # The calling run prints its own progress, and its own "Failed after" line.
    lines = [
        line
        for line in done.stdout.splitlines()
        if line and "still working" not in line and not line.startswith("Failed after ")
    ]
    return done.returncode == 0, lines
