# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run another playbook with this run's options and passwords. It reads the project anew."""

import json
import os
import re
import subprocess
import sys
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import TextIO, cast

from .. import _compat
from ..output import progress
from ..output.subcommands import FURTHER_RUN_VARIABLE
from ..runtime import further_playbook
from ..runtime.variables import Variables

RELEASE_RESULT = Path("artifacts/rolling_update/result.json")
# The output has only the outer run's clock and recap.
_CLOCK = re.compile(r"^ ?\d+:\d\d  ")
_RECAP = re.compile(r".* : \S*ok=\d+ .*changed=|\S*Finished in \d+ s")


def run(
    playbook: str,
    show: Callable[[str], object],
    more: Sequence[str] = (),
    environment: Mapping[str, str] | None = None,
    values: Variables | None = None,
    own: Sequence[str] = (),
    **variables: object,
) -> bool:
    """Pass each line of the playbook's output to `show`, and return whether it succeeded.

    `values` are this run's variables, and `own` the names that the playbook would reject.
    """
    if values is not None:
        variables["other_variables"] = [*(values.get("other_variables") or ()), *own]
    program, *words = sys.argv
    options = [word for word in words if word not in _compat.cli_option("args")]
    command = [sys.executable, "-P", further_playbook.__file__, program]
    settings = {"ANSIBLE_STDOUT_CALLBACK": "monsterstack.swarm.concise", "PYTHONUNBUFFERED": "1"}
    settings[FURTHER_RUN_VARIABLE] = "1"
    with subprocess.Popen(
        [*command, f"monsterstack.swarm.{playbook}", *options, *more, "-e", json.dumps(variables)],
        env=os.environ | settings | dict(environment or {}),
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        errors="replace",
    ) as process:
        # A pipe keeps the passwords out of the process list, the environment and the disk.
        with cast(TextIO, process.stdin) as pipe:
            json.dump(_compat.run_passwords(), pipe)
        for line in process.stdout or ():
            if not _RECAP.match(line):
                show(_CLOCK.sub(progress.stamped(""), line.rstrip(), count=1))
    return process.returncode == 0
