#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _pgcluster
short_description: "[PRIVATE] Run a command in this node's member of the stack postgres"
description: The program C(pgcluster) of the stack's image does the work.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import json
import re
import subprocess
import tempfile
import time
from collections.abc import Mapping
from typing import Any

from ..module_utils.engine import progress
from ..module_utils.engine.calls import Calls
from ..module_utils.engine.commands import container_of, run
from ..module_utils.engine.signatures import EMPTY, CallError, Secret
from ..module_utils.model.times import first_moment
from ..module_utils.postgres.creation import LONG_COMMANDS
from ..module_utils.stackfile.postgres_proxy import MEMBER

# The exit codes of pgcluster for a command that needs another member, and of timeout.
OTHER_MEMBER = 3
TIMED_OUT = 124
SECONDS = 180
UNKNOWN_FIELD = re.compile(r"TypeError: Request\S* got an unexpected keyword argument '(\w+)'")
UNKNOWN_COMMAND = "Give one of these commands"
PROGRESS = "pgcluster: "

calls = Calls()


def run_reporting(program: list[str], request: str, dump: str) -> tuple[int, str, str]:
    """Like run(), with a file after the request, and with the program's progress as events."""
    feed = 'request=$1 dump=$2; shift 2; { printf "%s\\n" "$request"; cat "$dump"; } | "$@"'
    errors = []
    with tempfile.TemporaryFile("w+") as output:
        # run_command returns the output only at the end.
        with subprocess.Popen(  # pylint: disable=ansible-bad-function
            ["sh", "-c", feed, "sh", request, dump or "/dev/null", *program],
            stdout=output,
            stderr=subprocess.PIPE,
            errors="replace",
        ) as process:
            for line in process.stderr or ():
                if line.startswith(PROGRESS):
                    progress.event(line.removeprefix(PROGRESS).rstrip())
                else:
                    errors.append(line)
        output.seek(0)
        return process.returncode, output.read(), "".join(errors)


def is_deployed() -> bool:
    """Whether this node has a member, or as a manager knows the members' service."""
    inspect = ["timeout", "30", "docker", "service", "inspect", MEMBER]
    return bool(container_of(MEMBER)) or run(inspect)[0] == 0


@calls.add(supports_check_mode=True)
def execute(
    check_mode: bool,
    *,
    command: str,
    request: Mapping[str, Any] = EMPTY,
    passwords: Secret[Mapping[str, str]] = EMPTY,
    dump: str = "",
    required: bool = False,
) -> Mapping[str, object]:
    """Return the command's result. The action derives `passwords` by database, and uploads `dump`.

    A node without a member that can run the command fails only if that is `required`. Its result
    `is_due` says whether the swarm has the stack, so that another node must back it up or drill.
    """
    request = {"dry": check_mode, **request}
    if request.get("time"):
        request = {**request, "time": first_moment(request["time"])}
    code, output, errors = OTHER_MEMBER, "", ""
    if container := container_of(MEMBER, must_be_healthy=command not in ("status", "leave")):
        enter = ["docker", "exec", "--interactive", container]
        if command in LONG_COMMANDS:
            program = [*enter, "pgcluster", command]
            code, output, errors = run_reporting(program, json.dumps(request), dump)
        else:
            program = [*enter, "timeout", str(SECONDS), "pgcluster", command]
            code, output, errors = run(program, json.dumps({**request, "passwords": passwords}))
    if code == 0:
        return dict(json.loads(output))
    # The other members report on one that ends while it is asked for the status.
    if command == "status" or (code == OTHER_MEMBER and not required):
        return {"is_due": command in ("backup", "drill") and is_deployed()}
    raise CallError(failure_text(command, code, errors))


def failure_text(command: str, code: int, errors: str) -> str:
    if (unknown := UNKNOWN_FIELD.search(errors)) or errors.startswith(UNKNOWN_COMMAND):
        feature = unknown[1] if unknown else command
        return (
            f"The image of the stack postgres is too old for `{feature}`. Update it with a "
            "new tag: ansible-playbook rolling_update.yml -e stack=postgres "
            f"-e tag={time.strftime('%Y-%m-%d')}"
        )
    reasons = {
        OTHER_MEMBER: "No healthy member of the stack postgres can do this. Run doctor.yml.",
        TIMED_OUT: f"PostgreSQL did not finish within {SECONDS} s. Run doctor.yml.",
    }
    return reasons.get(code) or errors.strip() or f"pgcluster ended with {code}."


main = calls.serve

if __name__ == "__main__":
    main()
