# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run another playbook with this run's options, so that it reads the project's files anew."""

import json
import os
import re
import subprocess
import sys
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

from .. import _compat
from ..output import progress
from ..output.subcommands import FURTHER_RUN_VARIABLE
from ..runtime.variables import Variables

RELEASE_RESULT = Path("artifacts/rolling_update/result.json")
# The output has only the outer run's clock and recap.
_CLOCK = re.compile(r"^ ?\d+:\d\d  ")
_RECAP = re.compile(r".* : \S*ok=\d+ .*changed=|\S*Finished in \d+ s")
_PROMPTS = ("ask_pass", "ask_vault_pass", "become_ask_pass")


def is_possible() -> bool:
    """Return whether a further run needs no typed password. It has no terminal."""
    asks = any(one.endswith("prompt") for one in _compat.cli_option("vault_ids") or ())
    return not (asks or any(map(_compat.cli_option, _PROMPTS)))


def check_options() -> None:
    """Raise ValueError unless a further run is possible."""
    if not is_possible():
        raise ValueError(
            "This command starts further runs, which cannot ask for a password. Name a file with "
            "ANSIBLE_VAULT_PASSWORD_FILE or ANSIBLE_BECOME_PASSWORD_FILE in the environment."
        )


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
    # A further run may start another one, and its own arguments begin with the word `playbook`.
    words = sys.argv[2:] if sys.argv[1:2] == ["playbook"] else sys.argv[1:]
    options = [word for word in words if word not in _compat.cli_option("args")]
    command = [sys.executable, "-P", "-m", "ansible", "playbook", f"monsterstack.swarm.{playbook}"]
    settings = {"ANSIBLE_STDOUT_CALLBACK": "monsterstack.swarm.concise", "PYTHONUNBUFFERED": "1"}
    settings[FURTHER_RUN_VARIABLE] = "1"
    with subprocess.Popen(
        [*command, *options, *more, "-e", json.dumps(variables)],
        env=os.environ | settings | dict(environment or {}),
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        errors="replace",
    ) as process:
        for line in process.stdout or ():
            if not _RECAP.match(line):
                show(_CLOCK.sub(progress.stamped(""), line.rstrip(), count=1))
    return process.returncode == 0
