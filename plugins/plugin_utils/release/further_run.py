# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run another playbook with this run's options and passwords. It reads the project anew."""

import json
import os
import re
import subprocess
import sys
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path
from typing import TextIO, cast

from ansible.utils.display import Display

from ...module_utils.engine.signatures import CallError
from .. import _compat
from ..output import printing, progress
from ..output.subcommands import FURTHER_RUN_VARIABLE
from ..runtime import further_playbook
from ..runtime.variables import Variables

RELEASE_RESULT = Path("artifacts/rolling_update/result.json")
# The output has only the outer run's clock and recap.
_CLOCK = re.compile(r"^ ?\d+:\d\d  ")
_RECAP = re.compile(r".* : \S*ok=\d+ .*changed=|\S*Finished in \d+ s")


@dataclass(frozen=True)
class FurtherRun:
    """A playbook with extra `variables` and command-line `options` beyond this run's.

    `values` are this run's variables, and `own` the names that the playbook would reject.
    """

    playbook: str
    values: Variables | None
    variables: Mapping[str, object]
    own: Sequence[str] = ()
    options: Sequence[str] = ()
    environment: Mapping[str, str] = field(default_factory=dict)

    def perform(self, display: Display, failure: str) -> None:
        """Print the playbook's output. Raises CallError with the text `failure`."""
        if not self.succeeds(partial(printing.say, display, quoted=True)):
            raise CallError(failure)

    def check(self, display: Display, failure: str) -> None:
        """Make a dry run, whose output is printed only if it fails. Raises CallError."""
        lines: list[str] = []
        if not replace(self, options=[*self.options, "--check"]).succeeds(lines.append):
            printing.say(display, lines, quoted=True)
            raise CallError(failure)

    def succeeds(self, show: Callable[[str], object]) -> bool:
        """Run the playbook, and pass each line of its output to `show`."""
        settings = {
            "ANSIBLE_STDOUT_CALLBACK": "monsterstack.swarm.concise",
            "PYTHONUNBUFFERED": "1",
            FURTHER_RUN_VARIABLE: "1",
        }
        with subprocess.Popen(
            self._command(),
            env={**os.environ, **settings, **self.environment},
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

    def _command(self) -> list[str]:
        variables = dict(self.variables)
        if self.values is not None:
            variables["other_variables"] = [*(self.values.get("other_variables") or ()), *self.own]
        program, *words = sys.argv
        inherited = [word for word in words if word not in _compat.cli_option("args")]
        start = [sys.executable, "-P", further_playbook.__file__, program]
        playbook = f"monsterstack.swarm.{self.playbook}"
        return [*start, playbook, *inherited, *self.options, "-e", json.dumps(variables)]
